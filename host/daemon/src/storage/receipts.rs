//! The receipts of a session's saves, by which a restarted daemon knows its own writes.
//!
//! 1. Only a buffer's leader can log a save, and it may be behind a dead link. So the daemon keeps
//!    each open buffer's latest save in a file beside the journal.
//! 2. The daemon can be killed at any moment. So a receipt is announced before the write and
//!    confirmed after it, and an unconfirmed one counts only if the file has its contents.
//! 3. Receipts are not synced, and failing to store one fails no save. Without one, the next save
//!    is at worst refused.
//!
//! Everything here blocks.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::Saved;
use apex_replica::model::state::State;
use apex_replica::sort::Gather;
use apex_sys::private;
use serde::{Deserialize, Serialize};

use super::disk;
use super::files::path_of;

/// The start of a receipt's name. The buffer's id follows.
const PREFIX: &str = "save-";
/// The extension of a receipt that is not confirmed.
const ANNOUNCED: &str = "new";

/// One write of a buffer to its own file.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Receipt {
    pub(crate) saved: Saved,
    /// The log's record of the file when the write began.
    pub(crate) previous: Option<Saved>,
}

impl Receipt {
    fn read(path: &Path) -> Option<Self> {
        postcard::from_bytes(&fs::read(path).ok()?).ok()
    }

    fn is_on_disk(&self) -> bool {
        disk::has_digest(&path_of(&self.saved.path), self.saved.digest)
    }

    /// Returns whether a buffer has the saved edits, but no record of this or a later access.
    fn is_missing_from(&self, buffer: &Buffer) -> bool {
        // If the journal has lost the edits, the file is their only copy and must stay guarded.
        if buffer.version() < self.saved.version || buffer.name() != self.saved.path {
            return false;
        }
        let Some(logged) = buffer.saved() else {
            return true;
        };

        // Versions do not order a merge and the save that follows it without an edit.
        let is_earlier =
            logged.version < self.saved.version || self.previous.as_ref() == Some(logged);
        is_earlier && *logged != self.saved
    }
}

/// The receipts in a session's directory.
#[derive(Clone, Debug)]
pub(crate) struct Receipts {
    dir: PathBuf,
}

impl Receipts {
    pub(crate) const fn new(dir: PathBuf) -> Self {
        Self { dir }
    }

    /// Notes a write that is about to begin. The previous receipt stays, in case it fails.
    pub(crate) fn announce(&self, id: BufferId, receipt: &Receipt) {
        let bytes = postcard::to_vec(receipt).expect("a receipt is plain data");
        let path = self.announced(id);
        let mut options = private::options();
        let file = options.create(true).truncate(true).write(true).open(&path);
        log_failure(&path, file.and_then(|mut file| file.write_all(&bytes)));
    }

    /// Notes that the announced write has succeeded.
    pub(crate) fn confirm(&self, id: BufferId) {
        let path = self.confirmed(id);
        log_failure(&path, fs::rename(self.announced(id), &path));
    }

    pub(crate) fn remove(&self, id: BufferId) {
        for path in [self.announced(id), self.confirmed(id)] {
            log_failure(&path, fs::remove_file(&path));
        }
    }

    /// Returns the saves that a restored session's logs lack, and removes all other receipts.
    pub(crate) fn recover(&self, state: &State) -> Vec<(BufferId, Saved)> {
        let mut missing = Vec::new();
        for id in self.buffers() {
            if Receipt::read(&self.announced(id)).is_some_and(|receipt| receipt.is_on_disk()) {
                self.confirm(id);
            }

            if let Some(buffer) = state.buffer(id)
                && let Some(receipt) = Receipt::read(&self.confirmed(id))
                && receipt.is_missing_from(buffer)
            {
                missing.push((id, receipt.saved));
            } else {
                self.remove(id);
            }
        }
        missing
    }

    fn buffers(&self) -> BTreeSet<BufferId> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().flatten();
        entries.filter_map(|file| buffer_of(&file.path())).gather()
    }

    fn confirmed(&self, id: BufferId) -> PathBuf {
        self.dir.join(format!("{PREFIX}{id}"))
    }

    fn announced(&self, id: BufferId) -> PathBuf {
        self.confirmed(id).with_extension(ANNOUNCED)
    }
}

fn buffer_of(receipt: &Path) -> Option<BufferId> {
    let number = receipt.file_stem()?.to_str()?.strip_prefix(PREFIX)?;
    number.parse().ok().map(BufferId::new)
}

fn log_failure(path: &Path, result: io::Result<()>) {
    if let Err(error) = result
        && error.kind() != ErrorKind::NotFound
    {
        tracing::warn!("cannot update {}: {error}", path.display());
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::Version;
    use apex_replica::model::entry::SaveCause;

    use super::*;

    #[test]
    fn the_stored_format_stays_readable() {
        let bytes = include_bytes!("../../../../tests/data/save-receipt-1");
        let receipt: Receipt = postcard::from_bytes(bytes).unwrap();

        let saved = |number: u8, cause| Saved {
            version: Version::new(number.into()),
            content: Version::new(number.into()),
            digest: [number; 32],
            path: "/a".into(),
            cause,
        };
        assert_eq!(receipt.saved, saved(2, SaveCause::Put));
        assert_eq!(receipt.previous, Some(saved(1, SaveCause::Load)));
    }
}
