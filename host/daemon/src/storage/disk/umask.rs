//! Creates files and directories with a user's umask.
//!
//! The daemon's own umask is that of whatever started it, and all threads share it. So an entry is
//! created no wider than the user's umask allows, and then gets what the daemon's has taken away.

use std::fs::{DirBuilder, File, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{
    DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _,
};
use std::path::Path;

use apex_sys::attributes::read_extended;

/// The permissions of a new file and of a new directory, before the umask.
pub(crate) const NEW_FILE_MODE: u32 = 0o666;
pub(crate) const NEW_DIRECTORY_MODE: u32 = 0o777;

const PERMISSION_BITS: u32 = 0o777;
const SPECIAL_BITS: u32 = 0o7000;
const DEFAULT_ACL: &str = "system.posix_acl_default";

/// The default is the daemon's own.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Umask(pub(crate) Option<u32>);

impl Umask {
    /// Creates a file that does not exist yet, and opens it for reading and writing.
    pub(crate) fn create_file(self, path: &Path, mode: u32) -> io::Result<File> {
        let exact = self.exact_mode(path, mode);
        let mut options = File::options();
        options.read(true).write(true).create_new(true);
        let file = options.mode(exact.unwrap_or(mode)).open(path)?;

        if let Some(exact) = exact {
            set_permission_bits(&file, exact);
        }
        Ok(file)
    }

    pub(crate) fn create_directory(self, path: &Path, mode: u32) -> io::Result<()> {
        let exact = self.exact_mode(path, mode);
        DirBuilder::new().mode(exact.unwrap_or(mode)).create(path)?;

        if let Some(exact) = exact
            && let Ok(directory) = File::open(path)
        {
            set_permission_bits(&directory, exact);
        }
        Ok(())
    }

    /// Creates a directory and its parents, as far as they are missing.
    pub(crate) fn create_directories(self, path: &Path) -> io::Result<()> {
        let is_missing = |ancestor: &&Path| !ancestor.as_os_str().is_empty() && !ancestor.is_dir();
        let missing = Vec::from_iter(path.ancestors().take_while(is_missing));
        for directory in missing.into_iter().rev() {
            match self.create_directory(directory, NEW_DIRECTORY_MODE) {
                // Another program was faster.
                Err(error) if error.kind() == ErrorKind::AlreadyExists && directory.is_dir() => {}
                result => result?,
            }
        }
        Ok(())
    }

    /// Narrows a copy that was given all of its original's `mode`.
    pub(crate) fn narrow(self, copy: &File, path: &Path, mode: u32) {
        if let Some(exact) = self.exact_mode(path, mode) {
            set_permission_bits(copy, exact);
        }
    }

    /// Returns `None` where the system decides: a directory's default ACL overrides any umask.
    fn exact_mode(self, path: &Path, mode: u32) -> Option<u32> {
        let mask = self.0?;
        let parent = File::open(path.parent()?);
        let acl = parent.and_then(|parent| read_extended(&parent, DEFAULT_ACL));
        if matches!(acl, Ok(Some(_))) {
            return None;
        }
        Some(mode & !mask)
    }
}

/// Keeps the set-group-ID bit that a directory inherits. Some file systems have no modes, and a
/// save must not fail there.
fn set_permission_bits(file: &File, mode: u32) {
    let Ok(metadata) = file.metadata() else {
        return;
    };
    if metadata.mode() & PERMISSION_BITS != mode & PERMISSION_BITS {
        let mode = metadata.mode() & SPECIAL_BITS | mode & PERMISSION_BITS;
        file.set_permissions(Permissions::from_mode(mode)).ok();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::{TempDir, mode};

    #[test]
    fn a_mask_applies_whether_it_is_wider_or_narrower_than_that_of_the_process() {
        for (mask, file_mode, directory_mode) in [(0o000, 0o666, 0o777), (0o077, 0o600, 0o700)] {
            let root = TempDir::new();
            let root_mode = mode(root.path());
            let umask = Umask(Some(mask));
            let file = root.path().join("a/b/file");

            umask.create_directories(&root.path().join("a/b")).unwrap();
            umask.create_file(&file, NEW_FILE_MODE).unwrap();

            let modes = Vec::from_iter(file.ancestors().take(4).map(mode));
            assert_eq!(
                modes,
                [file_mode, directory_mode, directory_mode, root_mode]
            );
            umask.create_directories(&file).unwrap_err();
        }
    }
}
