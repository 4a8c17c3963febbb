//! Actions, mouse events and the other kinds of input.

use crossterm::event::KeyEvent;

use crate::layout::Size;

/// A way to go in a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Motion {
    /// One character back.
    Left,
    /// One character on.
    Right,
    /// One visual row up.
    Up,
    /// One visual row down.
    Down,
    /// To the start of a word.
    WordLeft,
    /// To the end of a word.
    WordRight,
    /// To the start of the line.
    LineStart,
    /// To the end of the line.
    LineEnd,
    /// A window's height up, less a row.
    PageUp,
    /// A window's height down, less a row.
    PageDown,
    /// To the start of the text.
    Start,
    /// To the end of the text.
    End,
}

/// What an erasing key takes away when nothing is selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Erase {
    /// The character before the cursor.
    Char,
    /// The word before the cursor.
    Word,
    /// All up to the start of the line.
    Line,
    /// The character after the cursor.
    Next,
}

/// A direction on the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Towards the first column.
    Left,
    /// Towards the last column.
    Right,
    /// Towards the top.
    Up,
    /// Towards the bottom.
    Down,
}

/// What a key does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Types a character.
    Insert(char),
    /// Moves the cursor.
    Move(Motion),
    /// Moves one end of the selection.
    Extend(Motion),
    /// Erases.
    Erase(Erase),
    /// Selects what was typed, or cuts what is selected.
    Escape,
    /// Selects the whole text.
    SelectAll,
    /// Executes the selection or the word at the cursor (B2).
    Execute,
    /// The same, the text selected last being its argument (2-1 chord).
    ExecuteWithArgument,
    /// Looks up the selection or the word at the cursor (B3).
    Look,
    /// Looks for the same before it.
    LookBack,
    /// Completes the name of a file at the cursor.
    Complete,
    /// Opens the command line, or closes it.
    Prompt,
    /// Puts on the clipboard what a program wants there.
    TakeOffered,
    /// Executes a built-in command in the window that has the keyboard.
    Command(&'static str),
    /// Writes a search into the tag.
    Find,
    /// Gives the keyboard to another window.
    Focus(Direction),
    /// Gives the keyboard to the tag, or back to the body.
    TagOrBody,
    /// Gives the keyboard to the tag of the column.
    ColumnTag,
    /// Gives the keyboard to the top row.
    TopRow,
    /// Makes the window larger (box with B1), as large as possible (B2), alone (B3).
    Grow(Button),
    /// Moves the window.
    MoveWindow(Direction),
    /// Asks for the lead of the session.
    TakeOver,
    /// Shows this table.
    Help,
    /// Draws the screen anew.
    Redraw,
}

/// An action of the UI beyond those in [`Action`], which is public and so cannot grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Named {
    NextMatch,
    PreviousMatch,
    Replace,
    ToggleRegex,
    SelectNext,
    GoToLine,
    MatchingBracket,
    JumpBack,
    JumpForward,
    Indent,
    Outdent,
    ToggleComment,
    MoveLineUp,
    MoveLineDown,
    DuplicateLine,
    ScrollPageUp,
    ScrollPageDown,
    PreviousPrompt,
    NextPrompt,
    SendNextKey,
    CopyMode,
}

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

/// Something the user did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// Pressed a key that means something.
    Action(Action),
    /// Pressed a key that executes a command.
    Execute(String),
    /// Pressed a key while a program has the keyboard.
    Key(KeyEvent),
    /// Used the mouse.
    Mouse(Mouse),
    /// Pasted from the terminal.
    Paste(String),
    /// Changed the size of the terminal.
    Resize(Size),
    /// Gave the keyboard to the terminal, or to another program of the desktop.
    Keyboard(bool),
}
