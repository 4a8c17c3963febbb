//! What is kept for whoever looks for a fault: a file each, for the user alone, not without end.

use std::env;
use std::ffi::OsString;
use std::fs::{DirBuilder, OpenOptions, read_dir};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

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
    write(&dir, &format!("{seconds}-apex-{name}"), bytes).map_err(in_directory(&dir))
}

/// Returns a function that adds a directory's name to an error from the system.
pub(crate) fn in_directory(dir: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| match error.raw_os_error() {
        Some(_) => io::Error::new(error.kind(), format!("{}: {error}", dir.display())),
        None => error,
    }
}

/// Returns the path of a directory beside what the daemon keeps.
///
/// # Errors
/// There is no home.
pub fn state_dir(name: &str) -> io::Result<PathBuf> {
    let dir = dir(env::var_os("XDG_STATE_HOME"), env::var_os("HOME"));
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

fn dir(state_home: Option<OsString>, home: Option<OsString>) -> Option<PathBuf> {
    let absolute = |value: Option<OsString>| value.map(PathBuf::from).filter(|p| p.is_absolute());
    let state = absolute(state_home).or_else(|| Some(absolute(home)?.join(".local/state")));
    Some(state?.join("apex"))
}

fn write(dir: &Path, name: &str, bytes: &[u8]) -> io::Result<PathBuf> {
    DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
    if read_dir(dir)?.count() >= FILE_COUNT_MAX {
        let words = format!(
            "{} already has the maximum number of diagnostic dumps",
            dir.display()
        );
        return Err(io::Error::other(words));
    }
    let path = dir.join(name);
    let mut options = OpenOptions::new();
    options.write(true).create_new(true).mode(0o600);
    options.open(&path)?.write_all(bytes)?;
    Ok(path)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;
    use crate::link::scratch::Scratch;

    #[test]
    fn the_directory_is_found_as_the_daemon_finds_it() {
        let some = |path: &str| Some(OsString::from(path));
        for (state, home, expect) in [
            (some("/s"), some("/h"), some("/s/apex")),
            (some("s"), some("/h"), some("/h/.local/state/apex")),
            (None, some("/h"), some("/h/.local/state/apex")),
            (None, some("h"), None),
            (None, None, None),
        ] {
            assert_eq!(dir(state, home), expect.map(PathBuf::from));
        }
    }

    #[test]
    fn files_are_for_the_user_alone_never_overwritten_and_bounded_in_number() {
        let scratch = Scratch::new();
        let dir = scratch.path().join("state/diverged");
        for number in 0..FILE_COUNT_MAX {
            let path = write(&dir, &number.to_string(), b"what").unwrap();
            let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
            assert_eq!((mode(&path), mode(&dir)), (0o600, 0o700));
            assert_eq!(std::fs::read(path).unwrap(), b"what");
            if number == 0 {
                write(&dir, "0", b"other").unwrap_err();
            }
        }
        write(&dir, "one more", b"").unwrap_err();
    }
}
