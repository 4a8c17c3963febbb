//! Every action that a key can be bound to, by name.

use super::event::{Action, Button, Direction, Erase, Motion, Named};
use super::key::UserInput;

#[derive(Debug)]
pub(crate) struct Definition {
    pub(crate) name: &'static str,
    pub(crate) help: &'static str,
    /// Default keys in addition to those in [`super::BINDINGS`], separated by spaces.
    pub(super) keys: &'static str,
    /// Default keys while a program in a terminal has the focus.
    pub(super) terminal_keys: &'static str,
    target: Target,
}

#[derive(Debug)]
enum Target {
    Basic(Action),
    Named(Named),
}

impl Definition {
    const fn keys(self, keys: &'static str) -> Self {
        Self { keys, ..self }
    }

    const fn terminal_keys(self, terminal_keys: &'static str) -> Self {
        Self {
            terminal_keys,
            ..self
        }
    }

    pub(crate) const fn input(&self) -> UserInput {
        match self.target {
            Target::Basic(action) => UserInput::Action(action),
            Target::Named(named) => UserInput::Named(named),
        }
    }
}

const fn basic(name: &'static str, action: Action, help: &'static str) -> Definition {
    Definition {
        name,
        help,
        keys: "",
        terminal_keys: "",
        target: Target::Basic(action),
    }
}

const fn named(name: &'static str, named: Named, help: &'static str) -> Definition {
    Definition {
        name,
        help,
        keys: "",
        terminal_keys: "",
        target: Target::Named(named),
    }
}

/// Key bindings, the help and the manual are derived from this table.
pub(crate) const ACTIONS: &[Definition] = &[
    basic(
        "palette",
        Action::Command("Palette"),
        "find a command or action by name",
    )
    .keys("Alt-P")
    .terminal_keys("Alt-Shift-P"),
    basic(
        "windows",
        Action::Command("Windows"),
        "switch to an open window",
    )
    .keys("Alt-W")
    .terminal_keys("Alt-Shift-W"),
    basic(
        "sessions",
        Action::Command("Sessions"),
        "switch to another session",
    )
    .keys("Alt-S")
    .terminal_keys("Alt-Shift-S"),
    basic("build", Action::Command("Build"), "build the project").keys("Alt-B"),
    basic(
        "next-error",
        Action::Command("NextError"),
        "go to the next error or location",
    )
    .keys("Alt-."),
    basic(
        "previous-error",
        Action::Command("PrevError"),
        "go to the previous error or location",
    )
    .keys("Alt-,"),
    named("next-match", Named::NextMatch, "go to the next match").keys("Ctrl-N"),
    named(
        "previous-match",
        Named::PreviousMatch,
        "go to the previous match",
    )
    .keys("Ctrl-B Shift-F3"),
    named("replace", Named::Replace, "replace, asking at each match").keys("Ctrl-R"),
    named(
        "toggle-regex",
        Named::ToggleRegex,
        "switch searches between text and regular expressions",
    ),
    named(
        "select-next",
        Named::SelectNext,
        "select the word, then add its next occurrence",
    )
    .keys("Ctrl-D"),
    named("go-to-line", Named::GoToLine, "go to a line").keys("Ctrl-G"),
    named(
        "matching-bracket",
        Named::MatchingBracket,
        "go to the matching bracket",
    )
    .keys("Ctrl-]"),
    named(
        "jump-back",
        Named::JumpBack,
        "go back to before the last jump",
    )
    .keys("Ctrl-O"),
    named(
        "jump-forward",
        Named::JumpForward,
        "go forward in the jump history",
    )
    .keys("Alt-I"),
    named("indent", Named::Indent, "indent the lines"),
    named("outdent", Named::Outdent, "unindent the lines").keys("Shift-Tab Alt-Tab"),
    named(
        "toggle-comment",
        Named::ToggleComment,
        "comment or uncomment the lines",
    )
    .keys("Ctrl-/ Alt-;"),
    named("move-line-up", Named::MoveLineUp, "move the lines up").keys("Ctrl-Up"),
    named("move-line-down", Named::MoveLineDown, "move the lines down").keys("Ctrl-Down"),
    named(
        "duplicate-line",
        Named::DuplicateLine,
        "duplicate the lines",
    )
    .keys("Alt-Y"),
    named(
        "copy-mode",
        Named::CopyMode,
        "search and copy a terminal's output",
    )
    .terminal_keys("Alt-Shift-C"),
    named("scroll-page-up", Named::ScrollPageUp, "scroll up a page").terminal_keys("Shift-PageUp"),
    named(
        "scroll-page-down",
        Named::ScrollPageDown,
        "scroll down a page",
    )
    .terminal_keys("Shift-PageDown"),
    named(
        "previous-prompt",
        Named::PreviousPrompt,
        "scroll to the previous shell prompt",
    )
    .terminal_keys("Ctrl-Shift-Up"),
    named(
        "next-prompt",
        Named::NextPrompt,
        "scroll to the next shell prompt",
    )
    .terminal_keys("Ctrl-Shift-Down"),
    named(
        "send-next-key",
        Named::SendNextKey,
        "send the next key to the program",
    )
    .terminal_keys("Shift-F12"),
    basic("help", Action::Help, "show the keys and commands"),
    basic(
        "take-over",
        Action::TakeOver,
        "take over the session from another UI",
    ),
    basic("execute", Action::Execute, "execute the selection or word"),
    basic(
        "execute-with-argument",
        Action::ExecuteWithArgument,
        "execute, passing the last selection",
    ),
    basic(
        "look",
        Action::Look,
        "open or search for the selection or word",
    ),
    basic(
        "look-back",
        Action::LookBack,
        "search backwards for the selection or word",
    ),
    basic("command-line", Action::Prompt, "open the command line"),
    basic(
        "allow-copy",
        Action::TakeOffered,
        "let a program set the clipboard",
    ),
    basic("find", Action::Find, "search as you type"),
    basic(
        "notices",
        Action::Command("Notices"),
        "list messages from tools and apexd",
    ),
    basic("save", Action::Command("Put"), "save the file"),
    basic("undo", Action::Command("Undo"), "undo the last change"),
    basic(
        "redo",
        Action::Command("Redo"),
        "redo the last undone change",
    ),
    basic("cut", Action::Command("Cut"), "cut the selection"),
    basic("copy", Action::Command("Snarf"), "copy the selection"),
    basic("paste", Action::Command("Paste"), "paste the clipboard").terminal_keys("Alt-Shift-V"),
    basic("quit", Action::Command("Exit"), "exit the UI"),
    basic("new-window", Action::Command("New"), "open an empty window"),
    basic("new-column", Action::Command("Newcol"), "add a column"),
    basic("close-window", Action::Command("Del"), "close the window"),
    basic(
        "split-window",
        Action::Command("Zerox"),
        "open a second window on the buffer",
    ),
    basic(
        "focus-tag",
        Action::TagOrBody,
        "switch between tag and body",
    ),
    basic(
        "focus-column-tag",
        Action::ColumnTag,
        "go to the column's tag",
    ),
    basic("focus-top-row", Action::TopRow, "go to the top row"),
    basic(
        "grow-window",
        Action::Grow(Button::First),
        "enlarge the window",
    ),
    basic(
        "maximize-window",
        Action::Grow(Button::Second),
        "maximize the window",
    ),
    basic(
        "zoom-window",
        Action::Grow(Button::Third),
        "hide the column's other windows",
    ),
    basic("select-all", Action::SelectAll, "select all"),
    basic("escape", Action::Escape, "cancel, or deselect"),
    basic(
        "delete-back",
        Action::Erase(Erase::Char),
        "delete the previous character",
    ),
    basic(
        "delete-word",
        Action::Erase(Erase::Word),
        "delete the previous word",
    )
    .keys("Ctrl-Backspace"),
    basic(
        "delete-to-line-start",
        Action::Erase(Erase::Line),
        "delete to the start of the line",
    ),
    basic(
        "delete-forward",
        Action::Erase(Erase::Next),
        "delete the next character",
    ),
    basic(
        "complete",
        Action::Complete,
        "complete the text at the cursor",
    ),
    basic("redraw", Action::Redraw, "redraw the screen"),
    basic("newline", Action::Insert('\n'), "insert a line break"),
    basic("tab", Action::Insert('\t'), "indent"),
    basic(
        "focus-up",
        Action::Focus(Direction::Up),
        "move the focus up",
    ),
    basic(
        "focus-down",
        Action::Focus(Direction::Down),
        "move the focus down",
    ),
    basic(
        "focus-left",
        Action::Focus(Direction::Left),
        "move the focus left",
    ),
    basic(
        "focus-right",
        Action::Focus(Direction::Right),
        "move the focus right",
    ),
    basic(
        "move-window-up",
        Action::MoveWindow(Direction::Up),
        "move the window up",
    ),
    basic(
        "move-window-down",
        Action::MoveWindow(Direction::Down),
        "move the window down",
    ),
    basic(
        "move-window-left",
        Action::MoveWindow(Direction::Left),
        "move the window left",
    ),
    basic(
        "move-window-right",
        Action::MoveWindow(Direction::Right),
        "move the window right",
    ),
    basic("cursor-left", Action::Move(Motion::Left), "move left"),
    basic("cursor-right", Action::Move(Motion::Right), "move right"),
    basic("cursor-up", Action::Move(Motion::Up), "move up"),
    basic("cursor-down", Action::Move(Motion::Down), "move down"),
    basic(
        "cursor-word-left",
        Action::Move(Motion::WordLeft),
        "move a word left",
    ),
    basic(
        "cursor-word-right",
        Action::Move(Motion::WordRight),
        "move a word right",
    ),
    basic(
        "cursor-line-start",
        Action::Move(Motion::LineStart),
        "move to the line's start",
    ),
    basic(
        "cursor-line-end",
        Action::Move(Motion::LineEnd),
        "move to the line's end",
    ),
    basic(
        "cursor-page-up",
        Action::Move(Motion::PageUp),
        "move a page up",
    ),
    basic(
        "cursor-page-down",
        Action::Move(Motion::PageDown),
        "move a page down",
    ),
    basic(
        "cursor-start",
        Action::Move(Motion::Start),
        "move to the buffer's start",
    ),
    basic(
        "cursor-end",
        Action::Move(Motion::End),
        "move to the buffer's end",
    ),
    basic("select-left", Action::Extend(Motion::Left), "select left"),
    basic(
        "select-right",
        Action::Extend(Motion::Right),
        "select right",
    ),
    basic("select-up", Action::Extend(Motion::Up), "select up"),
    basic("select-down", Action::Extend(Motion::Down), "select down"),
    basic(
        "select-word-left",
        Action::Extend(Motion::WordLeft),
        "select a word left",
    ),
    basic(
        "select-word-right",
        Action::Extend(Motion::WordRight),
        "select a word right",
    ),
    basic(
        "select-line-start",
        Action::Extend(Motion::LineStart),
        "select to the line's start",
    ),
    basic(
        "select-line-end",
        Action::Extend(Motion::LineEnd),
        "select to the line's end",
    ),
    basic(
        "select-page-up",
        Action::Extend(Motion::PageUp),
        "select a page up",
    ),
    basic(
        "select-page-down",
        Action::Extend(Motion::PageDown),
        "select a page down",
    ),
    basic(
        "select-start",
        Action::Extend(Motion::Start),
        "select to the buffer's start",
    ),
    basic(
        "select-end",
        Action::Extend(Motion::End),
        "select to the buffer's end",
    ),
];

pub(crate) fn find(name: &str) -> Option<&'static Definition> {
    ACTIONS.iter().find(|action| action.name == name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::BINDINGS;
    use crate::input::key::Key;

    #[test]
    fn every_action_has_one_name() {
        for binding in BINDINGS {
            let input = UserInput::Action(binding.action);
            assert!(
                ACTIONS.iter().any(|action| action.input() == input),
                "{input:?}"
            );
        }
        for action in ACTIONS {
            assert_eq!(find(action.name).unwrap().input(), action.input());
        }
    }

    #[test]
    fn default_keys_do_not_conflict() {
        let keymap = crate::input::keymap::Keymap::default();
        for action in ACTIONS {
            for name in action.keys.split_whitespace() {
                let key = Key::parse(name).unwrap();
                assert_eq!(
                    UserInput::Key(key).resolve(&keymap),
                    Some(action.input()),
                    "{name}"
                );
            }
            for name in action.terminal_keys.split_whitespace() {
                assert_eq!(
                    keymap.reserved(Key::parse(name).unwrap()),
                    Some(action.input())
                );
            }
        }
    }
}
