//! What the user does, in the program's own words: keys become actions by one table, mice of one
//! button get three.

use std::fmt::Write as _;

use crossterm::event::{
    Event, KeyEventKind, KeyModifiers, MouseButton, MouseEvent, MouseEventKind,
};

use crate::layout::Size;

mod defaults;
pub mod encode;
pub(crate) mod event;
pub mod key;
pub mod keymap;
pub(crate) mod named;

pub use defaults::{BINDINGS, Binding, action};
use defaults::{key_name, prefix};
pub use event::{Action, Button, Direction, Erase, Input, Motion, Mouse, MouseKind};
use keymap::Keymap;

/// What the help says before and behind the keys.
const HELP_HEAD: &str = "\
Any word can be executed (B2, F5) or looked up (B3, F6): put the cursor on it,
or select it. Commands appear in the tag, the line at the top of each window.
To run another command, press Alt-X and type it, or find it with Alt-P.

";
const HELP_TAIL: &str = "
Mouse: left (B1) selects, middle (B2, or Ctrl-left) executes, right (B3, or
Alt-left) looks up. While left is held, middle cuts and right pastes. Click
the box at the left of a tag to enlarge the window, or drag it to move it.

A command that is not listed below runs in the shell, and its output
appears in +Errors. Term opens a shell in a window; `Term vi` runs vi there.
Run `apex --help` in a shell for the command-line interface.

A program in a terminal window receives every key except the terminal keys
above, Alt-arrows, and Shift-F1 to Shift-F9, which act as F1 to F9.
";
/// Cells that the names of keys take in the help.
const HELP_NAMES_WIDTH: usize = 21;

/// Returns the key table for people, a line each.
#[must_use]
pub fn help() -> String {
    let mut text = HELP_HEAD.to_owned();
    let mut rest = BINDINGS;
    while let [first, behind @ ..] = rest {
        let more = behind
            .iter()
            .take_while(|next| next.help.is_empty())
            .count();
        let (group, behind) = rest.split_at(1 + more);
        rest = behind;
        // Writing to a string does not fail.
        let names = names(group);
        let _written = writeln!(text, "{names:HELP_NAMES_WIDTH$} {}", first.help);
    }
    for action in named::ACTIONS
        .iter()
        .filter(|action| !action.keys.is_empty())
    {
        text += &format!("{:HELP_NAMES_WIDTH$} {}\n", action.keys, action.help);
    }
    text += "\nIn a terminal:\n";
    for action in named::ACTIONS
        .iter()
        .filter(|action| !action.terminal_keys.is_empty())
    {
        text += &format!(
            "{:HELP_NAMES_WIDTH$} {}\n",
            action.terminal_keys, action.help
        );
    }
    text + HELP_TAIL
}

/// Returns the names of keys of one meaning: modifiers that they share once.
fn names(group: &[Binding]) -> String {
    let mut names = String::new();
    let mut last = None;
    for binding in group {
        let prefix = prefix(binding.modifiers);
        if last == Some(binding.modifiers) && !prefix.is_empty() {
            names.push('/');
        } else {
            names.push_str(if names.is_empty() { "" } else { " " });
            names.push_str(&prefix);
        }
        last = Some(binding.modifiers);
        names.push_str(&key_name(binding.code));
    }
    names
        .replace("Up/Down/Left/Right", "arrows")
        .replace("Up Down Left Right", "arrows")
}

/// Returns the action of a key by its name in the table.
#[cfg(test)]
pub(crate) fn action_named(wanted: &str) -> Option<Action> {
    BINDINGS
        .iter()
        .find(|binding| prefix(binding.modifiers) + &key_name(binding.code) == wanted)
        .map(|binding| binding.action)
}

/// Turns what the terminal reports into inputs.
#[derive(Clone, Debug, Default)]
pub struct Translator {
    /// The user's own keys.
    keymap: Keymap,
    /// What the first button stands for since it went down with a modifier.
    stands_for: Option<Button>,
}

impl Translator {
    /// Returns one for a user with keys of his own.
    #[must_use]
    pub const fn new(keymap: Keymap) -> Self {
        Self {
            keymap,
            stands_for: None,
        }
    }

    /// Returns what an event means, if anything; `has_program` says whether a program has the
    /// keyboard.
    pub fn input(&mut self, event: Event, has_program: bool) -> Option<Input> {
        match event {
            Event::Key(key) if key.kind == KeyEventKind::Release => None,
            Event::Key(key) if has_program => Some(Input::Key(key)),
            Event::Key(key) => match self.keymap.input(key) {
                Some(own) => own,
                None => action(key).map(Input::Action),
            },
            Event::Mouse(mouse) => self.mouse(mouse).map(Input::Mouse),
            Event::Paste(text) => {
                Some(Input::Paste(text.replace("\r\n", "\n").replace('\r', "\n")))
            }
            Event::Resize(width, height) => Some(Input::Resize(Size { width, height })),
            Event::FocusGained => Some(Input::Keyboard(true)),
            Event::FocusLost => Some(Input::Keyboard(false)),
        }
    }

    fn mouse(&mut self, event: MouseEvent) -> Option<Mouse> {
        let kind = match event.kind {
            MouseEventKind::Down(MouseButton::Left) => {
                self.stands_for = if event.modifiers.contains(KeyModifiers::CONTROL) {
                    Some(Button::Second)
                } else if event.modifiers.contains(KeyModifiers::ALT) {
                    Some(Button::Third)
                } else {
                    None
                };
                MouseKind::Down(self.stands_for.unwrap_or(Button::First))
            }
            MouseEventKind::Down(button) => MouseKind::Down(plain(button)),
            MouseEventKind::Up(MouseButton::Left) => {
                MouseKind::Up(self.stands_for.take().unwrap_or(Button::First))
            }
            MouseEventKind::Up(button) => MouseKind::Up(plain(button)),
            MouseEventKind::Drag(_) => MouseKind::Drag,
            MouseEventKind::ScrollUp => MouseKind::Wheel(-3),
            MouseEventKind::ScrollDown => MouseKind::Wheel(3),
            MouseEventKind::Moved | MouseEventKind::ScrollLeft | MouseEventKind::ScrollRight => {
                return None;
            }
        };
        let marks = KeyModifiers::CONTROL | KeyModifiers::ALT;
        Some(Mouse {
            x: event.column,
            y: event.row,
            kind,
            is_marked: event.modifiers.intersects(marks),
            is_shifted: event.modifiers.contains(KeyModifiers::SHIFT),
        })
    }
}

const fn plain(button: MouseButton) -> Button {
    match button {
        MouseButton::Left => Button::First,
        MouseButton::Middle => Button::Second,
        MouseButton::Right => Button::Third,
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::{KeyCode, KeyEvent};

    use super::*;

    #[test]
    fn no_key_is_bound_twice() {
        for (i, one) in BINDINGS.iter().enumerate() {
            for other in &BINDINGS[i + 1..] {
                let is_same = one.code == other.code && one.modifiers == other.modifiers;
                assert!(!is_same, "{} is bound twice", names(&[*one]));
            }
        }
    }

    #[test]
    fn characters_type_and_chords_act() {
        let press = |code, modifiers| action(KeyEvent::new(code, modifiers));
        assert_eq!(
            press(KeyCode::Char('A'), KeyModifiers::SHIFT),
            Some(Action::Insert('A'))
        );
        assert_eq!(
            press(KeyCode::Char('漢'), KeyModifiers::NONE),
            Some(Action::Insert('漢'))
        );
        let put = Some(Action::Command("Put"));
        assert_eq!(press(KeyCode::Char('s'), KeyModifiers::CONTROL), put);
        assert_eq!(
            press(KeyCode::Enter, KeyModifiers::ALT),
            Some(Action::Execute)
        );
        assert_eq!(press(KeyCode::F(12), KeyModifiers::NONE), None);
    }

    #[test]
    fn a_mouse_of_one_button_has_three() {
        let mut translator = Translator::default();
        let mut mouse = |kind, modifiers| {
            let event = MouseEvent {
                kind,
                column: 1,
                row: 2,
                modifiers,
            };
            translator.mouse(event).map(|mouse| mouse.kind)
        };
        let down = MouseEventKind::Down(MouseButton::Left);
        let up = MouseEventKind::Up(MouseButton::Left);
        let second = Button::Second;
        assert_eq!(
            mouse(down, KeyModifiers::CONTROL),
            Some(MouseKind::Down(second))
        );
        assert_eq!(mouse(up, KeyModifiers::NONE), Some(MouseKind::Up(second)));
        assert_eq!(
            mouse(down, KeyModifiers::ALT),
            Some(MouseKind::Down(Button::Third))
        );
        assert_eq!(
            mouse(up, KeyModifiers::ALT),
            Some(MouseKind::Up(Button::Third))
        );
        assert_eq!(
            mouse(down, KeyModifiers::NONE),
            Some(MouseKind::Down(Button::First))
        );
    }

    #[test]
    fn the_help_names_every_key() {
        let help = help();
        for line in [
            "Ctrl-S                Put\n",
            "F5 Alt-Enter/E        execute the selection, or the word at the cursor (B2)\n",
            "Alt-arrows            go to another window or column\n",
            "arrows                move\n",
            "Shift-arrows          select\n",
            "Backspace Ctrl-H Shift-Backspace delete the previous character\n",
        ] {
            assert!(help.contains(line), "{line}: {help}");
        }
        for binding in BINDINGS {
            assert!(help.contains(&key_name(binding.code)) || help.contains("arrows"));
        }
        assert!(help.lines().all(|line| line.len() < 80), "{help}");
    }
}
