//! Hash marks: the daemon checks each leader's hashes against its own replica, and sends its own to
//! the followers.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::output::Output;
use crate::bytes::Bytes;
use crate::ids::{AttachmentId, ConnectionId, Millis, RequestId, Seq, Shard};
use crate::limits;
use crate::model::state::combine;
use crate::protocol::{Answer, Hashes, ShardHash};
use crate::replica::node::Node;
use crate::replica::node::marks::{Divergence, Pace, hash_of};
use crate::small_map::SmallMap;

#[derive(Debug, Default)]
pub(super) struct HashMarks {
    pub pace: Pace,
    /// When the session will have been idle for long enough to hash what has changed.
    idle_at: Option<Millis>,
    /// The shards whose divergence has been reported.
    diverged: BTreeSet<Shard>,
}

impl HashMarks {
    /// Checks a leader's hashes. Skips those of rejected entries, and those that cost too much for
    /// the number of entries since the last one.
    pub(super) fn check(
        &mut self,
        node: &mut Node,
        (connection, from): (ConnectionId, AttachmentId),
        marks: Vec<ShardHash>,
        out: &mut Vec<Output>,
    ) {
        let (mut equal, mut different) = (Vec::new(), Vec::new());
        for theirs in marks {
            let shard = theirs.shard;
            let is_current = node.state().applied(shard) == Some(theirs.seq);
            if !is_current || !node.log().is_held_by(shard, from) || !self.pace.pays(node, shard) {
                continue;
            }
            let Some(ours) = hash_of(node, shard) else {
                continue;
            };
            self.pace.clear(shard);
            if ours == theirs {
                equal.push(ours);
                continue;
            }
            if self.diverged.insert(shard) {
                let divergence = divergence(node, ours.clone(), theirs);
                out.push(Output::Diverged(Box::new(divergence)));
            }
            different.push(ours);
        }
        send(Some(connection), equal, out);
        send(None, different, out);
    }

    pub(super) fn restart_idle_timer(&mut self, now: Millis, has_followers: bool) {
        if !has_followers {
            // A follower that attaches later starts from a snapshot, and has nothing to compare.
            self.pace.clear_all();
        }
        self.schedule(now.after(limits::MARK_QUIET_MS));
    }

    pub(super) const fn next_deadline(&self) -> Option<Millis> {
        self.idle_at
    }

    pub(super) fn tick(&mut self, now: Millis, node: &mut Node, out: &mut Vec<Output>) {
        if self.idle_at.is_some_and(|at| at <= now) {
            self.mark_some(node, out);
            self.schedule(now.after(limits::MARK_REST_MS));
        }
    }

    /// Hashes as much of what has changed as fits in one step.
    pub(super) fn mark_some(&mut self, node: &mut Node, out: &mut Vec<Output>) {
        send(None, self.pace.quiet(node), out);
    }

    fn schedule(&mut self, at: Millis) {
        self.idle_at = (!self.pace.is_clear()).then_some(at);
    }
}

fn send(except: Option<ConnectionId>, marks: Vec<ShardHash>, out: &mut Vec<Output>) {
    if !marks.is_empty() {
        out.push(Output::Marks { except, marks });
    }
}

fn divergence(node: &Node, ours: ShardHash, theirs: ShardHash) -> Divergence {
    let after = ours
        .seq
        .raw()
        .saturating_sub(limits::DIVERGED_TAIL_COUNT_MAX as u64);
    let records = node.log().after(ours.shard, Seq::new(after));
    let mut tail: Vec<Bytes> = records.map(|record| record.bytes.clone()).collect();
    let mut len = 0;
    let fits = |bytes: &&Bytes| {
        len += bytes.len();
        len <= limits::DIVERGED_TAIL_LEN_MAX
    };
    let count = tail.iter().rev().take_while(fits).count();
    Divergence {
        of: node.attachment(),
        tail: tail.split_off(tail.len() - count),
        snapshot: node.state().shard_snapshot(ours.shard),
        ours,
        theirs,
    }
    .redacted(node.state())
}

/// The requests for a client's hashes that it has not answered yet.
#[derive(Debug, Default)]
pub(super) struct HashQueries {
    pending: SmallMap<(AttachmentId, RequestId), Requester>,
    last_id: RequestId,
}

type Requester = (ConnectionId, RequestId);

impl HashQueries {
    /// Returns the id under which to ask an attachment.
    pub(super) fn begin(&mut self, of: AttachmentId, requester: Requester) -> RequestId {
        self.last_id = self.last_id.next();
        self.pending.insert((of, self.last_id), requester);
        self.last_id
    }

    pub(super) fn finish(&mut self, of: AttachmentId, id: RequestId) -> Option<Requester> {
        self.pending.remove(&(of, id))
    }
}

pub(super) fn hashes_answer(of: AttachmentId, shards: Vec<ShardHash>) -> Answer {
    let parts: Vec<_> = shards
        .iter()
        .map(|it| (it.shard, it.seq, it.state))
        .collect();
    let state = combine(&parts);
    Answer::Hashes(Hashes { of, state, shards })
}
