//! Buffers of which this UI has the only copy, because the daemon's journal was damaged or removed.
//!
//! The UI puts each one back once it leads the session. If the restored buffer has been edited in
//! the meantime, the copy goes to `+Recovered` instead. Copies that remain when the UI exits are
//! saved as files.

use apex_core::buffer::Buffer;
use apex_core::edit::{self, Splice};
use apex_core::entry::{BufferKind, BufferOp};
use apex_core::ids::{BufferId, Shard, Version};
use apex_core::journal::SALVAGED_SETTING;
use apex_core::limits;
use apex_core::message::{ErrorCode, ServerMessage};
use apex_core::node::windows::Placement;
use apex_core::node::{Node, NodeError};
use apex_core::state::State;
use apex_core::text::{Span, Text};

use super::files::directory_of;

/// The most characters in one entry.
const PIECE_COUNT_MAX: usize = limits::PIECE_LEN_MAX / 4;

/// The buffers that wait to be put back.
#[derive(Debug, Default)]
pub(super) struct SoleCopies {
    waiting: Vec<(BufferId, Buffer)>,
    /// Copies that can only be saved as files.
    homeless: Vec<Buffer>,
    /// Whether the user deleted the session, and with it the unsaved text.
    is_discarded: bool,
}

impl SoleCopies {
    /// Compares this UI's state with the one that replaced it. Returns whether the daemon restored
    /// the new one from a damaged journal.
    pub(super) fn compare(&mut self, old: &State, new: &State) -> bool {
        let [before, after] = [old, new].map(|state| state.meta().settings.get(SALVAGED_SETTING));
        if after.is_none() || before == after {
            return false;
        }
        for (id, copy) in old.buffers().filter(|(_, copy)| !is_private(copy)) {
            let is_lost = new.buffer(id).map_or(copy.is_unsaved(), |restored| {
                (copy.is_unsaved() || copy.kind() == BufferKind::File)
                    && salvaged_version(restored) < Some(copy.version())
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
        let unsaved = buffers.filter(|buffer| buffer.is_unsaved() && !is_private(buffer));
        self.homeless.extend(unsaved.cloned());
    }

    /// Puts back the copies whose buffers this UI leads. Returns a message if anything happened.
    pub(super) fn restore(&mut self, node: &mut Node) -> Option<String> {
        let mut message = None;
        for (id, copy) in std::mem::take(&mut self.waiting) {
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
            message = Some(match put_back(node, target, &copy) {
                Ok(place) => format!("damaged journal: your text is {place} (F3: Notices)"),
                Err(error) => {
                    self.homeless.push(copy);
                    format!("cannot restore a buffer: {error}; it is saved to a file when you exit")
                }
            });
        }
        message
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

fn is_private(buffer: &Buffer) -> bool {
    buffer.setting("private").is_some()
}

fn salvaged_version(buffer: &Buffer) -> Option<Version> {
    let version = buffer.setting(SALVAGED_SETTING)?;
    version.parse().ok().map(Version::new)
}

/// Puts a copy into the session, and returns where it is.
fn put_back(
    node: &mut Node,
    target: Option<BufferId>,
    copy: &Buffer,
) -> Result<&'static str, NodeError> {
    let id = match target {
        Some(id) => id,
        None => node.new_buffer(copy.kind(), copy.name())?,
    };
    let current = node.state().buffer(id);
    let current = current.ok_or(NodeError::Missing("the buffer"))?;
    if target.is_some() && salvaged_version(current) != Some(current.version()) {
        let name = format!("{}+Recovered", directory_of(copy.name()));
        let title = format!("{} before the journal was damaged:\n", copy.name());
        node.append_scratch(&name, &title)?;
        for piece in pieces(copy.text()) {
            node.append_scratch(&name, &piece)?;
        }
        return Ok("in +Recovered");
    }
    if let Some(splice) = edit::difference(current.text(), copy.text()) {
        replace(node, id, &splice)?;
    }
    if node.window_of_buffer(id).is_none() {
        node.new_window(id, Placement::Active)?;
    }
    for (view, place) in copy.views() {
        if node.state().buffer_of(view) == Some(id) {
            node.select(view, place.dot)?;
            node.set_origin(view, place.origin)?;
        }
    }
    Ok("restored from this UI")
}

/// Applies a splice of any size as one undo step.
fn replace(node: &mut Node, id: BufferId, splice: &Splice) -> Result<(), NodeError> {
    let group = Some(node.new_group());
    let mut at = splice.at;
    for piece in pieces(&Text::from(splice.text.as_str())) {
        let splices = vec![Splice::new(at, piece.as_str())].into();
        let dot = None;
        node.append_buffer(
            id,
            BufferOp::Edit {
                splices,
                group,
                dot,
            },
        )?;
        at = Span::at(at.q0 + piece.chars().count() as u64);
    }
    Ok(())
}

/// Splits a text into pieces that each fit into an entry; there is at least one.
fn pieces(text: &Text) -> impl Iterator<Item = String> + '_ {
    let starts = (0..text.len().max(1)).step_by(PIECE_COUNT_MAX);
    starts.map(|start| text.slice(Span::new(start, start + PIECE_COUNT_MAX as u64)))
}
