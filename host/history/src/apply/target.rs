//! Applies an inverse to a file and its buffer as they are now.
//!
//! If nothing has happened since, both become what they were. Otherwise a modified buffer is edited
//! and stays unsaved, and any other file is written and then reloaded. Either way, the leader keeps
//! concurrent typing.

use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use apex_core::ids::BufferId;
use apex_core::model::buffer::Buffer;
use apex_core::model::format::charset_of;
use apex_core::model::proposal::Change;
use apex_core::model::state::State;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::text::diff;
use apex_sys::file::read_bounded;

use super::contents::{FileBytes, Result};
use super::inverse::{Inverse, Layers, Patch};
use crate::project::git::objects::OBJECT_LEN_MAX;
use crate::session::services::files::saving::job::wait_for_turn;
use crate::session::services::files::{lookup, rebasing};
use crate::storage::disk::save::save;
use crate::storage::files::{name_of, paths};
use crate::storage::history::stamp::MODE_MASK;

/// A file and its buffer.
pub(super) struct Target<'a> {
    path: PathBuf,
    pub(super) buffer: Option<(BufferId, &'a Buffer)>,
    pub(super) now: Layers,
}

impl<'a> Target<'a> {
    pub(super) fn read(state: &'a State, path: PathBuf) -> Result<Self> {
        if path.is_symlink() {
            return Err(failure("it is now a symbolic link; remove that first"));
        }
        check_parents(&path).map_err(failure)?;
        let buffer = lookup::buffers_at(state, &path).find_map(|id| Some((id, state.buffer(id)?)));
        let modified = buffer.filter(|(_, it)| it.is_modified());
        let unsaved = modified.map(|(_, it)| charset_of(it).encode(it.text()));
        let now = Layers {
            disk: read_disk(&path).map_err(failure)?,
            mode: path.metadata().ok().map(|it| it.mode() & MODE_MASK),
            unsaved: unsaved.transpose().map_err(failure)?,
        };
        Ok(Self { path, buffer, now })
    }

    pub(super) fn is_reverted(&self, inverse: &Inverse) -> bool {
        self.plan(inverse, false).as_ref() == Some(&self.now)
    }

    /// Returns what the file and its buffer should become. The error is a conflict.
    pub(super) fn goal(&self, inverse: &Inverse, is_forced: bool) -> Result<Layers> {
        let conflict = |why| Err(ErrorMessage::new(ErrorCode::ChangedOnDisk, why));
        match self.plan(inverse, is_forced) {
            None => conflict("it has later changes in the same place"),
            Some(goal) if goal != self.now && inverse.is_entangled && !is_forced => {
                conflict("it has edits of yours that cannot be separated")
            }
            Some(goal) => Ok(goal),
        }
    }

    /// Returns none for a conflict. With `is_forced`, the old contents win one.
    fn plan(&self, inverse: &Inverse, is_forced: bool) -> Option<Layers> {
        let [old, new] = &inverse.ends;
        let is_untouched = self.now.disk == new.disk && self.now.unsaved == new.unsaved;
        // Without a buffer, a draft that the operation has saved has to stay in the file.
        let has_place =
            self.buffer.is_some() || old.unsaved.is_none() || inverse.text.to != old.unsaved;
        let mut goal = if is_untouched && has_place && !inverse.has_users_steps {
            let emptied = self
                .now
                .unsaved
                .as_ref()
                .map(|_| old.disk.clone().unwrap_or_default());
            Layers {
                disk: old.disk.clone(),
                mode: self.now.mode,
                unsaved: old
                    .unsaved
                    .clone()
                    .filter(|_| self.buffer.is_some())
                    .or(emptied),
            }
        } else {
            self.merge(inverse, is_forced)?
        };
        if goal.mode.is_none() || goal.mode == new.mode {
            goal.mode = old.mode.or(goal.mode);
        }
        goal.mode = goal.mode.filter(|_| goal.disk.is_some());
        Some(goal)
    }

    fn merge(&self, inverse: &Inverse, is_forced: bool) -> Option<Layers> {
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
            // The unsaved text of that time has been discarded.
            None if let Some(beneath) =
                inverse.beneath.as_ref().filter(|it| it.from == goal.disk) =>
            {
                goal.disk.clone_from(&beneath.to);
            }
            None => goal.disk = apply_both(goal.disk)?,
            Some(bytes) => {
                // An empty buffer is all that remains of a new file.
                let mut text = (!bytes.is_empty() || inverse.text.to.is_some()).then_some(bytes);
                let on_disk = inverse.beneath.as_ref().unwrap_or(&inverse.text);
                if self.is_buffer_current() {
                    text = apply_both(text)?;
                    goal.disk = on_disk.apply(goal.disk.clone()).unwrap_or(goal.disk);
                    goal.disk.take_if(|_| text.is_none());
                } else {
                    // A buffer outlives its deleted file.
                    if inverse.text.from.is_some() {
                        text = apply(&inverse.text, text)?;
                    }
                    goal.disk = apply(on_disk, goal.disk)?;
                }
                goal.unsaved = Some(text.unwrap_or_default());
            }
        }
        Some(goal)
    }

    /// Returns whether the file is as the buffer has last read or written it.
    fn is_buffer_current(&self) -> bool {
        let known = self.buffer.and_then(|(_, it)| lookup::logged(it));
        let digest = self.now.disk.as_deref().map(blake3::hash);
        known.map(|it| it.digest) == digest.map(|it| *it.as_bytes())
    }

    /// Returns the changes for a buffer that is or becomes modified. Any other is reloaded.
    pub(super) fn changes_of_buffer(&self, goal: &Layers) -> Result<Vec<Change>> {
        let Some(((id, buffer), bytes)) = self.buffer.zip(goal.unsaved.as_ref()) else {
            return Ok(Vec::new());
        };
        let text = charset_of(buffer).decode(bytes);
        let text = text.ok_or_else(|| failure("its encoding has changed; save it first"))?;
        let splices = diff::splices(buffer.text(), &text.as_str().into());
        let mut changes = Vec::new();
        let mut version = buffer.version();
        if !splices.is_empty() {
            changes.push(Change::Edit {
                buffer: id,
                base: version,
                splices,
            });
            version = version.next();
        }
        let is_clean = goal.disk == goal.unsaved;
        if let Some(disk) = &goal.disk
            && (is_clean
                || goal.disk != self.now.disk
                    && (self.is_buffer_current() || self.now.unsaved.is_none()))
        {
            let file = (buffer.name().into(), *blake3::hash(disk).as_bytes());
            changes.push(rebasing::onto(id, version, is_clean, file));
        }
        Ok(changes)
    }

    pub(super) fn write(&self, goal: &Layers, backups: &Path) -> io::Result<()> {
        let path = &self.path;
        let _turn = wait_for_turn(path);
        if read_disk(path)? != self.now.disk {
            return Err(io::Error::other("it has just changed again; try once more"));
        }
        let set_mode = |mode| fs::set_permissions(path, Permissions::from_mode(mode));
        match &goal.disk {
            same if *same == self.now.disk => {}
            None => fs::remove_file(path)?,
            Some(bytes) => {
                // The contents must never be readable by more users than they were.
                if let Some((now, mode)) = self.now.mode.zip(goal.mode) {
                    if now & mode | 0o200 != now {
                        set_mode(now & mode | 0o200)?;
                    }
                } else {
                    path.parent().map_or(Ok(()), fs::create_dir_all)?;
                    let mode = goal.mode.map_or(0o666, |_| 0o600);
                    File::options()
                        .write(true)
                        .create_new(true)
                        .mode(mode)
                        .open(path)?;
                }
                if let Err(error) = save(path, std::iter::once(bytes.clone()), Some(backups)) {
                    self.now
                        .mode
                        .map_or_else(|| fs::remove_file(path), set_mode)
                        .ok();
                    return Err(io::Error::other(error));
                }
            }
        }
        let mode = || Ok::<_, io::Error>(path.metadata()?.mode() & MODE_MASK);
        match goal.mode {
            Some(wanted) if wanted != mode()? => set_mode(wanted),
            _ => Ok(()),
        }
    }
}

/// Fails if a path leads through a link, which could lead out of the project.
pub(super) fn check_parents(path: &Path) -> io::Result<()> {
    let parent = path.parent().unwrap_or(path);
    if paths::canonical(&name_of(parent)) != parent {
        return Err(io::Error::other(
            "its path now has a symbolic link; remove that first",
        ));
    }
    Ok(())
}

fn read_disk(path: &Path) -> io::Result<FileBytes> {
    match read_bounded(path, OBJECT_LEN_MAX) {
        Err(it) if matches!(it.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => Ok(None),
        result => result.map(Some),
    }
}

pub(super) fn failure(why: impl std::fmt::Display) -> ErrorMessage {
    ErrorMessage::new(ErrorCode::System, format!("{why}"))
}
