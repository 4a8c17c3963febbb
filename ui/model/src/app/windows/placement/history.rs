//! The previous layout, and the order in which windows were used.

use std::collections::BTreeMap;

use apex_core::ids::{ColumnId, Seq, WindowId};
use apex_core::model::proposal::Change;
use apex_core::model::state::Bookmark;
use apex_core::protocol::v2::ServerMessage;

use crate::layout::Size;
use crate::layout::share::Content;

/// A window at the last update.
#[derive(Clone, Copy, Debug)]
pub(super) struct Known {
    pub(super) column: ColumnId,
    pub(super) rows: u16,
    pub(super) content: Content,
    pub(super) is_panel: bool,
}

/// The inputs of an update, which has nothing to do while they stay the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Inputs {
    pub(super) layout: Option<Seq>,
    pub(super) size: Size,
    pub(super) focus: Option<WindowId>,
}

#[derive(Debug, Default)]
pub(crate) struct History {
    /// Set while `Load` restores the sizes of a dump.
    pub(crate) is_paused: bool,
    /// `None` makes the next update accept the layout as it is.
    pub(super) inputs: Option<Inputs>,
    pub(super) known: BTreeMap<WindowId, Known>,
    /// The state that `known` describes.
    pub(super) bookmark: Bookmark,
    /// When each window was last focused or brought into view, by `clock`.
    pub(super) used: BTreeMap<WindowId, u64>,
    pub(super) clock: u64,
    /// The names of the output windows whose column was requested since the last update.
    pub(super) pinned: Vec<String>,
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
    pub(super) fn still_hidden(&self, window: WindowId, rows: u16) -> Option<Content> {
        let known = self.known.get(&window)?;
        (rows == 0 && known.rows == 0).then_some(known.content)
    }

    pub(super) fn touch(&mut self, window: WindowId) {
        self.clock += 1;
        self.used.insert(window, self.clock);
    }
}
