//! The kinds of input, and what is known of an action apart from its function.

use std::borrow::Cow;

use apex_commands::exec::{Kind, kind_of};
use apex_config::actions::Place;

use super::control::{Control, Gesture, Press};
use super::edit::Edit;
use super::key::Key;
use super::mouse::{Mouse, MouseKind};
use super::vim::word::{Token, VimInput};

/// Something the user did. A front end sends keys, the mouse and pasted text, and the keymap turns
/// keys into the other kinds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A key press. After the keymap, it remains only if it is for a program.
    Key(Key),
    /// A mouse event.
    Mouse(Mouse),
    /// An operation at the selections of the focused view.
    Edit(Edit),
    /// A command line, to run in the focused window.
    Command(Cow<'static, str>),
    /// An action that is a function of the UI.
    Action(Action),
    /// A command line from a tool's keymap. It runs only as a command of that tool.
    Tool {
        /// The tool's name.
        tool: String,
        /// The command and its arguments.
        line: String,
    },
    /// A part of a command of vim keys, or a whole one.
    Vim(VimInput),
    /// A press on one of a browser's controls.
    Control(Press),
}

impl Input {
    /// Returns the input that types a character.
    #[must_use]
    pub fn typed(c: char) -> Self {
        Self::Edit(match c {
            '\n' => Edit::Newline,
            '\t' => Edit::Tab,
            c => Edit::Type(c.into()),
        })
    }

    /// Returns the input that runs a command line.
    #[must_use]
    pub fn command(line: impl Into<Cow<'static, str>>) -> Self {
        Self::Command(line.into())
    }

    /// Returns the input that calls the function of the action with this name.
    #[must_use]
    pub const fn action(name: &'static str) -> Self {
        Self::Action(Action(name))
    }

    /// Returns the kind of command that the input runs or stands for.
    pub(crate) fn kind(&self) -> Kind {
        match self {
            Self::Command(line) => kind_of(line),
            Self::Edit(Edit::Cut) => Kind::Cut,
            Self::Edit(Edit::Copy) => Kind::Copy,
            Self::Edit(Edit::Paste { .. }) => Kind::Paste,
            _ => Kind::Other,
        }
    }

    /// Returns the edit of the clipboard key that does the same as this input.
    pub(crate) fn as_clipboard_key(&self) -> Option<Self> {
        Some(Self::Edit(match self.kind() {
            Kind::Cut => Edit::Cut,
            Kind::Copy => Edit::Copy,
            Kind::Paste => Edit::Paste { selects: false },
            _ => return None,
        }))
    }

    /// Returns whether two inputs are equal, or are a clipboard command and its key.
    pub(crate) fn is_equivalent(&self, other: &Self) -> bool {
        let clipboard = self.as_clipboard_key();
        self == other || clipboard.is_some() && other.as_clipboard_key() == clipboard
    }

    pub(crate) const fn mouse_kind(&self) -> Option<MouseKind> {
        match self {
            Self::Mouse(mouse) => Some(mouse.kind),
            _ => None,
        }
    }

    /// Returns whether the input runs the text at the cursor as a command.
    pub(crate) fn executes_text(&self) -> bool {
        matches!(
            self,
            Self::Action(Action("execute" | "execute-with-argument"))
        )
    }

    /// Returns whether this is the key with a name such as `Alt-Shift-Y`.
    pub(crate) fn is_key(&self, name: &str) -> bool {
        matches!(self, Self::Key(key) if Key::parse(name) == Ok(key.canonical()))
    }

    /// Returns whether this is what Esc or Ctrl-C is bound to.
    pub(crate) const fn is_cancel(&self) -> bool {
        matches!(self, Self::Edit(Edit::Escape | Edit::Copy))
    }

    /// Returns whether it comes from a mouse or a finger.
    pub(crate) const fn is_pointer(&self) -> bool {
        matches!(self, Self::Mouse(_) | Self::Control(_))
    }

    pub(crate) fn is_click(&self) -> bool {
        match self {
            Self::Mouse(mouse) => mouse.is_press(),
            Self::Control(press) => press.is_click(),
            _ => false,
        }
    }

    /// Returns whether it is a drag, a release or a turn of the wheel.
    pub(crate) fn is_pointer_motion(&self) -> bool {
        self.is_pointer() && !self.is_click()
    }

    pub(crate) fn control(&self) -> Option<(&Control, Gesture)> {
        match self {
            Self::Control(Press(token, gesture)) => Some((&token.0, *gesture)),
            _ => None,
        }
    }

    /// Returns whether the input types a character, a line break or a tab.
    pub(crate) const fn is_typing(&self) -> bool {
        matches!(self, Self::Edit(Edit::Type(_) | Edit::Newline | Edit::Tab))
    }
}

impl From<Key> for Input {
    fn from(key: Key) -> Self {
        Self::Key(key)
    }
}

impl From<Token> for Input {
    fn from(token: Token) -> Self {
        Self::Vim(VimInput(token))
    }
}

/// Identifies the function of a row in the action table. Only an action that an overlay gives a
/// meaning of its own needs a constant here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Action(pub(crate) &'static str);

impl Action {
    pub(crate) const ALLOW_COPY: Self = Self("allow-copy");
    pub(crate) const COMMAND_LINE: Self = Self("command-line");
    pub(crate) const COMPLETE: Self = Self("complete");
    pub(crate) const FIND: Self = Self("find");
    pub(crate) const GO_TO_LINE: Self = Self("go-to-line");
    pub(crate) const HELP: Self = Self("help");
    pub(crate) const MENU: Self = Self("menu");
    pub(crate) const NEXT_MATCH: Self = Self("next-match");
    pub(crate) const PREVIOUS_MATCH: Self = Self("previous-match");
    pub(crate) const REDRAW: Self = Self("redraw");
    pub(crate) const REPLACE: Self = Self("replace");
    pub(crate) const REPLACE_ALL: Self = Self("replace-all");
    pub(crate) const TAKE_OVER: Self = Self("take-over");
    pub(crate) const TOGGLE_REGEX: Self = Self("toggle-regex");
}

/// An action as the keymap, the palette, the help and the manual see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Definition {
    /// Its name in `keys.toml` and the palette.
    pub name: &'static str,
    /// The heading that it is listed under.
    pub group: &'static str,
    /// What it does, in a few words.
    pub help: &'static str,
    /// Its default keys, such as `Ctrl-B, Alt-H B`.
    pub keys: &'static str,
    /// Its default keys while a program in a terminal has the focus.
    pub terminal_keys: &'static str,
    /// The input that performs it.
    pub input: Input,
    /// Further keys, which yield to a tool's. Released tools may have taken them.
    pub spare_keys: &'static str,
    pub(crate) acme_keys: &'static str,
    pub(crate) tools: ToolUse,
    pub(crate) listing: Listing,
}

/// How the table of what a user can do shows an action. The texts are those of a tool's manifest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Listing {
    /// If this is empty, the action's help serves as its label.
    pub(crate) label: &'static str,
    pub(crate) words: &'static str,
    pub(crate) menu: &'static str,
    /// Its heading in the menu.
    pub(crate) heading: &'static str,
    pub(crate) when: &'static str,
    pub(crate) hint: &'static str,
    pub(crate) icon: &'static str,
    pub(crate) places: &'static [Place],
    /// The key that it has only in a comparison, and the same in vim's notation.
    pub(crate) comparison_keys: Option<[&'static str; 2]>,
}

/// The rights of tools to an action and to its keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ToolUse {
    /// It only moves, selects or edits text, so tools may run it.
    Allowed,
    /// Tools may not run it.
    Denied,
    /// Tools may not take its keys either, because it quits, answers a question or is a way out.
    Reserved,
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
