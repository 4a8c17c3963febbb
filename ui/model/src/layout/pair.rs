//! The places of a comparison's sides. Each has a row for its label below its tag.

use apex_replica::ids::WindowId;

use super::differences::{AFTER, BEFORE};
use super::{Rect, WindowArea};

/// A narrower comparison is shown inline, unless the user has chosen.
const SPLIT_WIDTH_MIN: u16 = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pair {
    pub(crate) windows: [WindowId; 2],
    /// The side with the cursor. Inline, only its window is visible.
    pub(crate) side: usize,
    /// The user's choice.
    pub(crate) is_inline: Option<bool>,
    /// The document that stays visible above it.
    pub(crate) companion: Option<WindowId>,
}

impl Pair {
    pub(crate) fn areas(self, mut area: Rect) -> Vec<(WindowId, Rect)> {
        let mut areas = Vec::new();
        if let Some(window) = self.companion {
            let rows = area.height / 5 * 2;
            areas.push((window, area.first_rows(rows)));
            area = area.lowered(rows);
        }
        if self.is_inline.unwrap_or(area.width < SPLIT_WIDTH_MIN) {
            areas.push((self.windows[self.side], area));
        } else {
            let width = area.width / 2;
            areas.push((self.windows[BEFORE], Rect { width, ..area }));
            areas.push((self.windows[AFTER], area.indented(width)));
        }
        areas
    }

    /// Divides the areas of the visible sides. Their bodies get the same size, so that equal lines
    /// wrap alike.
    pub(crate) fn divide(sides: &mut [&mut WindowArea]) {
        let width = sides.iter().map(|side| side.area.width).min().unwrap_or(0);
        for side in sides {
            side.tag = side.area.first_rows(1);
            side.body = Rect { width, ..side.area }.lowered(2);
        }
    }
}
