//! Orders renames. One can make way for another, or carry its file along.

use crate::model::paths::is_inside;

#[derive(Clone)]
pub(crate) struct Move {
    pub(crate) from: String,
    pub(crate) to: String,
}

/// The moves that have yet to be made.
pub(crate) struct PendingMoves(Vec<Move>);

impl PendingMoves {
    pub(crate) fn new(moves: &[Move]) -> Self {
        Self(moves.to_vec())
    }

    /// Removes a move whose destination is free, and which waits for no other.
    pub(crate) fn take_ready(&mut self, exists: impl Fn(&str) -> bool) -> Option<Move> {
        self.0.retain(|pending| pending.from != pending.to);

        let is_ready = |Move { from, to }: &Move| {
            let awaits = |other: &Move| {
                is_inside(to, &other.to) || is_inside(to, &other.from) && other.from != *from
            };
            !exists(to) && !self.0.iter().any(awaits)
        };
        let index = self.0.iter().position(is_ready)?;
        Some(self.0.remove(index))
    }

    /// Follows the files that a move of their directory has carried along.
    pub(crate) fn follow(&mut self, made: &Move) {
        for pending in &mut self.0 {
            if is_inside(&pending.from, &made.from) {
                pending.from.replace_range(..made.from.len(), &made.to);
            }
        }
    }

    pub(crate) fn into_blocked(self) -> Vec<Move> {
        self.0
    }
}
