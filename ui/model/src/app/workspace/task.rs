//! The input that can wait in the queue of pending input.

use apex_commands::exec::{Invocation, Ticket};
use apex_replica::ids::WindowId;
use apex_replica::replica::anchor::Anchor;
use apex_replica::replica::pending::{self, Role};
use apex_replica::text::{Span, cluster};

use crate::input::vim::command::Command;
use crate::input::{Edit, Erase};

#[derive(Debug)]
pub(crate) enum Task {
    Edit(Edit),
    /// A command of vim keys. Its result decides the meaning of the keys after it.
    Vim(Command),
    /// A command that has not started, with the text that was clicked unless that is the selection.
    Command(Invocation, Option<Anchor<Span>>),
    /// A running command that needs the buffer's lease.
    Lease(Ticket),
    Take(Take),
}

/// An edit that takes changes from the other side of a comparison. Later keys wait for it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Take {
    pub(crate) windows: [WindowId; 2],
    /// The side whose selection says which changes, unless it is all of them.
    pub(crate) selected_in: Option<usize>,
}

impl pending::Task for Task {
    fn role(&self) -> Role {
        match self {
            Self::Edit(edit) if edit.changes_text() => Role::Edit,
            Self::Vim(command) if command.changes_text() => Role::Edit,
            Self::Edit(_) | Self::Vim(_) => Role::Motion,
            Self::Take(_) => Role::Edit,
            Self::Command(..) => Role::Command,
            Self::Lease(_) => Role::Lease,
        }
    }

    fn text(&self) -> Option<&str> {
        match self {
            Self::Edit(edit) => edit.text(),
            Self::Vim(_) | Self::Command(..) | Self::Lease(_) | Self::Take(_) => None,
        }
    }

    fn uses_clipboard(&self) -> bool {
        match self {
            Self::Edit(edit) => edit.uses_clipboard(),
            // The text that it inserts is known only when it runs.
            Self::Vim(command) => command.changes_text(),
            Self::Command(..) | Self::Lease(_) | Self::Take(_) => false,
        }
    }

    /// Merges words and the Backspaces within them, so that typing does not take a round trip for
    /// each key. Other keys can do more than insert themselves, such as closing a bracket.
    fn merge(&mut self, next: &Self) -> bool {
        let (Self::Edit(Edit::Type(text)), Self::Edit(next)) = (self, next) else {
            return false;
        };
        let is_plain = |text: &str| text.chars().all(|c| c.is_alphanumeric() || c == ' ');
        match (next, text.char_indices().next_back()) {
            _ if !is_plain(text) => return false,
            (Edit::Type(more), _) if is_plain(more) => text.push_str(more),
            // The first character stays, because typing it may replace a selection.
            (Edit::Erase(Erase::Char), Some((start @ 1.., last)))
                if last != ' ' && cluster::is_erased_alone(last) =>
            {
                text.truncate(start);
            }
            _ => return false,
        }
        true
    }
}
