//! A snapshot's directories. Each is one row of postcard, which later snapshots share.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use rusqlite::params;
use serde::{Deserialize, Serialize};

use super::database::Database;
use super::error::Result;
use super::policy::TOO_LARGE;
use super::stamp::Stamp;
use super::version::Hash;

/// The deepest directory that is read.
pub(crate) const DEPTH_MAX: usize = 100;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Tree {
    /// Its row, or 0. Trees with the same row have the same entries.
    pub(crate) id: u64,
    /// Sorted by name.
    #[serde(skip)]
    pub(crate) entries: Vec<(String, Entry)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) kind: Kind,
    pub(crate) mode: Option<u32>,
    pub(crate) stamp: Stamp,
    pub(crate) is_ignored: bool,
}

/// Stored by index, like the enums below: add variants at the end only.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Kind {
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
pub(crate) enum Source {
    Version(u64, Hash),
    /// An object in the project's repository.
    Git(Vec<u8>, Hash),
    Nowhere(Gap),
    /// Nowhere, and they differ from this object, which git had for the file.
    Unlike(Vec<u8>, Gap),
}

/// Why something is not stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Gap {
    /// It has yet to be read.
    Pending,
    Ignored,
    TooLarge,
    NoRoom,
    Other(String),
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Pending => "it was not read",
            Self::Ignored => "it is ignored",
            Self::TooLarge => TOO_LARGE,
            Self::NoRoom => "it does not fit in history.size",
            Self::Other(why) => why,
        })
    }
}

impl Entry {
    /// Returns an entry without metadata.
    pub(crate) fn bare(kind: Kind) -> Self {
        Self {
            kind,
            mode: None,
            stamp: Stamp::default(),
            is_ignored: false,
        }
    }

    pub(crate) const fn tree(&self) -> Option<&Tree> {
        match &self.kind {
            Kind::Directory(tree) => Some(tree),
            _ => None,
        }
    }

    pub(crate) const fn is_directory(&self) -> bool {
        matches!(self.kind, Kind::Directory(_) | Kind::Unread(_))
    }

    /// Returns the hash of a file that can be had back.
    pub(crate) const fn hash(&self) -> Option<Hash> {
        match self.kind {
            Kind::File(Source::Version(_, hash) | Source::Git(_, hash)) => Some(hash),
            _ => None,
        }
    }

    pub(crate) const fn version(&self) -> Option<u64> {
        match self.kind {
            Kind::File(Source::Version(id, _)) => Some(id),
            _ => None,
        }
    }

    pub(crate) const fn source(&self) -> Option<&Source> {
        match &self.kind {
            Kind::File(source) => Some(source),
            _ => None,
        }
    }

    pub(crate) const fn gap(&self) -> Option<&Gap> {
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
            entries: Vec::new(),
        }
    }
}

impl PartialEq for Tree {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id && self.id != 0
    }
}

impl Tree {
    pub(crate) fn child(&self, name: &str) -> Option<&Entry> {
        let index = self.entries.binary_search_by(|it| it.0.as_str().cmp(name));
        Some(&self.entries[index.ok()?].1)
    }

    pub(crate) fn get(&self, path: &str) -> Option<&Entry> {
        match path.split_once('/') {
            Some((name, rest)) => self.child(name)?.tree()?.get(rest),
            None => self.child(path),
        }
    }

    /// Visits every entry below it, with its directory's path and slash, and its name.
    pub(crate) fn visit<'a>(&'a self, at: &str, visit: &mut impl FnMut(&str, &str, &'a Entry)) {
        for (name, entry) in &self.entries {
            visit(at, name, entry);
            if let Some(tree) = entry.tree() {
                tree.visit(&format!("{at}{name}/"), visit);
            }
        }
    }

    /// Reads the entries of this row and of those below it. Returns false if the row is lost.
    pub(super) fn load(&mut self, db: &Database, depth: usize) -> Result<bool> {
        let Some(entries) = read(db, self.id)?.filter(|_| depth <= DEPTH_MAX) else {
            return Ok(false);
        };
        self.entries = entries;
        for (_, entry) in &mut self.entries {
            if let Kind::Directory(tree) = &mut entry.kind
                && !tree.load(db, depth + 1)?
            {
                entry.kind = Kind::Unread(Gap::Other("its snapshot is damaged".into()));
                entry.stamp = Stamp::default();
            }
        }
        Ok(true)
    }

    /// Gives it a row, and adds only those that an earlier tree of the same directory lacks.
    pub(super) fn save(&mut self, db: &Database, old: Option<&Self>) -> Result {
        for (name, entry) in &mut self.entries {
            // A tree with a row and no entries is a reference to that row.
            if let Kind::Directory(tree) = &mut entry.kind
                && (tree.id == 0 || !tree.entries.is_empty())
            {
                tree.save(db, old.and_then(|it| it.child(name)?.tree()))?;
            }
        }
        self.id = match old.filter(|it| it.id != 0 && it.entries == self.entries) {
            Some(old) => old.id,
            None => db.insert(
                "INSERT INTO trees VALUES (NULL, ?)",
                [encode(&self.entries)],
            )?,
        };
        Ok(())
    }
}

/// The rows that some snapshots need.
#[derive(Debug, Default)]
pub(super) struct Pins {
    pub(super) trees: BTreeSet<u64>,
    /// With the length of their contents.
    pub(super) versions: BTreeMap<u64, u64>,
}

impl Pins {
    pub(super) fn add(&mut self, db: &Database, tree: u64) -> Result {
        let mut rest = vec![tree];
        while let Some(id) = rest.pop() {
            if self.trees.insert(id) {
                for (_, entry) in read(db, id)?.unwrap_or_default() {
                    rest.extend(entry.tree().map(|it| it.id));
                    let version = entry.version().map(|id| (id, entry.stamp.len));
                    self.versions.extend(version);
                }
            }
        }
        Ok(())
    }
}

/// Removes the references to versions that no longer exist, with the hashes of their contents.
pub(super) fn scrub(db: &Database, why: &str) -> Result {
    let present = BTreeSet::from_iter(db.ids("SELECT id FROM versions", [])?);
    for id in db.ids("SELECT id FROM trees", [])? {
        let mut entries = read(db, id)?.unwrap_or_default();
        let mut is_changed = false;
        for (_, entry) in &mut entries {
            if entry.version().is_some_and(|it| !present.contains(&it)) {
                entry.kind = Kind::File(Source::Nowhere(Gap::Other(why.into())));
                is_changed = true;
            }
        }
        if is_changed {
            let update = "UPDATE trees SET entries = ? WHERE id = ?";
            db.sql.execute(update, params![encode(&entries), id])?;
        }
    }
    Ok(())
}

fn read(db: &Database, id: u64) -> Result<Option<Vec<(String, Entry)>>> {
    let query = "SELECT entries FROM trees WHERE id = ?";
    let mut rows = db.rows(query, [id], |row| Ok(decode(row.get_ref(0)?.as_blob()?)))?;
    Ok(rows.pop().flatten())
}

pub(super) fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(value).expect("a record always encodes")
}

pub(super) fn decode<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}
