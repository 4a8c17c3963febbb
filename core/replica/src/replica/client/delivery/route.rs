//! Decides whether a draft's unsent steps are appended, are proposed, or wait.

use crate::ids::{BufferId, Shard};
use crate::model::entry::{AttachmentKind, BufferKind};
use crate::replica::draft::history::Draft;
use crate::replica::node::Node;
use crate::replica::sharing::{self, Tie};

/// The way in which unsent steps reach their buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Route {
    /// This client leads the buffer.
    Append,
    /// The leader gets them as a flight.
    Propose,
    /// The buffer's text or its lease must come first.
    Wait,
}

impl Route {
    pub(super) fn of(node: &Node, id: BufferId) -> Self {
        if awaits_text(node, id) {
            Self::Wait
        } else if may_append(node, id) {
            Self::Append
        } else if awaits_lease(node, id) {
            Self::Wait
        } else {
            Self::Propose
        }
    }
}

/// Returns whether a draft has steps from before an interruption, which are merged with more care.
pub(super) fn is_late(node: &Node, id: BufferId) -> bool {
    node.drafts.all.get(&id).is_some_and(Draft::is_late)
}

/// Returns whether a draft's file was opened again, and has yet to reach this client.
pub(super) fn awaits_text(node: &Node, id: BufferId) -> bool {
    let draft = node.drafts.all.get(&id);
    let home = draft.and_then(|draft| draft.target.find(&node.state));
    home.is_some_and(|home| node.state.awaits_text(home))
}

fn may_append(node: &Node, id: BufferId) -> bool {
    let buffer = node.state.buffer(id);
    let is_tag = buffer.is_some_and(|buffer| buffer.kind() == BufferKind::Tag);

    // If a buffer has lost its windows, only a proposal makes the layout's leader open one.
    let has_window = || node.state.windows_of(id).next().is_some();
    node.leads(Shard::Buffer(id)) && (is_tag || has_window())
}

/// Returns whether a draft waits for its buffer's lease, which the client's owner must request.
pub(in crate::replica::client) fn awaits_lease(node: &Node, id: BufferId) -> bool {
    !is_late(node, id) && needs_lease(node, id)
}

/// Returns whether a UI should take a buffer's lease to edit it, and not propose.
pub(in crate::replica) fn needs_lease(node: &Node, id: BufferId) -> bool {
    let holder = node.log.lease(Shard::Buffer(id)).unwrap_or_default().holder;
    let leader = node.state.meta().attachments.get(&holder);
    let is_tool = leader.is_some_and(|leader| leader.kind != AttachmentKind::Ui);

    // Only a tag's leader can tell the user's edits to the name from the editor's own.
    let is_tag = sharing::tie(&node.state, Shard::Buffer(id)) == Tie::Tag;
    sharing::shares(&node.state, node.attachment) && (is_tool || is_tag)
}
