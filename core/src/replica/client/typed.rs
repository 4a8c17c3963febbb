//! Separates the user's typing from the other changes in a buffer's unaccepted entries.
//!
//! The next leader decides on proposals again, and rewrites the editor's part of each tag.
//! Recovering those changes as well would apply them twice.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::outbox::own_after;
use crate::canary::{self, Canary};
use crate::ids::{BufferId, GroupId, SERVER, Seq, Shard, Version};
use crate::model::entry::{BufferKind, BufferOp, Entry, Op};
use crate::replica::node::Node;
use crate::replica::windows::tags;
use crate::text::Span;
use crate::text::edit::Splice;
use crate::text::edit::apart::Apart;

/// The user's typing in one buffer.
pub(super) struct Typed {
    /// The typing as one edit of an accepted version, if it can be expressed that way.
    pub(super) edit: Option<(Version, Vec<Splice>)>,
    /// Removes the other unaccepted changes from the buffer, which leaves only `edit`.
    pub(super) without_others: Vec<Splice>,
    /// The typed text, or the whole buffer if the node no longer has the changes.
    pub(super) text: String,
}

impl Typed {
    /// Returns the typing in the entries after `accepted`. The daemon's own proposals do not
    /// survive its restart, so after one they count as typing.
    pub(super) fn after(
        node: &Node,
        id: BufferId,
        accepted: Seq,
        has_restarted: bool,
    ) -> Option<Self> {
        let (buffer, shard) = (node.state.buffer(id)?, Shard::Buffer(id));
        let is_tag_update = |entry: &Entry| {
            let moves_dot = matches!(&entry.op, Op::Buffer(BufferOp::Edit { dot: Some(_), .. }));
            buffer.kind() == BufferKind::Tag && !moves_dot
        };
        let mut own = own_after(node, shard, accepted);
        if canary::is_on(Canary::TailDropped) || own.all(|record| is_tag_update(&record.entry)) {
            return None;
        }
        let whole_buffer = || {
            let text = buffer.text().slice(Span::new(0, u64::MAX));
            Some(Self {
                edit: None,
                without_others: Vec::new(),
                text,
            })
        };
        let Some((base, changes)) = node.changes_after(id, accepted) else {
            return whole_buffer();
        };
        let entries = || node.log.after(shard, accepted).map(|record| &record.entry);
        let is_proposed = |entry: &Entry| {
            let origin = entry.origin;
            origin.is_some_and(|origin| !has_restarted || origin.author != SERVER)
        };
        // Undoing and redoing a proposal's changes does not make them typing. But typing can
        // continue the group of a draft that was proposed.
        let proposed = entries().filter(|entry| is_proposed(entry));
        let proposed_groups: BTreeSet<GroupId> = proposed.filter_map(group_of).collect();
        let mut bars = tags::bars_before(node, id, &changes).into_iter();
        let mut entries = entries().peekable();
        let mut typed = Apart::new();
        for (seq, splices) in changes {
            while entries.next_if(|entry| entry.seq < seq).is_some() {}
            let Some(entry) = entries.peek() else {
                return whole_buffer();
            };
            let bar = bars.next();
            let is_left_of_bar = bar.is_some_and(|bar| splices.iter().all(|s| s.at.q0 <= bar));
            if entry.attachment != node.attachment
                || is_proposed(entry)
                || stepped_group(entry).is_some_and(|group| proposed_groups.contains(&group))
                || is_left_of_bar
                || is_tag_update(entry)
            {
                typed.leave(splices);
            } else {
                typed.keep(splices);
            }
        }
        Some(Self {
            edit: typed.edit().map(|splices| (base, splices.to_vec())),
            without_others: typed.without_left().to_vec(),
            text: typed.typed(),
        })
    }
}

/// Returns the name that the user gave to a buffer in the entries after `accepted`.
pub(super) fn name_after(node: &Node, id: BufferId, accepted: Seq) -> Option<String> {
    own_after(node, Shard::Buffer(id), accepted).find(|record| {
        let is_name = matches!(&record.entry.op, Op::Buffer(BufferOp::Name { .. }));
        is_name && record.entry.origin.is_none()
    })?;
    Some(node.state.buffer(id)?.name().into())
}

const fn group_of(entry: &Entry) -> Option<GroupId> {
    match &entry.op {
        Op::Buffer(BufferOp::Edit { group, .. } | BufferOp::Name { group, .. }) => *group,
        _ => stepped_group(entry),
    }
}

const fn stepped_group(entry: &Entry) -> Option<GroupId> {
    match &entry.op {
        Op::Buffer(BufferOp::Undo { group, .. } | BufferOp::Redo { group, .. }) => Some(*group),
        _ => None,
    }
}
