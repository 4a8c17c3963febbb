//! The recorded contents that snapshots refer to. A plan asks for some at a time, because a
//! whole project's do not fit in memory.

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
    /// Returns a result for each id.
    fn versions(&self, ids: &[VersionId]) -> Vec<Result<Vec<u8>>>;

    /// Returns a result for each object.
    fn git_objects(&self, objects: &[&[u8]]) -> Vec<Result<Vec<u8>>>;

    /// Returns a file's versions between two snapshots, oldest first.
    fn revisions(&self, names: [&str; 2], ends: [&Snapshot; 2]) -> Result<Vec<Revision>>;

    /// Returns the name that a version's file has now, if that is known.
    fn present_name(&self, id: VersionId) -> Option<String>;

    fn version(&self, id: VersionId) -> Result<Vec<u8>> {
        self.versions(&[id]).remove(0)
    }

    fn optional_version(&self, id: Option<VersionId>) -> Result<FileBytes> {
        id.map(|id| self.version(id)).transpose()
    }

    /// Reads many files at once, which costs much less than one after the other.
    fn sources(&self, sources: &[&Source]) -> Vec<Result<Vec<u8>>> {
        let (mut ids, mut objects) = (Vec::new(), Vec::new());
        for source in sources {
            match source {
                Source::Version(id, _) => ids.push(*id),
                Source::Git(object, _) => objects.push(&object[..]),
                Source::Nowhere(_) | Source::Unlike(..) => {}
            }
        }

        let mut versions = self.versions(&ids).into_iter();
        let mut objects = self.git_objects(&objects).into_iter();
        let refuse = |why: String| Err(HistoryError::Denied(why));
        let read = |source: &&Source| match source {
            Source::Version(..) => versions.next().expect("each id has a result"),
            Source::Git(_, known) => match objects.next().expect("each object has a result") {
                Ok(bytes) if hash(&bytes) == *known => Ok(bytes),
                Ok(_) => refuse("git's copy of it is damaged".into()),
                Err(error) => refuse(format!("git cannot give it back: {error}")),
            },
            Source::Nowhere(gap) | Source::Unlike(_, gap) => refuse(gap.to_string()),
        };
        sources.iter().map(read).collect()
    }

    /// A link's contents are its target, and a directory has none.
    fn entry(&self, entry: Option<&Entry>) -> Result<FileBytes> {
        match entry.map(|entry| &entry.kind) {
            None | Some(Kind::Directory(_) | Kind::Unknown) => Ok(None),
            Some(Kind::Link(target)) => Ok(Some(format!("link to {target}\n").into())),
            Some(Kind::Unread(gap)) => Err(HistoryError::Denied(gap.to_string())),
            Some(Kind::File(source)) => self.sources(&[source]).remove(0).map(Some),
        }
    }
}
