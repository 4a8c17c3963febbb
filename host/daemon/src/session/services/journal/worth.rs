//! Decides how far the journal's items have to get, and when. Each sync writes at least a page.

use apex_replica::ids::Millis;
use apex_replica::journal::Item;
use apex_replica::model::entry::{BufferOp, Op, TermOp};

/// The pause in moving after which positions are synced, in milliseconds. It is short, because a UI
/// that exits waits for that.
const PAUSE_MS: u64 = 100;
/// How long they may wait while the moving goes on, in milliseconds.
const MOVING_MS_MAX: u64 = 2_000;

/// What would be lost with some items, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Worth {
    /// What a terminal's program has printed. It is synced only along with something else.
    Screen,
    /// Selections and scroll positions, which are synced once they stop changing.
    Position,
    /// Anything else is synced at once.
    Work,
}

impl Worth {
    pub(super) fn of(item: &Item) -> Self {
        let Item::Entries(records) = item else {
            return Self::Work;
        };
        let each = records.iter().map(|record| Self::of_op(&record.entry.op));
        each.max().unwrap_or(Self::Screen)
    }

    const fn of_op(op: &Op) -> Self {
        match op {
            Op::Term(TermOp::Create { .. } | TermOp::Exit { .. }) => Self::Work,
            Op::Term(_) => Self::Screen,
            Op::Buffer(BufferOp::Select(_) | BufferOp::Origin { .. }) => Self::Position,
            _ => Self::Work,
        }
    }
}

/// The sync that is owed for items that were only written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Debt {
    #[default]
    None,
    /// It is due only if a reply waits for it.
    Screen,
    Position {
        first_at: Millis,
        last_at: Millis,
    },
}

impl Debt {
    /// Returns the debt after more items have been sent to the writer.
    pub(super) const fn after(self, worth: Worth, now: Millis) -> Self {
        match (worth, self) {
            (Worth::Work, _) => Self::None,
            (Worth::Screen, Self::Position { .. }) => self,
            (Worth::Screen, _) => Self::Screen,
            (Worth::Position, Self::Position { first_at, .. }) => Self::Position {
                first_at,
                last_at: now,
            },
            (Worth::Position, _) => Self::Position {
                first_at: now,
                last_at: now,
            },
        }
    }

    pub(super) fn due_at(self) -> Option<Millis> {
        let Self::Position { first_at, last_at } = self else {
            return None;
        };
        Some(last_at.after(PAUSE_MS).min(first_at.after(MOVING_MS_MAX)))
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::ViewId;

    use super::*;

    fn due_ms(items: impl IntoIterator<Item = (Worth, u64)>) -> Option<u64> {
        let add = |debt: Debt, (worth, ms)| debt.after(worth, Millis::new(ms));
        let debt = items.into_iter().fold(Debt::None, add);
        debt.due_at().map(Millis::raw)
    }

    #[test]
    fn positions_are_synced_in_a_pause_or_after_two_seconds() {
        let moves = |count: u64| (0..count).map(|index| (Worth::Position, index * 50));
        assert_eq!(due_ms(moves(1)), Some(100));
        assert_eq!(due_ms(moves(11)), Some(600));
        assert_eq!(due_ms(moves(40)), Some(2_000));
    }

    #[test]
    fn output_neither_needs_a_sync_nor_delays_one() {
        assert_eq!(due_ms([(Worth::Screen, 0)]), None);
        assert_eq!(
            due_ms([(Worth::Position, 0), (Worth::Screen, 50)]),
            Some(100)
        );
        assert_eq!(due_ms([(Worth::Position, 0), (Worth::Work, 50)]), None);
    }

    #[test]
    fn text_and_a_terminals_exit_are_work() {
        let (view, text) = (ViewId::Top, "a".into());
        for (op, worth) in [
            (Op::Buffer(BufferOp::Load { text }), Worth::Work),
            (Op::Term(TermOp::Exit { code: 0 }), Worth::Work),
            (
                Op::Buffer(BufferOp::Origin { view, at: 0 }),
                Worth::Position,
            ),
            (Op::Term(TermOp::Rolled(1)), Worth::Screen),
        ] {
            assert_eq!(Worth::of_op(&op), worth, "{op:?}");
        }
    }
}
