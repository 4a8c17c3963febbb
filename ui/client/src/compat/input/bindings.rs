//! The default keys of the released actions.

use apex_ui_model::input::{Button, Direction, Erase, Motion};
use crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

use super::action::Action;

/// A key with its modifiers, its action and what the help says of it.
#[derive(Clone, Copy, Debug)]
pub struct Binding {
    /// The key.
    pub code: KeyCode,
    /// The modifiers that are down.
    pub modifiers: KeyModifiers,
    /// What it does.
    pub action: Action,
    /// What it is for.
    pub help: &'static str,
}

const fn key(code: KeyCode, action: Action, help: &'static str) -> Binding {
    Binding {
        code,
        modifiers: KeyModifiers::NONE,
        action,
        help,
    }
}

const fn shift(code: KeyCode, action: Action, help: &'static str) -> Binding {
    Binding {
        code,
        modifiers: KeyModifiers::SHIFT,
        action,
        help,
    }
}

const fn ctrl(code: KeyCode, action: Action, help: &'static str) -> Binding {
    Binding {
        code,
        modifiers: KeyModifiers::CONTROL,
        action,
        help,
    }
}

const fn alt(code: KeyCode, action: Action, help: &'static str) -> Binding {
    Binding {
        code,
        modifiers: KeyModifiers::ALT,
        action,
        help,
    }
}

const fn ctrl_shift(code: KeyCode, action: Action, help: &'static str) -> Binding {
    let modifiers = KeyModifiers::CONTROL.union(KeyModifiers::SHIFT);
    Binding {
        code,
        modifiers,
        action,
        help,
    }
}

const fn alt_shift(code: KeyCode, action: Action, help: &'static str) -> Binding {
    let modifiers = KeyModifiers::ALT.union(KeyModifiers::SHIFT);
    Binding {
        code,
        modifiers,
        action,
        help,
    }
}

/// The default keys that an [`Action`] can express. A key with an empty help shares the previous
/// line.
pub const BINDINGS: &[Binding] = &[
    key(KeyCode::F(1), Action::Help, "show this table"),
    key(
        KeyCode::F(2),
        Action::TakeOver,
        "take over the session from another UI",
    ),
    key(
        KeyCode::F(3),
        Action::Command("Notices"),
        "Notices: list messages from tools and apexd",
    ),
    key(
        KeyCode::F(5),
        Action::Execute,
        "execute the selection, or the word at the cursor (B2)",
    ),
    alt(KeyCode::Enter, Action::Execute, ""),
    alt(KeyCode::Char('e'), Action::Execute, ""),
    key(
        KeyCode::F(6),
        Action::Look,
        "open or search for the selection or word (B3)",
    ),
    alt(KeyCode::Char('l'), Action::Look, ""),
    shift(
        KeyCode::F(6),
        Action::LookBack,
        "search backwards for the same text",
    ),
    key(
        KeyCode::F(8),
        Action::Prompt,
        "command line: Enter executes, Tab completes, Up recalls",
    ),
    alt(KeyCode::Char('x'), Action::Prompt, ""),
    key(
        KeyCode::F(9),
        Action::TakeOffered,
        "allow a program's request to set the clipboard",
    ),
    key(
        KeyCode::F(7),
        Action::ExecuteWithArgument,
        "execute, passing the last selection (2-1 chord)",
    ),
    ctrl(
        KeyCode::Char('f'),
        Action::Find,
        "search as you type; Enter accepts, Esc cancels",
    ),
    ctrl(KeyCode::Char('s'), Action::Command("Put"), "Put"),
    ctrl(KeyCode::Char('z'), Action::Command("Undo"), "Undo"),
    ctrl(KeyCode::Char('y'), Action::Command("Redo"), "Redo"),
    alt(KeyCode::Char('z'), Action::Command("Redo"), ""),
    ctrl(KeyCode::Char('x'), Action::Command("Cut"), "Cut"),
    ctrl(KeyCode::Char('c'), Action::Command("Snarf"), "Snarf (copy)"),
    ctrl(KeyCode::Char('v'), Action::Command("Paste"), "Paste"),
    ctrl(KeyCode::Char('q'), Action::Command("Exit"), "Exit"),
    alt(KeyCode::Char('n'), Action::Command("New"), "New window"),
    alt(KeyCode::Char('c'), Action::Command("Newcol"), "New column"),
    alt(
        KeyCode::Char('d'),
        Action::Command("Del"),
        "Del: close the window",
    ),
    alt(
        KeyCode::Char('2'),
        Action::Command("Zerox"),
        "Zerox: open a second window on the same buffer",
    ),
    key(
        KeyCode::F(4),
        Action::TagOrBody,
        "switch between tag and body",
    ),
    alt(KeyCode::Char('t'), Action::TagOrBody, ""),
    alt(
        KeyCode::Char('k'),
        Action::ColumnTag,
        "go to the column's tag",
    ),
    alt(KeyCode::Char('o'), Action::TopRow, "go to the top row"),
    alt(
        KeyCode::Up,
        Action::Focus(Direction::Up),
        "go to another window or column",
    ),
    alt(KeyCode::Down, Action::Focus(Direction::Down), ""),
    alt(KeyCode::Left, Action::Focus(Direction::Left), ""),
    alt(KeyCode::Right, Action::Focus(Direction::Right), ""),
    alt_shift(
        KeyCode::Up,
        Action::MoveWindow(Direction::Up),
        "move the window",
    ),
    alt_shift(KeyCode::Down, Action::MoveWindow(Direction::Down), ""),
    alt_shift(KeyCode::Left, Action::MoveWindow(Direction::Left), ""),
    alt_shift(KeyCode::Right, Action::MoveWindow(Direction::Right), ""),
    alt(
        KeyCode::Char('g'),
        Action::Grow(Button::First),
        "enlarge the window (B1 on its box)",
    ),
    alt(
        KeyCode::Char('m'),
        Action::Grow(Button::Second),
        "maximize the window (B2 on its box)",
    ),
    alt(
        KeyCode::Char('f'),
        Action::Grow(Button::Third),
        "hide the column's other windows (B3 on its box)",
    ),
    key(KeyCode::Up, Action::Move(Motion::Up), "move"),
    key(KeyCode::Down, Action::Move(Motion::Down), ""),
    key(KeyCode::Left, Action::Move(Motion::Left), ""),
    key(KeyCode::Right, Action::Move(Motion::Right), ""),
    ctrl(
        KeyCode::Left,
        Action::Move(Motion::WordLeft),
        "move by word",
    ),
    ctrl(KeyCode::Right, Action::Move(Motion::WordRight), ""),
    key(
        KeyCode::Home,
        Action::Move(Motion::LineStart),
        "go to the start of the line",
    ),
    ctrl(KeyCode::Char('a'), Action::Move(Motion::LineStart), ""),
    key(
        KeyCode::End,
        Action::Move(Motion::LineEnd),
        "go to the end of the line",
    ),
    ctrl(KeyCode::Char('e'), Action::Move(Motion::LineEnd), ""),
    key(
        KeyCode::PageUp,
        Action::Move(Motion::PageUp),
        "move by page",
    ),
    key(KeyCode::PageDown, Action::Move(Motion::PageDown), ""),
    ctrl(
        KeyCode::Home,
        Action::Move(Motion::Start),
        "go to the start or end of the buffer",
    ),
    ctrl(KeyCode::End, Action::Move(Motion::End), ""),
    shift(KeyCode::Up, Action::Extend(Motion::Up), "select"),
    shift(KeyCode::Down, Action::Extend(Motion::Down), ""),
    shift(KeyCode::Left, Action::Extend(Motion::Left), ""),
    shift(KeyCode::Right, Action::Extend(Motion::Right), ""),
    shift(
        KeyCode::Home,
        Action::Extend(Motion::LineStart),
        "select to the line's start or end, or by page",
    ),
    shift(KeyCode::End, Action::Extend(Motion::LineEnd), ""),
    shift(KeyCode::PageUp, Action::Extend(Motion::PageUp), ""),
    shift(KeyCode::PageDown, Action::Extend(Motion::PageDown), ""),
    ctrl_shift(
        KeyCode::Left,
        Action::Extend(Motion::WordLeft),
        "select by word",
    ),
    ctrl_shift(KeyCode::Right, Action::Extend(Motion::WordRight), ""),
    ctrl_shift(
        KeyCode::Home,
        Action::Extend(Motion::Start),
        "select to the start or end of the buffer",
    ),
    ctrl_shift(KeyCode::End, Action::Extend(Motion::End), ""),
    alt(KeyCode::Char('a'), Action::SelectAll, "select all"),
    key(
        KeyCode::Esc,
        Action::Escape,
        "cancel or deselect; in a tag, select the text just typed",
    ),
    key(
        KeyCode::Backspace,
        Action::Erase(Erase::Char),
        "delete the previous character",
    ),
    ctrl(KeyCode::Char('h'), Action::Erase(Erase::Char), ""),
    shift(KeyCode::Backspace, Action::Erase(Erase::Char), ""),
    ctrl(
        KeyCode::Char('w'),
        Action::Erase(Erase::Word),
        "delete the previous word",
    ),
    alt(KeyCode::Backspace, Action::Erase(Erase::Word), ""),
    ctrl(
        KeyCode::Char('u'),
        Action::Erase(Erase::Line),
        "delete to the start of the line",
    ),
    key(
        KeyCode::Delete,
        Action::Erase(Erase::Next),
        "delete the next character",
    ),
    key(KeyCode::Insert, Action::Complete, "complete a word or file"),
    ctrl(KeyCode::Char(' '), Action::Complete, ""),
    ctrl(KeyCode::Char('l'), Action::Redraw, "redraw the screen"),
    key(KeyCode::Enter, Action::Insert('\n'), "insert a line break"),
    shift(KeyCode::Enter, Action::Insert('\n'), ""),
    ctrl(KeyCode::Char('j'), Action::Insert('\n'), ""),
    key(
        KeyCode::Tab,
        Action::Insert('\t'),
        "indent at the cursor, or indent the selected lines",
    ),
    ctrl(KeyCode::Char('i'), Action::Insert('\t'), ""),
];

/// Returns what a key does, if anything.
#[must_use]
pub fn action(event: KeyEvent) -> Option<Action> {
    if event.kind == KeyEventKind::Release {
        return None;
    }
    let (code, modifiers) = normal(event);
    if let (KeyCode::Char(_), KeyCode::Char(c), true) = (code, event.code, modifiers.is_empty()) {
        return Some(Action::Insert(c));
    }
    let found = BINDINGS
        .iter()
        .find(|b| b.code == code && b.modifiers == modifiers);
    found.map(|binding| binding.action)
}

/// Returns a key as it is bound. Whether a terminal reports Shift beside a letter differs; the
/// letter says it already.
fn normal(event: KeyEvent) -> (KeyCode, KeyModifiers) {
    let known = KeyModifiers::SHIFT | KeyModifiers::CONTROL | KeyModifiers::ALT;
    let modifiers = event.modifiers & known;
    match event.code {
        KeyCode::Char(c) => {
            let code = KeyCode::Char(c.to_ascii_lowercase());
            (code, modifiers - KeyModifiers::SHIFT)
        }
        code => (code, modifiers),
    }
}
