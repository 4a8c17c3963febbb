//! What is kept for whoever looks for a fault: a file each, for the user alone, not without end.

use std::io;
use std::path::PathBuf;

use apex_sys::errors::in_directory;
use apex_sys::private;
use apex_sys::xdg::{self, Base};

/// Most files in the directory.
const FILE_COUNT_MAX: usize = 16;

/// Keeps bytes in a file of the directory that the process's surroundings lead to, and returns its
/// path: `$XDG_STATE_HOME/apex/diverged`, else `~/.local/state/apex/diverged`. `seconds` is the
/// time, since 1970.
///
/// # Errors
/// There is no home, there are enough files, or the system refuses.
pub fn keep(seconds: i64, name: &str, bytes: &[u8]) -> io::Result<PathBuf> {
    let dir = state_dir("diverged")?;
    let name = format!("{seconds}-apex-{name}");
    private::write_dump(&dir, &name, bytes, FILE_COUNT_MAX).map_err(in_directory(&dir))
}

/// Returns the path of a directory beside what the daemon keeps.
///
/// # Errors
/// There is no home.
pub fn state_dir(name: &str) -> io::Result<PathBuf> {
    let dir = Base::State.apex(xdg::environment);
    let dir = dir.ok_or_else(|| io::Error::other("HOME is not an absolute path"))?;
    Ok(dir.join(name))
}

/// Returns the directory in which screens keep what the daemon does not have yet; those of sessions
/// on other machines apart, as the daemon here knows none of them.
///
/// # Errors
/// There is no home.
pub fn spool_dir(is_remote: bool) -> io::Result<PathBuf> {
    state_dir(if is_remote { "spool-afar" } else { "spool" })
}
