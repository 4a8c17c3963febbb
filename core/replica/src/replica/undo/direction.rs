//! The two directions through a buffer's history.

/// The direction of a step through the undo history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Undo the latest group.
    Back,
    /// Redo the most recently undone group.
    Forth,
}
