//! The state of a session: a value that any party computes by replaying the logs.
//!
//! 1. Children sit behind `Arc` in persistent maps: a clone costs the same with ten shards and
//!    with ten thousand, and a snapshot is a clone.
//! 2. [`State::apply`] is the only writer. It is total, deterministic, and refuses with a value.
//! 3. Which windows concern a buffer, and which buffer has a name, is kept beside them, so that a
//!    key or a line of output costs the same with any number of them. It is no part of the state:
//!    it follows from the windows and buffers.
//! 4. A shard is known once it has an applied seq, be it 0: the metalog's ShardNew gives it one,
//!    or a leader that makes the shard ahead of the metalog.

mod apply;
mod changes;
mod comparisons;
mod consoles;
mod directory;
mod error;
mod excerpt;
mod following;
mod hash;
mod names;
mod panels;
mod placeholders;
mod private;
pub mod secret;
pub mod snapshot;
mod transcripts;

use alloc::vec::Vec;

use rpds::{RedBlackTreeMapSync, RedBlackTreeSetSync};
use serde::Serialize;
use triomphe::Arc;

pub use self::changes::Bookmark;
use self::changes::{Change, Changes};
pub use self::error::{ApplyError, SnapshotError};
use self::names::Names;
use crate::ids::{BufferId, Seq, Shard, TermId, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::encoding::hash_of;
use crate::model::entry::BufferKind;
use crate::model::layout::Layout;
use crate::model::meta::Meta;
use crate::model::mru::MruMap;
use crate::model::place::Place;
use crate::model::records::{FILE_PLACE, PathDigest};
use crate::model::term::Term;
use crate::model::window::Window;

/// The state of a session. Cloning shares everything and costs nanoseconds.
#[derive(Clone, Debug, Default, Serialize)]
pub struct State {
    meta: Arc<Meta>,
    layout: Option<Arc<Layout>>,
    buffers: MruMap<BufferId, Arc<Buffer>>,
    windows: RedBlackTreeMapSync<WindowId, Arc<Window>>,
    terms: RedBlackTreeMapSync<TermId, Arc<Term>>,
    applied: MruMap<Shard, Seq>,
    /// Each window with its tag and with the buffer of its body.
    #[serde(skip)]
    shown: RedBlackTreeSetSync<(BufferId, WindowId)>,
    #[serde(skip)]
    names: Names,
    /// The windows that are sides of comparisons.
    #[serde(skip)]
    sides: RedBlackTreeSetSync<WindowId>,
    #[serde(skip)]
    changes: Changes,
    /// The shards that a remote UI has yet to receive.
    #[serde(skip)]
    placeholders: RedBlackTreeSetSync<Shard>,
}

impl State {
    /// Returns the empty state, before the first entry.
    #[must_use]
    pub fn new() -> Self {
        let mut state = Self::default();
        state.applied.insert(Shard::Meta, Seq::default());
        state
    }

    /// Returns a buffer, or the text of a terminal.
    #[must_use]
    pub fn buffer(&self, id: BufferId) -> Option<&Buffer> {
        let buffer = self.buffers.get(&id).map(Arc::as_ref);
        buffer.or_else(|| self.term(id.term()).map(Term::text))
    }

    /// Returns the buffers, in order of id.
    pub fn buffers(&self) -> impl Iterator<Item = (BufferId, &Buffer)> {
        self.buffers
            .iter()
            .map(|(id, buffer)| (*id, buffer.as_ref()))
    }

    /// Returns a window.
    #[must_use]
    pub fn window(&self, id: WindowId) -> Option<&Window> {
        self.windows.get(&id).map(Arc::as_ref)
    }

    /// Returns the windows, in order of id.
    pub fn windows(&self) -> impl Iterator<Item = (WindowId, &Window)> {
        self.windows
            .iter()
            .map(|(id, window)| (*id, window.as_ref()))
    }

    /// Returns the layout, once it was made.
    #[must_use]
    pub fn layout(&self) -> Option<&Layout> {
        self.layout.as_deref()
    }

    /// Returns the terminals, in order of id.
    pub fn terms(&self) -> impl Iterator<Item = (TermId, &Term)> {
        self.terms.iter().map(|(id, term)| (*id, term.as_ref()))
    }

    /// Returns all texts: those of buffers, then those of terminals.
    pub fn texts(&self) -> impl Iterator<Item = (BufferId, &Buffer)> {
        let terms = self.terms().map(|(id, term)| (id.text(), term.text()));
        self.buffers().chain(terms)
    }

    /// Returns a terminal.
    #[must_use]
    pub fn term(&self, id: TermId) -> Option<&Term> {
        self.terms.get(&id).map(Arc::as_ref)
    }

    /// Returns the metalog's part.
    #[must_use]
    pub fn meta(&self) -> &Meta {
        &self.meta
    }

    /// Returns the last entry applied to a shard; none for a shard that is not known.
    #[must_use]
    pub fn applied(&self, shard: Shard) -> Option<Seq> {
        self.applied.get(&shard).copied()
    }

    /// Returns the known shards and their last applied entries, Meta first.
    pub fn marks(&self) -> impl Iterator<Item = (Shard, Seq)> + '_ {
        self.applied.iter().map(|(shard, seq)| (*shard, *seq))
    }

    /// Returns the shard that a text is of.
    #[must_use]
    pub fn shard_of(&self, id: BufferId) -> Shard {
        match self.terms.get(&id.term()) {
            Some(_) => Shard::Term(id.term()),
            None => Shard::Buffer(id),
        }
    }

    /// Returns the buffer that a view shows; of a terminal, its text.
    #[must_use]
    pub fn buffer_of(&self, view: ViewId) -> Option<BufferId> {
        match view {
            ViewId::Top => Some(self.layout()?.top),
            ViewId::Column(column) => Some(self.layout()?.column(column)?.tag),
            ViewId::Tag(window) => Some(self.window(window)?.tag),
            ViewId::Body(window) => Some(self.window(window)?.body.text()),
        }
    }

    /// Returns where the user last was in a file.
    #[must_use]
    pub fn place_in(&self, path: &str) -> Option<Place> {
        let top = self.top_row()?;
        FILE_PLACE.at(PathDigest::of(path)).get(top)
    }

    /// Returns the first buffer of a name that is no tag, or a terminal's text. Costs the logarithm
    /// of the number of buffers, and that of terminals.
    #[must_use]
    pub fn buffer_named(&self, name: &str) -> Option<BufferId> {
        let mut terms = self.terms();
        let mut term = || terms.find(|(_, term)| term.text().name() == name);
        let buffer = self.names.find(name);
        buffer.or_else(|| term().map(|(id, _)| id.text()))
    }

    /// Returns the buffers whose name, or the path that it led to when it was opened, has
    /// this last component. They are in order of id.
    pub fn buffers_ending_in<'a>(
        &'a self,
        component: &str,
    ) -> impl Iterator<Item = BufferId> + use<'a> {
        self.names.ending_in(component)
    }

    /// Returns the buffers whose names are neither empty nor absolute.
    pub fn buffers_with_relative_names(&self) -> impl Iterator<Item = (BufferId, &Buffer)> {
        self.names
            .relative()
            .filter_map(|id| Some((id, self.buffer(id)?)))
    }

    /// Returns the windows that show a buffer in their body, in order of id. Costs their number.
    pub fn windows_of(&self, buffer: BufferId) -> impl Iterator<Item = WindowId> + '_ {
        let is_it = move |window: &Window| window.body.text() == buffer;
        let is_body = move |id: &WindowId| self.window(*id).is_some_and(is_it);
        self.windows_with(buffer).filter(is_body)
    }

    /// Returns the windows that have a buffer as their body or as their tag, in order of id. Costs
    /// their number.
    pub(crate) fn windows_with(&self, buffer: BufferId) -> impl Iterator<Item = WindowId> + '_ {
        let all = (buffer, WindowId::new(0))..=(buffer, WindowId::new(u64::MAX));
        self.shown.range(all).map(|(_, window)| *window)
    }

    /// Returns the name that tells a user where a text is: of a tag, that of its window's body.
    /// Empty for what has none.
    #[must_use]
    pub fn shown_name(&self, id: BufferId) -> &str {
        let Some(buffer) = self.buffer(id) else {
            return "";
        };
        let is_tag = buffer.kind() == BufferKind::Tag;
        let window = self.windows_with(id).next().filter(|_| is_tag);
        let body = window.and_then(|window| self.buffer_of(ViewId::Body(window)));
        body.and_then(|body| self.buffer(body))
            .unwrap_or(buffer)
            .name()
    }

    fn add_buffer(&mut self, id: BufferId, buffer: Buffer) {
        self.names.add(id, &buffer);
        self.changes.note(Change::Buffer(id));
        self.buffers.insert(id, Arc::new(buffer));
    }

    /// Replaces an existing buffer by a draft of it, in a copy of the state that is only shown.
    pub(crate) fn overlay(&mut self, id: BufferId, draft: Arc<Buffer>) {
        if let Some(buffer) = self.buffers.get_mut(&id) {
            *buffer = draft;
        }
    }

    /// Replaces a buffer by another replica's at the same entry, to share its memory.
    pub fn share_buffer(&mut self, id: BufferId, equal: Buffer) {
        self.overlay(id, Arc::new(equal));
    }

    fn set_windows(&mut self, windows: RedBlackTreeMapSync<WindowId, Arc<Window>>) {
        self.windows = windows;
        let ids: Vec<WindowId> = self.windows.keys().copied().collect();
        ids.into_iter().for_each(|id| self.note_window(id, true));
    }

    /// Keeps in step with a window that came or goes.
    fn note_window(&mut self, id: WindowId, is_there: bool) {
        let Some(window) = self.windows.get(&id) else {
            return;
        };
        self.changes.note(Change::Window(id));
        if is_there && self.is_side(id) {
            self.sides.insert_mut(id);
        } else {
            self.sides.remove_mut(&id);
        }
        for buffer in [window.tag, window.body.text()] {
            self.changes.note(Change::Buffer(buffer));
            if is_there {
                self.shown.insert_mut((buffer, id));
            } else {
                self.shown.remove_mut(&(buffer, id));
            }
        }
    }

    /// Makes a shard known ahead of its ShardNew, as the leader that creates it does.
    pub(crate) fn assume_shard(&mut self, shard: Shard) {
        if !self.applied.contains_key(&shard) {
            self.applied.insert(shard, Seq::default());
        }
    }

    /// Drops a shard's part, as its leader does ahead of its ShardDel.
    pub fn drop_shard(&mut self, shard: Shard) {
        match shard {
            Shard::Meta => return,
            Shard::Layout => self.layout = None,
            Shard::Buffer(id) => {
                if let Some(buffer) = self.buffers.remove(&id) {
                    self.names.remove(id, &buffer);
                }
            }
            Shard::Window(id) => {
                self.note_window(id, false);
                drop_key(&mut self.windows, &id);
            }
            Shard::Term(id) => drop_key(&mut self.terms, &id),
        }
        self.note_shard(shard);
        self.applied.remove(&shard);
        self.placeholders.remove_mut(&shard);
    }

    /// Returns how many shards are known.
    #[must_use]
    pub fn shard_count(&self) -> u64 {
        self.applied.len() as u64
    }

    /// Returns one shard's part as bytes, for people who look for a fault.
    ///
    /// # Panics
    /// Never: a state always encodes.
    #[must_use]
    pub(crate) fn shard_snapshot(&self, shard: Shard) -> Vec<u8> {
        let bytes = match shard {
            Shard::Meta => postcard::to_vec(&self.meta),
            Shard::Layout => postcard::to_vec(&self.layout),
            Shard::Buffer(id) => postcard::to_vec(&self.buffers.get(&id)),
            Shard::Window(id) => postcard::to_vec(&self.windows.get(&id)),
            Shard::Term(id) => postcard::to_vec(&self.terms.get(&id)),
        };
        bytes.expect("a state always encodes")
    }
}

/// Returns the hash over all shards from the parts: shard, last applied entry and hash, in order.
#[must_use]
pub fn combine(parts: &[(Shard, Seq, [u8; 32])]) -> [u8; 32] {
    hash_of(&parts)
}

fn drop_key<K: Ord, V>(map: &mut RedBlackTreeMapSync<K, V>, key: &K) {
    if map.contains_key(key) {
        map.remove_mut(key);
    }
}

#[cfg(test)]
mod tests;
