//! Keeps a view's place through edits that were not made in it. Cursors follow moved lines and the
//! end of a growing file, and undoing a reload or a format restores the selections.

use std::collections::BTreeSet;

use apex_replica::ids::{AttachmentId, BufferId, GroupId, SERVER, Shard, ViewId};
use apex_replica::limits::PIECE_LEN_MAX;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::buffer::history::Group;
use apex_replica::model::entry::{AttachmentKind, BufferKind};
use apex_replica::model::proposal::Change;
use apex_replica::model::records::{REDOES, UNDOES};
use apex_replica::protocol::ServerMessage;
use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::selection::Selections;
use apex_replica::text::edit::{Bias, Splice};
use apex_replica::text::{Span, Text};

use super::history::{History, Step};
use crate::app::windows::scroll::{Reveal, is_below, reveal, visible_cursor};
use crate::app::workspace::Workspace;
use crate::app::workspace::moved_lines::{self, MovedLines};

/// A view of a file before something that may change it.
#[derive(Debug)]
pub(crate) struct Watched {
    view: ViewId,
    revision: Revision,
    text: Text,
    /// The group that Undo would take back.
    group: Option<GroupId>,
    selections: Selections,
    is_cursor_visible: bool,
}

pub(crate) fn watch(ws: &Workspace, message: &ServerMessage) -> Vec<Watched> {
    if !ws.session.is_attached() {
        return Vec::new();
    }
    let windows = edited(ws, message)
        .into_iter()
        .flat_map(|id| ws.state().windows_of(id));
    windows
        .filter_map(|window| Watched::new(ws, ViewId::Body(window)))
        .collect()
}

/// Watches the other views of a buffer that is about to be edited in `view`.
pub(super) fn watch_others(ws: &Workspace, view: ViewId, edit: &[Splice]) -> Vec<Watched> {
    if !moved_lines::may_move(edit) {
        return Vec::new();
    }
    let buffer = ws.state().buffer_of(view).into_iter();
    let views = buffer.flat_map(|id| ws.state().windows_of(id).map(ViewId::Body));
    let others = views.filter(|other| *other != view);
    others.filter_map(|other| Watched::new(ws, other)).collect()
}

/// Returns the buffer's other views with a cursor exactly where an edit in `view` inserts, and
/// their selections after it. A logged cursor stays before the new text, and so must a local one.
pub(super) fn twins(ws: &Workspace, view: ViewId, edit: &[Splice]) -> Vec<(ViewId, Selections)> {
    let is_file = |it: &Buffer| it.kind() == BufferKind::File;
    let applies = ws.session.has_company() && ws.buffer(view).is_some_and(is_file);
    let buffer = ws.state().buffer_of(view).filter(|_| applies).into_iter();
    let views = buffer.flat_map(|id| ws.state().windows_of(id).map(ViewId::Body));
    let is_at_edit = |dot: Span| dot.is_empty() && edit.iter().any(|it| it.at == dot);
    let twins = views.filter(|other| *other != view && is_at_edit(ws.dot(*other)));
    twins
        .map(|twin| (twin, ws.selections(twin).map(edit, Bias::Left)))
        .collect()
}

fn edited(ws: &Workspace, message: &ServerMessage) -> BTreeSet<BufferId> {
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
        ServerMessage::Snapshot(_) => {
            let visible = ws.geometry.visible_bodies();
            visible.filter_map(|it| ws.state().buffer_of(it)).collect()
        }
        _ => BTreeSet::new(),
    }
}

impl Watched {
    fn new(ws: &Workspace, view: ViewId) -> Option<Self> {
        let (id, buffer, _) = ws.text(view)?;
        (buffer.kind() == BufferKind::File && !ws.state().awaits_text(id)).then(|| Self {
            view,
            revision: ws.node().revision(id),
            text: buffer.text().clone(),
            group: buffer.undo_group(),
            selections: ws.selections(view),
            is_cursor_visible: visible_cursor(ws, view).is_some(),
        })
    }

    /// Call this after the change. Returns the step that the daemon or a tool has made, if any.
    pub(super) fn finish(self, ws: &mut Workspace, history: &History) -> Option<Step> {
        let view = self.view;
        let (id, buffer, _) = ws.text(view)?;
        // Cursors in retracted text must keep waiting for it.
        if ws.node().revision(id) == self.revision || ws.session.client.is_recovering() {
            return None;
        }
        let text = buffer.text().clone();
        let edit = moved_lines::edit_since(ws.node(), self.revision, &self.text, &text);
        let undone = self
            .group
            .filter(|it| buffer.redo_group() == Some(*it) && is_rewrite(ws, *it));
        let made = buffer
            .undo_group()
            .filter(|it| Some(*it) != self.group && is_rewrite(ws, *it));
        let last = buffer.undo_group().filter(|id| Some(*id) == self.group);
        let is_single = buffer.undo_groups().nth(1).map(Group::id) == self.group;
        // A buffer is modified between the steps of a large reload.
        let growth = text.len_bytes().saturating_sub(self.text.len_bytes());
        let is_reload = !buffer.is_modified() || growth > PIECE_LEN_MAX as u64 / 2;
        if let Some(moved) = MovedLines::new(&self.text, &text, &edit) {
            self.follow_lines(ws, &moved);
        }
        if let Some(group) = undone
            && history.restored(group, false).get(&view) == Some(&self.selections)
        {
            ws.set_selections(view, history.restored(group, true).remove(&view)?);
        }
        // A tool's reaction has extended the user's step, and Redo must end after it.
        if let Some(group) = last
            && !ws.session.has_company()
            && history.ends_with(group, view, &self.selections)
        {
            return Some(Step {
                group,
                view,
                before: self.selections,
                after: ws.selections(view),
                texts: None,
            });
        }
        let group = made?;
        if is_reload && self.is_growing(&edit) {
            if self.has_cursor_at_end(ws) {
                show_end(ws, view, &text);
            } else if self.is_scrolled_to_end(ws) {
                reveal(ws, view, text.len(), Reveal::Near);
            }
        }
        is_single.then(|| Step {
            group,
            view,
            before: self.selections,
            after: ws.selections(view),
            texts: Some([self.text, text]),
        })
    }

    fn follow_lines(&self, ws: &mut Workspace, moved: &MovedLines<'_>) {
        let current = ws.selections(self.view);
        let dot = self.selections.primary().span();
        let anchored = [Gravity::Left, Gravity::Inward]
            .map(|gravity| Anchor::new(self.revision, dot, gravity).get(ws.node()));
        // Otherwise the change came with a selection of its own.
        if !anchored.contains(&current.primary().span()) {
            return;
        }
        let spans: Vec<Span> = self.selections.spans().collect();
        let spans = Anchor::new(self.revision, spans, Gravity::Inward).get(ws.node());
        let mut spans = spans.into_iter();
        let mut has_moved = false;
        let followed = self.selections.transform(|selection| {
            let anchored = spans.next().unwrap_or_default();
            let span = moved.follow(selection.span()).unwrap_or(anchored);
            has_moved |= span != anchored;
            selection.with_span(span)
        });
        if has_moved {
            let head = followed.primary().head;
            ws.set_selections(self.view, followed);
            if self.is_cursor_visible {
                reveal(ws, self.view, head, Reveal::Near);
            }
        }
    }

    /// Returns whether an edit only appends, and nothing was selected.
    fn is_growing(&self, edit: &[Splice]) -> bool {
        let tail = last_line(&self.text).q1;
        self.selections.len() == 1
            && self.selections.primary().is_empty()
            && edit.iter().all(|it| it.at.is_empty() && it.at.q0 >= tail)
    }

    fn has_cursor_at_end(&self, ws: &Workspace) -> bool {
        self.selections.primary().head >= end(ws, &self.text)
            && (self.is_cursor_visible || is_hidden(ws, self.view))
    }

    /// Returns whether the view shows the old last line, but not the first.
    fn is_scrolled_to_end(&self, ws: &Workspace) -> bool {
        let shows_end = |area| !is_below(ws, self.view, area, last_line(&self.text).q1);
        ws.text(self.view).is_some_and(|(.., it)| it.origin > 0)
            && ws.geometry.text_area(self.view).is_some_and(shows_end)
    }
}

/// Returns whether the daemon or a tool made an undo step. acme gives those no special treatment.
pub(super) fn is_rewrite(ws: &Workspace, group: GroupId) -> bool {
    let author = AttachmentId::issuer_of(group.raw());
    let attached = ws.state().meta().attachments.get(&author);
    let is_tool = attached.is_some_and(|it| it.kind == AttachmentKind::Tool);
    (author == SERVER || is_tool) && !ws.session.is_acme()
}

/// Returns the step that Undo or Redo has just passed. `group` is that step, or its inverse if
/// other UIs have edited since.
pub(super) fn subject(buffer: &Buffer, group: GroupId) -> GroupId {
    let mut links = [UNDOES, REDOES].into_iter();
    links
        .find_map(|it| it.at(group).get(buffer))
        .unwrap_or(group)
}

fn show_end(ws: &mut Workspace, view: ViewId, text: &Text) {
    let end = end(ws, text);
    ws.set_dot(view, Span::at(end));
    if is_hidden(ws, view) {
        // Its height is not known until it is shown.
        let above = u64::from(ws.geometry.size.height / 4);
        ws.set_origin(
            view,
            text.line_start(text.line_of(end).saturating_sub(above)),
        );
    } else {
        reveal(ws, view, end, Reveal::Near);
    }
}

fn is_hidden(ws: &Workspace, view: ViewId) -> bool {
    ws.geometry.visible_bodies().all(|it| it != view)
}

/// Returns where the key for the end of the file puts the cursor.
fn end(ws: &Workspace, text: &Text) -> u64 {
    match ws.has_vim_keys() {
        true => last_line(text).q0,
        false => text.len(),
    }
}

fn last_line(text: &Text) -> Span {
    text.line_content(text.len().saturating_sub(1))
}
