//! Applies an inverse to a file and its buffer as they are now.
//!
//! A modified buffer is edited and stays unsaved. Otherwise the file is written and then reloaded.
//! Either way, the leader keeps what is typed meanwhile.

use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use apex_core::ids::BufferId;
use apex_core::model::buffer::Buffer;
use apex_core::model::format::charset_of;
use apex_core::model::proposal::Change;
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::versions::CONTENTS_LEN_MAX;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::text::diff;
use apex_sys::file::read_bounded;

use super::inverse::{FileBytes, Inverse, Patch, Result};
use crate::session::services::files::lookup;
use crate::session::services::files::saving::job::wait_for_turn;
use crate::storage::disk::save::save;
use crate::storage::files::{name_of, paths};
use crate::storage::history::manifest::{Manifest, OnDisk};
use crate::storage::history::snapshots::Snapshots;

/// A file and its buffer.
pub(super) struct Target<'a> {
    store: &'a Snapshots,
    name: &'a str,
    path: PathBuf,
    buffer: Option<(BufferId, &'a Buffer)>,
    now: Layers,
}

#[derive(Clone, PartialEq, Eq)]
struct Layers {
    disk: FileBytes,
    mode: Option<u32>,
    /// The bytes of a modified buffer.
    unsaved: Option<Vec<u8>>,
}

impl<'a> Target<'a> {
    pub(super) fn read(state: &'a State, store: &'a Snapshots, name: &'a str) -> Result<Self> {
        let path = store.path(name);
        if path.is_symlink() || paths::canonical(&name_of(&path)) != path {
            return Err(failure(
                "its path now has a symbolic link; remove that first",
            ));
        }
        let buffer = lookup::buffers_at(state, &path).find_map(|id| Some((id, state.buffer(id)?)));
        let modified = buffer.filter(|(_, it)| it.is_modified());
        let unsaved = modified.map(|(_, it)| charset_of(it).encode(it.text()));
        let now = Layers {
            disk: read_disk(&path).map_err(failure)?,
            mode: path.metadata().ok().map(|it| it.mode() & 0o777),
            unsaved: unsaved.transpose().map_err(failure)?,
        };
        Ok(Self {
            store,
            name,
            path,
            buffer,
            now,
        })
    }

    pub(super) fn is_reverted(&self, inverse: &Inverse) -> bool {
        self.plan(inverse, false).as_ref() == Some(&self.now)
    }

    /// Changes the disk, and returns the change for the buffer.
    pub(super) fn revert(
        &self,
        inverse: &Inverse,
        is_forced: bool,
        backups: &Path,
    ) -> Result<Option<Change>> {
        let conflict = |why| Err(ErrorMessage::new(ErrorCode::ChangedOnDisk, why));
        let goal = match self.plan(inverse, is_forced) {
            None => return conflict("it has later changes in the same place"),
            Some(goal) if goal == self.now => return Ok(None),
            Some(_) if inverse.is_entangled && !is_forced => {
                return conflict("it has edits of yours that cannot be separated");
            }
            Some(goal) => goal,
        };
        let change = self.change_of_buffer(&goal)?;
        self.store.preserve(self.name, "before taking back")?;
        self.write(&goal, backups).map_err(failure)?;
        self.store.history.changed(&self.path, self.store.requester);
        Ok(change)
    }

    /// Returns none for a conflict. With `is_forced`, the old contents win one.
    fn plan(&self, inverse: &Inverse, is_forced: bool) -> Option<Layers> {
        let apply = |patch: &Patch, contents: FileBytes| {
            let forced = || is_forced.then(|| patch.to.clone());
            patch.apply(contents).or_else(forced)
        };
        let apply_both = |contents: FileBytes| {
            let result = apply(&inverse.text, contents.clone())?;
            match &inverse.beneath {
                // Unless the text is simply restored, Get or Merge may have brought in the file.
                Some(beneath) if contents != inverse.text.from && result != inverse.text.to => {
                    apply(beneath, result)
                }
                _ => Some(result),
            }
        };
        let mut goal = self.now.clone();
        match self.now.unsaved.clone() {
            None => goal.disk = apply_both(goal.disk)?,
            Some(bytes) => {
                // An empty buffer is all that remains of a new file.
                let mut text = (!bytes.is_empty() || inverse.text.to.is_some()).then_some(bytes);
                if self.is_buffer_current() {
                    text = apply_both(text)?;
                    goal.disk.take_if(|_| text.is_none());
                } else {
                    // A buffer outlives its deleted file.
                    if inverse.text.from.is_some() {
                        text = apply(&inverse.text, text)?;
                    }
                    goal.disk =
                        apply(inverse.beneath.as_ref().unwrap_or(&inverse.text), goal.disk)?;
                }
                goal.unsaved = Some(text.unwrap_or_default());
            }
        }
        let [old_mode, new_mode] = inverse.modes;
        if goal.mode.is_none() || goal.mode == new_mode {
            goal.mode = old_mode.or(goal.mode);
        }
        goal.mode = goal.mode.filter(|_| goal.disk.is_some());
        Some(goal)
    }

    /// Returns whether the file is as the buffer has last read or written it.
    fn is_buffer_current(&self) -> bool {
        let known = self.buffer.and_then(|(_, it)| lookup::logged(it));
        let digest = self.now.disk.as_deref().map(blake3::hash);
        known.map(|it| it.digest) == digest.map(|it| *it.as_bytes())
    }

    fn change_of_buffer(&self, goal: &Layers) -> Result<Option<Change>> {
        let Some((id, buffer)) = self.buffer else {
            return Ok(None);
        };
        let Some(bytes) = &goal.unsaved else {
            return Ok(goal.disk.is_some().then_some(Change::GetIfClean(id)));
        };
        let text = charset_of(buffer).decode(bytes);
        let text = text.ok_or_else(|| failure("its encoding has changed; save it first"))?;
        let splices = diff::splices(buffer.text(), &text.as_str().into());
        Ok((!splices.is_empty()).then(|| Change::Edit {
            buffer: id,
            base: buffer.version(),
            splices,
        }))
    }

    fn write(&self, goal: &Layers, backups: &Path) -> io::Result<()> {
        let path = &self.path;
        let _turn = wait_for_turn(path);
        if read_disk(path)? != self.now.disk {
            return Err(io::Error::other("it has just changed again; try once more"));
        }
        if let Some(mode) = goal
            .mode
            .filter(|it| self.now.mode.is_some_and(|now| now != *it))
        {
            fs::set_permissions(path, Permissions::from_mode(mode | 0o200))?;
        }
        match &goal.disk {
            same if *same == self.now.disk => {}
            None => fs::remove_file(path)?,
            Some(bytes) => {
                if self.now.disk.is_none() {
                    path.parent().map_or(Ok(()), fs::create_dir_all)?;
                    // The contents must never be readable by more users than they were.
                    let mode = goal.mode.map_or(0o666, |_| 0o600);
                    File::options()
                        .write(true)
                        .create_new(true)
                        .mode(mode)
                        .open(path)?;
                }
                let pieces = std::iter::once(bytes.clone());
                save(path, pieces, Some(backups)).map_err(io::Error::other)?;
            }
        }
        match goal.mode.filter(|_| goal.mode != self.now.mode) {
            Some(mode) => fs::set_permissions(path, Permissions::from_mode(mode)),
            None => Ok(()),
        }
    }

    /// Removes the empty directories above the file that a snapshot did not have.
    pub(super) fn remove_new_directories(&self, first: &Manifest) {
        for (end, _) in self.name.rmatch_indices('/') {
            let parent = &self.name[..end];
            let is_old = first.entry(parent).disk == OnDisk::Directory;
            if is_old || fs::remove_dir(self.store.path(parent)).is_err() {
                return;
            }
        }
    }
}

fn read_disk(path: &Path) -> io::Result<FileBytes> {
    match read_bounded(path, CONTENTS_LEN_MAX) {
        Err(it) if matches!(it.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => Ok(None),
        result => result.map(Some),
    }
}

fn failure(why: impl std::fmt::Display) -> ErrorMessage {
    ErrorMessage::new(ErrorCode::System, format!("{why}"))
}
