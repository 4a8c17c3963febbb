//! Rebuilds the daemon's node from a checkpoint and the journal items after it.

use alloc::collections::BTreeMap;

use super::proposals::History;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, Place, SERVER, Seq, Shard};
use crate::journal::{Item, Kept, KeptParty, Reserved};
use crate::limits;
use crate::log::{LogError, Record};
use crate::replica::node::{Node, NodeError};

/// Why a session cannot be recovered from its journal.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecoverError {
    /// An item is missing before this one.
    #[error("journal record {0} is out of sequence")]
    Gap(Place),
    /// An entry in this item does not apply.
    #[error("journal record {0}: {1}")]
    Entry(Place, NodeError),
    /// An entry in this item differs from the one that was journaled.
    #[error("journal record {0}: chain hash mismatch at entry {2} of {1}")]
    Chain(Place, Shard, Seq),
    /// The checkpoint lists no incarnation.
    #[error("the checkpoint does not identify a run of the session")]
    NoRun,
}

/// Everything that a journal says about its session.
pub(super) struct Replay {
    /// Leads the pinned shards, under a new epoch.
    pub node: Node,
    pub last: Place,
    pub reserved: Reserved,
    pub attachments: BTreeMap<AttachmentId, KeptParty>,
    /// The applied proposals of the authors that are still attached.
    pub history: History,
}

impl Replay {
    pub(super) fn run(journal: Kept) -> Result<Self, RecoverError> {
        let (checkpoint, mut items) = (journal.checkpoint, journal.items);
        if canary::is_on(Canary::KeptDropped) {
            items.pop();
        }
        let mut node = Node::mirror(SERVER, checkpoint.state, &checkpoint.marks, 1);
        for (shard, leader, seq) in checkpoint.arrived {
            node.log.note_last(shard, leader, seq);
        }
        let (mut last, mut reserved) = (checkpoint.upto, checkpoint.reserved);
        let mut applied = checkpoint.landed;
        let mut attachments = checkpoint.parties;
        for (place, item) in items {
            if place != last.next() {
                return Err(RecoverError::Gap(place));
            }
            last = place;
            match item {
                Item::Entries(records) => {
                    for record in &records {
                        replay_one(&mut node, place, record)?;
                        // Otherwise a loaded file stays in the log until its next entry.
                        let retention = (limits::KEPT_COUNT_MAX, limits::KEPT_LEN_MAX);
                        node.log.bound(record.shard, retention);
                        applied.extend(record.entry.origin.map(|origin| (origin, record.shard)));
                    }
                }
                Item::Party(attachment) => attachments.push(attachment),
                Item::Reserved(more) => reserved = reserved.max(more),
            }
        }
        if canary::is_on(Canary::IdsForgotten) {
            reserved.attachment = AttachmentId::default();
        }
        if canary::is_on(Canary::EpochsForgotten) {
            let epochs = node.state.meta().leases().map(|(_, lease)| lease.epoch);
            reserved.epoch = epochs.max().unwrap_or_default().next();
        }
        node.begin_run(reserved.counter, reserved.epoch);
        let mut history = History::default();
        for (origin, shard) in applied {
            if node.is_attached(origin.author) {
                history.record_applied(origin, shard);
            }
        }
        let mut newest = BTreeMap::new();
        newest.extend(attachments.into_iter().map(|one| (one.attachment, one)));
        Ok(Self {
            node,
            last,
            reserved,
            attachments: newest,
            history,
        })
    }
}

/// Applies one record, unless the checkpoint already contains it.
pub(in crate::replica) fn replay_one(
    node: &mut Node,
    place: Place,
    record: &Record,
) -> Result<(), RecoverError> {
    let (shard, seq) = (record.shard, record.entry.seq);
    let in_item = |error| RecoverError::Entry(place, error);
    if node.state().applied(shard).is_none() {
        return Err(in_item(LogError::UnknownShard(shard).into()));
    }
    if let Some(followed) = node.follow(shard, &record.bytes).map_err(in_item)? {
        if followed.chain != record.chain {
            return Err(RecoverError::Chain(place, shard, seq));
        }
        node.log.note_last(shard, followed.entry.attachment, seq);
    }
    Ok(())
}
