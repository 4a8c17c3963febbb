//! Reads one file and its buffer, and works out their updates for the contents that a plan has
//! chosen.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use apex_replica::text::diff;

use super::host::{BufferUpdate, Host, NewBase, OBJECT_LEN_MAX, OpenBuffer};
use crate::error::{HistoryError, Result};
use crate::model::hash::{Hash, hash};
use crate::plan::archive::FileBytes;
use crate::plan::goal::{BufferStatus, Present};
use crate::plan::inverse::Layers;

/// A change to one file.
pub(crate) struct Rewrite {
    pub(crate) path: PathBuf,
    /// The contents that it must still have. With none, it must not exist.
    pub(crate) found: Option<Hash>,
    /// With none, it is deleted.
    pub(crate) contents: FileBytes,
    pub(crate) mode: Option<u32>,
}

/// A file and its buffer.
pub(crate) struct Target {
    path: PathBuf,
    pub(super) buffer: Option<OpenBuffer>,
    pub(crate) present: Present,
}

impl Target {
    pub(crate) fn read(host: &dyn Host, path: PathBuf) -> Result<Self> {
        if host.link_target(&path).is_some() {
            return Err(HistoryError::failed(
                "it is now a symbolic link; remove that first",
            ));
        }
        check_parents(host, &path)?;

        let buffer = host.buffer(&path)?;
        let modified = buffer.as_ref().filter(|buffer| buffer.is_modified);
        let unsaved = modified.map(|buffer| buffer.charset.encode(&buffer.text));
        let layers = Layers {
            disk: read_disk(host, &path)?,
            mode: host.mode(&path).ok(),
            unsaved: unsaved.transpose().map_err(HistoryError::failed)?,
        };

        let status = match &buffer {
            None => BufferStatus::Closed,
            Some(buffer) if buffer.saved_digest == layers.disk.as_deref().map(digest) => {
                BufferStatus::Current
            }
            Some(_) => BufferStatus::Outdated,
        };
        let present = Present {
            layers,
            buffer: status,
        };
        Ok(Self {
            path,
            buffer,
            present,
        })
    }

    /// Returns the update for a buffer that is or becomes modified. Any other is reloaded.
    pub(super) fn buffer_update(&self, goal: &Layers) -> Result<Option<BufferUpdate>> {
        let Some((buffer, bytes)) = self.buffer.as_ref().zip(goal.unsaved.as_ref()) else {
            return Ok(None);
        };
        let Some(text) = buffer.charset.decode(bytes) else {
            return Err(HistoryError::failed(
                "its encoding has changed; save it first",
            ));
        };
        let splices = diff::splices(&buffer.text, &text.as_str().into());

        // A draft that has missed a change of its file must still be warned of it at a save.
        let now = &self.present.layers;
        let has_missed_change =
            now.unsaved.is_some() && self.present.buffer != BufferStatus::Current;
        let is_clean = goal.disk == goal.unsaved;
        let is_rebased = is_clean || goal.disk != now.disk && !has_missed_change;

        let mut base = None;
        if is_rebased && let Some(disk) = &goal.disk {
            let text = buffer.charset.decode(disk).unwrap_or_default();
            base = Some(NewBase {
                digest: digest(disk),
                text: text.as_str().into(),
                is_clean,
            });
        }
        Ok(Some(BufferUpdate { splices, base }))
    }

    /// Returns the change that gives the file a goal's contents and permissions.
    pub(crate) fn rewrite(&self, goal: &Layers) -> Rewrite {
        Rewrite {
            path: self.path.clone(),
            found: self.present.layers.disk.as_deref().map(hash),
            contents: goal.disk.clone(),
            mode: goal.mode,
        }
    }
}

/// Fails if a path leads through a link, which could lead out of the project.
pub(super) fn check_parents(host: &dyn Host, path: &Path) -> Result<()> {
    let parent = path.parent().unwrap_or(path);
    if host.canonical(parent) != parent {
        return Err(HistoryError::failed(
            "its path now has a symbolic link; remove that first",
        ));
    }
    Ok(())
}

pub(super) fn create_parents(host: &dyn Host, path: &Path) -> io::Result<()> {
    path.parent()
        .map_or(Ok(()), |parent| host.create_directories(parent))
}

pub(super) fn read_disk(host: &dyn Host, path: &Path) -> io::Result<FileBytes> {
    match host.read(path, OBJECT_LEN_MAX) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            Ok(None)
        }
        result => result.map(Some),
    }
}

fn digest(bytes: &[u8]) -> [u8; 32] {
    blake3::hash(bytes).into()
}
