//! Buffers of which this UI has the only copy, because the daemon's journal was damaged or removed.
//!
//! The UI puts each one back once it leads the session. If the restored buffer has been edited in
//! the meantime, the copy goes to `+Recovered` instead. Copies that remain when the UI exits are
//! saved as files.

use apex_replica::ids::{BufferId, Shard, ViewId};
use apex_replica::limits;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp};
use apex_replica::model::records;
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ServerMessage};
use apex_replica::replica::buffers;
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::windows::{self, Placement};
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, Text, diff};

use crate::app::workspace::Workspace;

/// The most characters in one entry.
const PIECE_COUNT_MAX: usize = limits::PIECE_LEN_MAX / 4;

/// The buffers that wait to be put back.
#[derive(Debug, Default)]
pub(super) struct SoleCopies {
    waiting: Vec<(BufferId, Buffer)>,
    /// The buffer that had the keyboard focus, if its window was lost.
    focused: Option<BufferId>,
    /// Copies that can only be saved as files.
    homeless: Vec<Buffer>,
    /// Whether the user deleted the session, and with it the unsaved text.
    is_discarded: bool,
}

impl SoleCopies {
    /// Compares this UI's state with the one that replaced it. Returns whether the daemon restored
    /// the new one from a damaged journal.
    pub(super) fn compare(&mut self, old: &State, new: &State, focus: Option<ViewId>) -> bool {
        let [before, after] = [old, new].map(|state| records::SALVAGE_ID.get(state.meta()));
        if after.is_none() || before == after {
            return false;
        }
        let lost_focus = focus.filter(|view| new.buffer_of(*view).is_none());
        self.focused = lost_focus.and_then(|view| old.buffer_of(view));
        for (id, copy) in old.buffers().filter(|(_, copy)| !copy.is_private()) {
            let is_lost = new.buffer(id).map_or(copy.is_unsaved(), |restored| {
                (copy.is_unsaved() || copy.kind() == BufferKind::File)
                    && records::SALVAGED_VERSION.get(restored) < Some(copy.version())
            });
            if is_lost {
                self.waiting.push((id, copy.clone()));
            }
        }
        true
    }

    /// Notes a message on an established connection. If the last one is a `NotFound` error, the
    /// user deleted the session.
    pub(super) fn observe(&mut self, message: &ServerMessage) {
        self.is_discarded = matches!(message, ServerMessage::Error { error, shards }
            if error.code == ErrorCode::NotFound && shards.is_empty());
    }

    /// Keeps the unsaved buffers of a session that the daemon no longer has.
    pub(super) fn keep_all(&mut self, state: &State) {
        let buffers = state.buffers().map(|(_, buffer)| buffer);
        let unsaved = buffers.filter(|buffer| buffer.is_unsaved() && !buffer.is_private());
        self.homeless.extend(unsaved.cloned());
    }

    /// Puts back the copies whose buffers this UI leads.
    pub(super) fn restore(&mut self, ws: &mut Workspace) {
        for (id, copy) in std::mem::take(&mut self.waiting) {
            let node = ws.node_mut();
            let state = node.state();
            let named = || state.buffer_named(copy.name());
            let named = || named().filter(|_| !copy.name().is_empty());
            let target = state.buffer(id).map(|_| id).or_else(named);
            if target.and_then(|id| state.buffer(id)).map(Buffer::text) == Some(copy.text()) {
                continue;
            }
            if !node.leads(Shard::Layout) || target.is_some_and(|id| !node.leads(Shard::Buffer(id)))
            {
                self.waiting.push((id, copy));
                continue;
            }
            let message: String = match put_back(node, target, &copy) {
                Ok(Some(view)) => {
                    if self.focused == Some(id) {
                        ws.set_focus(view);
                    }
                    "damaged journal: this UI restored your text; see `Notices`".into()
                }
                Ok(None) => "damaged journal: your text is in +Recovered; see `Notices`".into(),
                Err(error) => {
                    self.homeless.push(copy);
                    format!("cannot restore a buffer: {error}; it is saved to a file when you exit")
                }
            };
            ws.report(message.into());
        }
    }

    /// Returns the copies that were not put back.
    pub(super) fn remaining(&self) -> Vec<Buffer> {
        if self.is_discarded {
            return Vec::new();
        }
        let waiting = self.waiting.iter().map(|(_, copy)| copy);
        waiting.chain(&self.homeless).cloned().collect()
    }
}

/// Puts a copy into the session. Returns its view, or `None` if it went to `+Recovered`.
fn put_back(
    node: &mut Node,
    target: Option<BufferId>,
    copy: &Buffer,
) -> Result<Option<ViewId>, NodeError> {
    let id = match target {
        Some(id) => id,
        None => node.new_buffer(copy.kind(), copy.name())?,
    };
    let current = node.state().buffer(id);
    let current = current.ok_or(NodeError::Missing("the buffer"))?;
    if target.is_some() && records::SALVAGED_VERSION.get(current) != Some(current.version()) {
        let name = format!("{}+Recovered", node.state().directory_for(copy.name()));
        let title = format!("{} before the journal was damaged:\n", copy.name());
        windows::append_scratch(node, &name, &title)?;
        for piece in pieces(copy.text()) {
            windows::append_scratch(node, &name, &piece)?;
        }
        return Ok(None);
    }
    let splices = diff::splices(current.text(), copy.text());
    replace(node, id, splices)?;
    for record in [records::ENCODING, records::EOL] {
        node.append_buffer(id, record.replace(record.get(copy)).into())?;
    }
    let shown = ViewId::Body(match windows::window_of_buffer(node, id) {
        Some(window) => window,
        None => windows::new_window(node, id, Placement::Active)?,
    });
    for (view, place) in copy.views() {
        let is_open = node.state().buffer_of(view) == Some(id);
        let view = if is_open { view } else { shown };
        buffers::select(node, view, place.dot)?;
        buffers::set_origin(node, view, place.origin)?;
    }
    Ok(Some(shown))
}

/// Applies an edit of any size as one undo step.
fn replace(node: &mut Node, id: BufferId, splices: Vec<Splice>) -> Result<(), NodeError> {
    let group = Some(node.new_group());
    for step in edit::steps(splices).into_iter().filter(|it| !it.is_empty()) {
        let op = BufferOp::Edit {
            splices: step.into(),
            group,
            dot: None,
        };
        node.append_buffer(id, op)?;
    }
    Ok(())
}

/// Splits a text into pieces that each fit into an entry; there is at least one.
fn pieces(text: &Text) -> impl Iterator<Item = String> + '_ {
    let starts = (0..text.len().max(1)).step_by(PIECE_COUNT_MAX);
    starts.map(|start| text.slice(Span::new(start, start + PIECE_COUNT_MAX as u64)))
}
