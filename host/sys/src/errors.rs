//! Names the directory that is at fault when an operation on a path fails.

use std::io::{self, ErrorKind};
use std::path::Path;

use rustix::fs::{Access, access};

/// Returns a function that adds a directory's name to an error from the system.
pub fn in_directory(dir: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| match error.raw_os_error() {
        Some(_) => io::Error::new(error.kind(), format!("{}: {error}", dir.display())),
        None => error,
    }
}

/// Says which directory above `path` explains the error, if one does. Reads the file system.
#[must_use]
pub fn fault(path: &Path, error: &io::Error) -> Option<String> {
    let kind = error.kind();
    if !matches!(
        kind,
        ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::PermissionDenied
    ) {
        return None;
    }
    // The system can describe the ancestor at fault, but nothing below it.
    let (nearest, metadata) = path
        .ancestors()
        .skip(1)
        .find_map(|ancestor| Some((ancestor, ancestor.metadata().ok()?)))?;
    let name = nearest.display();
    if !metadata.is_dir() {
        Some(format!("{name} is a file"))
    } else if access(nearest, Access::EXEC_OK).is_err() {
        Some(format!("the directory {name} cannot be entered"))
    } else if kind == ErrorKind::NotFound {
        let missing = path.ancestors().skip(1).take_while(|at| *at != nearest);
        Some(format!("{} does not exist", missing.last()?.display()))
    } else if !path.exists() && access(nearest, Access::WRITE_OK).is_err() {
        Some(format!("the directory {name} is not writable"))
    } else {
        None
    }
}
