//! Lets a login with another runtime directory find the daemon that owns its state directory.
//!
//! Each of the two directories has a file that holds the other's path. Both must agree, so that a
//! copy of a state directory does not lead to the original's daemon. A crash leaves them,
//! which starts the next daemon where the surviving terminals expect it.

use std::ffi::OsString;
use std::fs;
use std::io::{self, Write as _};
use std::os::unix::ffi::OsStringExt as _;
use std::path::{Path, PathBuf};

use super::Paths;

const RUNTIME_POINTER: &str = "runtime-dir";
const STATE_POINTER: &str = "state-dir";

fn read(pointer: &Path) -> Option<PathBuf> {
    Some(OsString::from_vec(fs::read(pointer).ok()?).into())
}

fn write(pointer: &Path, target: &Path) -> io::Result<()> {
    let mut options = apex_sys::private::options();
    let mut file = options
        .write(true)
        .create(true)
        .truncate(true)
        .open(pointer)?;
    file.write_all(target.as_os_str().as_encoded_bytes())
}

impl Paths {
    /// Uses the runtime directory of the daemon that owns the state directory, if there is one.
    #[must_use]
    pub fn of_owner(mut self) -> Self {
        if let Some(runtime_dir) = read(&self.state_dir.join(RUNTIME_POINTER))
            && let Some(state_dir) = read(&runtime_dir.join(STATE_POINTER))
            && self
                .state_dir
                .canonicalize()
                .is_ok_and(|own| own == state_dir)
        {
            self.runtime_dir = runtime_dir;
        }
        self
    }

    /// Records that this daemon owns the state directory.
    pub(crate) fn publish(&self) {
        let Ok(state_dir) = self.state_dir.canonicalize() else {
            return;
        };
        for (pointer, target) in [
            (self.runtime_dir.join(STATE_POINTER), &state_dir),
            (state_dir.join(RUNTIME_POINTER), &self.runtime_dir),
        ] {
            if read(&pointer).as_ref() != Some(target)
                && let Err(error) = write(&pointer, target)
            {
                tracing::warn!("cannot write {}: {error}", pointer.display());
            }
        }
    }

    pub(crate) fn unpublish(&self) {
        drop(fs::remove_file(self.state_dir.join(RUNTIME_POINTER)));
    }
}
