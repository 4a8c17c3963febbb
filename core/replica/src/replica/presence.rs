//! The daemon's list of a session's connected UIs, which decides who is told what, and when.
//!
//! 1. The sender, the daemon and each recipient move a position through edits in the same way. A UI
//!    reports only a position that differs from the result, so typing sends nothing.
//! 2. An update is the whole list, so one that is put off for a slow UI needs no queue.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::node::Node;
use super::viewer::is_withheld;
use crate::ids::{AttachmentId, Millis, ViewId};
use crate::model::state::State;
use crate::protocol::call::SelectionList;
use crate::protocol::presence::{
    NAME_COUNT_MAX, Participant, Position, SELECTION_COUNT_MAX, WINDOW_COUNT_MAX,
};
use crate::small_map::SmallMap;
use crate::text::edit::{Bias, Mapping};

/// The least time between two updates, in milliseconds.
pub const UPDATE_MS: u64 = 50;
/// The highest position that is accepted, which leaves room for the arithmetic of moving it.
const POSITION_MAX: u64 = u64::MAX >> 2;

/// The participants of one session.
#[derive(Debug, Default)]
pub struct Roster {
    members: SmallMap<AttachmentId, Member>,
    /// No update is sent before this time.
    quiet_until: Millis,
}

#[derive(Debug)]
struct Member {
    participant: Participant,
    /// Whether it lacks the latest list.
    is_stale: bool,
}

impl Roster {
    /// Adds a UI, or renames one. It is sent the list, unless it is new and alone.
    pub fn join(&mut self, id: AttachmentId, name: &str) {
        let old = self.members.remove(&id).map(|it| it.participant);
        let others = || self.members.values().map(|it| &it.participant);
        let is_free = |number: &usize| others().all(|it| it.number != *number);
        let word = word_for(name);
        let numbered = (2..=self.members.len() + 1).map(|number| format!("{word}{number}"));
        let mut names = [word.clone()].into_iter().chain(numbered);
        let name = names.find(|name| others().all(|it| it.name != *name));
        let is_stale = old.is_some();
        let number = old.as_ref().map(|it| it.number);
        let number = number.or_else(|| (0..=self.members.len()).find(is_free));
        let participant = Participant {
            id,
            name: name.unwrap_or_default(),
            number: number.unwrap_or_default(),
            position: old.map(|it| it.position).unwrap_or_default(),
        };
        let member = Member {
            participant,
            is_stale,
        };
        self.members.insert(id, member);
        if self.members.len() > 1 {
            self.invalidate(|_| true);
        }
    }

    /// Removes a UI, if it has joined.
    pub fn leave(&mut self, id: AttachmentId) {
        if self.members.remove(&id).is_some() {
            self.invalidate(|_| true);
        }
        if self.members.len() == 1 {
            // A UI that is alone stops reporting.
            for member in self.members.values_mut() {
                member.participant.position = Position::default();
            }
        }
    }

    /// Records a UI's position. One that exceeds the limits counts as none.
    pub fn report(&mut self, node: &Node, id: AttachmentId, mut position: Position) {
        let Some(member) = self.members.get_mut(&id) else {
            return;
        };
        if !position.is_bounded() {
            position = Position::default();
        }
        position.advance(node);
        let before = member.participant.for_viewers(node.state());
        member.participant.position = position;
        // Even the timing of updates must not show a viewer the keys in a private buffer.
        let is_public = member.participant.for_viewers(node.state()) != before;
        self.invalidate(|other| other != id && (is_public || !other.is_viewer()));
    }

    /// Returns the selections that a UI has reported.
    #[must_use]
    pub fn selections_of(&self, id: AttachmentId) -> Option<&SelectionList> {
        let member = self.members.get(&id)?;
        member.participant.position.selections.as_ref()
    }

    /// Follows the node's edits. The node retains only recent ones, so call this for each batch.
    pub fn advance(&mut self, node: &Node) {
        for member in self.members.values_mut() {
            member.participant.position.advance(node);
        }
    }

    /// Returns when [`Self::take_updates`] is needed next.
    #[must_use]
    pub fn next_deadline(&self) -> Option<Millis> {
        let mut members = self.members.values();
        members.any(|it| it.is_stale).then_some(self.quiet_until)
    }

    /// Returns the lists that are due, with their recipients. Send them after the node's entries.
    /// A UI for which `is_ready` is false gets its list later.
    pub fn take_updates(
        &mut self,
        now: Millis,
        state: &State,
        is_ready: impl Fn(AttachmentId) -> bool,
    ) -> Vec<(AttachmentId, Vec<Participant>)> {
        if self.next_deadline().is_none_or(|due| now < due) {
            return Vec::new();
        }
        self.quiet_until = now.after(UPDATE_MS);
        let mut recipients = Vec::new();
        for (id, member) in self.members.iter_mut() {
            if member.is_stale && is_ready(*id) {
                member.is_stale = false;
                recipients.push(*id);
            }
        }
        let all = || self.members.values().map(|it| &it.participant);
        let mut public: Option<Vec<Participant>> = None;
        let update = |id: AttachmentId| {
            if !id.is_viewer() {
                return (id, all().cloned().collect());
            }
            let redact = || all().map(|it| it.for_viewers(state)).collect();
            (id, public.get_or_insert_with(redact).clone())
        };
        recipients.into_iter().map(update).collect()
    }

    fn invalidate(&mut self, is_concerned: impl Fn(AttachmentId) -> bool) {
        for (id, member) in self.members.iter_mut() {
            member.is_stale |= is_concerned(*id);
        }
    }
}

impl Participant {
    /// Returns a copy without a position in a private buffer. Viewers do not get each other's
    /// positions either, since an audience's cursors would only distract it.
    fn for_viewers(&self, state: &State) -> Self {
        let (mut copy, position) = (self.clone(), &self.position);
        let body = position.window.map(ViewId::Body);
        let body = body.and_then(|view| state.buffer_of(view));
        let is_public = !self.id.is_viewer()
            && body.is_some_and(|id| !is_withheld(state, id))
            && position.selections.iter().all(|it| Some(it.buffer) == body);
        if !is_public {
            copy.position = Position::default();
        }
        copy.position.visible = Vec::new();
        copy
    }
}

impl Position {
    /// Moves it to the node's version of the buffer, if the changes in between are known. A
    /// position that is ahead of the node waits. Cursors move after text that is inserted at them.
    pub fn advance(&mut self, node: &Node) {
        let Some(list) = &mut self.selections else {
            return;
        };
        if let Some(buffer) = node.state().buffer(list.buffer)
            && list.version < buffer.version()
            && let Some(changes) = node.changes_since(list.buffer, list.version)
        {
            for mapping in changes.into_iter().map(Mapping::new) {
                list.map(&mapping);
                self.origin = self.origin.map(|q| mapping.map(q, Bias::Left));
            }
            list.version = buffer.version();
        }
    }

    fn is_bounded(&self) -> bool {
        let fits = |list: &SelectionList| list.fits(SELECTION_COUNT_MAX, POSITION_MAX);
        self.selections.iter().all(fits)
            && self.origin.is_none_or(|q| q <= POSITION_MAX)
            && self.visible.len() <= WINDOW_COUNT_MAX
    }
}

/// Makes a name into a word that is safe to show, and that can be a command's argument.
fn word_for(name: &str) -> String {
    let name = name.split('@').next().unwrap_or_default().trim();
    let dashed = name.chars().map(|c| if c == ' ' { '-' } else { c });
    let kept = dashed.filter(|c| c.is_alphanumeric() || "-_.".contains(*c));
    let word: String = kept.take(NAME_COUNT_MAX).collect();
    if word.is_empty() {
        "guest".into()
    } else {
        word
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{ConnectionId, Version, WindowId};
    use crate::replica::windows;
    use crate::selection::{Selection, Selections};

    const ANN: AttachmentId = AttachmentId::new(1);
    const BOB: AttachmentId = AttachmentId::new(2);
    const VIEWER: AttachmentId = AttachmentId::of_viewer(ConnectionId::new(1));

    fn session() -> (Node, WindowId, Roster) {
        let (mut node, mut roster) = (Node::authority(), Roster::default());
        let window = windows::init_session(&mut node, "/", "a\nb\n").unwrap();
        for id in [ANN, BOB, VIEWER] {
            roster.join(id, "ann");
        }
        (node, window, roster)
    }

    fn cursor(node: &Node, window: WindowId, q: u64) -> Position {
        let buffer = node.state().buffer_of(ViewId::Body(window)).unwrap();
        let selections = Selections::new([Selection::cursor(q)], 0).unwrap();
        Position {
            window: Some(window),
            selections: SelectionList::new(buffer, Version::new(1), &selections),
            ..Position::default()
        }
    }

    fn recipients(roster: &mut Roster, node: &Node, ms: u64) -> Vec<AttachmentId> {
        let updates = roster.take_updates(Millis::new(ms), node.state(), |_| true);
        updates.into_iter().map(|(id, _)| id).collect()
    }

    #[test]
    fn names_become_unique_words() {
        for (name, word) in [
            ("Ann Lee@host:pts/1", "Ann-Lee"),
            ("\x1b[2J\u{202e}a\nb", "2Jab"),
            ("漢字", "漢字"),
            ("\x07", "guest"),
            ("abcdefghijklmnopqrstuvwxyz", "abcdefghijklmnop"),
        ] {
            assert_eq!(word_for(name), word);
        }
        let (_, _, mut roster) = session();
        roster.leave(BOB);
        roster.join(AttachmentId::new(3), "ann");
        let all = roster.members.values().map(|it| &it.participant);
        let all: Vec<_> = all.map(|it| (it.name.as_str(), it.number)).collect();
        assert_eq!(all, [("ann", 0), ("ann2", 1), ("ann3", 2)]);
    }

    #[test]
    fn updates_are_coalesced_and_wait_for_a_slow_ui() {
        let (node, window, mut roster) = session();
        let updates = roster.take_updates(Millis::new(0), node.state(), |id| id != BOB);
        assert_eq!(updates.len(), 2);
        for q in 0..4 {
            roster.report(&node, ANN, cursor(&node, window, q));
            assert_eq!(recipients(&mut roster, &node, q), []);
        }
        assert_eq!(recipients(&mut roster, &node, UPDATE_MS), [BOB, VIEWER]);
        assert_eq!(roster.next_deadline(), None);
    }

    #[test]
    fn a_viewer_hears_nothing_of_moves_in_a_private_buffer() {
        let (mut node, window, mut roster) = session();
        let buffer = node.state().buffer_of(ViewId::Body(window)).unwrap();
        node.make_private(buffer).unwrap();
        roster.report(&node, ANN, cursor(&node, window, 1));
        for (to, all) in roster.take_updates(Millis::new(0), node.state(), |_| true) {
            assert_eq!(all[0].position == Position::default(), to == VIEWER);
        }
        roster.report(&node, ANN, cursor(&node, window, 2));
        assert_eq!(recipients(&mut roster, &node, UPDATE_MS), [BOB]);
    }

    #[test]
    fn an_absurd_position_counts_as_none() {
        let (node, window, mut roster) = session();
        roster.report(&node, VIEWER, cursor(&node, window, u64::MAX));
        let position = &roster.members[&VIEWER].participant.position;
        assert_eq!(*position, Position::default());
    }
}
