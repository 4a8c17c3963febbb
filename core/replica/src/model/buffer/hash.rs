//! The hash of a buffer, at the cost of what changed since the last one.
//!
//! It covers all that an encoded buffer holds. What grows with the text or with the session enters
//! as a digest that can be kept up: the text by [`Pieces`], finished groups of undo by a chain over
//! them, annotations by `Layers`. The rest is short and is encoded each time. Nothing kept shows
//! in the hash: it is the same for a buffer that was read from a snapshot.

mod layers;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;
use triomphe::Arc;

use self::layers::{Digested, Layers};
use super::history::{Group, Groups};
use super::{Buffer, View};
use crate::ids::{AttachmentId, ProposalId, Version, ViewId};
use crate::model::encoding::hash_of;
use crate::model::entry::{BufferKind, Saved};
use crate::text::digest::Pieces;
use crate::text::edit::Splice;

/// What is kept of a buffer between two of its hashes.
#[derive(Clone, Debug)]
pub(crate) struct BufferHash {
    /// The version that the pieces are in step with.
    version: Version,
    pieces: Pieces,
    below: Chain,
    undone: Chain,
    layers: Layers,
}

/// What is hashed of a buffer, in its order.
#[derive(Serialize)]
struct Hashed<'a> {
    kind: BufferKind,
    name: &'a str,
    /// Bytes of the text and its digest.
    text: (u64, u64),
    version: Version,
    content: Version,
    clean: Version,
    saved: &'a Option<Saved>,
    views: &'a BTreeMap<ViewId, View>,
    top: Option<&'a Group>,
    below: [u8; 32],
    undone: [u8; 32],
    settings: &'a BTreeMap<String, String>,
    layers: Vec<Digested<'a>>,
    authors: &'a BTreeMap<AttachmentId, ProposalId>,
}

impl BufferHash {
    /// Returns what is kept of a buffer that was not hashed yet: nothing.
    #[must_use]
    pub(crate) fn new(buffer: &Buffer) -> Self {
        Self {
            version: buffer.version,
            pieces: Pieces::new(buffer.text.len()),
            below: Chain::default(),
            undone: Chain::default(),
            layers: Layers::default(),
        }
    }

    /// Returns the version that it knows the text of.
    #[must_use]
    pub(crate) const fn version(&self) -> Version {
        self.version
    }

    /// Takes the next version of the text: what these splices made of the last one.
    pub(crate) fn note(&mut self, splices: &[Splice]) {
        let (mut removed, mut added) = (0, 0);
        for splice in splices {
            let (len, count) = (splice.at.len(), splice.count());
            let q = splice.at.q0 - removed + added;
            self.pieces.splice(q, len, count);
            removed += len;
            added += count;
        }
        self.version = self.version.next();
    }

    /// Takes the next version of the text: the last one with so many code points behind it.
    pub(crate) fn append(&mut self, count: u64) {
        self.pieces.splice(self.pieces.text_len(), 0, count);
        self.version = self.version.next();
    }

    /// Returns whether it is in step with the buffer.
    #[must_use]
    pub(crate) fn is_of(&self, buffer: &Buffer) -> bool {
        self.version == buffer.version && self.pieces.text_len() == buffer.text.len()
    }

    /// Reads about `len` bytes of changed text ahead of the next hash; once that is all, as many of
    /// annotations, and then of undo.
    /// Returns whether that is all. The buffer is at the version that was noted last.
    pub(crate) fn read(&mut self, buffer: &Buffer, len: u64) -> bool {
        let (_, below, undone) = buffer.history.parts();
        let is_all = self.pieces.read(&buffer.text, len);
        let is_all = is_all && self.layers.read(&buffer.layers, len);
        is_all && self.below.read(below, len) && self.undone.read(undone, len)
    }

    /// Returns about how many bytes the next hash reads; of undo, no more than it takes to say that
    /// they are more than `most`.
    #[must_use]
    pub(crate) fn cost(&self, buffer: &Buffer, most: u64) -> u64 {
        let (top, below, undone) = buffer.history.parts();
        let groups = [(&self.below, below), (&self.undone, undone)];
        let undo = groups.map(|(chain, groups)| chain.unread_len(groups, most));
        let top = top.map_or(0, Group::len_bytes);
        let layers = self.layers.unread_len(&buffer.layers);
        self.pieces.unread_len() + top + undo.iter().sum::<u64>() + layers
    }

    /// Returns the hash of the buffer, which is at the version that was noted last.
    ///
    /// # Panics
    /// Never: all of the text is read before its digest is asked for.
    pub(crate) fn hash(&mut self, buffer: &Buffer) -> [u8; 32] {
        self.pieces.read(&buffer.text, u64::MAX);
        let digest = self.pieces.digest().expect("all of it was read");
        let (top, below, undone) = buffer.history.parts();
        let hashed = Hashed {
            kind: buffer.kind,
            name: &buffer.name,
            text: (buffer.text.len_bytes(), digest.value()),
            version: buffer.version,
            content: buffer.content,
            clean: buffer.clean,
            saved: &buffer.saved,
            views: &buffer.views,
            top,
            below: self.below.over(below),
            undone: self.undone.over(undone),
            settings: &buffer.settings,
            layers: self.layers.digest(&buffer.layers),
            authors: &buffer.authors,
        };
        hash_of(&hashed)
    }
}

/// Hashes along a stack of groups: with each group, that of all up to it.
#[derive(Clone, Debug, Default)]
struct Chain(Vec<(Arc<Group>, [u8; 32])>);

impl Chain {
    /// Returns the hash over all groups of the stack.
    fn over(&mut self, groups: &Groups) -> [u8; 32] {
        self.read(groups, u64::MAX);
        self.top()
    }

    /// Returns how many groups, from the oldest on, it knows.
    fn known(&self, groups: &Groups) -> usize {
        // A group lies on the same groups as long as it lies in the stack, so what is the same at
        // one height is the same below it. Groups forgotten at the bottom change all heights.
        let height = self.0.len().min(groups.len());
        let is_same = |height: &usize| {
            let (known, group) = (self.0.get(height - 1), groups.get(height - 1));
            known
                .zip(group)
                .is_some_and(|((known, _), group)| Arc::ptr_eq(known, group))
        };
        (1..=height).rev().find(is_same).unwrap_or(0)
    }

    /// Reads about `len` bytes of groups that it does not know; returns whether none is left.
    fn read(&mut self, groups: &Groups, len: u64) -> bool {
        self.0.truncate(self.known(groups));
        let mut left = len;
        while let Some(group) = groups.get(self.0.len()) {
            if left == 0 {
                return false;
            }
            left = left.saturating_sub(group.len_bytes());
            let hash = hash_of(&(self.top(), group));
            self.0.push((group.clone(), hash));
        }
        true
    }

    /// Returns the bytes of the groups that it does not know, or some number beyond `most`.
    fn unread_len(&self, groups: &Groups, most: u64) -> u64 {
        let unread = (self.known(groups)..groups.len()).filter_map(|index| groups.get(index));
        let mut len = 0;
        for group in unread {
            len += group.len_bytes();
            if len > most {
                break;
            }
        }
        len
    }

    fn top(&self) -> [u8; 32] {
        self.0.last().map_or([0; 32], |(_, hash)| *hash)
    }
}
