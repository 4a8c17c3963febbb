//! The previous layout, and the order in which windows were used.

use std::collections::BTreeMap;

use apex_replica::ids::{ColumnId, Seq, WindowId};
use apex_replica::model::proposal::Change;
use apex_replica::model::state::Bookmark;
use apex_replica::protocol::ServerMessage;

use crate::layout::Size;
use crate::layout::share::Content;

/// A window at the last update.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Known {
    pub(crate) column: ColumnId,
    pub(crate) rows: u16,
    pub(crate) content: Content,
    pub(crate) is_panel: bool,
}

/// The inputs of an update, which has nothing to do while they stay the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Inputs {
    pub(crate) layout: Option<Seq>,
    pub(crate) size: Size,
    pub(crate) focus: Option<WindowId>,
}

#[derive(Debug, Default)]
pub(crate) struct History {
    /// Set while `Load` restores the sizes of a dump.
    pub(crate) is_paused: bool,
    /// `None` makes the next update accept the layout as it is.
    pub(crate) inputs: Option<Inputs>,
    pub(crate) known: BTreeMap<WindowId, Known>,
    /// The state that `known` describes.
    pub(crate) bookmark: Bookmark,
    /// When each window was last focused or brought into view, by `clock`.
    pub(crate) used: BTreeMap<WindowId, u64>,
    pub(crate) clock: u64,
    /// The names of the output windows whose column was requested since the last update.
    pub(crate) pinned: Vec<String>,
}

impl History {
    pub(crate) fn on_message(&mut self, message: &ServerMessage) {
        if let ServerMessage::Propose(proposal) = message {
            let names = proposal.changes.iter().filter_map(|change| match change {
                Change::Board { name, column, .. } => column.map(|_| name.clone()),
                _ => None,
            });
            self.pinned.extend(names);
        }
    }

    /// Returns the recorded content of a window that had no rows and, at `rows`, still has none.
    pub(crate) fn still_hidden(&self, window: WindowId, rows: u16) -> Option<Content> {
        let known = self.known.get(&window)?;
        (rows == 0 && known.rows == 0).then_some(known.content)
    }

    pub(crate) fn touch(&mut self, window: WindowId) {
        self.clock += 1;
        self.used.insert(window, self.clock);
    }
}
