//! Shards that this client has created or deleted ahead of the metalog.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::vec::Vec;
use core::mem;

use super::continuity::Continuity;
use crate::ids::{Seq, Shard, ViewId};
use crate::limits;
use crate::log::MirrorNotice::{self, Created, Deleted};
use crate::model::entry::MetaOp;
use crate::protocol::ErrorCode;
use crate::replica::node::Node;
use crate::stored::Mark;

/// Creations and deletions that were sent and are not confirmed. Unsent ones are in the node's log.
#[derive(Debug, Default)]
pub(super) struct ShardChanges {
    created: BTreeSet<Shard>,
    deleted: BTreeSet<Shard>,
    /// The latest confirmed deletions, in case the daemon loses the end of its metalog.
    confirmed_deleted: VecDeque<Shard>,
}

impl ShardChanges {
    /// Returns the node's unsent creations and deletions, which count as sent from now on.
    pub(super) fn take_unsent(&mut self, node: &mut Node) -> (Vec<Shard>, Vec<Shard>) {
        let (mut created, mut deleted) = (Vec::new(), Vec::new());
        for notice in node.log.take_notices() {
            match notice {
                Created(shard) => created.push(shard),
                Deleted(shard) => deleted.push(shard),
            }
        }
        self.created.extend(&created);
        self.deleted.extend(&deleted);
        (created, deleted)
    }

    pub(super) fn confirm(&mut self, node: &mut Node, op: &MetaOp) {
        if let MetaOp::ShardNew(shard) | MetaOp::ShardDel(shard) = op {
            self.created.remove(shard);
        }
        if let MetaOp::ShardDel(shard) = op
            && self.deleted.remove(shard)
        {
            self.confirmed_deleted.push_back(*shard);
            if self.confirmed_deleted.len() > limits::ENDED_COUNT_MAX
                && let Some(oldest) = self.confirmed_deleted.pop_front()
            {
                node.log.forget_end(oldest);
            }
        }
    }

    /// Handles an error about these shards. Returns whether it rejects a creation or a deletion, so
    /// that the replica differs from the daemon's.
    pub(super) fn reject(&mut self, code: ErrorCode, shards: &[Shard]) -> bool {
        let [shard] = shards else { return false };
        let (was_created, was_deleted) = (self.created.remove(shard), self.deleted.remove(shard));
        was_created || (was_deleted && code != ErrorCode::NotFound)
    }

    /// Queues the changes again that the daemon's marks do not reflect. Returns the deleted shards.
    pub(super) fn resume(&mut self, node: &mut Node, marks: &[Mark]) -> BTreeSet<Shard> {
        let mut notices = self.take_unconfirmed();
        notices.extend(node.log.take_notices());
        let deleted = deleted_in(&notices).collect();
        let known = marks.iter().map(|mark| mark.shard).collect();
        node.log.put_notices(notices, &known);
        deleted
    }

    /// Repeats in the node of a new snapshot the changes that the daemon had not received.
    pub(super) fn restart(&mut self, old: &mut Node, fresh: &mut Node, continuity: &Continuity) {
        let known = fresh.log.shards().collect();
        let mut notices = Vec::new();
        if continuity.link.is_down() {
            notices = self.take_unconfirmed();
        }
        if continuity.has_lost(Shard::Meta) {
            notices.extend(self.confirmed_deleted.iter().copied().map(Deleted));
        }
        notices.extend(old.log.take_notices());
        create_again(old, fresh, &mut notices, continuity);
        let in_transit = self.deleted.iter().filter(|_| !continuity.is_final);
        let deleted = in_transit.copied().chain(deleted_in(&notices)).collect();
        delete_again(old, fresh, deleted);
        fresh.log.keep_ends(&old.log);
        fresh.log.put_notices(notices, &known);
    }

    /// Stops waiting for the changes that a new node reflects, or for all after a final snapshot.
    pub(super) fn settle(&mut self, fresh: &Node, is_final: bool) {
        let exists = |shard: &Shard| fresh.log.mark(*shard).is_some();
        self.created.retain(|shard| !is_final && !exists(shard));
        self.deleted.retain(|shard| !is_final && exists(shard));
    }

    fn take_unconfirmed(&mut self) -> Vec<MirrorNotice> {
        let created = mem::take(&mut self.created).into_iter().map(Created);
        let deleted = mem::take(&mut self.deleted).into_iter().map(Deleted);
        created.chain(deleted).collect()
    }
}

fn deleted_in(notices: &[MirrorNotice]) -> impl Iterator<Item = Shard> {
    notices.iter().filter_map(|notice| match notice {
        Deleted(shard) => Some(*shard),
        Created(_) => None,
    })
}

/// Creates the old node's shards that the daemon has not heard of. The text of any other missing
/// shard is left to its draft.
fn create_again(
    old: &Node,
    fresh: &mut Node,
    unsent: &mut Vec<MirrorNotice>,
    continuity: &Continuity,
) {
    if !fresh.leads(Shard::Layout) || old.attachment != fresh.attachment {
        return;
    }
    let is_meta_lost = continuity.has_lost(Shard::Meta);
    for (shard, _) in old.log.held_by(old.attachment) {
        if shard.issuer() != old.attachment || fresh.log.mark(shard).is_some() {
            continue;
        }
        // If an intact metalog announced the shard, someone else has deleted it.
        let was_deleted = !is_meta_lost && old.state.meta().lease(shard).is_some();
        let is_unsent = unsent.contains(&Created(shard));
        let was_rejected = continuity.is_final && !is_meta_lost && !is_unsent;
        // A proposal that the daemon did not accept is decided again, and creates its own shards.
        let first = old.log.after(shard, Seq::default()).next();
        let is_proposed = first.is_some_and(|record| record.entry.origin.is_some());
        if was_deleted || was_rejected || (continuity.is_final && is_proposed) {
            continue;
        }
        // The shard does not exist, so this cannot fail.
        fresh.create_shard(shard).ok();
        if is_meta_lost && !is_unsent {
            unsent.push(Created(shard));
        }
    }
}

/// Deletes shards that the old node deleted. A shard that someone has changed since is spared, with
/// the rest of its window.
fn delete_again(old: &Node, fresh: &mut Node, mut deleted: BTreeSet<Shard>) {
    let is_changed = |shard: &Shard| {
        let mark = fresh.log.mark(*shard);
        mark.is_some_and(|mark| !old.log.has_ended_behind(&mark))
    };
    let changed: BTreeSet<Shard> = deleted.iter().copied().filter(is_changed).collect();
    let windows = fresh.state.windows().map(|(id, window)| {
        let frame = [Shard::Window(id), Shard::Buffer(window.tag)];
        (frame, fresh.state.buffer_of(ViewId::Body(id)))
    });
    let windows: Vec<_> = windows.collect();
    for (frame, body) in &windows {
        let parts: Vec<Shard> = frame
            .iter()
            .copied()
            .chain(body.map(Shard::Buffer))
            .collect();
        if parts.iter().any(|part| changed.contains(part)) {
            deleted.retain(|shard| !parts.contains(shard));
        }
    }
    // A buffer that stays keeps its window, if the window that was to replace it was never created.
    for (frame, body) in windows {
        let Some(body) = body else { continue };
        let stays = |shard| fresh.log.mark(shard).is_some() && !deleted.contains(&shard);
        let showing = fresh
            .state
            .windows_of(body)
            .chain(old.state.windows_of(body));
        if !deleted.contains(&Shard::Buffer(body)) && !showing.map(Shard::Window).any(stays) {
            deleted.retain(|shard| !frame.contains(shard));
        }
    }
    for shard in deleted.difference(&changed) {
        // This fails for a shard that has another leader by now or is gone, as it should.
        fresh.delete_shard(*shard).ok();
    }
}
