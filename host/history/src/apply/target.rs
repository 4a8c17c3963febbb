//! Reads one file and its buffer, and gives them the contents that a plan has chosen.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use apex_replica::text::diff;

use super::host::{BufferUpdate, Host, NewBase, OBJECT_LEN_MAX, OpenBuffer};
use crate::error::{HistoryError, Result};
use crate::plan::archive::FileBytes;
use crate::plan::goal::{BufferStatus, Present};
use crate::plan::inverse::Layers;

const OWNER_WRITE: u32 = 0o200;
const PRIVATE_MODE: u32 = 0o600;
/// The umask narrows it.
const DEFAULT_MODE: u32 = 0o666;

/// A file and its buffer.
pub(crate) struct Target<'a> {
    host: &'a dyn Host,
    path: PathBuf,
    pub(super) buffer: Option<OpenBuffer>,
    pub(crate) present: Present,
}

impl<'a> Target<'a> {
    pub(crate) fn read(host: &'a dyn Host, path: PathBuf) -> Result<Self> {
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
            host,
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

    /// Writes or deletes the file, unless it has changed since it was read.
    pub(crate) fn write(&self, goal: &Layers) -> Result<()> {
        let Self { host, path, .. } = self;
        let now = &self.present.layers;

        host.with_lock(path, &|| {
            if read_disk(*host, path)? != now.disk {
                return Err(HistoryError::ChangedAgain);
            }

            if goal.disk != now.disk {
                match &goal.disk {
                    Some(bytes) => self.replace(bytes, goal.mode)?,
                    None => host.remove_file(path)?,
                }
            }

            if let Some(mode) = goal.mode
                && mode != host.mode(path)?
            {
                host.set_mode(path, mode)?;
            }
            Ok(())
        })
    }

    fn replace(&self, bytes: &[u8], final_mode: Option<u32>) -> io::Result<()> {
        let Self { host, path, .. } = self;
        let present_mode = self.present.layers.mode;

        // The contents must never be readable by more users than they were.
        if let Some((present_mode, final_mode)) = present_mode.zip(final_mode) {
            let narrowed = present_mode & final_mode | OWNER_WRITE;
            if narrowed != present_mode {
                host.set_mode(path, narrowed)?;
            }
        } else {
            create_parents(*host, path)?;
            host.create_file(path, final_mode.map_or(DEFAULT_MODE, |_| PRIVATE_MODE))?;
        }

        let written = host.write(path, bytes);
        if written.is_err() {
            match present_mode {
                Some(mode) => host.set_mode(path, mode).ok(),
                None => host.remove_file(path).ok(),
            };
        }
        written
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

fn read_disk(host: &dyn Host, path: &Path) -> io::Result<FileBytes> {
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
