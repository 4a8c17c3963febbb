//! One item of pending input.

use crate::ids::{BufferId, ViewId};
use crate::replica::node::Node;
use crate::replica::views::Run;

/// An input of the user's, as far as the queue needs to understand it.
pub trait Task {
    /// Returns how the task is ordered and delivered.
    fn role(&self) -> Role;

    /// Returns the text that would be lost if the task were dropped.
    fn text(&self) -> Option<&str>;

    /// Returns whether it must stay in order with other uses of the clipboard, in any buffer.
    fn uses_clipboard(&self) -> bool;

    /// Absorbs the next task at the same selections, if one step can do both. Returns whether it
    /// did.
    fn merge(&mut self, next: &Self) -> bool;
}

/// The kinds of task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Changes the text at the view's selections.
    Edit,
    /// Only reads or moves the view's selections.
    Motion,
    /// Waits for earlier edits to all buffers, so that no save overtakes a key.
    Command,
    /// Waits until this UI leads the buffer.
    Lease,
}

#[derive(Debug)]
pub(super) struct Step<T> {
    pub(super) buffer: BufferId,
    pub(super) view: ViewId,
    pub(super) run: Run,
    pub(super) task: T,
    /// Recorded here because a step can outlive its buffer.
    pub(super) is_private: bool,
}

impl<T: Task> Step<T> {
    pub(super) fn acts_at_selections(&self) -> bool {
        matches!(self.task.role(), Role::Edit | Role::Motion)
    }

    pub(super) fn text(&self) -> &str {
        self.task.text().unwrap_or_default()
    }

    pub(super) fn is_private(&self, node: &Node) -> bool {
        self.is_private || node.state().is_private(self.buffer)
    }
}
