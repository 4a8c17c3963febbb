//! A snapshot's directories. Each is one row of postcard, which later snapshots share.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::hash::Hash;
use super::ids::{TreeId, VersionId, zero_as_none};
use super::stamp::Stamp;

/// The deepest directory that is read.
pub const DEPTH_MAX: usize = 100;
pub(crate) const SECRET: &str = "it is a secret file, of which no copy is kept";
pub(crate) const TOO_LARGE: &str = "it is larger than history.file-size";

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Tree {
    /// Its row, once it is saved. Trees with the same row have the same entries.
    #[serde(with = "zero_as_none")]
    pub id: Option<TreeId>,
    /// Sorted by name. Snapshots share these like the rows, so a new one costs what has changed.
    #[serde(skip)]
    pub entries: Arc<Vec<(String, Entry)>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub kind: Kind,
    pub mode: Option<u32>,
    pub stamp: Stamp,
    pub is_ignored: bool,
}

/// Stored by index, like the enums below: add variants at the end only.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Kind {
    File(Source),
    Link(String),
    Directory(Tree),
    /// A directory whose entries are not known.
    Unread(Gap),
    /// Not even its existence is known.
    Unknown,
}

/// Where a file's contents can be had.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    Version(VersionId, Hash),
    /// An object in the project's repository.
    Git(Vec<u8>, Hash),
    Nowhere(Gap),
    /// Nowhere, and they differ from this object, which git had for the file.
    Unlike(Vec<u8>, Gap),
}

/// Why something is not stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Gap {
    /// It has yet to be read.
    Pending,
    Ignored,
    TooLarge,
    NoRoom,
    Other(String),
    /// The operation cannot destroy it.
    Untracked,
    Secret,
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Pending => "it was not read",
            Self::Ignored => "it is ignored",
            Self::TooLarge => TOO_LARGE,
            Self::NoRoom => "it does not fit in history.size",
            Self::Other(why) => why,
            Self::Untracked => "it is untracked, and that operation had no need to copy it",
            Self::Secret => SECRET,
        })
    }
}

impl Entry {
    /// Returns an entry without metadata.
    pub fn bare(kind: Kind) -> Self {
        Self {
            kind,
            mode: None,
            stamp: Stamp::default(),
            is_ignored: false,
        }
    }

    pub const fn tree(&self) -> Option<&Tree> {
        match &self.kind {
            Kind::Directory(tree) => Some(tree),
            _ => None,
        }
    }

    pub const fn is_directory(&self) -> bool {
        matches!(self.kind, Kind::Directory(_) | Kind::Unread(_))
    }

    /// Returns the hash of a file that can be had back.
    pub const fn hash(&self) -> Option<Hash> {
        match self.kind {
            Kind::File(Source::Version(_, hash) | Source::Git(_, hash)) => Some(hash),
            _ => None,
        }
    }

    pub const fn version(&self) -> Option<VersionId> {
        match self.kind {
            Kind::File(Source::Version(id, _)) => Some(id),
            _ => None,
        }
    }

    pub const fn source(&self) -> Option<&Source> {
        match &self.kind {
            Kind::File(source) => Some(source),
            _ => None,
        }
    }

    pub const fn gap(&self) -> Option<&Gap> {
        match &self.kind {
            Kind::File(Source::Nowhere(gap) | Source::Unlike(_, gap)) | Kind::Unread(gap) => {
                Some(gap)
            }
            _ => None,
        }
    }
}

/// An entry refers to a tree by its row, so only that is copied and compared.
impl Clone for Tree {
    fn clone(&self) -> Self {
        Self {
            id: self.id,
            entries: Arc::default(),
        }
    }
}

impl PartialEq for Tree {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id && self.id.is_some()
    }
}

impl Tree {
    /// Unlike a clone, the copy has the entries.
    #[must_use]
    pub fn share(&self) -> Self {
        Self {
            id: self.id,
            entries: Arc::clone(&self.entries),
        }
    }

    /// Copies the entries first if they are shared. [`Arc::make_mut`] would lose those below them.
    pub(crate) fn entries_mut(&mut self) -> &mut Vec<(String, Entry)> {
        let copy = |(name, entry): &(String, Entry)| {
            let mut copy = entry.clone();
            if let Some(tree) = entry.tree() {
                copy.kind = Kind::Directory(tree.share());
            }
            (name.clone(), copy)
        };
        if Arc::get_mut(&mut self.entries).is_none() {
            self.entries = Arc::new(self.entries.iter().map(copy).collect());
        }
        Arc::get_mut(&mut self.entries).expect("they are not shared now")
    }

    /// Adds or replaces an entry, and adds the directories above it that are missing.
    pub(crate) fn set(&mut self, path: &str, entry: Entry) {
        self.id = None;
        let (name, rest) = path.split_once('/').unwrap_or((path, ""));
        let entries = self.entries_mut();
        let index = entries
            .binary_search_by(|(other, _)| other.as_str().cmp(name))
            .unwrap_or_else(|index| {
                let directory = Entry::bare(Kind::Directory(Self::default()));
                entries.insert(index, (name.into(), directory));
                index
            });

        let found = &mut entries[index].1;
        if rest.is_empty() {
            *found = entry;
        } else if let Kind::Directory(inner) = &mut found.kind {
            inner.set(rest, entry);
        }
    }

    pub fn child(&self, name: &str) -> Option<&Entry> {
        let index = self
            .entries
            .binary_search_by(|(other, _)| other.as_str().cmp(name));
        Some(&self.entries[index.ok()?].1)
    }

    pub fn get(&self, path: &str) -> Option<&Entry> {
        match path.split_once('/') {
            Some((name, rest)) => self.child(name)?.tree()?.get(rest),
            None => self.child(path),
        }
    }

    /// Visits every entry below it, with its directory's path and slash, and its name.
    pub fn visit<'a>(&'a self, at: &str, visit: &mut impl FnMut(&str, &str, &'a Entry)) {
        for (name, entry) in self.entries.iter() {
            visit(at, name, entry);
            if let Some(tree) = entry.tree() {
                tree.visit(&format!("{at}{name}/"), visit);
            }
        }
    }
}
