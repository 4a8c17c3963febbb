//! Measures how much a tool's panel has to show, so that it takes no more room than that.

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::panel::{self, Expander};
use apex_replica::model::state::State;

use crate::layout::docks::SHORT_ROW_COUNT;
use crate::view::metrics::text_of;

/// The code points of a console's transcript that are unlikely to wrap.
const SHORT_TEXT_COUNT_MAX: u64 = 60;

/// An open panel keeps the largest one that it has had, and there are only three. Rows that come
/// and go therefore cannot make the screen jump about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Filling {
    #[default]
    Empty,
    Short,
    Long,
}

impl Filling {
    pub(super) fn of(state: &State, window: WindowId) -> Self {
        let view = ViewId::Body(window);
        let Some((_, buffer)) = text_of(state, view) else {
            return Self::Empty;
        };
        let text = buffer.text();
        let count = panel::row_count(text);

        // A console has at least its field. Its lines wrap, and an unfinished one follows them.
        if state.dock_of(view).is_none() {
            let is_short = count < u64::from(SHORT_ROW_COUNT) && text.len() <= SHORT_TEXT_COUNT_MAX;
            return if is_short { Self::Short } else { Self::Long };
        }

        // Expanding a branch would move it away from the pointer.
        let is_collapsed = |row| panel::outline(text, row).0 == Expander::Collapsed;
        if count == 0 {
            Self::Empty
        } else if count > u64::from(SHORT_ROW_COUNT) || (0..count).any(is_collapsed) {
            Self::Long
        } else {
            Self::Short
        }
    }
}
