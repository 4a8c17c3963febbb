//! Rejected text that the client's owner appended underneath a projection.
//!
//! The draft has such an edit as someone else's, so it must be read from the log. That cannot wait
//! for the next snapshot, because the log is gone if the new leader closes the buffer.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;

use super::outbox::own_after;
use crate::ids::{BufferId, GroupId, Seq, Shard};
use crate::model::entry::{BufferKind, BufferOp, Op};
use crate::replica::draft::history::{Stage, Target};
use crate::replica::node::Node;
use crate::sort::Gather;

/// The text that each undo group has inserted.
type Texts = BTreeMap<GroupId, String>;

#[derive(Debug, Default)]
pub(super) struct Unrecorded(BTreeMap<BufferId, (Target, Texts)>);

impl Unrecorded {
    /// Keeps such text from a buffer's entries after `accepted`.
    pub(super) fn collect(&mut self, node: &Node, id: BufferId, accepted: Seq) {
        let recorded = recorded(node, id);
        let mut texts = Texts::new();
        for entry in own_after(node, Shard::Buffer(id), accepted).map(|it| &it.entry) {
            if let Op::Buffer(BufferOp::Edit {
                splices,
                group: Some(group),
                ..
            }) = &entry.op
                && entry.origin.is_none()
                && !recorded.contains(&entry.seq)
            {
                let text = texts.entry(*group).or_default();
                text.extend(splices.iter().map(|it| it.text.as_str()));
            }
        }
        if let Some(target) = Target::of(&node.state, id).filter(|it| it.kind != BufferKind::Tag) {
            self.0.insert(id, (target, texts));
        }
    }

    pub(super) fn take(&mut self, id: BufferId) -> Option<(Target, Texts)> {
        self.0.remove(&id)
    }
}

/// Returns the entries of the steps in a buffer's draft.
fn recorded(node: &Node, id: BufferId) -> BTreeSet<Seq> {
    let draft = node.drafts.all.get(&id);
    let steps = draft.into_iter().flat_map(|it| &it.steps);
    steps
        .filter_map(|step| match step.stage {
            Stage::Appended(seq, _) => Some(seq),
            _ => None,
        })
        .gather()
}
