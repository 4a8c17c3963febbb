//! A project and its buffers as a value, with the rules of a file system.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};

use apex_replica::ids::BufferId;

use crate::model::hash::hash;
use crate::model::ids::VersionId;
use crate::model::paths::{is_inside, parents};
use crate::model::snapshot::Snapshot;
use crate::model::stamp::Stamp;
use crate::model::tree::{Entry, Gap, Kind, Source, Tree};

/// A file with this word stands for one that is too large for a snapshot.
pub(super) const LARGE: &str = "large";

/// Everything is by relative name.
#[derive(Clone, Debug, Default)]
pub(super) struct World {
    pub(super) nodes: BTreeMap<String, Node>,
    pub(super) buffers: BTreeMap<String, FakeBuffer>,
    seconds: u32,
}

#[derive(Clone, Debug)]
pub(super) struct Node {
    pub(super) body: Body,
    pub(super) mode: u32,
    /// Also its inode number.
    born: u32,
    modified: u32,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Body {
    File(String),
    Link(String),
    Directory,
}

#[derive(Clone, Debug)]
pub(super) struct FakeBuffer {
    pub(super) id: BufferId,
    pub(super) text: String,
    /// The file as the buffer has last read it.
    pub(super) base: String,
}

/// The stored texts, each once.
pub(super) type Versions = BTreeMap<String, VersionId>;

pub(super) fn is_storable(text: &str) -> bool {
    !text.contains(LARGE)
}

impl World {
    /// Advances the clock, and so returns a new number each time.
    pub(super) const fn tick(&mut self) -> u32 {
        self.seconds += 1;
        self.seconds
    }

    pub(super) fn body(&self, name: &str) -> Option<&Body> {
        Some(&self.nodes.get(name)?.body)
    }

    pub(super) fn node(&mut self, name: &str) -> io::Result<&mut Node> {
        Ok(self.nodes.get_mut(name).ok_or(ErrorKind::NotFound)?)
    }

    pub(super) fn read(&self, name: &str) -> io::Result<String> {
        match self.body(name).ok_or(ErrorKind::NotFound)? {
            Body::File(text) => Ok(text.clone()),
            Body::Link(_) | Body::Directory => Err(ErrorKind::InvalidInput.into()),
        }
    }

    pub(super) fn write(&mut self, name: &str, text: String) -> io::Result<()> {
        self.read(name)?;
        self.node(name)?.modified = self.tick();
        self.node(name)?.body = Body::File(text);
        Ok(())
    }

    /// Writes a file as a save does, which gives it a new inode.
    pub(super) fn replace(&mut self, name: &str, text: String) -> io::Result<()> {
        self.write(name, text)?;
        self.node(name)?.born = self.tick();
        Ok(())
    }

    pub(super) fn create(&mut self, name: &str, body: Body, mode: u32) -> io::Result<()> {
        self.check_free(name)?;
        let born = self.tick();
        self.nodes.insert(
            name.into(),
            Node {
                body,
                mode,
                born,
                modified: born,
            },
        );
        Ok(())
    }

    pub(super) fn create_directories(&mut self, name: &str) -> io::Result<()> {
        for path in parents(name).chain([name]) {
            if !path.is_empty() && self.body(path) != Some(&Body::Directory) {
                self.create(path, Body::Directory, 0o755)?;
            }
        }
        Ok(())
    }

    pub(super) fn rename(&mut self, from: &str, to: &str) -> io::Result<()> {
        self.node(from)?;
        self.check_free(to)?;
        if is_inside(to, from) {
            return Err(ErrorKind::InvalidInput.into());
        }

        rename_keys(&mut self.nodes, from, to);
        rename_keys(&mut self.buffers, from, to);
        Ok(())
    }

    fn check_free(&self, name: &str) -> io::Result<()> {
        if self.nodes.contains_key(name) {
            return Err(ErrorKind::AlreadyExists.into());
        }
        if parents(name).any(|parent| self.body(parent) != Some(&Body::Directory)) {
            return Err(ErrorKind::NotADirectory.into());
        }
        Ok(())
    }

    pub(super) fn listing(&self) -> Vec<(&String, &Body, u32)> {
        self.nodes
            .iter()
            .map(|(name, node)| (name, &node.body, node.mode))
            .collect()
    }

    /// Returns the contents of the files.
    pub(super) fn files(&self) -> BTreeSet<String> {
        self.nodes
            .keys()
            .filter_map(|name| self.read(name).ok())
            .collect()
    }

    /// Returns the contents of the files and of the buffers.
    pub(super) fn texts(&self) -> BTreeSet<String> {
        let buffers = self.buffers.values().map(|buffer| buffer.text.clone());
        buffers.chain(self.files()).collect()
    }

    pub(super) fn snapshot(&self, versions: &mut Versions) -> Snapshot {
        let modified = self
            .buffers
            .iter()
            .filter(|(_, buffer)| buffer.text != buffer.base);
        Snapshot {
            unsaved: modified
                .map(|(name, buffer)| (name.clone(), store(versions, &buffer.text)))
                .collect(),
            disk: self.tree("", versions),
            started_ms: u64::from(self.seconds + 1) * 1000,
            ..Snapshot::default()
        }
    }

    fn tree(&self, prefix: &str, versions: &mut Versions) -> Tree {
        let mut tree = Tree::default();
        for (path, node) in &self.nodes {
            let Some(name) = path.strip_prefix(prefix).filter(|name| !name.contains('/')) else {
                continue;
            };

            let kind = match &node.body {
                Body::Directory => Kind::Directory(self.tree(&format!("{path}/"), versions)),
                Body::Link(target) => Kind::Link(target.clone()),
                Body::File(text) => Kind::File(source(versions, text)),
            };
            let stamp = Stamp {
                inode: node.born.into(),
                born_ns: i64::from(node.born) * 1_000_000_000,
                len: self.read(path).map_or(0, |text| text.len() as u64),
                modified_ns: node.modified.into(),
                changed_ns: 0,
            };
            let entry = Entry {
                mode: Some(node.mode),
                stamp,
                ..Entry::bare(kind)
            };
            tree.entries_mut().push((name.into(), entry));
        }
        tree
    }
}

/// Git has a quarter of the texts, as objects that are named by their contents.
fn source(versions: &mut Versions, text: &str) -> Source {
    let hash = hash(text.as_bytes());
    if !is_storable(text) {
        Source::Nowhere(Gap::TooLarge)
    } else if hash[0] < 64 {
        Source::Git(text.into(), hash)
    } else {
        Source::Version(store(versions, text), hash)
    }
}

fn store(versions: &mut Versions, text: &str) -> VersionId {
    let next = VersionId::new(versions.len() as u64 + 1);
    *versions.entry(text.into()).or_insert(next)
}

/// An entry whose new name is taken keeps its old one.
fn rename_keys<T>(map: &mut BTreeMap<String, T>, from: &str, to: &str) {
    let moved = map
        .keys()
        .filter(|name| *name == from || is_inside(name, from));
    for old in Vec::from_iter(moved.cloned()) {
        let new = old.replacen(from, to, 1);
        if !map.contains_key(&new) {
            map.remove(&old).map(|value| map.insert(new, value));
        }
    }
}
