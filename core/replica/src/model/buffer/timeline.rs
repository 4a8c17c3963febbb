//! A buffer's undo history as one sequence of edits, undos and redos, for taking back a group that
//! is not the latest.
//!
//! 1. The `Undo` op only pops the history. A group beneath others is therefore taken back by an
//!    inverse edit, in a new group that a record links to its *subject*, the original group.
//! 2. An inverse and the edit that it reversed cancel out, so neither conflicts with anything.
//! 3. Groups that were popped appear where they left the history, each followed by its undo. They
//!    can then be redone in the same way, even after an edit has ended the history's own redo.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::Buffer;
use super::history::{Group, Groups, Step};
use crate::ids::{GroupId, Version};
use crate::model::records::{REDOES, UNDOES};
use crate::sort::Gather;
use crate::text::edit::reversal::{self, Reversible};
use crate::text::edit::{self, Splice};

/// Groups that the `Undo` op has popped.
#[derive(Clone, Debug)]
pub(crate) struct Branch {
    /// The content that they left behind.
    content: Version,
    /// The last one was popped last.
    groups: Groups,
}

/// The events of a buffer, newest first.
pub(crate) struct Timeline<'a> {
    buffer: &'a Buffer,
    events: Vec<Event<'a>>,
}

/// One step of a timeline. Other authors' edits can split a group into several.
#[derive(Clone, Copy)]
pub(crate) struct Event<'a> {
    pub group: &'a Group,
    pub subject: GroupId,
    pub kind: Kind,
    pub place: Place,
}

/// The effect of an event on its subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Edit,
    Undo,
    Redo,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// The group is in the history.
    History,
    /// The group was popped later.
    Branch,
    /// The `Undo` op popped the group. Its steps redo it.
    Pop,
}

impl Buffer {
    /// Returns the edit that takes back a group and keeps all later edits, or `None` if one of them
    /// overlaps it. The edit is empty if nothing is left to take back.
    #[must_use]
    pub fn reversal(&self, group: GroupId) -> Option<Vec<Splice>> {
        let timeline = Timeline::of_history(self);
        let event = timeline.events.iter().find(|it| it.group.id() == group);
        event.map_or(Some(Vec::new()), |it| timeline.reverse(*it).ok())
    }

    /// Returns the groups that have ended since the file was read or saved, newest first, and
    /// whether taking them all back gives the file's text.
    pub(crate) fn unsaved_groups(&self) -> (Vec<&Group>, bool) {
        let base = self
            .saved()
            .map_or(self.clean, |it| it.version.min(self.clean));
        let later = self.undo_groups().take_while(|it| it.content().1 > base);
        let groups: Vec<_> = later.collect();
        let start = groups.iter().try_fold(self.content, |content, group| {
            (group.content().1 == content).then_some(group.content().0)
        });
        (groups, start == Some(self.clean))
    }

    /// Returns the groups that can be redone, unless there are none.
    pub(crate) fn branch(&self) -> Option<Branch> {
        let (content, groups) = (self.content, self.history.parts().2.clone());
        (!groups.is_empty()).then_some(Branch { content, groups })
    }
}

impl Branch {
    /// Returns the group that was popped first, which identifies the branch.
    pub(crate) fn tip(&self) -> Option<GroupId> {
        self.groups.first().map(|group| group.id())
    }

    pub(crate) fn len_bytes(&self) -> u64 {
        self.groups.iter().map(|group| group.len_bytes()).sum()
    }
}

impl<'a> Timeline<'a> {
    /// Returns the timeline without the groups that were popped.
    pub(crate) fn of_history(buffer: &'a Buffer) -> Self {
        Self::new(buffer, &[])
    }

    /// Returns the timeline with those branches, oldest first, that still fit into it.
    pub(crate) fn new(buffer: &'a Buffer, branches: &'a [Branch]) -> Self {
        let undos = UNDOES
            .members(buffer)
            .map(|(id, of)| (id, (of, Kind::Undo)));
        let redos = REDOES
            .members(buffer)
            .map(|(id, of)| (id, (of, Kind::Redo)));
        let links: BTreeMap<GroupId, (GroupId, Kind)> = undos.chain(redos).gather();
        let event = |group: &'a Group, place| {
            let link = links.get(&group.id()).copied();
            let (subject, kind) = link.unwrap_or((group.id(), Kind::Edit));
            let kind = match (place, kind) {
                (Place::Pop, Kind::Undo) => Kind::Redo,
                (Place::Pop, Kind::Edit | Kind::Redo) => Kind::Undo,
                (Place::History | Place::Branch, kind) => kind,
            };
            Event {
                group,
                subject,
                kind,
                place,
            }
        };
        let mut branches: Vec<&Branch> = branches.iter().collect();
        let (mut history, mut content) = (buffer.undo_groups(), buffer.content);
        let (mut events, mut popped) = (Vec::new(), Vec::<&Group>::new());
        loop {
            if let Some(index) = branches.iter().rposition(|it| it.content == content) {
                for group in branches.remove(index).groups.iter().rev() {
                    events.push(event(group, Place::Pop));
                    popped.push(group);
                    content = group.content().1;
                }
                continue;
            }
            let next = popped.pop().map(|group| (group, Place::Branch));
            let Some((group, place)) = next.or_else(|| Some((history.next()?, Place::History)))
            else {
                return Self { buffer, events };
            };
            events.push(event(group, place));
            content = group.content().0;
        }
    }

    pub(crate) fn events(&self) -> &[Event<'a>] {
        &self.events
    }

    /// Returns the latest event that is in effect, among those for whose group `is_own` is true.
    pub(crate) fn next_undo(&self, is_own: impl Fn(GroupId) -> bool) -> Option<Event<'a>> {
        let mut seen = BTreeSet::new();
        let mut latest = self.events.iter().filter(|it| seen.insert(it.subject));
        latest
            .find(|it| it.kind != Kind::Undo && is_own(it.group.id()))
            .copied()
    }

    /// Returns the latest own undo that is in effect, unless an own edit has followed it.
    pub(crate) fn next_redo(&self, is_own: impl Fn(GroupId) -> bool) -> Option<Event<'a>> {
        let mut seen = BTreeSet::new();
        for event in &self.events {
            let is_latest = seen.insert(event.subject);
            match event.kind {
                Kind::Edit if is_own(event.group.id()) => return None,
                Kind::Undo if is_latest && is_own(event.group.id()) => return Some(*event),
                Kind::Edit | Kind::Undo | Kind::Redo => {}
            }
        }
        None
    }

    /// Returns the events from the newest one down to the first piece of `target`.
    pub(crate) fn since(&self, target: Event<'_>) -> &[Event<'a>] {
        let is_piece = |event: &Event<'_>| event.is_piece_of(target);
        let depth = self.events.iter().rposition(is_piece);
        &self.events[..depth.map_or(0, |depth| depth + 1)]
    }

    /// Returns the edit that takes back all pieces of an event.
    ///
    /// # Errors
    /// A later edit overlaps it, at this position.
    pub(crate) fn reverse(&self, target: Event<'_>) -> Result<Vec<Splice>, u64> {
        let mut kept: Vec<(Option<Event<'_>>, Reversible)> = Vec::new();
        for (event, edit) in self.edits(self.since(target))?.into_iter().rev() {
            if event.is_piece_of(target) || !cancel(&mut kept, (event, &edit), target) {
                kept.push((Some(event), edit));
            }
        }
        Ok(reversal::reverse(&kept, |event| event.is_piece_of(target))?.inverse)
    }

    /// Like [`Self::reverse`], for several groups among the newest `count` events.
    pub(crate) fn reverse_all(
        &self,
        count: usize,
        is_removed: impl Fn(GroupId) -> bool,
    ) -> Result<Vec<Splice>, u64> {
        let edits = self.edits(&self.events[..count])?.into_iter().rev();
        let edits: Vec<_> = edits
            .map(|(it, edit)| (Some(it.group.id()), edit))
            .collect();
        Ok(reversal::reverse(&edits, is_removed)?.inverse)
    }

    /// Returns the edit of each of the newest events.
    fn edits(&self, events: &[Event<'a>]) -> Result<Vec<(Event<'a>, Reversible)>, u64> {
        let (mut text, mut pops) = (self.buffer.text.clone(), Vec::new());
        let mut edits = Vec::new();
        for event in events {
            let undo = match event.place {
                Place::Branch => pops.pop().unwrap_or_default(),
                Place::History | Place::Pop => event.group.reversal(),
            };
            edit::check_spans(&undo, text.len()).map_err(|_| 0_u64)?;
            let redo = edit::apply(&mut text, &undo);
            if event.place == Place::Pop {
                pops.push(redo.clone());
            }
            edits.push((*event, Reversible { redo, undo }));
        }
        Ok(edits)
    }
}

impl<'a> Event<'a> {
    pub(crate) fn is_piece_of(self, other: Event<'_>) -> bool {
        self.group.id() == other.group.id() && self.place == other.place
    }

    /// Returns the name that the buffer had before the event, if it renamed it.
    pub(crate) fn former_name(self) -> Option<&'a str> {
        self.group.iter_steps().find_map(|step| match step {
            Step::Name(name) => Some(name.as_str()),
            Step::Splice(_) | Step::Splices(_) => None,
        })
    }
}

/// Removes from `kept` the event that `inverse` reversed, if both leave no trace in the text.
fn cancel(
    kept: &mut Vec<(Option<Event<'_>>, Reversible)>,
    (inverse, edit): (Event<'_>, &Reversible),
    target: Event<'_>,
) -> bool {
    if inverse.kind == Kind::Edit {
        return false;
    }
    let mut events = kept.iter().rev().filter_map(|(event, _)| *event);
    let partner = events.find(|event| event.subject == inverse.subject);
    let Some(partner) = partner.filter(|it| !it.is_piece_of(target)) else {
        return false;
    };
    let is_partner = |event: Event<'_>| event.is_piece_of(partner);
    let first = kept.iter().position(|it| it.0.is_some_and(is_partner));
    let first = first.unwrap_or_default();
    let Ok(reversed) = reversal::reverse(&kept[first..], is_partner) else {
        return false;
    };
    let count = |edits: &[(Option<Event<'_>>, Reversible)]| {
        let events = edits.iter().filter_map(|(event, _)| *event);
        events.filter(|event| event.is_piece_of(target)).count()
    };
    let is_exact = edit::compose(&[], &reversed.inverse) == edit::compose(&[], &edit.redo);
    let is_cancelled = is_exact && count(&reversed.kept) == count(&kept[first..]);
    if is_cancelled {
        kept.truncate(first);
        kept.extend(reversed.kept);
    }
    is_cancelled
}
