//! Puts a tool's reaction to an edit, its *trigger*, into the trigger's undo step.
//!
//! Typing never waits for a tool, so the history can have moved on when the reaction arrives.
//!
//! | Since the trigger | The reaction |
//! |---|---|
//! | Its author has begun no other step | Joins its group, also beneath other UIs' edits |
//! | Its author has begun a few steps | Joins the last, and records link them all into one step |
//! | Its author has begun many, or has undone one by an inverse | Is a step of its own |
//! | The trigger was undone, or is an Undo | Is refused: it would match nothing, and end Redo |
//!
//! Without the links, a quick Backspace and `x` in `<b></b>` would leave `<></b>` after one Undo.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::authors::Author;
use super::direction::Direction;
use crate::ids::{AttachmentId, BufferId, GroupId};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Group;
use crate::model::proposal::Refusal;
use crate::model::records::{CONTINUES, REDOES, UNDOES};
use crate::replica::node::Node;
use crate::replica::node::refusals::refused;
use crate::sort::Gather;

/// The most groups that one reaction links, so that a slow tool cannot make one Undo take back
/// much of the user's work.
const LINKED_COUNT_MAX: usize = 8;

/// Returns the group that a reaction's edit belongs in, or `None` if it needs one of its own.
///
/// # Errors
/// The trigger is not in effect.
pub(in crate::replica) fn join(
    node: &mut Node,
    id: BufferId,
    trigger: GroupId,
) -> Result<Option<GroupId>, Refusal> {
    let buffer = node.target(id)?;
    if !is_in_effect(buffer, trigger) {
        let version = buffer.version();
        return Err(Refusal::Diverged {
            buffer: id,
            version,
        });
    }

    // The author's groups from the newest down to the trigger. Others' edits can split a group.
    let author = Author::new(node.state(), AttachmentId::issuer_of(trigger.raw()));
    let (subject, mut steps) = (subject_of(buffer, trigger), Vec::new());
    for group in buffer.undo_groups().map(Group::id) {
        if !author.owns(group) || steps.contains(&group) {
            continue;
        }
        if steps.len() == LINKED_COUNT_MAX || UNDOES.at(group).get(buffer).is_some() {
            return Ok(None);
        }
        steps.push(group);
        if subject_of(buffer, group) == subject {
            break;
        }
    }

    let subjects = Vec::from_iter(steps.iter().map(|group| subject_of(buffer, *group)));
    if subjects.len() > 1 {
        link(node, id, &subjects)?;
    }
    Ok(steps.first().copied())
}

/// Returns whether Undo or Redo goes on to the group `next` after the group `passed`.
pub(super) fn are_linked(
    buffer: &Buffer,
    passed: GroupId,
    next: GroupId,
    direction: Direction,
) -> bool {
    match direction {
        Direction::Back => CONTINUES.at(passed).get(buffer) == Some(next),
        Direction::Forth => CONTINUES.at(next).get(buffer) == Some(passed),
    }
}

/// Links groups, given the newest first, and removes the links of those that have left the history.
fn link(node: &mut Node, id: BufferId, groups: &[GroupId]) -> Result<(), Refusal> {
    let buffer = node.target(id)?;
    let subjects = buffer
        .undo_groups()
        .map(|group| subject_of(buffer, group.id()));
    let live: BTreeSet<GroupId> = subjects.gather();
    let linked = CONTINUES.members(buffer).map(|(group, _)| group);
    let obsolete = linked.filter(|group| !live.contains(group));
    let removals = obsolete.map(|group| CONTINUES.at(group).clear());

    let additions = groups
        .windows(2)
        .map(|pair| CONTINUES.at(pair[0]).set(pair[1]));
    let settings = Vec::from_iter(removals.take(2 * LINKED_COUNT_MAX).chain(additions));
    for setting in settings {
        node.append_buffer(id, setting.into()).map_err(refused)?;
    }
    Ok(())
}

/// Returns whether a group is in the history, is no Undo, and has not been undone by an inverse.
fn is_in_effect(buffer: &Buffer, trigger: GroupId) -> bool {
    if UNDOES.at(trigger).get(buffer).is_some() {
        return false;
    }

    // The newest mention of the subject decides.
    let subject = subject_of(buffer, trigger);
    for group in buffer.undo_groups().map(Group::id) {
        if UNDOES.at(group).get(buffer) == Some(subject) {
            return false;
        }
        if subject_of(buffer, group) == subject {
            return true;
        }
    }
    false
}

/// Returns the group that an inverse has redone, or else the group itself.
fn subject_of(buffer: &Buffer, group: GroupId) -> GroupId {
    REDOES.at(group).get(buffer).unwrap_or(group)
}
