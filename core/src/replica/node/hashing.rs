//! Hashes of the state at the cost of what changed, so that checking replicas can stay on.
//!
//! 1. A shard without new entries is not hashed again.
//! 2. A buffer is hashed from what is kept of its last hash, and the changes that the node keeps
//!    anyway, to carry proposals: typing itself pays nothing.
//! 3. Some things are read again although little of them changed: a long group of undo, the layout
//!    of many windows. [`Hashes::cost`] counts them, for whoever says when to
//!    hash.

use alloc::collections::BTreeMap;

use super::splices::{self, Recent};
use crate::ids::{BufferId, Seq, Shard};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::buffer::hash::BufferHash;
use crate::model::mru::MruMap;
use crate::model::state::State;

/// Bytes that an object of a shard is taken for: a window, a notice.
const OBJECT_LEN: u64 = 64;
/// Bytes that a window's place in the layout is taken for: two short numbers.
const SLOT_LEN: u64 = 16;
/// Bytes that a terminal is taken for: its scrollback is not counted anywhere.
const TERM_LEN: u64 = limits::MARK_LEN_MAX;

type RecentChanges = MruMap<BufferId, Recent>;

/// The results that later hashes build on.
#[derive(Clone, Debug, Default)]
pub(in crate::replica) struct Hashes {
    /// Each shard's last hash, and the entry at which it was computed.
    pub(in crate::replica) latest: BTreeMap<Shard, (Seq, [u8; 32])>,
    buffers: BTreeMap<BufferId, BufferHash>,
}

impl Hashes {
    /// Returns the hash of a shard as [`crate::model::state::State::shard_hash`] does, at the
    /// cost of what changed since this was asked last.
    pub(super) fn hash(&mut self, state: &State, recent: &RecentChanges, shard: Shard) -> [u8; 32] {
        let seq = state.applied(shard).unwrap_or_default();
        if let Some((_, hash)) = self.latest.get(&shard).filter(|(known, _)| *known == seq) {
            return *hash;
        }
        let hash = match shard {
            Shard::Buffer(id) => {
                let hashed = self.keep_up(state, recent, id, BufferHash::hash);
                hashed.unwrap_or_else(|| state.short_hash(shard))
            }
            Shard::Meta | Shard::Layout | Shard::Window(_) | Shard::Term(_) => {
                state.short_hash(shard)
            }
        };
        self.latest.insert(shard, (seq, hash));
        hash
    }

    /// Returns about how many bytes the next hash of a shard reads; of undo, no more than it takes
    /// to say that a mark may not read them. Costs the entries since it was hashed or asked for.
    pub(super) fn cost(&mut self, state: &State, recent: &RecentChanges, shard: Shard) -> u64 {
        let seq = state.applied(shard).unwrap_or_default();
        if self
            .latest
            .get(&shard)
            .is_some_and(|(known, _)| *known == seq)
        {
            return 0;
        }
        let most = limits::MARK_LEN_MAX;
        let cost = |known: &mut BufferHash, buffer: &Buffer| known.cost(buffer, most);
        match shard {
            Shard::Buffer(id) => self.keep_up(state, recent, id, cost).unwrap_or(0),
            Shard::Meta => state.meta().hashed_count() as u64 * OBJECT_LEN,
            Shard::Layout => {
                let layout = state.layout();
                layout.map_or(0, |layout| layout.windows().count() as u64 * SLOT_LEN)
            }
            Shard::Window(_) => OBJECT_LEN,
            Shard::Term(_) => TERM_LEN,
        }
    }

    /// Reads about `len` bytes of a shard ahead of its next hash, for a quiet moment: the first
    /// hash of a long text reads all of it. Returns whether nothing is left to read.
    pub(super) fn prepare(
        &mut self,
        state: &State,
        recent: &RecentChanges,
        shard: Shard,
        len: u64,
    ) -> bool {
        let Shard::Buffer(id) = shard else {
            return true;
        };
        let read = |known: &mut BufferHash, buffer: &Buffer| known.read(buffer, len);
        self.keep_up(state, recent, id, read).unwrap_or(true)
    }

    /// Brings what is kept of a buffer in step with its text, and does something with both; none
    /// when there is no such buffer.
    fn keep_up<T>(
        &mut self,
        state: &State,
        recent: &RecentChanges,
        id: BufferId,
        act: impl FnOnce(&mut BufferHash, &Buffer) -> T,
    ) -> Option<T> {
        let kept = self.take_kept(state, recent, id);
        let buffer = state.buffer(id)?;
        let mut known = kept
            .filter(|known| known.is_of(buffer))
            .unwrap_or_else(|| BufferHash::new(buffer));
        let acted = act(&mut known, buffer);
        self.buffers.insert(id, known);
        Some(acted)
    }

    /// Notes what a load brought to the end of a text: the changes that are kept do not say it.
    pub(super) fn note_load(
        &mut self,
        state: &State,
        recent: &RecentChanges,
        id: BufferId,
        count: u64,
    ) {
        if let Some(mut known) = self.take_kept(state, recent, id) {
            known.append(count);
            self.buffers.insert(id, known);
        }
    }

    /// Takes out what is kept of a buffer, with the changes since noted.
    fn take_kept(
        &mut self,
        state: &State,
        recent: &RecentChanges,
        id: BufferId,
    ) -> Option<BufferHash> {
        let mut known = self.buffers.remove(&id)?;
        let version = state.buffer(id)?.version();
        let changes = splices::between(recent.get(&id), known.version(), version)?;
        changes.into_iter().for_each(|splices| known.note(splices));
        Some(known)
    }

    /// Forgets the hashes of a shard that ended.
    pub(super) fn forget(&mut self, shard: Shard) {
        self.latest.remove(&shard);
        if let Shard::Buffer(id) = shard {
            self.buffers.remove(&id);
        }
    }
}
