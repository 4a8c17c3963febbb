//! Applies strokes as their buffer's leader.
//!
//! Each keeps its undo group. A stroke that continues its author's text stays next to that text,
//! even if someone else has inserted there meanwhile, so two people's words never interleave.

use alloc::string::ToString as _;
use alloc::vec::Vec;

use super::draft::stroke::{Stroke, hunks, place};
use super::node::Node;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, GroupId, Version};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Standing;
use crate::model::proposal::{Change, Proposal, Refusal};
use crate::model::state::State;
use crate::replica::rewriting;
use crate::replica::undo::authors::Author;
use crate::text::edit;

/// The contents of a proposal that consists of strokes.
struct Proposed {
    buffer: BufferId,
    base: Version,
    strokes: Vec<Stroke>,
}

impl Proposed {
    /// Returns `None` for a proposal that has anything but strokes of one buffer.
    fn decode(proposal: &Proposal) -> Option<Self> {
        let &Change::Edit { buffer, base, .. } = proposal.changes.first()? else {
            return None;
        };
        let is_authors = |group: GroupId| AttachmentId::issuer_of(group.raw()) == proposal.author;
        let stroke = |pair: &[Change]| {
            let [edit, marker] = pair else { return None };
            match (edit, marker) {
                (
                    Change::Edit {
                        buffer: id,
                        base: version,
                        splices,
                    },
                    &Change::JoinGroup(_, joining),
                ) if (*id, *version) == (buffer, base) && is_authors(joining.group) => {
                    Some(Stroke::new(splices.clone(), joining))
                }
                _ => None,
            }
        };
        let strokes = proposal.changes.chunks(2).map(stroke);
        Some(Self {
            buffer,
            base,
            strokes: strokes.collect::<Option<_>>()?,
        })
    }
}

/// Carries a proposal's strokes to the newest version and appends them. Those whose undo group
/// has ended go into `group`. Returns false for a proposal of another kind.
pub(super) fn apply(node: &mut Node, proposal: &Proposal, group: GroupId) -> Result<bool, Refusal> {
    let Some(mut proposed) = Proposed::decode(proposal) else {
        return Ok(false);
    };
    if !canary::is_on(Canary::StaleApplied) {
        carry(node, &mut proposed)?;
    }
    let mut strokes = proposed.strokes.into_iter();
    strokes.try_for_each(|stroke| append(node, proposed.buffer, stroke, group))?;
    Ok(true)
}

fn carry(node: &Node, proposed: &mut Proposed) -> Result<(), Refusal> {
    let id = proposed.buffer;
    let buffer = node.target(id)?;
    node.check_writable(id)?;
    let changes = node.changes_since(id, proposed.base);
    let changes = changes.ok_or_else(|| node.stale(id))?;
    let mut len = edit::len_before(buffer.text().len(), &changes);
    for Stroke { splices, .. } in &proposed.strokes {
        edit::check(splices, len).map_err(|error| Refusal::OutOfRange(error.to_string()))?;
        len = edit::len_after(len, splices);
    }
    let mut hunks = hunks(&proposed.strokes);
    for change in changes {
        hunks.carry(change).map_err(|overlap| Refusal::Conflict {
            buffer: id,
            version: buffer.version(),
            at: overlap.at,
        })?;
    }
    place(&mut proposed.strokes, &hunks);
    Ok(())
}

/// Appends a stroke to its own undo group, or to `group` if that has ended.
pub(super) fn append(
    node: &mut Node,
    id: BufferId,
    stroke: Stroke,
    group: GroupId,
) -> Result<(), Refusal> {
    let buffer = node.target(id)?;
    // Another UI could not redo a group that it has just undone above this one.
    let hides_redo = |own| buffer.redo_group().is_some() && buffer.undo_group() == Some(own);
    let own = group_in(&stroke, &node.state, buffer).filter(|own| !hides_redo(*own));
    let group = own.unwrap_or(group);
    rewriting::append_proposed(node, id, stroke.splices, group)
}

/// Returns a stroke's undo group, unless that has ended in the buffer.
pub(super) fn group_in(stroke: &Stroke, state: &State, buffer: &Buffer) -> Option<GroupId> {
    let group = stroke.joining.group;
    let author = Author::new(state, AttachmentId::issuer_of(group.raw()));
    (author.was_last_in(buffer, group) || buffer.undo_standing(group) == Standing::Apart)
        .then_some(group)
}
