//! Incremental hashes of the state, which are cheap enough to check replicas all the time.
//!
//! 1. A shard without new entries is not hashed again.
//! 2. A buffer's hash is updated from the recent changes, which the node retains anyway for
//!    rebasing. Typing therefore does no extra work.
//! 3. Some data is read in full after a small change, such as a long undo group or a large layout.
//!    [`Hashes::cost`] includes it, so that the caller can postpone the hash.

use alloc::collections::BTreeMap;

use super::splices::{self, Recent};
use crate::ids::{BufferId, Seq, Shard};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::buffer::hash::BufferHash;
use crate::model::mru::MruMap;
use crate::model::state::State;

/// The estimated bytes of one object, such as a window or a notice.
const OBJECT_LEN: u64 = 64;
/// The estimated bytes of a window's slot in the layout.
const SLOT_LEN: u64 = 16;
/// The assumed bytes of a terminal, because the size of its scrollback is not tracked.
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
    /// Returns the same hash as [`State::shard_hash`].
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

    /// Estimates the bytes that the next hash will read. The undo history is counted only up to the
    /// limit for a mark. The time is linear in the entries since the last hash or estimate.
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

    /// Reads about `len` bytes ahead, so that the first hash of a large buffer can be spread over
    /// idle time. Returns whether none are left.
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

    /// Updates a buffer's cache and calls `act` with it. Returns `None` for an unknown buffer.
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

    /// Notes that `count` characters were loaded. The recent changes do not include loaded text.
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

    /// Removes and returns a buffer's cache, updated with the changes since its version.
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

    /// Drops the hashes of a deleted shard.
    pub(super) fn forget(&mut self, shard: Shard) {
        self.latest.remove(&shard);
        if let Shard::Buffer(id) = shard {
            self.buffers.remove(&id);
        }
    }
}
