//! What a UI stores about its panes, so that the next one shows the same.

use alloc::vec::Vec;

use crate::ids::WindowId;

/// A word in the description of a screen.
///
/// The tree of panes comes first, with each split before its two halves. [`Self::Panel`] and its
/// window may follow. Only a UI checks that order, because the model needs only the windows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaneWord {
    Window(WindowId),
    /// A split whose second half is on the right. The first half has this many thousandths.
    Right(u16),
    /// The same with the second half below.
    Down(u16),
    /// The next word is the window in the panel for output.
    Panel,
    /// A later release may have written it.
    Unknown,
}

impl PaneWord {
    /// Returns the window that it names.
    #[must_use]
    pub const fn window(self) -> Option<WindowId> {
        match self {
            Self::Window(id) => Some(id),
            Self::Right(_) | Self::Down(_) | Self::Panel | Self::Unknown => None,
        }
    }
}

/// The sizes that the user has given the panels of tools, in cells.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PanelSizes {
    /// Those of the left and the right side, or 0 for none.
    pub widths: [u16; 2],
    pub bottom_rows: Option<u16>,
}

/// A project as a UI has left it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProjectPanes<'a> {
    pub root: &'a str,
    /// Empty if only the active window is visible.
    pub shown: Vec<PaneWord>,
    pub active: Option<WindowId>,
    /// Its windows from outside the root, as the codec `Windows` encodes them.
    pub guests: &'a str,
}
