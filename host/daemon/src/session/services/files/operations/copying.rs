//! Copies a file or a tree, whole or not at all.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{MetadataExt as _, symlink};
use std::path::Path;

use apex_sys::file::{rename_new, sync_all};

use crate::storage::disk::sync_dir;
use crate::storage::disk::umask::Umask;

/// Builds the copy under another name, so that `to` never holds half of it.
pub(super) fn copy_new(from: &Path, to: &Path, umask: Umask) -> io::Result<()> {
    let partial = to.with_file_name(format!(".apex-copy-{}", uuid::Uuid::new_v4().simple()));
    let result = copy_tree(from, &partial, umask).and_then(|()| rename_new(&partial, to));
    if result.is_err() {
        // The first error is the one to report.
        fs::remove_file(&partial)
            .or_else(|_| fs::remove_dir_all(&partial))
            .ok();
    }

    sync_dir(to);
    result
}

fn copy_tree(from: &Path, to: &Path, umask: Umask) -> io::Result<()> {
    let mut rest = vec![(from.to_owned(), to.to_owned())];
    while let Some((from, to)) = rest.pop() {
        let metadata = from.symlink_metadata()?;
        if metadata.is_symlink() {
            symlink(from.read_link()?, &to)?;
        } else if metadata.is_file() {
            fs::copy(&from, &to)?;
            let copy = File::open(&to)?;
            umask.narrow(&copy, &to, metadata.mode());
            sync_all(&copy)?;
        } else if metadata.is_dir() {
            // Its owner has to fill it.
            let mode = metadata.mode() | 0o700;
            umask.create_directory(&to, mode)?;
            for entry in fs::read_dir(&from)? {
                let entry = entry?;
                rest.push((entry.path(), to.join(entry.file_name())));
            }
        } else {
            let message = format!("{} is not a regular file; use a shell", from.display());
            return Err(io::Error::other(message));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;
    use std::os::unix::net::UnixListener;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn a_tree_keeps_its_modes_and_links_and_replaces_nothing() {
        let directory = TempDir::new();
        let [from, to] = ["from", "to"].map(|name| directory.path().join(name));
        fs::create_dir_all(from.join("deep")).unwrap();
        let script = directory.write("from/deep/run", "text");
        fs::set_permissions(script, PermissionsExt::from_mode(0o750)).unwrap();
        symlink("nowhere", from.join("link")).unwrap();

        copy_new(&from, &to, Umask(Some(0o077))).unwrap();
        let copy = to.join("deep/run");
        assert_eq!(fs::read_to_string(&copy).unwrap(), "text");
        assert_eq!(copy.metadata().unwrap().mode() & 0o777, 0o700);
        assert_eq!(to.join("link").read_link().unwrap(), Path::new("nowhere"));

        let error = copy_new(&from.join("link"), &copy, Umask::default()).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::AlreadyExists);
    }

    #[test]
    fn a_copy_that_fails_halfway_leaves_nothing() {
        let directory = TempDir::new();
        let from = directory.path().join("from");
        fs::create_dir(&from).unwrap();
        directory.write("from/a", "text");
        let _socket = UnixListener::bind(from.join("socket")).unwrap();

        copy_new(&from, &directory.path().join("to"), Umask::default()).unwrap_err();
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }
}
