//! Decides which entries stay in the daemon's memory, for clients that resume.
//!
//! 1. Each shard has a limit, so that a busy terminal cannot exhaust memory.
//! 2. That alone would let every shard of a long session fill its own. So entries also expire: they
//!    are counted in generations of equal size, and only the last two generations stay. A client
//!    that has missed more than a generation may need a snapshot.
//! 3. Each shard keeps its newest entry. The metalog does not expire, because `apex log meta` is
//!    how a user finds out what has happened in a session.

use alloc::vec::Vec;

use crate::ids::{Seq, Shard};
use crate::limits;
use crate::log::Record;
use crate::replica::node::Node;
use crate::stored::Mark;

#[derive(Debug)]
pub(super) struct Retention {
    /// The most entries of one shard, and the most bytes that they have when they are encoded.
    shard_limits: (usize, usize),
    /// The estimated memory of the current generation, in bytes.
    generation_len: usize,
    /// Where each shard's log ended when that generation began.
    generation_start: Vec<Mark>,
}

impl Retention {
    pub(super) const fn new() -> Self {
        Self {
            shard_limits: (limits::KEPT_COUNT_MAX, limits::KEPT_LEN_MAX),
            generation_len: 0,
            generation_start: Vec::new(),
        }
    }

    pub(super) const fn set_shard_limits(&mut self, count: usize, len: usize) {
        self.shard_limits = (count, len);
    }

    /// Counts an entry that is being published, and keeps its shard within the limits.
    pub(super) fn note(&mut self, node: &mut Node, record: &Record) {
        node.log.bound(record.shard, self.shard_limits);
        self.generation_len += size_of::<Record>() + both_forms_len(record.bytes.len());
    }

    /// Drops the previous generation if the current one is full. Every entry must have been
    /// published, because the log has the only copy of the others.
    pub(super) fn expire(&mut self, node: &mut Node) {
        // A generation holds about as much as one shard may.
        let (_, shard_len_max) = self.shard_limits;
        if self.generation_len < both_forms_len(shard_len_max) {
            return;
        }

        self.generation_len = 0;
        let expired = core::mem::replace(&mut self.generation_start, node.log.marks());
        for Mark { shard, seq, .. } in expired {
            let Some(head) = node.log.mark(shard) else {
                continue;
            };
            if shard == Shard::Meta {
                continue;
            }

            let before_newest = Seq::new(head.seq.raw().saturating_sub(1));
            node.log.compact(shard, seq.min(before_newest));

            // An agent may edit a file on a version that it read hours ago. A panel has only its
            // tool, which knows the newest version, and which replaces its rows again and again.
            if let Shard::Buffer(id) = shard
                && node.state.dock(id).is_some()
            {
                node.forget_changes_upto(id, seq);
            }
        }
    }
}

/// Estimates the memory of entries that are kept both encoded and decoded.
const fn both_forms_len(encoded_len: usize) -> usize {
    encoded_len.saturating_mul(2)
}
