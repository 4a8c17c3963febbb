//! Finds the runtime directory of the daemon that owns this user's state directory.

use std::ffi::OsString;
use std::fs;
use std::os::unix::ffi::OsStringExt as _;

use apex_client::keep::state_dir;
use apex_client::link::runtime::{RuntimeDir, RuntimeDirError, Surroundings};

/// Returns `$APEX_RUNTIME_DIR`, else the directory that the daemon recorded, else the login's.
pub(super) fn runtime_dir() -> Result<RuntimeDir, RuntimeDirError> {
    let own = Surroundings::of_process();
    if own
        .apex_runtime_dir
        .as_ref()
        .is_none_or(|path| path.is_empty())
        && let Some(recorded) = recorded(own.uid)
    {
        return Ok(recorded);
    }
    RuntimeDir::find(&own)
}

/// The daemon writes the path of each directory into the other one.
fn recorded(uid: u32) -> Option<RuntimeDir> {
    let read = |pointer| fs::read(pointer).ok().map(OsString::from_vec);
    let state = state_dir("").ok()?.canonicalize().ok()?;
    let apex_runtime_dir = Some(read(state.join("runtime-dir"))?);
    let dir = RuntimeDir::find(&Surroundings {
        apex_runtime_dir,
        xdg_runtime_dir: None,
        uid,
    })
    .ok()?;
    (dir.check().ok()? && read(dir.path().join("state-dir"))? == state).then_some(dir)
}
