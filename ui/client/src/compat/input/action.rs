//! The released actions and inputs, and what they are in the model.

use apex_commands::exec::{Kind, kind_of};
use apex_ui_model::Event;
use apex_ui_model::input::key::{Code, Key};
use apex_ui_model::input::{self as model, Button, Direction, Edit, Erase, Motion, Mouse};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::tui::convert::{self, NAMED_KEYS};
use apex_ui_model::layout::Size;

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

impl Action {
    pub(super) fn to_model(self) -> model::Input {
        let edit = model::Input::Edit;
        model::Input::action(match self {
            Self::Insert(c) => return model::Input::typed(c),
            Self::Move(motion) => return edit(Edit::Move(motion)),
            Self::Extend(motion) => return edit(Edit::Extend(motion)),
            Self::Erase(what) => return edit(Edit::Erase(what)),
            Self::Escape => return edit(Edit::Escape),
            Self::SelectAll => return edit(Edit::SelectAll),
            Self::Command(name) => {
                return match kind_of(name) {
                    Kind::Cut => edit(Edit::Cut),
                    Kind::Copy => edit(Edit::Copy),
                    Kind::Paste => edit(Edit::Paste { selects: false }),
                    _ => model::Input::command(name),
                };
            }
            Self::Execute => "execute",
            Self::ExecuteWithArgument => "execute-with-argument",
            Self::Look => "look",
            Self::LookBack => "look-back",
            Self::Complete => "complete",
            Self::Prompt => "command-line",
            Self::TakeOffered => "allow-copy",
            Self::Find => "find",
            Self::Focus(Direction::Up) => "focus-up",
            Self::Focus(Direction::Down) => "focus-down",
            Self::Focus(Direction::Left) => "focus-left",
            Self::Focus(Direction::Right) => "focus-right",
            Self::TagOrBody => "focus-tag",
            Self::ColumnTag => "focus-column-tag",
            Self::TopRow => "focus-top-row",
            Self::Grow(Button::First) => "grow-window",
            Self::Grow(Button::Second) => "maximize-window",
            Self::Grow(Button::Third) => "zoom-window",
            Self::MoveWindow(Direction::Up) => "move-window-up",
            Self::MoveWindow(Direction::Down) => "move-window-down",
            Self::MoveWindow(Direction::Left) => "move-window-left",
            Self::MoveWindow(Direction::Right) => "move-window-right",
            Self::TakeOver => "take-over",
            Self::Help => "help",
            Self::Redraw => "redraw",
        })
    }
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

impl Input {
    /// Returns the model's event. A key that the model does not know gives `None`.
    pub(crate) fn into_event(self) -> Option<Event> {
        Some(Event::Input(match self {
            Self::Action(action) => action.to_model(),
            Self::Execute(line) => model::Input::command(line),
            Self::Key(event) => convert::key(event)?.into(),
            Self::Mouse(mouse) => model::Input::Mouse(mouse),
            Self::Paste(text) => model::Input::Edit(Edit::Insert(text)),
            Self::Resize(size) => return Some(Event::Resize(size)),
            Self::Keyboard(has_focus) => return Some(Event::Foreground(has_focus)),
        }))
    }
}

impl From<Key> for Input {
    fn from(key: Key) -> Self {
        let code = match key.code {
            Code::Char(c) => KeyCode::Char(c),
            Code::F(number) => KeyCode::F(number),
            other => NAMED_KEYS
                .iter()
                .find(|(code, _)| *code == other)
                .map_or(KeyCode::Null, |(_, code)| *code),
        };
        let mut modifiers = KeyModifiers::NONE;
        modifiers.set(KeyModifiers::CONTROL, key.ctrl);
        modifiers.set(KeyModifiers::ALT, key.alt);
        modifiers.set(KeyModifiers::SHIFT, key.shift);
        Self::Key(KeyEvent::new(code, modifiers))
    }
}
