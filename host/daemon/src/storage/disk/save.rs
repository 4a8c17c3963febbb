//! Replaces a file's contents and nothing else.
//!
//! Renaming a complete copy over the file is atomic, so it is tried first. Where that would break
//! a hard link, lose an attribute or be refused, the file is overwritten in place after a backup.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Seek as _, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use apex_sys::attributes::Attributes;
use apex_sys::file::sync_all;

use super::backup::{Backup, copy_all};
use super::temporary::{self, Temporary};
use super::umask::{NEW_FILE_MODE, Umask};
use super::{
    Digest, DiskError, READ_LEN, Stamp, WRITE, Written, check_writable, describe, follow_links,
    sync_dir, system,
};

/// Writes a file. A backup, if one is needed, goes into `backups`, or else stays in memory.
/// A new file that is a copy of `original` gets its permissions, as from `cp`.
pub(crate) fn save(
    path: &Path,
    original: Option<&Path>,
    pieces: impl Iterator<Item = Vec<u8>>,
    backups: Option<&Path>,
    umask: Umask,
) -> Result<Written, DiskError> {
    let target = follow_links(path)?;
    let fail = system(WRITE, &target);
    temporary::remove_abandoned(std::slice::from_ref(&target));
    let (copy, attributes) = match fs::metadata(&target) {
        Ok(old) => {
            check_writable(&target, &old)?;
            match replacement(&target, &old).map_err(&fail)? {
                Some((copy, attributes)) => (copy, Some(attributes)),
                None => return in_place(&target, backups, |file| fill(file, pieces)),
            }
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let mode = original.and_then(mode_of_copy).unwrap_or(NEW_FILE_MODE);
            (
                Temporary::beside(&target, mode, umask).map_err(&fail)?,
                None,
            )
        }
        Err(error) => return Err(fail(error)),
    };
    let digest = fill(&copy.file, pieces).map_err(&fail)?;
    if let Some(attributes) = &attributes {
        // Writing clears set-id bits and capabilities.
        attributes.apply(&copy.file).map_err(&fail)?;
    }
    sync_all(&copy.file).map_err(&fail)?;
    match fs::rename(&copy.path, &target) {
        Ok(()) => {}
        Err(error) if attributes.is_some() && forbids_replacing(&error) => {
            return in_place(&target, backups, |file| {
                copy_all(&copy.file, file).map(|()| digest)
            });
        }
        Err(error) => return Err(fail(error)),
    }
    let stamp = Stamp::of(&copy.file.metadata().map_err(&fail)?);
    drop(copy);
    sync_dir(&target);
    Ok(Written { digest, stamp })
}

/// Its owner can always write it, because people copy a read-only file in order to edit it.
fn mode_of_copy(original: &Path) -> Option<u32> {
    let metadata = fs::metadata(original).ok().filter(fs::Metadata::is_file)?;
    Some(metadata.mode() & 0o777 | 0o600)
}

/// Returns an empty file with all attributes of `target`, or `None` if none can replace it.
pub(super) fn replacement(
    target: &Path,
    old: &fs::Metadata,
) -> io::Result<Option<(Temporary, Attributes)>> {
    if old.nlink() > 1 {
        return Ok(None);
    }
    let copy = match Temporary::beside(target, 0o600, Umask::default()) {
        Ok(copy) => copy,
        Err(error) if forbids_replacing(&error) => return Ok(None),
        Err(error) => return Err(error),
    };
    let original = File::open(target).or_else(|_| File::options().write(true).open(target))?;
    let attributes = Attributes::of(&original).ok();
    let copied = attributes.filter(|attributes| attributes.apply(&copy.file).is_ok());
    Ok(copied.map(|attributes| (copy, attributes)))
}

/// Returns whether the error comes from an unwritable directory or a bind mount.
pub(super) fn forbids_replacing(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::PermissionDenied
            | ErrorKind::ReadOnlyFilesystem
            | ErrorKind::ResourceBusy
            | ErrorKind::CrossesDevices
    )
}

pub(super) fn in_place(
    target: &Path,
    backups: Option<&Path>,
    write: impl FnOnce(&File) -> io::Result<Digest>,
) -> Result<Written, DiskError> {
    let fail = system(WRITE, target);
    let file = File::options().write(true).open(target).map_err(&fail)?;
    let attributes = Attributes::of(&file);
    let backup = Backup::create(target, backups).map_err(|error| {
        let place = backups.map_or("memory".into(), Path::to_string_lossy);
        fail(io::Error::other(format!(
            "cannot back it up in {place}: {}",
            describe(&error)
        )))
    })?;
    let written = overwrite(&file, write);
    if let Err(error) = &written
        && overwrite(&file, |file| copy_all(&backup.file, file)).is_err()
    {
        let mut message = format!(
            "{}; the file may be damaged, so choose `Put!`",
            describe(error)
        );
        if let Some(path) = &backup.path {
            message.push_str(&format!(" or restore it from {}", path.display()));
        }
        return Err(system("finish writing", target)(io::Error::other(message)));
    }
    backup.remove();
    // Only the owner may restore the set-id bits that writing clears.
    if let Err(error) = attributes.and_then(|attributes| attributes.apply(&file)) {
        tracing::warn!(
            "cannot restore the attributes of {}: {error}",
            target.display()
        );
    }
    Ok(Written {
        digest: written.map_err(&fail)?,
        stamp: Stamp::of(&file.metadata().map_err(&fail)?),
    })
}

/// Truncates last, so that on a full disk the old contents still have their blocks.
fn overwrite<T>(mut file: &File, write: impl FnOnce(&File) -> io::Result<T>) -> io::Result<T> {
    file.rewind()?;
    let result = write(file)?;
    let len = file.stream_position()?;
    file.set_len(len)?;
    sync_all(file)?;
    Ok(result)
}

pub(super) fn fill(file: &File, pieces: impl Iterator<Item = Vec<u8>>) -> io::Result<Digest> {
    let mut hasher = blake3::Hasher::new();
    let mut writer = io::BufWriter::with_capacity(READ_LEN, file);
    for piece in pieces {
        hasher.update(&piece);
        writer.write_all(&piece)?;
    }
    writer.flush()?;
    Ok(*hasher.finalize().as_bytes())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;
    use crate::storage::disk::backup;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn a_failed_write_in_place_is_rolled_back_from_disk_or_memory() {
        let dir = TempDir::new();
        let (path, backups) = (dir.write("a", "old"), dir.join("backups"));
        for place in [Some(backups.as_path()), None] {
            let result = in_place(&path, place, |mut file| {
                assert!(
                    backup::abandoned(&backups).is_empty(),
                    "a backup in use is not reported"
                );
                file.write_all(b"half of the new")?;
                Err(rustix::io::Errno::NOSPC.into())
            });
            assert!(result.unwrap_err().to_string().contains("no space left"));
            assert_eq!(fs::read(&path).unwrap(), b"old");
            assert_eq!(fs::read_dir(&backups).unwrap().count(), 0);
        }
    }

    #[test]
    fn an_interrupted_write_in_place_leaves_a_backup_that_only_the_user_can_read() {
        let dir = TempDir::new();
        let (path, backups) = (dir.write("a", "old"), dir.join("backups"));
        let crash = || in_place(&path, Some(&backups), |_| panic!("interrupted"));
        std::panic::catch_unwind(crash).unwrap_err();
        let backup = fs::read_dir(&backups).unwrap().next().unwrap().unwrap();
        assert_eq!(fs::read(backup.path()).unwrap(), b"old");
        assert_eq!(backup.metadata().unwrap().mode() & 0o777, 0o600);
    }

    #[test]
    fn a_copy_is_as_executable_and_as_secret_as_its_original() {
        let directory = TempDir::new();
        for (mode, expected) in [(0o4700, 0o700), (0o400, 0o600)] {
            let original = directory.path().join(format!("{mode}"));
            fs::write(&original, "").unwrap();
            fs::set_permissions(&original, PermissionsExt::from_mode(mode)).unwrap();

            let copy = original.with_extension("copy");
            save(
                &copy,
                Some(&original),
                std::iter::empty(),
                None,
                Umask::default(),
            )
            .unwrap();
            assert_eq!(copy.metadata().unwrap().mode() & 0o7777, expected);
        }
    }

    #[test]
    fn saving_removes_only_its_own_abandoned_temporary_files() {
        let dir = TempDir::new();
        let path = dir.path().join("a");
        let live = Temporary::beside(&path, 0o600, Umask::default()).unwrap();
        // Linux process ids are below 2^22.
        let others = [".apex-9999999-0-a", ".apex-9999999-0-b", ".apex-my-notes-a"];
        let others = others.map(|name| dir.write(name, ""));
        save(&path, None, std::iter::empty(), None, Umask::default()).unwrap();
        assert_eq!(others.map(|other| other.exists()), [false, true, true]);
        assert!(live.path.as_ref().exists());
    }
}
