//! Orders renames. One can make way for another, or carry its file along.

use crate::model::paths::{is_inside, parents};

#[derive(Clone)]
pub(crate) struct Move {
    pub(crate) from: String,
    pub(crate) to: String,
}

impl Move {
    /// If one end is inside the other, returns the outer one and the directories between them,
    /// outermost first. No single rename can make such a move.
    pub(crate) fn nesting(&self) -> Vec<&str> {
        let Self { from, to } = self;
        let [outer, inner] = if from.len() < to.len() {
            [from, to]
        } else {
            [to, from]
        };
        parents(inner)
            .skip_while(|parent| parent != outer)
            .collect()
    }
}

/// The moves that have yet to be made.
pub(crate) struct PendingMoves(Vec<Move>);

impl PendingMoves {
    pub(crate) fn new(moves: &[Move]) -> Self {
        Self(moves.to_vec())
    }

    /// Removes a move whose destination is free, and which waits for no other. `is_new_directory`
    /// says whether a directory may be removed once it is empty.
    pub(crate) fn take_ready(
        &mut self,
        exists: impl Fn(&str) -> bool,
        is_new_directory: impl Fn(&str) -> bool,
    ) -> Option<Move> {
        self.0.retain(|pending| pending.from != pending.to);

        let is_waiting = |Move { from, to }: &Move| {
            let awaits = |other: &Move| {
                is_inside(to, &other.to) || is_inside(to, &other.from) && other.from != *from
            };
            self.0.iter().any(awaits)
        };
        let is_free = |step: &Move| is_inside(&step.to, &step.from) || !exists(&step.to);
        let replaces_parent = |step: &Move| {
            is_inside(&step.from, &step.to) && step.nesting().into_iter().all(&is_new_directory)
        };
        let find = |is_possible: &dyn Fn(&Move) -> bool| {
            self.0
                .iter()
                .position(|step| is_possible(step) && !is_waiting(step))
        };

        // Everything else has to leave a directory before one of its entries can replace it.
        let index = find(&is_free).or_else(|| find(&replaces_parent))?;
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
