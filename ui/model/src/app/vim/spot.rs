//! A position that follows its character, and keeps its line and column when that is replaced.
//!
//! An anchor in replaced text goes to an end of the new text. `gv` after `U`, a filter or an undone
//! deletion would then select lines that the user never chose.

use apex_editing::vi::lines;
use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::replica::anchor::{Anchor, Gravity, Revision};
use apex_replica::text::{Span, Text};

use super::marked::untouched;
use crate::app::workspace::Workspace;
use crate::app::workspace::moved_lines::{self, MovedLines};

#[derive(Clone, Debug)]
pub(super) struct Spot {
    character: Anchor<Span>,
    /// The character, or all that has taken its place.
    successor: Anchor<Span>,
    origin: Origin,
    /// Whether its whole line was deleted, and nothing has taken its place.
    is_gone: bool,
}

#[derive(Clone, Debug)]
enum Origin {
    /// The text in which `character` was last found.
    Present(Text),
    /// The character was deleted from this many lines below the start of `successor`.
    Deleted { depth: u64, column: u64 },
}

impl Spot {
    pub(super) fn new(ws: &Workspace, view: ViewId, q: u64) -> Option<Self> {
        Self::in_buffer(ws, ws.anchor(view, q, Gravity::Left)?.revision(), q)
    }

    fn in_buffer(ws: &Workspace, revision: Revision, q: u64) -> Option<Self> {
        let text = ws.node().shown(revision.buffer())?.text();
        let span = Span::new(q, q + 1).clamped(text.len());
        Some(Self {
            character: Anchor::new(revision, span, Gravity::Inward),
            successor: Anchor::new(revision, span, Gravity::Outward),
            origin: Origin::Present(text.clone()),
            is_gone: false,
        })
    }

    pub(super) const fn buffer(&self) -> BufferId {
        self.character.revision().buffer()
    }

    /// Returns the position, or the last known one if the buffer is closed.
    pub(super) fn get(&self, ws: &Workspace) -> u64 {
        let mut spot = self.clone();
        spot.update(ws);
        match (spot.origin, ws.node().shown(self.buffer())) {
            (Origin::Deleted { column, .. }, Some(buffer)) => {
                let line = lines::around(buffer.text(), spot.successor.last_known().q0);
                (line.q0 + column).min(line.q1)
            }
            _ => spot.character.last_known().q0,
        }
    }

    pub(super) fn has_lost_line(&self, ws: &Workspace) -> bool {
        let mut spot = self.clone();
        spot.update(ws);
        spot.is_gone
    }

    /// Follows the buffer's changes.
    pub(super) fn update(&mut self, ws: &Workspace) {
        let Some(text) = ws.node().shown(self.buffer()).map(Buffer::text) else {
            return;
        };
        let old = self.character.last_known().q0;
        let revision = self.character.revision();
        if let Some(shifted) = self.shifted(ws) {
            *self = shifted;
            return;
        }

        self.character.update(ws.node());
        if self.character.revision() == revision {
            return;
        }
        if let Some(q) = self.in_moved_line(ws, revision, old) {
            return self.move_to(ws, q);
        }
        let character = self.character.get(ws.node());
        let successor = self.successor.get(ws.node());
        let first = || lines::number(text, successor.q0);
        let (depth, column) = match &self.origin {
            Origin::Present(_) if !character.is_empty() => return self.move_to(ws, character.q0),
            Origin::Present(before) => (
                lines::number(before, old).saturating_sub(first()),
                old.saturating_sub(lines::around(before, old).q0),
            ),
            Origin::Deleted { depth, column } => (*depth, *column),
        };
        if successor.is_empty() {
            if let Origin::Present(before) = &self.origin {
                let Span { q0, q1 } = lines::around(before, old);
                let is_deleted = |span: Span| {
                    Anchor::new(revision, span, Gravity::Outward)
                        .get(ws.node())
                        .is_empty()
                };
                // The last line goes with the ending before it.
                self.is_gone = q1 < before.len() && is_deleted(Span::new(q0, q1 + 1))
                    || q0 > 0 && is_deleted(Span::new(q0 - 1, q1));
            }
            self.successor.update(ws.node());
            self.origin = Origin::Deleted { depth, column };
        } else {
            let last = lines::number(text, successor.q1 - 1);
            let line = lines::content(text, (first() + depth).min(last));
            self.move_to(ws, (line.q0 + column).min(line.q1));
        }
    }

    /// Returns the spot after the latest edits, if each has changed one other place.
    fn shifted(&self, ws: &Workspace) -> Option<Self> {
        let character = *self.character.last_known();
        let now = ws.node().revision(self.buffer());
        let is_present = matches!(self.origin, Origin::Present(_)) && !character.is_empty();
        if !is_present || now == self.character.revision() {
            return None;
        }

        let edits = ws.node().edits_since(self.character.revision())?;
        if edits.iter().any(|splices| splices.len() > 1) {
            return None;
        }
        Self::in_buffer(ws, now, untouched(character, &edits)?.q0)
    }

    /// Follows a position in the text at a revision, if lines may have been moved since.
    fn in_moved_line(&self, ws: &Workspace, revision: Revision, q: u64) -> Option<u64> {
        let Origin::Present(old) = &self.origin else {
            return None;
        };
        // As in vim, a mark keeps its line number in the single splice of :sort or a filter.
        if let Some(edits) = ws.node().edits_since(revision)
            && !edits
                .iter()
                .any(|it| it.len() > 1 && moved_lines::may_move(it))
        {
            return None;
        }
        let new = ws.node().shown(self.buffer())?.text();
        let edit = moved_lines::edit_since(ws.node(), revision, old, new);
        Some(MovedLines::new(old, new, &edit)?.follow(Span::at(q))?.q0)
    }

    fn move_to(&mut self, ws: &Workspace, q: u64) {
        if let Some(spot) = Self::in_buffer(ws, self.character.revision(), q) {
            *self = spot;
        }
    }
}
