//! Finds the edits of private buffers that only this UI has. No spool holds them.

use apex_replica::ids::BufferId;
use apex_replica::model::entry::BufferKind;
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::pending::{Role, Task as _};

use crate::app::workspace::Workspace;

/// Returns the private buffers with edits that the daemon has not confirmed.
pub(super) fn unconfirmed(ws: &Workspace) -> Vec<Revision> {
    let Some(node) = ws.session.client.node() else {
        return Vec::new();
    };
    let is_unconfirmed = |id: &BufferId| {
        ws.session.client.is_recovering() || ws.session.client.owes(*id) || has_queued_edit(ws, *id)
    };
    let private = node.state().private_buffers();
    private
        .filter(|(_, buffer)| buffer.kind() != BufferKind::Tag)
        .map(|(id, _)| id)
        .filter(is_unconfirmed)
        .map(|id| node.revision(id))
        .collect()
}

fn has_queued_edit(ws: &Workspace, id: BufferId) -> bool {
    let mut tasks = ws.pending.tasks();
    tasks.any(|(view, task)| task.role() == Role::Edit && ws.state().buffer_of(view) == Some(id))
}
