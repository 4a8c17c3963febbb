//! Watches for edits that no UI has made, such as a reload or a formatter's. Undo then restores the
//! selections, and a cursor at the end of a growing file follows it.

use std::collections::BTreeSet;

use apex_core::editing::Selections;
use apex_core::ids::{AttachmentId, BufferId, GroupId, SERVER, Shard, ViewId};
use apex_core::model::buffer::history::Group;
use apex_core::model::entry::{AttachmentKind, BufferKind};
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::ServerMessage;
use apex_core::replica::anchor::Revision;
use apex_core::text::Span;

use super::history::Step;
use crate::app::scroll::{Reveal, reveal, visible_cursor};
use crate::app::workspace::Workspace;

/// A view of a file before a message that may change it.
#[derive(Debug)]
pub(crate) struct Watched {
    view: ViewId,
    revision: Revision,
    /// The group that Undo would take back.
    group: Option<GroupId>,
    selections: Selections,
    /// The end of the last line, if the only cursor is visible and at the end of the file.
    tail: Option<u64>,
}

pub(crate) fn watch(ws: &Workspace, message: &ServerMessage) -> Vec<Watched> {
    if !ws.session.is_attached() || ws.session.is_acme() {
        return Vec::new();
    }
    let windows = edited(message)
        .into_iter()
        .flat_map(|id| ws.state().windows_of(id));
    windows
        .filter_map(|window| Watched::new(ws, ViewId::Body(window)))
        .collect()
}

fn edited(message: &ServerMessage) -> BTreeSet<BufferId> {
    let of_change = |change: &Change| match change {
        Change::Edit { buffer, .. } => Some(*buffer),
        _ => None,
    };
    let of_shard = |shard| match shard {
        Shard::Buffer(id) => Some(id),
        _ => None,
    };
    match message {
        ServerMessage::Propose(proposal) => proposal.changes.iter().filter_map(of_change).collect(),
        ServerMessage::Entries(entries) => entries.iter().filter_map(|it| of_shard(it.0)).collect(),
        _ => BTreeSet::new(),
    }
}

impl Watched {
    fn new(ws: &Workspace, view: ViewId) -> Option<Self> {
        let (id, buffer, shown) = ws.text(view)?;
        if buffer.kind() != BufferKind::File {
            return None;
        }
        let selections = ws.selections(view);
        let last_line = buffer
            .text()
            .line_content(buffer.text().len().saturating_sub(1));
        let is_at_end = selections.len() == 1
            && shown.dot.is_empty()
            && shown.dot.q0 >= end(ws, view)?
            && visible_cursor(ws, view).is_some();
        Some(Self {
            view,
            revision: ws.node().revision(id),
            group: buffer.undo_group(),
            selections,
            tail: is_at_end.then_some(last_line.q1),
        })
    }

    /// Call this after the message. Returns the step that the daemon or a tool has made, if any.
    pub(super) fn finish(self, ws: &mut Workspace) -> Option<Step> {
        let view = self.view;
        let (_, buffer, _) = ws.text(view)?;
        let group = buffer.undo_group()?;
        if buffer.undo_groups().nth(1).map(Group::id) != self.group || Some(group) == self.group {
            return None;
        }
        let author = AttachmentId::issuer_of(group.raw());
        let attached = ws.state().meta().attachments.get(&author);
        if author != SERVER && attached?.kind != AttachmentKind::Tool {
            return None;
        }
        if !buffer.is_modified() && self.has_only_grown(ws) {
            let end = end(ws, view)?;
            ws.set_dot(view, Span::at(end));
            reveal(ws, view, end, Reveal::Near);
        }
        Some(Step {
            group,
            view,
            before: self.selections,
            after: ws.selections(view),
        })
    }

    fn has_only_grown(&self, ws: &Workspace) -> bool {
        let Some((tail, edits)) = self.tail.zip(ws.node().edits_since(self.revision)) else {
            return false;
        };
        edits
            .iter()
            .flatten()
            .all(|it| it.at.is_empty() && it.at.q0 >= tail)
    }
}

/// Returns where the key for the end of the file puts the cursor.
fn end(ws: &Workspace, view: ViewId) -> Option<u64> {
    let text = ws.text(view)?.1.text();
    Some(match ws.has_vim_keys() {
        true => text.line_content(text.len().saturating_sub(1)).q0,
        false => text.len(),
    })
}
