//! Changes the text, views and settings of a buffer that the node leads.

use alloc::string::String;

use crate::ids::{BufferId, GroupId, Shard, Version, ViewId};
use crate::limits;
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp, Dot, Op, SaveCause, Saved};
use crate::model::records::FIXED;
use crate::replica::node::{Node, NodeError};
use crate::replica::tag_text;
use crate::text::Span;
use crate::text::edit::{self, Splice};

/// Characters that always fit into one `Load` entry.
const PIECE_COUNT: u64 = limits::PIECE_LEN_MAX as u64 / 4;

/// Replaces a span of a view's text and selects `dot` in it afterwards.
///
/// Tags have no undo history, so they ignore `group`.
///
/// # Errors
/// As [`Node::append`].
pub fn replace(
    node: &mut Node,
    view: ViewId,
    splice: Splice,
    dot: Span,
    group: GroupId,
) -> Result<(), NodeError> {
    let id = node.buffer_of(view)?;
    let buffer = node.existing(id)?;
    let group = (buffer.kind() != BufferKind::Tag).then_some(group);
    let dot = Some(Dot { view, at: dot });
    if buffer.view(view).is_none() {
        add_missing_view(node, id, view)?;
    }
    let name = tag_text::name_in_tag(node.state(), view);
    let last = replace_but_last(node, (id, view), splice, group)?;
    let edit = BufferOp::Edit {
        splices: last.into(),
        group,
        dot,
    };
    node.append_buffer(id, edit)?;
    node.trackers
        .renaming
        .note_edit(&node.state, view, name.as_deref());
    Ok(())
}

/// Replaces a view's selection, and puts the cursor after the new text.
///
/// # Errors
/// As [`Node::append`].
pub fn type_text(
    node: &mut Node,
    view: ViewId,
    text: &str,
    group: GroupId,
) -> Result<(), NodeError> {
    let splice = Splice::new(node.view(view)?.dot, text);
    let end = splice.at.q0 + splice.count();
    replace(node, view, splice, Span::at(end), group)
}

/// Adds a view if its buffer lacks it. A new leader normally adds all views, but not while it waits
/// for a snapshot, and the user can keep typing meanwhile.
fn add_missing_view(node: &mut Node, id: BufferId, view: ViewId) -> Result<(), NodeError> {
    let buffer = node.state().buffer(id);
    if buffer.is_some_and(|buffer| buffer.view(view).is_none()) {
        node.append_buffer(id, BufferOp::ViewAdd(view))?;
    }
    Ok(())
}

/// Splits a splice that is too long for one entry. Appends all pieces but the last, which it
/// returns.
fn replace_but_last(
    node: &mut Node,
    (id, view): (BufferId, ViewId),
    splice: Splice,
    group: Option<GroupId>,
) -> Result<Splice, NodeError> {
    if splice.text.len() <= limits::PIECE_LEN_MAX {
        return Ok(splice);
    }
    let mut at = splice.at;
    let mut rest = splice.text.as_str();
    while rest.len() > limits::PIECE_LEN_MAX {
        let len = rest.floor_char_boundary(limits::PIECE_LEN_MAX);
        let piece = Splice::new(at, &rest[..len]);
        at = Span::at(at.q0 + piece.count());
        rest = &rest[len..];
        let splices = piece.into();
        let dot = Some(Dot { view, at });
        let edit = BufferOp::Edit {
            splices,
            group,
            dot,
        };
        node.append_buffer(id, edit)?;
    }
    Ok(Splice::new(at, rest))
}

/// Sets a view's selection, clamped to the text. Appends nothing if it is unchanged.
///
/// # Errors
/// As [`Node::append`].
pub fn select(node: &mut Node, view: ViewId, span: Span) -> Result<(), NodeError> {
    let id = node.buffer_of(view)?;
    let buffer = node.existing(id)?;
    let at = span.clamped(buffer.text().len());
    if buffer.view(view).is_some_and(|view| view.dot == at) {
        return Ok(());
    }
    add_missing_view(node, id, view)?;
    node.append_buffer(id, BufferOp::Select(Dot { view, at }))?;
    Ok(())
}

/// Sets where a view's first visible line begins, clamped to the text.
///
/// # Errors
/// As [`Node::append`].
pub fn set_origin(node: &mut Node, view: ViewId, at: u64) -> Result<(), NodeError> {
    let id = node.buffer_of(view)?;
    let buffer = node.existing(id)?;
    let at = at.min(buffer.text().len());
    if buffer.view(view).is_some_and(|view| view.origin == at) {
        return Ok(());
    }
    add_missing_view(node, id, view)?;
    node.append_buffer(id, BufferOp::Origin { view, at })?;
    Ok(())
}

/// Sets or, with `None`, removes a buffer setting.
///
/// # Errors
/// As [`Node::append`].
pub fn set_buffer(
    node: &mut Node,
    id: BufferId,
    key: &str,
    value: Option<&str>,
) -> Result<(), NodeError> {
    let op = BufferOp::Setting {
        key: key.into(),
        value: value.map(String::from),
    };
    node.append_buffer(id, op)?;
    Ok(())
}

/// Creates an empty fixed buffer.
pub fn new_fixed(node: &mut Node, name: &str, is_private: bool) -> Result<BufferId, NodeError> {
    let id = node.new_buffer(BufferKind::Scratch, name)?;
    if is_private {
        node.make_private(id)?;
    }
    node.append_buffer(id, FIXED.set("1").into())?;
    Ok(id)
}

/// Replaces the text of a fixed buffer, which every other edit leaves alone.
pub fn set_fixed_text(node: &mut Node, id: BufferId, text: &str) -> Result<(), NodeError> {
    let Some(splice) = edit::difference(node.existing(id)?.text(), &text.into()) else {
        return Ok(());
    };
    for splices in edit::steps(alloc::vec![splice]) {
        let edit = BufferOp::Edit {
            splices: splices.into(),
            group: None,
            dot: None,
        };
        node.append(Shard::Buffer(id), Op::Buffer(edit))?;
    }
    Ok(())
}

/// Creates a private buffer with the text, settings and saved state of `old`, but without its
/// views and undo history.
///
/// # Errors
/// As [`Node::append`].
pub fn restore_private(
    node: &mut Node,
    old: &Buffer,
    kind: BufferKind,
    name: &str,
) -> Result<BufferId, NodeError> {
    let id = node.new_buffer(kind, name)?;
    node.make_private(id)?;
    for op in old.setting_ops() {
        node.append_buffer(id, op)?;
    }
    let len = old.text().len();
    for start in (0..len.div_ceil(PIECE_COUNT)).map(|index| index * PIECE_COUNT) {
        let text = old
            .text()
            .slice(Span::new(start, len.min(start + PIECE_COUNT)));
        node.append_buffer(id, BufferOp::Load { text })?;
    }
    if let Some(saved) = old.saved() {
        // The digest lets Put detect a file that changed while the daemon was down.
        let version = node.version_of(id);
        let saved = Saved {
            version,
            content: version,
            cause: SaveCause::Load,
            ..saved.clone()
        };
        node.append_buffer(id, BufferOp::Saved(saved))?;
    }
    if old.is_modified() {
        // A rename marks a buffer as modified without changing its text.
        let name = name.into();
        let group = None;
        node.append_buffer(id, BufferOp::Name { name, group })?;
    }
    Ok(id)
}

/// Returns whether all changes to a buffer after a version are known to be other attachments'.
pub fn is_untouched_since(node: &Node, id: BufferId, version: Version) -> bool {
    let Some((changes, recent)) = node.changes_since(id, version).zip(node.recent.get(&id)) else {
        return false;
    };
    let mut latest = recent.authorship(node.version_of(id)).take(changes.len());
    !node.has_draft(id) && latest.all(|(_, is_own)| !is_own)
}
