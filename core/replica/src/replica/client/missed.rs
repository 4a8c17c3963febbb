//! Entries of other attachments that arrive during a resync.
//!
//! The snapshot includes their effect, but the entries are still needed to move selections and to
//! rebase proposals.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::outbox::previous;
use crate::bytes::Bytes;
use crate::ids::{Seq, Shard};
use crate::limits;
use crate::log::{Record, SharedRecord};
use crate::model::entry::ChainHash;
use crate::replica::node::Node;
use crate::stored;

#[derive(Debug, Default)]
pub(super) struct Missed {
    entries: Vec<(Shard, Bytes)>,
    len: usize,
}

impl Missed {
    /// Stores an entry. Past the limit all are dropped, and positions stay where they are.
    pub(super) fn push(&mut self, shard: Shard, bytes: &Bytes) {
        self.len += bytes.len();
        if self.len > limits::MISSED_LEN_MAX {
            self.entries = Vec::new();
        } else {
            self.entries.push((shard, bytes.clone()));
        }
    }

    /// Returns the entries that continue the old node's logs and that the fresh node has.
    pub(super) fn into_records(
        self,
        old: &Node,
        fresh: &Node,
        has_restarted: bool,
    ) -> Vec<SharedRecord> {
        let mut chains: BTreeMap<Shard, (Seq, ChainHash)> = BTreeMap::new();
        let to_record = |(shard, bytes): (Shard, Bytes)| {
            let entry = stored::decode_entry(&bytes).ok()?;
            if fresh.state.applied(shard) < Some(entry.seq) {
                return None;
            }
            let before = previous(entry.seq);
            let chain = match chains.get(&shard) {
                Some((seq, chain)) if *seq == before => Some(*chain),
                _ => old.log.chain_at(shard, before),
            };
            let initial = (before == Seq::default()).then(ChainHash::default);
            let chain = chain.or(initial)?.extend(&bytes);
            chains.insert(shard, (entry.seq, chain));
            let is_duplicate = old.log.chain_at(shard, entry.seq) == Some(chain);
            let record = Record {
                shard,
                entry,
                bytes,
                chain,
            };
            (!is_duplicate).then(|| SharedRecord::new(record))
        };
        let mut records: Vec<_> = self.entries.into_iter().filter_map(to_record).collect();

        // A restarted daemon may have lost these entries and given their numbers to others. Only a
        // chain that ends at the snapshot's own mark proves that it has not.
        if has_restarted {
            records.retain(|record| {
                let mark = fresh.log.mark(record.shard);
                mark.map(|mark| (mark.seq, mark.chain)) == chains.get(&record.shard).copied()
            });
        }
        records
    }
}
