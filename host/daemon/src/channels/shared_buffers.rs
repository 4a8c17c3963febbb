//! Lets the tool host's replica share the memory of the session's buffers.
//!
//! Replaying an entry builds a second copy of the text that it touches. So after a large entry the
//! session offers its own buffer, and the replica takes that when it reaches the same entry. Doing
//! so after every entry would make the session copy a path of the rope for each key.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use apex_replica::ids::{BufferId, Seq, Shard};
use apex_replica::log::{Record, SharedRecord};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferOp, Op};
use apex_replica::model::state::State;

use crate::lock::lock;

/// The longest entry that counts as small, in bytes.
const SMALL_LEN_MAX: usize = 1 << 10;
/// The number of small entries after which a buffer is offered anyway.
const SMALL_COUNT_MAX: u64 = 256;

/// Buffers, each as it was after one of its entries.
pub type Offers = BTreeMap<(BufferId, Seq), Buffer>;

/// The offers that the tool host has not taken yet. Clones share their state.
#[derive(Clone, Debug, Default)]
pub struct SharedBuffers(Arc<Mutex<Offers>>);

impl SharedBuffers {
    /// Call this before sending the records. `state` may be ahead of them.
    pub fn offer(&self, state: &State, records: &[SharedRecord]) {
        for record in records.iter().filter(|it| is_worth_sharing(it)) {
            if let Shard::Buffer(id) = record.shard
                && let Some(buffer) = state.buffer(id).filter(|it| !it.is_private())
                && let Some(seq) = state.applied(record.shard)
            {
                let mut offers = lock(&self.0);
                offers.entry((id, seq)).or_insert_with(|| buffer.clone());
            }
        }
    }

    pub fn take(&self) -> Offers {
        std::mem::take(&mut *lock(&self.0))
    }
}

fn is_worth_sharing(record: &Record) -> bool {
    match &record.entry.op {
        Op::Buffer(BufferOp::Undo { .. } | BufferOp::Redo { .. } | BufferOp::Saved(_)) => true,
        Op::Buffer(BufferOp::Edit { splices, .. })
            if splices.iter().any(|it| it.at.len() > SMALL_LEN_MAX as u64) =>
        {
            true
        }
        _ => {
            record.bytes.len() > SMALL_LEN_MAX
                || record.entry.seq.raw().is_multiple_of(SMALL_COUNT_MAX)
        }
    }
}
