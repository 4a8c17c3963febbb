//! The user's key bindings, for single keys.

use std::borrow::Cow;

use apex_ui_model::default_keymap;
use apex_ui_model::input as model;
use crossterm::event::KeyEvent;

use super::action::{Action, Input};
use super::bindings::BINDINGS;
use crate::tui::convert;

/// The user's key bindings.
#[derive(Clone, Debug, Default)]
pub struct Keymap {
    pub(crate) source: String,
    parsed: model::keymap::Keymap,
}

impl Keymap {
    /// Parses the contents of `keys.toml`.
    ///
    /// # Errors
    /// The line and cause of a mistake.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut parsed = default_keymap();
        let problems = parsed.load(text);
        match problems.iter().find(|problem| !problem.is_valid()) {
            Some(problem) => Err(problem.to_string()),
            None => Ok(Self {
                source: text.into(),
                parsed,
            }),
        }
    }

    /// Returns the user's binding for a key, which is `Some(None)` if the key is disabled. An
    /// action that [`Input`] cannot express is returned as the key, for the UI model to resolve.
    #[must_use]
    pub fn input(&self, event: KeyEvent) -> Option<Option<Input>> {
        Some(match &self.parsed.user_binding(convert::key(event)?)?[..] {
            [] => None,
            // Only a line that the user wrote is owned.
            [model::Input::Command(Cow::Owned(line))] => Some(Input::Execute(line.clone())),
            [model::Input::Command(Cow::Borrowed(name))] => {
                Some(Input::Action(Action::Command(name)))
            }
            [input] => {
                let actions = BINDINGS.iter().map(|binding| binding.action);
                let mut actions = actions.chain([Action::Insert(' ')]);
                let action = actions.find(|action| action.to_model() == *input);
                Some(action.map_or(Input::Key(event), Input::Action))
            }
            _ => Some(Input::Key(event)),
        })
    }

    /// Lists the user's bindings, one per line.
    #[must_use]
    pub fn help(&self) -> String {
        self.parsed.help()
    }
}

impl PartialEq for Keymap {
    fn eq(&self, other: &Self) -> bool {
        self.parsed.has_same_user_bindings(&other.parsed)
    }
}

impl Eq for Keymap {}

#[cfg(test)]
mod tests {
    use apex_ui_model::input::Motion;
    use crossterm::event::{KeyCode, KeyModifiers};

    use super::*;

    #[test]
    fn keys_do_what_others_do_or_execute_commands() {
        let keys = "[same]\n\"Ctrl-P\" = \"Up\"\n\"F1\" = \"\"\n[execute]\n\"Alt-S\" = \"|sort\"\n";
        let keymap = Keymap::parse(keys).unwrap();
        let press = |code, modifiers| keymap.input(KeyEvent::new(code, modifiers));
        let up = Input::Action(Action::Move(Motion::Up));
        let control = KeyModifiers::CONTROL;
        assert_eq!(press(KeyCode::Char('p'), control), Some(Some(up)));
        let sort = Input::Execute("|sort".into());
        assert_eq!(
            press(KeyCode::Char('S'), KeyModifiers::ALT),
            Some(Some(sort))
        );
        assert_eq!(press(KeyCode::F(1), KeyModifiers::NONE), Some(None));
        assert_eq!(press(KeyCode::F(2), KeyModifiers::NONE), None);
        assert_eq!(press(KeyCode::Char('p'), KeyModifiers::NONE), None);
        let help = keymap.help();
        assert!(help.contains("Ctrl-P                Up\n"), "{help}");
        assert!(help.contains("Alt-S                 |sort\n"), "{help}");
    }

    #[test]
    fn what_is_no_key_is_told() {
        for (text, words) in [
            ("[same]\nx = \"Up\"", "unknown key x"),
            ("[same]\n\"Ctrl-P\" = \"Hyper-X\"", "unknown key Hyper-X"),
            (
                "[same]\n\"Ctrl-P\" = \"F12\"",
                "the key F12 has no default binding",
            ),
            ("[keys]\n", "unknown section"),
            ("\nsame", "line 2: "),
            (
                "\u{feff}[actions]\r\n\r\nF2 = 'sav'",
                "line 3: unknown action sav; did you mean save?",
            ),
        ] {
            let error = Keymap::parse(text).unwrap_err();
            assert!(error.contains(words), "{text}: {error}");
        }
    }
}
