//! Replaces the contents of many files, each as a save does, but waits for the disk only twice.
//!
//! All copies are written and made durable before the first is renamed over its file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;

use apex_history::apply::host::NewFile;
use apex_sys::file::{can_sync_file_system, rename_new, sync_all, sync_file_system};

use super::save::{forbids_replacing, in_place, replacement};
use super::temporary::{Temporary, TemporaryPath};
use super::umask::{NEW_FILE_MODE, Umask};
use super::{DiskError, WRITE, check_regular, check_writable, system};

/// Up to this many files are synced one by one, which does not wait for what other programs write.
pub(crate) const SINGLE_COUNT_MAX: usize = 32;
const PRIVATE_MODE: u32 = 0o600;

pub(crate) struct Batch<'a> {
    files: &'a [NewFile<'a>],
    backups: &'a Path,
    syncs_together: bool,
}

/// The complete copy of a file, unless that has to be overwritten in place.
pub(crate) struct Staged(Option<TemporaryPath>);

impl Staged {
    pub(crate) const fn has_copy(&self) -> bool {
        self.0.is_some()
    }
}

impl<'a> Batch<'a> {
    /// A backup, if one is needed, goes into `backups`.
    pub(crate) fn new(files: &'a [NewFile<'a>], backups: &'a Path) -> Self {
        let syncs_together = files.len() > SINGLE_COUNT_MAX
            && directories(files).into_iter().all(can_sync_file_system);
        Self {
            files,
            backups,
            syncs_together,
        }
    }

    pub(crate) const fn syncs_together(&self) -> bool {
        self.syncs_together
    }

    /// Writes a durable copy beside each file. The error is a failure to sync them.
    pub(crate) fn stage(
        &self,
        umask_for: impl Fn(&Path) -> Umask,
    ) -> io::Result<Vec<Result<Staged, DiskError>>> {
        let stage = |file: &NewFile<'_>| self.stage_one(file, &umask_for).map(Staged);
        let staged = self.files.iter().map(stage).collect();

        if self.syncs_together {
            self.sync_directories()?;
        }
        Ok(staged)
    }

    fn stage_one(
        &self,
        file: &NewFile<'_>,
        umask_for: impl Fn(&Path) -> Umask,
    ) -> Result<Option<TemporaryPath>, DiskError> {
        let fail = system(WRITE, file.path);

        let (copy, attributes) = if file.is_new {
            let copy = match file.mode {
                Some(_) => Temporary::beside(file.path, PRIVATE_MODE, Umask::default()),
                None => Temporary::beside(file.path, NEW_FILE_MODE, umask_for(file.path)),
            };
            (copy.map_err(&fail)?, None)
        } else {
            let old = file.path.symlink_metadata().map_err(&fail)?;
            match file.mode {
                Some(_) => check_regular(file.path, &old)?,
                None => check_writable(file.path, &old)?,
            }
            let Some((copy, attributes)) = replacement(file.path, &old).map_err(&fail)? else {
                return Ok(None);
            };
            let keeps_mode = file.mode.is_none_or(|mode| mode == old.mode() & 0o7777);
            (copy, keeps_mode.then_some(attributes))
        };

        let fill = || {
            // The contents must never be readable by more users than they were.
            let final_mode = file.mode.filter(|_| attributes.is_none());
            if final_mode.is_some() && !file.is_new {
                set_mode(&copy.file, PRIVATE_MODE)?;
            }
            (&copy.file).write_all(file.bytes)?;

            // Writing clears set-id bits and capabilities.
            match (&attributes, final_mode) {
                (Some(attributes), _) => attributes.apply(&copy.file)?,
                (None, Some(mode)) => set_mode(&copy.file, mode)?,
                (None, None) => {}
            }
            if !self.syncs_together {
                sync_all(&copy.file)?;
            }
            Ok(())
        };
        fill().map_err(&fail)?;
        Ok(Some(copy.path))
    }

    /// Puts the copy of the file with this index in its place.
    pub(crate) fn commit(&self, index: usize, Staged(copy): Staged) -> Result<(), DiskError> {
        let file = &self.files[index];
        let result = match &copy {
            Some(copy) if file.is_new => rename_new(copy.as_ref(), file.path),
            Some(copy) => fs::rename(copy, file.path),
            None => return self.overwrite(file),
        };

        match result {
            Err(error) if !file.is_new && forbids_replacing(&error) => self.overwrite(file),
            result => result.map_err(system(WRITE, file.path)),
        }
    }

    fn overwrite(&self, file: &NewFile<'_>) -> Result<(), DiskError> {
        let fail = system(WRITE, file.path);
        let old_mode = file.path.metadata().map_err(&fail)?.mode() & 0o7777;
        let new_mode = file.mode.unwrap_or(old_mode);
        let change_mode = |from: u32, to: u32| match from == to {
            true => Ok(()),
            false => fs::set_permissions(file.path, Permissions::from_mode(to)).map_err(&fail),
        };

        let narrowed = old_mode & new_mode | 0o200;
        change_mode(old_mode, narrowed)?;
        let written = in_place(file.path, Some(self.backups), |mut target| {
            target.write_all(file.bytes)?;
            Ok(blake3::hash(file.bytes).into())
        });
        change_mode(narrowed, if written.is_ok() { new_mode } else { old_mode })?;
        written.map(drop)
    }

    /// Makes the renames durable. The files are complete either way, so a failure is only logged.
    pub(crate) fn finish(self) {
        if let Err(error) = self.sync_directories() {
            tracing::warn!("cannot sync the directories of changed files: {error}");
        }
    }

    fn sync_directories(&self) -> io::Result<()> {
        let paths = directories(self.files);

        let mut by_device = BTreeMap::new();
        // The files of a directory that cannot be opened have their own errors.
        for directory in paths.into_iter().filter_map(|path| File::open(path).ok()) {
            if self.syncs_together {
                by_device.insert(directory.metadata()?.dev(), directory);
            } else {
                sync_all(&directory)?;
            }
        }
        by_device.values().try_for_each(sync_file_system)
    }
}

fn directories<'a>(files: &[NewFile<'a>]) -> BTreeSet<&'a Path> {
    files.iter().filter_map(|file| file.path.parent()).collect()
}

fn set_mode(file: &File, mode: u32) -> io::Result<()> {
    file.set_permissions(Permissions::from_mode(mode))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::{TempDir, mode};

    fn write_all(files: &[NewFile<'_>], backups: &Path) -> Vec<bool> {
        let batch = Batch::new(files, backups);
        let staged = batch.stage(|_| Umask(Some(0o027))).unwrap().into_iter();
        let commit = |(index, staged): (usize, Result<_, _>)| batch.commit(index, staged?);
        let results = Vec::from_iter(staged.enumerate().map(commit));
        batch.finish();
        results.iter().map(Result::is_ok).collect()
    }

    #[test]
    fn files_get_their_contents_and_modes_and_nothing_else_remains() {
        for padding_count in [0, SINGLE_COUNT_MAX] {
            let (dir, backups) = (TempDir::new(), TempDir::new());
            for name in ["kept", "narrowed", "linked", "read-only", "taken"] {
                let mode = if name == "read-only" { 0o444 } else { 0o654 };
                fs::set_permissions(dir.write(name, "old"), Permissions::from_mode(mode)).unwrap();
            }
            fs::hard_link(dir.join("linked"), dir.join("twin")).unwrap();

            // The name, the mode to give, whether it is new, and the mode if it is written.
            let cases = [
                ("kept", None, false, Some(0o654)),
                ("narrowed", Some(0o400), false, Some(0o400)),
                ("linked", Some(0o600), false, Some(0o600)),
                ("read-only", None, false, None),
                ("taken", None, true, None),
                ("usual", None, true, Some(0o640)),
                ("exact", Some(0o777), true, Some(0o777)),
            ];
            let padding =
                (0..padding_count).map(|index| (dir.join(&index.to_string()), None, true));
            let all = cases.map(|(name, mode, is_new, _)| (dir.join(name), mode, is_new));
            let all = Vec::from_iter(all.into_iter().chain(padding));
            let files = Vec::from_iter(all.iter().map(|(path, mode, is_new)| NewFile {
                path,
                bytes: b"new",
                mode: *mode,
                is_new: *is_new,
            }));

            let results = write_all(&files, backups.path());
            for ((name, .., expected), is_written) in cases.into_iter().zip(results) {
                let is_new = fs::read(dir.join(name)).unwrap() == b"new";
                assert_eq!([is_written, is_new], [expected.is_some(); 2], "{name}");
                assert_eq!(
                    is_written.then(|| mode(&dir.join(name))),
                    expected,
                    "{name}"
                );
            }
            assert_eq!(fs::read(dir.join("twin")).unwrap(), b"new");
            assert_eq!(fs::read_dir(dir.path()).unwrap().count(), files.len() + 1);
        }
    }
}
