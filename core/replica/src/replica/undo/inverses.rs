//! Undo and Redo beneath other UIs' edits, by appending an inverse edit.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use super::direction::Direction;
use crate::ids::{BufferId, GroupId, ViewId};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Group;
use crate::model::buffer::timeline::{Event, Timeline};
use crate::model::entry::{BufferOp, Dot};
use crate::model::records::{REDOES, UNDO_VALUE, UNDOES, undoable_keys};
use crate::replica::node::{Node, NodeError};
use crate::replica::undo::formats;
use crate::sort::Gather;
use crate::text::Span;
use crate::text::edit::{self, Splice};

/// The most obsolete links that one inverse removes, so that it stays small.
const SWEEP_COUNT_MAX: usize = 16;

/// The changes that take back one event of a buffer's timeline.
#[derive(Debug)]
pub(super) struct Inverse {
    subject: GroupId,
    /// The event's group, under which its former format is stored.
    reversed: GroupId,
    splices: Vec<Splice>,
    name: Option<String>,
}

impl Inverse {
    /// # Errors
    /// The event conflicts with a later one, at this position.
    pub(super) fn new(
        timeline: &Timeline<'_>,
        target: Event<'_>,
        is_own: impl Fn(GroupId) -> bool,
    ) -> Result<Self, u64> {
        let events = timeline.since(target);
        let pieces = events.iter().rev().filter(|it| it.is_piece_of(target));
        let name = pieces.into_iter().find_map(|it| it.former_name());
        let mut others = events.iter().filter(|it| !is_own(it.group.id()));
        if name.is_some() && others.any(|it| it.former_name().is_some()) {
            return Err(0);
        }
        Ok(Self {
            subject: target.subject,
            reversed: target.group.id(),
            splices: timeline.reverse(target)?,
            name: name.map(String::from),
        })
    }
}

/// Appends an inverse as a new group, and puts the view's cursor after its first change.
pub(super) fn append_inverse(
    node: &mut Node,
    (id, view): (BufferId, Option<ViewId>),
    (inverse, direction): (Inverse, Direction),
    group: GroupId,
) -> Result<(), NodeError> {
    let first = inverse.splices.first();
    let at = first.map(|splice| Span::at(splice.at.q0 + splice.count()));
    // The link comes first, so that whoever follows the log can tell the edit from typing.
    let links = match direction {
        Direction::Back => UNDOES,
        Direction::Forth => REDOES,
    };
    node.append_buffer(id, links.at(group).set(inverse.subject).into())?;
    // An empty edit is appended too, because its group marks the subject as taken back.
    for splices in edit::steps(inverse.splices) {
        node.append_edit(id, splices, Some(group))?;
    }
    if let Some(name) = inverse.name {
        let group = Some(group);
        node.append_buffer(id, BufferOp::Name { name, group })?;
    }
    formats::restore_format(node, id, inverse.reversed, group)?;
    if let Some((view, at)) = view.zip(at) {
        node.append_buffer(id, BufferOp::Select(Dot { view, at }))?;
    }
    sweep_links(node, id)?;
    if is_as_saved(node.existing(id)?) {
        formats::mark_as_saved(node, id)?;
    }
    Ok(())
}

/// Removes the links of inverses that have left the history.
fn sweep_links(node: &mut Node, id: BufferId) -> Result<(), NodeError> {
    let buffer = node.existing(id)?;
    let live: BTreeSet<GroupId> = buffer.undo_groups().map(Group::id).gather();
    let undos = UNDOES.members(buffer).map(|(group, _)| (group, UNDOES));
    let redos = REDOES.members(buffer).map(|(group, _)| (group, REDOES));
    let obsolete = undos.chain(redos).filter(|it| !live.contains(&it.0));
    let removals = obsolete.map(|(group, links)| links.at(group).clear());
    for removal in removals.take(SWEEP_COUNT_MAX).collect::<Vec<_>>() {
        node.append_buffer(id, removal.into())?;
    }
    Ok(())
}

/// Returns whether a modified buffer has the text and format that were saved. It is false if the
/// history does not lead back to them.
fn is_as_saved(buffer: &Buffer) -> bool {
    let Some(saved) = buffer.saved().filter(|_| buffer.is_modified()) else {
        return false;
    };
    let mut text = buffer.text().clone();
    let mut content = buffer.content();
    for group in buffer.undo_groups() {
        let has_format = |key| UNDO_VALUE.at((group.id(), key)).get(buffer).is_some();
        if group.content().1 != content
            || content < saved.content
            || undoable_keys().any(has_format)
        {
            return false;
        }
        edit::apply(&mut text, &group.reversal());
        content = group.content().0;
        if content == saved.content {
            return text.len() == buffer.text().len()
                && edit::difference(&text, buffer.text()).is_none();
        }
    }
    false
}
