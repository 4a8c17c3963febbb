//! Undoes and redoes a group in all of its buffers, and reports those that have diverged.
//!
//! A sharing UI steps over its own groups only. The `Undo` and `Redo` ops serve where such a group
//! is next in the history, and an inverse edit everywhere else.

pub(super) mod authors;
mod direction;
pub mod discarding;
pub(super) mod formats;
mod inverses;
pub(super) mod reactions;

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use self::authors::Author;
pub use self::authors::is_last_own_group;
pub use self::direction::Direction;
pub use self::formats::{mark_as_saved, reformat, set_in_group};
use self::inverses::Inverse;
use crate::canary::{self, Canary};
use crate::ids::{AttachmentId, BufferId, GroupId, ProposalId, Shard, ViewId};
use crate::model::buffer::Buffer;
use crate::model::buffer::history::Standing;
use crate::model::buffer::timeline::{Branch, Event, Kind, Place, Timeline};
use crate::model::entry::BufferOp;
use crate::model::proposal::Refusal;
use crate::model::records::CONTINUES;
use crate::replica::node::refusals::refused;
use crate::replica::node::{Node, NodeError};

/// The effects of an Undo or Redo.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Undone {
    /// The group, or `None` if there was nothing to do.
    pub group: Option<GroupId>,
    /// The buffers in which the group was undone or redone.
    pub buffers: Vec<BufferId>,
    /// The group's buffers in which that was not possible.
    pub diverged: Vec<Diverged>,
    /// The buffers that need a proposal, because they have other leaders.
    pub elsewhere: Vec<BufferId>,
    /// The proposals that were sent for those buffers.
    pub proposed: Vec<(ProposalId, BufferId)>,
}

/// A buffer in which a group could not be undone or redone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diverged {
    /// The buffer's name.
    pub name: String,
    /// Whether the group has left its history. Otherwise the buffer has changed since.
    pub is_forgotten: bool,
}

/// The result of an Undo or Redo.
#[derive(Debug)]
pub enum Stepped {
    /// `inverse` is the group of the inverse edit, if the view's buffer needed one.
    Done {
        undone: Undone,
        inverse: Option<GroupId>,
    },
    /// Only other UIs' groups are left.
    OnlyOthers,
    /// Nothing has changed, because a later edit overlaps the group at this line of this buffer.
    Blocked {
        group: GroupId,
        name: String,
        line: u64,
    },
}

/// How a buffer steps over a group.
enum Plan {
    /// With the `Undo` or `Redo` op.
    Op,
    Inverse(Inverse),
    /// A later edit overlaps the group at this position.
    Blocked(u64),
    /// The group is not next.
    Not(Standing),
}

impl core::fmt::Display for Diverged {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let why = if self.is_forgotten {
            "too long ago"
        } else {
            "changed since"
        };
        write!(f, "{} ({why})", self.name)
    }
}

/// Undoes or redoes the next group of a view's buffer, in every buffer in which it is next. Buffers
/// with other leaders are only listed in the result.
pub fn step(node: &mut Node, view: ViewId, direction: Direction) -> Result<Undone, NodeError> {
    Ok(match try_step(node, view, direction)? {
        Stepped::Done { undone, .. } => undone,
        Stepped::OnlyOthers => Undone::default(),
        Stepped::Blocked { group, name, .. } => Undone {
            group: Some(group),
            diverged: alloc::vec![Diverged {
                name,
                is_forgotten: false,
            }],
            ..Undone::default()
        },
    })
}

/// Steps over the next group, and over those that a tool's reaction has linked to it. Returns the
/// result for the last one.
pub fn try_step(node: &mut Node, view: ViewId, direction: Direction) -> Result<Stepped, NodeError> {
    let id = node.buffer_of(view)?;
    loop {
        let stepped = step_over_group(node, view, direction)?;
        let passed = match &stepped {
            // The caller must hear of every buffer that has not followed.
            Stepped::Done { undone, .. }
                if undone.diverged.is_empty() && undone.elsewhere.is_empty() =>
            {
                undone.group
            }
            Stepped::Done { .. } | Stepped::OnlyOthers | Stepped::Blocked { .. } => None,
        };
        let buffer = node.existing(id)?;
        let has_links = CONTINUES.members(buffer).next().is_some();
        let is_linked = passed.filter(|_| has_links).is_some_and(|passed| {
            next_group(node, id, direction)
                .filter(|next| *next != passed)
                .is_some_and(|next| reactions::are_linked(buffer, passed, next, direction))
        });
        if !is_linked {
            return Ok(stepped);
        }
    }
}

fn step_over_group(
    node: &mut Node,
    view: ViewId,
    direction: Direction,
) -> Result<Stepped, NodeError> {
    let asked = node.buffer_of(view)?;
    let author = own_author(node);
    let mut undone = Undone {
        group: next_group(node, asked, direction),
        ..Undone::default()
    };
    let mut members = Vec::new();
    let mut inverse = None;
    let Some(group) = undone.group else {
        let mut groups = node.existing(asked)?.undo_groups();
        let has_others = direction == Direction::Back && groups.any(|it| !author.owns(it.id()));
        let nothing = Stepped::Done { undone, inverse };
        return Ok(if has_others {
            Stepped::OnlyOthers
        } else {
            nothing
        });
    };
    for (id, buffer) in node.state().buffers() {
        let name = buffer.name();
        let leads = node.leads(Shard::Buffer(id));
        match plan(node, &author, (id, buffer), (group, direction)) {
            Plan::Not(Standing::Apart) => {}
            Plan::Not(Standing::Changed) if leads && canary::is_on(Canary::UndoOfOthers) => {
                members.push((id, Plan::Op));
            }
            Plan::Not(standing) => undone.diverged.push(Diverged {
                name: name.to_string(),
                is_forgotten: standing == Standing::Forgotten,
            }),
            Plan::Blocked(at) => {
                let line = buffer.text().line_of(at.min(buffer.text().len())) + 1;
                let name = name.to_string();
                return Ok(Stepped::Blocked { group, name, line });
            }
            plan if leads => members.push((id, plan)),
            Plan::Op | Plan::Inverse(_) => undone.elsewhere.push(id),
        }
    }
    // One group in all buffers, so that `Changes` lists one change.
    let mut shared = None;
    for (id, plan) in members {
        let view = view_to_move(node, id, Some(view));
        if let Plan::Inverse(edit) = plan {
            let new = *shared.get_or_insert_with(|| GroupId::new(node.alloc()));
            inverses::append_inverse(node, (id, view), (edit, direction), new)?;
            inverse = inverse.or((id == asked).then_some(new));
        } else {
            append_step(node, id, (group, direction), view)?;
        }
        undone.buffers.push(id);
    }
    Ok(Stepped::Done { undone, inverse })
}

/// Returns the group that Undo or Redo would step over in a buffer.
#[must_use]
pub fn next_group(node: &Node, id: BufferId, direction: Direction) -> Option<GroupId> {
    let buffer = node.state().buffer(id)?;
    let author = own_author(node);
    if author.is_alone_in(buffer) {
        return next_in_history(buffer, direction);
    }
    let branches = node.trackers.branches.of(id, buffer);
    let timeline = timeline(buffer, &branches, direction);
    Some(next_event(&timeline, &author, direction)?.subject)
}

/// Undoes or redoes a group in one buffer, for the author of a proposal. An inverse edit goes
/// into the proposal's group, `new`.
pub(super) fn step_for(
    node: &mut Node,
    (author, new): (AttachmentId, GroupId),
    id: BufferId,
    (group, direction): (GroupId, Direction),
) -> Result<(), Refusal> {
    let buffer = node.target(id)?;
    let author = Author::new(node.state(), author);
    let view = view_to_move(node, id, None);
    match plan(node, &author, (id, buffer), (group, direction)) {
        Plan::Op => append_step(node, id, (group, direction), view),
        // A group can be the inverse of only one other.
        Plan::Inverse(edit) if buffer.undo_group() != Some(new) => {
            inverses::append_inverse(node, (id, view), (edit, direction), new)
        }
        Plan::Inverse(_) | Plan::Blocked(_) | Plan::Not(_) => {
            let version = buffer.version();
            let buffer = id;
            return Err(Refusal::Diverged { buffer, version });
        }
    }
    .map_err(refused)
}

fn own_author(node: &Node) -> Author {
    Author::new(node.state(), node.attachment())
}

fn plan(
    node: &Node,
    author: &Author,
    (id, buffer): (BufferId, &Buffer),
    (group, direction): (GroupId, Direction),
) -> Plan {
    let standing = || match direction {
        Direction::Back => buffer.undo_standing(group),
        Direction::Forth => buffer.redo_standing(group),
    };
    if author.is_alone_in(buffer) {
        return match standing() {
            Standing::Next => Plan::Op,
            standing => Plan::Not(standing),
        };
    }
    let branches = node.trackers.branches.of(id, buffer);
    let timeline = timeline(buffer, &branches, direction);
    let next = next_event(&timeline, author, direction);
    let Some(event) = next.filter(|event| event.subject == group) else {
        let latest = timeline.events().iter().find(|it| it.subject == group);
        let is_due = |it: &Event<'_>| (it.kind == Kind::Undo) == (direction == Direction::Forth);
        return Plan::Not(match latest {
            Some(event) if is_due(event) => Standing::Changed,
            Some(_) => Standing::Apart,
            None => standing(),
        });
    };
    let is_plain = event.kind == Kind::Edit || event.place == Place::Pop;
    let is_next = next_in_history(buffer, direction) == Some(group);
    if is_plain && is_next && timeline.since(event).len() == 1 {
        return Plan::Op;
    }
    let inverse = Inverse::new(&timeline, event, |group| author.owns(group));
    inverse.map_or_else(Plan::Blocked, Plan::Inverse)
}

/// Steps over the group that is next in a buffer's history, and selects its change in `view`.
fn append_step(
    node: &mut Node,
    id: BufferId,
    (group, direction): (GroupId, Direction),
    view: Option<ViewId>,
) -> Result<(), NodeError> {
    let op = match direction {
        Direction::Back => BufferOp::Undo { group, view },
        Direction::Forth => BufferOp::Redo { group, view },
    };
    node.append_buffer(id, op)?;
    formats::step_format(node, id, group)
}

/// Returns the requesting view if it shows the buffer, else the buffer's first body view.
fn view_to_move(node: &Node, buffer: BufferId, asking: Option<ViewId>) -> Option<ViewId> {
    let buffer = node.state().buffer(buffer)?;
    asking
        .filter(|view| buffer.view(*view).is_some())
        .or_else(|| {
            buffer
                .views()
                .map(|(view, _)| view)
                .find(|view| matches!(view, ViewId::Body(_)))
        })
}

fn next_in_history(buffer: &Buffer, direction: Direction) -> Option<GroupId> {
    match direction {
        Direction::Back => buffer.undo_group(),
        Direction::Forth => buffer.redo_group(),
    }
}

fn timeline<'a>(buffer: &'a Buffer, branches: &'a [Branch], direction: Direction) -> Timeline<'a> {
    match direction {
        Direction::Back => Timeline::of_history(buffer),
        Direction::Forth => Timeline::new(buffer, branches),
    }
}

fn next_event<'a>(
    timeline: &Timeline<'a>,
    author: &Author,
    direction: Direction,
) -> Option<Event<'a>> {
    match direction {
        Direction::Back => timeline.next_undo(|group| author.owns(group)),
        Direction::Forth => timeline.next_redo(|group| author.owns(group)),
    }
}
