//! The two directions through a buffer's history.

/// Which way a step of undo goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Undo: the latest group is taken back.
    Back,
    /// Redo: what was undone last comes again.
    Forth,
}
