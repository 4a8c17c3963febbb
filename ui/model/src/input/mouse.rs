//! Mouse events.

use crate::layout::Rect;

/// A mouse button of acme's three.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Button {
    /// Selects.
    First,
    /// Executes.
    Second,
    /// Looks.
    Third,
}

/// What a mouse did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MouseKind {
    /// A button went down.
    Down(Button),
    /// A button came up.
    Up(Button),
    /// The mouse moved while a button was down.
    Drag,
    /// The wheel turned: rows, downwards positive.
    Wheel(i8),
}

/// What a mouse did, and where.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mouse {
    /// Column of cells.
    pub x: u16,
    /// Row of cells.
    pub y: u16,
    /// What.
    pub kind: MouseKind,
    /// Whether a modifier was down that gives a button another meaning.
    pub is_marked: bool,
    /// Whether Shift was down: it looks backwards.
    pub is_shifted: bool,
}

/// A mouse event as the device reports it, which is how programs in terminals receive it. In a
/// [`Mouse`], a modifier may have changed the button.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MouseReport {
    /// The column, from 0.
    pub x: u16,
    /// The row, from 0.
    pub y: u16,
    /// The event, or `None` for motion while no button is down.
    pub kind: Option<MouseKind>,
    /// Whether Ctrl was down.
    pub ctrl: bool,
    /// Whether Alt was down.
    pub alt: bool,
    /// Whether Shift was down.
    pub shift: bool,
}

impl Mouse {
    pub(crate) const fn is_press(self) -> bool {
        matches!(self.kind, MouseKind::Down(_))
    }

    pub(crate) const fn is_in(self, area: Rect) -> bool {
        area.contains(self.x, self.y)
    }
}

impl From<Mouse> for MouseReport {
    /// Assumes that neither Ctrl nor Alt was down.
    fn from(mouse: Mouse) -> Self {
        Self {
            x: mouse.x,
            y: mouse.y,
            kind: Some(mouse.kind),
            shift: mouse.is_shifted,
            ..Self::default()
        }
    }
}

/// Gives a mouse with one button three: Ctrl-click is B2, and Alt-click is B3.
#[derive(Clone, Debug, Default)]
pub struct Buttons {
    /// The button that the first one stands for until it is released.
    stands_for: Option<Button>,
}

impl Buttons {
    /// Returns the state in which no button is down.
    #[must_use]
    pub const fn new() -> Self {
        Self { stands_for: None }
    }

    /// Returns what a report means to the editor. Motion without a button means nothing.
    pub fn interpret(&mut self, report: MouseReport) -> Option<Mouse> {
        let kind = match report.kind? {
            MouseKind::Down(Button::First) => {
                self.stands_for = match (report.ctrl, report.alt) {
                    (true, false) => Some(Button::Second),
                    (false, true) => Some(Button::Third),
                    // Both together mark the first button, which then adds cursors.
                    (true, true) | (false, false) => None,
                };
                MouseKind::Down(self.stands_for.unwrap_or(Button::First))
            }
            MouseKind::Up(Button::First) => {
                MouseKind::Up(self.stands_for.take().unwrap_or(Button::First))
            }
            kind => kind,
        };
        Some(Mouse {
            x: report.x,
            y: report.y,
            kind,
            is_marked: report.ctrl || report.alt,
            is_shifted: report.shift,
        })
    }
}
