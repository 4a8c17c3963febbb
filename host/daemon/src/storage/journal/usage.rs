//! Decides when closed buffers take enough space in a journal to justify rewriting it.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, Place, Shard};
use apex_replica::journal::Item;
use apex_replica::model::entry::{MetaOp, Op};
use apex_replica::model::state::{Bookmark, State};

use super::records;

/// The fewest bytes that are worth a rewrite.
const FREED_LEN_MIN: u64 = 2 << 20;
/// A rewrite must free at least one byte for this many bytes of open buffers.
const LIVE_PER_FREED_MAX: u64 = 8;
/// Bytes of entries between two measurements, so that typing does not pay for them.
const SAMPLE_LEN: usize = 256 << 10;

/// Tracks the size of a session's buffers.
#[derive(Debug, Default)]
pub(crate) struct Usage {
    /// The size at the last measurement.
    live_len: u64,
    lens: BTreeMap<BufferId, u64>,
    measured: Bookmark,
    /// By how much the size has dropped since the last rewrite.
    freed_len: u64,
    /// Bytes of entries since the last measurement.
    unmeasured_len: usize,
}

impl Usage {
    pub(crate) fn new(state: &State) -> Self {
        let mut usage = Self::default();
        usage.measure(state);
        usage
    }

    /// Accounts for the items that led to `state`. Returns whether to rewrite the journal.
    pub(crate) fn record(&mut self, items: &[(Place, Item)], state: &State) -> bool {
        let mut has_closed = false;
        for record in items.iter().flat_map(|(_, item)| records(item)) {
            self.unmeasured_len += record.bytes.len();
            let op = &record.entry.op;
            has_closed |= matches!(op, Op::Meta(MetaOp::ShardDel(Shard::Buffer(_))));
        }
        if !has_closed && self.unmeasured_len < SAMPLE_LEN {
            return false;
        }
        let before = self.live_len;
        self.measure(state);
        self.freed_len += before.saturating_sub(self.live_len);
        let is_due =
            has_closed && self.freed_len >= FREED_LEN_MIN.max(self.live_len / LIVE_PER_FREED_MAX);
        if is_due {
            self.freed_len = 0;
        }
        is_due
    }

    fn measure(&mut self, state: &State) {
        self.unmeasured_len = 0;
        for id in state.changed_buffers(&mut self.measured, self.lens.keys().copied()) {
            self.live_len -= self.lens.remove(&id).unwrap_or(0);
            if let Some(buffer) = state.buffer(id).filter(|_| state.term(id.term()).is_none()) {
                let len = buffer.text().len_bytes() + buffer.undo_len();
                self.lens.insert(id, len);
                self.live_len += len;
            }
        }
    }
}
