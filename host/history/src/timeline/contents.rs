//! Reads the contents that a snapshot refers to, from the history or from git.

use std::cell::RefCell;

use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use crate::project::git::objects::Objects;
use crate::storage::history::hash;
use crate::storage::history::timeline::Timeline;
use crate::storage::history::tree::{Entry, Kind, Source};

pub(super) type Result<T> = std::result::Result<T, ErrorMessage>;
/// A file's bytes, if it exists.
pub(super) type FileBytes = Option<Vec<u8>>;

pub(super) struct Store<'a> {
    pub(super) timeline: &'a Timeline,
    objects: RefCell<Objects>,
}

impl<'a> Store<'a> {
    pub(super) fn new(timeline: &'a Timeline) -> Self {
        let objects = RefCell::new(Objects::new(timeline.root.clone()));
        Self { timeline, objects }
    }

    pub(super) fn version(&self, id: Option<u64>) -> Result<FileBytes> {
        let contents = id.map(|id| self.timeline.contents(id)).transpose()?;
        Ok(contents.map(|it| it.bytes.to_vec()))
    }

    /// A link's contents are its target, and a directory has none.
    pub(super) fn entry(&self, entry: Option<&Entry>) -> Result<FileBytes> {
        let refuse = |why: String| Err(ErrorMessage::new(ErrorCode::Denied, why));
        match entry.map(|it| &it.kind) {
            None | Some(Kind::Directory(_) | Kind::Unknown) => Ok(None),
            Some(Kind::Link(target)) => Ok(Some(format!("link to {target}\n").into())),
            Some(Kind::File(Source::Nowhere(gap) | Source::Unlike(_, gap)) | Kind::Unread(gap)) => {
                refuse(gap.to_string())
            }
            Some(Kind::File(Source::Version(id, _))) => self.version(Some(*id)),
            Some(Kind::File(Source::Git(object, known))) => {
                match self.objects.borrow_mut().read(object) {
                    Ok(bytes) if hash(&bytes) == *known => Ok(Some(bytes)),
                    Ok(_) => refuse("git's copy of it is damaged".into()),
                    Err(error) => refuse(format!("git cannot give it back: {error}")),
                }
            }
        }
    }
}
