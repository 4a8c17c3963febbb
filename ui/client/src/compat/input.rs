//! The released types of `input`, which are based on crossterm's keys.

mod action;
mod bindings;

pub use apex_ui_model::input::{Button, Direction, Erase, Motion, Mouse, MouseKind};
use apex_ui_model::{default_keymap, key_table};
use crossterm::event::{Event, KeyEventKind};

pub use self::action::{Action, Input};
pub use self::bindings::{BINDINGS, Binding, action};
use self::keymap::Keymap;
use crate::tui::convert::{self, Converter};
pub use crate::tui::decode;
use apex_ui_model::layout::Size;

pub mod keymap;

/// apex's own keys.
pub mod key {
    pub use apex_ui_model::input::key::{Code, Key};
}

/// Keys and mice as the bytes that a terminal sends for them.
pub mod encode {
    pub use apex_ui_model::input::encode::{mouse, paste};
    use crossterm::event::KeyEvent;

    /// Returns the bytes of a key for a program with these modes; none for a key that has none.
    #[must_use]
    pub fn key(event: KeyEvent, modes: u64) -> Vec<u8> {
        let press = KeyEvent::new(event.code, event.modifiers);
        let key = crate::tui::convert::key(press);
        key.map_or_else(Vec::new, |key| key.encode(modes))
    }
}

/// Returns the table of default keys that `Keys` shows.
#[must_use]
pub fn help() -> String {
    key_table(&default_keymap())
}

/// Turns what the terminal reports into inputs.
#[derive(Clone, Debug, Default)]
pub struct Translator {
    keymap: Keymap,
    converter: Converter,
}

impl Translator {
    /// Returns a translator that applies the user's key bindings.
    #[must_use]
    pub const fn new(keymap: Keymap) -> Self {
        Self {
            keymap,
            converter: Converter::new(),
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
            Event::Mouse(mut mouse) => {
                // As released, Ctrl makes the left button the second even together with Alt.
                if mouse
                    .modifiers
                    .contains(crossterm::event::KeyModifiers::CONTROL)
                {
                    mouse.modifiers -= crossterm::event::KeyModifiers::ALT;
                }
                self.converter.mouse(mouse).map(Input::Mouse)
            }
            Event::Paste(text) => Some(Input::Paste(convert::pasted(&text))),
            Event::Resize(width, height) => Some(Input::Resize(Size { width, height })),
            Event::FocusGained => Some(Input::Keyboard(true)),
            Event::FocusLost => Some(Input::Keyboard(false)),
        }
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

    use super::*;

    #[test]
    fn every_released_key_still_performs_its_action_with_the_acme_preset() {
        let mut keymap = default_keymap();
        keymap.set_acme(true);
        for binding in BINDINGS {
            let key = convert::key(KeyEvent::new(binding.code, binding.modifiers)).unwrap();
            let action = match binding.action {
                // It runs Zerox, and with panes also places the new window.
                Action::Command("Zerox") => apex_ui_model::input::Input::action("split-down"),
                _ => binding.action.to_model(),
            };
            assert_eq!(keymap.resolve(key.into()), Some(action), "{key}");
            let Input::Key(back) = key.into() else {
                panic!("{key}");
            };
            assert_eq!(convert::key(back), Some(key));
        }
        assert!(help().contains("Ctrl-S "));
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
}
