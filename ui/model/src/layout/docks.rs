//! The places of tools' panels: stacked at the left and the right, or in the strip at the bottom.

use apex_replica::ids::WindowId;
use apex_replica::model::panel::Side;
use apex_replica::model::panes::PanelSizes;

use super::{Rect, shares};

/// The columns that the sides leave to the panes, however they are resized.
const CENTRE_WIDTH_MIN: u16 = 20;
/// A side that would be narrower is hidden. Its panel fills the screen while it has the focus.
const WIDTH_MIN: u16 = 12;
/// On a narrower screen, such as that of a phone, both sides are hidden in that way.
pub(crate) const SCREEN_WIDTH_MIN: u16 = 56;
/// The tag and the rows of a panel at the bottom that has no size of its own.
const HEIGHT_DEFAULT: u16 = 11;
/// The rows of a panel at the bottom that has never had more.
pub(crate) const SHORT_ROW_COUNT: u16 = 3;
/// The rows of a console's field, with the status above it.
const FIELD_HEIGHT: u16 = 3;

/// A tool's panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Docked {
    pub(crate) window: WindowId,
    /// The window below it, if it is the transcript of a console.
    pub(crate) field: Option<WindowId>,
    pub(crate) side: Side,
    /// The size that the tool prefers, or 0.
    pub(crate) size: u16,
    /// Whether [`SHORT_ROW_COUNT`] rows are enough for it.
    pub(crate) is_short: bool,
}

impl Docked {
    /// Returns the rows that it wants at the bottom, with its tag, and its hints or its field.
    fn height(&self) -> u16 {
        let full = match self.size {
            0 => HEIGHT_DEFAULT,
            size => size.saturating_add(1 + u16::from(self.field.is_none())),
        };
        if !self.is_short {
            return full;
        }

        let below = self.field.map_or(1, |_field| FIELD_HEIGHT);
        full.min(1 + SHORT_ROW_COUNT + below)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Docks {
    /// Those in front, in the order of their opening.
    pub(crate) panels: Vec<Docked>,
    /// The widths that the user has given the left and the right side, or 0.
    widths: [u16; 2],
    /// The height that the user has given the strip at the bottom. Without one it fits its text.
    pub(crate) bottom_rows: Option<u16>,
}

impl Docks {
    pub(crate) const fn with_sizes(sizes: PanelSizes) -> Self {
        Self {
            panels: Vec::new(),
            widths: sizes.widths,
            bottom_rows: sizes.bottom_rows,
        }
    }

    /// Returns the sizes to store, if the user has set any.
    pub(crate) fn sizes(&self) -> Option<PanelSizes> {
        let sizes = PanelSizes {
            widths: self.widths,
            bottom_rows: self.bottom_rows,
        };
        (sizes != PanelSizes::default()).then_some(sizes)
    }

    pub(crate) fn side_of(&self, window: WindowId) -> Option<Side> {
        self.find(window).map(|it| it.side)
    }

    pub(crate) fn find(&self, window: WindowId) -> Option<&Docked> {
        self.panels
            .iter()
            .find(|it| it.window == window || it.field == Some(window))
    }

    pub(crate) fn fields(&self) -> impl Iterator<Item = WindowId> {
        self.panels.iter().filter_map(|it| it.field)
    }

    pub(crate) fn at(&self, side: Side) -> impl Iterator<Item = &Docked> {
        self.panels.iter().filter(move |it| it.side == side)
    }

    /// Returns the rows that the panels at the bottom want.
    pub(crate) fn height(&self) -> u16 {
        let heights = self.at(Side::Bottom).map(Docked::height);
        heights.max().unwrap_or(0)
    }

    /// Returns the part of an area that is between the sides.
    pub(crate) fn centre(&self, area: Rect) -> Rect {
        if area.width < SCREEN_WIDTH_MIN {
            return area;
        }
        let mut room = area.width.saturating_sub(CENTRE_WIDTH_MIN);
        let [left, right] = [0, 1].map(|index| {
            let sizes = self.at(Side::ALL[index]).map(|it| it.size);
            let wanted = sizes.max().map(|size| match self.widths[index] {
                // Prose needs more room than a list.
                0 if size > 0 && self.at(Side::ALL[index]).any(|it| it.field.is_some()) => {
                    size.min(area.width / 2).max(WIDTH_MIN)
                }
                0 => initial_width(size, area.width),
                width => width,
            });
            let width = wanted.unwrap_or(0).min(room);
            let width = if width < WIDTH_MIN { 0 } else { width };
            room -= width;
            width
        });
        Rect {
            x: area.x + left,
            width: area.width - left - right,
            ..area
        }
    }

    /// Returns the areas of the panels at the sides. Hidden ones have no rows.
    pub(crate) fn side_areas(&self, area: Rect) -> Vec<(WindowId, Rect)> {
        let centre = self.centre(area);
        let sides = [
            (Side::Left, area.x, centre.x - area.x),
            (Side::Right, centre.right(), area.right() - centre.right()),
        ];
        let mut areas = Vec::new();
        for (side, x, width) in sides {
            let rows = if width == 0 { 0 } else { area.height };
            let heights = shares(rows, &vec![1; self.at(side).count()]);
            let mut rest = Rect { x, width, ..area };
            for (docked, height) in self.at(side).zip(heights) {
                areas.push((docked.window, rest.first_rows(height)));
                rest = rest.lowered(height);
            }
        }
        areas
    }

    /// Returns the first column after the border between a side and the centre, if it is visible.
    pub(crate) fn edge(&self, area: Rect, side: Side) -> Option<u16> {
        let centre = self.centre(area);
        match side {
            Side::Left => (centre.x > area.x).then_some(centre.x),
            Side::Right => (centre.right() < area.right()).then_some(centre.right()),
            Side::Bottom => None,
        }
    }

    /// Moves that border, as far as both the centre and the other side keep their room.
    pub(crate) fn move_edge(&mut self, area: Rect, side: Side, x: u16) {
        let centre = self.centre(area);
        let (index, wanted, shared) = match side {
            Side::Left => (0, x.saturating_sub(area.x), centre.right() - area.x),
            _ => (1, area.right().saturating_sub(x), area.right() - centre.x),
        };
        let room = shared.saturating_sub(CENTRE_WIDTH_MIN);
        self.widths[index] = wanted.min(room).max(WIDTH_MIN);
    }
}

/// Returns the width of a side that the user has not resized. `size` is the tool's, or 0.
pub(crate) fn initial_width(size: u16, screen_width: u16) -> u16 {
    let wanted = if size == 0 { 32 } else { size };
    wanted.min((screen_width / 3).max(20)).max(WIDTH_MIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_widths_are_read_and_written() {
        let sizes = PanelSizes {
            widths: [40, 0],
            bottom_rows: None,
        };
        let mut docks = Docks::with_sizes(sizes);
        let panels = [Side::Left, Side::Right].map(|side| Docked {
            window: WindowId::new(1),
            field: None,
            side,
            size: 25,
            is_short: false,
        });
        docks.panels = panels.into();
        let centre = docks.centre(Rect {
            width: 120,
            ..Rect::default()
        });
        assert_eq!((centre.x, centre.right()), (40, 95));
        assert_eq!(docks.sizes(), Some(sizes));
        assert_eq!(Docks::default().sizes(), None);

        let height = PanelSizes {
            widths: [0, 0],
            bottom_rows: Some(17),
        };
        let with_height = Docks::with_sizes(height);
        assert_eq!(with_height.bottom_rows, Some(17));
        assert_eq!(with_height.sizes(), Some(height));
    }
}
