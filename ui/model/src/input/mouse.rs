//! Mouse events.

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
