//! The recorded contents that snapshots refer to. A plan asks for them one file at a time, because
//! a whole project's do not fit in memory.

use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::hash::hash;
use crate::model::ids::VersionId;
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Kind, Source};

/// A file's bytes, if it exists.
pub(crate) type FileBytes = Option<Vec<u8>>;

/// A version between two snapshots.
#[derive(Debug)]
pub(crate) struct Revision {
    /// Absent for a deletion.
    pub(crate) version: Option<VersionId>,
    pub(crate) author: Author,
    pub(crate) is_saved: bool,
}

/// Read-only access to the past.
pub(crate) trait Archive {
    fn version(&self, id: VersionId) -> Result<Vec<u8>>;

    fn git_object(&self, object: &[u8]) -> Result<Vec<u8>>;

    /// Returns a file's versions between two snapshots, oldest first.
    fn revisions(&self, names: [&str; 2], ends: [&Snapshot; 2]) -> Result<Vec<Revision>>;

    /// Returns the name that a version's file has now, if that is known.
    fn present_name(&self, id: VersionId) -> Option<String>;

    fn optional_version(&self, id: Option<VersionId>) -> Result<FileBytes> {
        id.map(|id| self.version(id)).transpose()
    }

    /// A link's contents are its target, and a directory has none.
    fn entry(&self, entry: Option<&Entry>) -> Result<FileBytes> {
        let refuse = |why: String| Err(HistoryError::Denied(why));

        match entry.map(|entry| &entry.kind) {
            None | Some(Kind::Directory(_) | Kind::Unknown) => Ok(None),
            Some(Kind::Link(target)) => Ok(Some(format!("link to {target}\n").into())),
            Some(Kind::File(Source::Nowhere(gap) | Source::Unlike(_, gap)) | Kind::Unread(gap)) => {
                refuse(gap.to_string())
            }
            Some(Kind::File(Source::Version(id, _))) => self.version(*id).map(Some),
            Some(Kind::File(Source::Git(object, known))) => match self.git_object(object) {
                Ok(bytes) if hash(&bytes) == *known => Ok(Some(bytes)),
                Ok(_) => refuse("git's copy of it is damaged".into()),
                Err(error) => refuse(format!("git cannot give it back: {error}")),
            },
        }
    }
}
