//! The user's own keys: a file in TOML that says which key does what another one does, and which
//! executes a command.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use serde::Deserialize;

use super::{Action, Input, action, key_name, normal, prefix};

/// Keys whose names are words.
const NAMED: [KeyCode; 15] = [
    KeyCode::Char(' '),
    KeyCode::Up,
    KeyCode::Down,
    KeyCode::Left,
    KeyCode::Right,
    KeyCode::Home,
    KeyCode::End,
    KeyCode::PageUp,
    KeyCode::PageDown,
    KeyCode::Insert,
    KeyCode::Delete,
    KeyCode::Backspace,
    KeyCode::Enter,
    KeyCode::Tab,
    KeyCode::Esc,
];

/// The user's own keys; none at first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keymap {
    own: Vec<(KeyCode, KeyModifiers, Meaning)>,
}

/// What a key does.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Meaning {
    /// What another one does without this file.
    Action(Action),
    /// It executes a command.
    Command(String),
    /// Nothing.
    Nothing,
}

/// The file.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    /// Keys that do what another one does; with an empty name they do nothing.
    #[serde(default)]
    same: BTreeMap<String, String>,
    /// Keys that execute a command in the window that has the keyboard.
    #[serde(default)]
    execute: BTreeMap<String, String>,
}

impl Keymap {
    /// Reads a file.
    ///
    /// # Errors
    /// What is wrong with it, in words.
    pub fn parse(text: &str) -> Result<Self, String> {
        let file: File = toml::from_str(text).map_err(|error| error.to_string())?;
        let mut own = Vec::new();
        for (name, other) in file.same {
            let meaning = if other.is_empty() {
                Meaning::Nothing
            } else {
                let (code, modifiers) = key_of(&other)?;
                let found = action(KeyEvent::new(code, modifiers));
                Meaning::Action(
                    found.ok_or_else(|| format!("the key {other} has no default binding"))?,
                )
            };
            let (code, modifiers) = key_of(&name)?;
            own.push((code, modifiers, meaning));
        }
        for (name, command) in file.execute {
            let (code, modifiers) = key_of(&name)?;
            own.push((code, modifiers, Meaning::Command(command)));
        }
        Ok(Self { own })
    }

    /// Returns what a key does by this map, if it is in it: something or nothing.
    #[must_use]
    pub fn input(&self, event: KeyEvent) -> Option<Option<Input>> {
        let (code, modifiers) = normal(event);
        let found = self
            .own
            .iter()
            .find(|own| (own.0, own.1) == (code, modifiers));
        found.map(|(_, _, meaning)| match meaning {
            Meaning::Action(action) => Some(Input::Action(*action)),
            Meaning::Command(command) => Some(Input::Execute(command.clone())),
            Meaning::Nothing => None,
        })
    }

    /// Returns a line for each key, for people.
    #[must_use]
    pub fn help(&self) -> String {
        let mut text = String::new();
        for (code, modifiers, meaning) in &self.own {
            let name = prefix(*modifiers) + &key_name(*code);
            let does = match meaning {
                Meaning::Action(action) => {
                    let binding = super::BINDINGS
                        .iter()
                        .find(|binding| binding.action == *action);
                    binding.map_or_else(String::new, |b| prefix(b.modifiers) + &key_name(b.code))
                }
                Meaning::Command(command) => command.clone(),
                Meaning::Nothing => "nothing".into(),
            };
            // Writing to a string does not fail.
            let _written = writeln!(text, "{name:21} {does}");
        }
        text
    }
}

/// Returns the key of a name, as the key table has it.
fn key_of(name: &str) -> Result<(KeyCode, KeyModifiers), String> {
    let mut modifiers = KeyModifiers::NONE;
    let mut rest = name;
    let prefixes = [
        ("Ctrl-", KeyModifiers::CONTROL),
        ("Alt-", KeyModifiers::ALT),
        ("Shift-", KeyModifiers::SHIFT),
    ];
    while let Some((word, modifier)) = prefixes.iter().find(|(word, _)| rest.starts_with(word)) {
        modifiers |= *modifier;
        rest = &rest[word.len()..];
    }
    let mut chars = rest.chars();
    let number = rest
        .strip_prefix('F')
        .and_then(|number| number.parse().ok());
    let code = match (chars.next(), chars.next(), number) {
        (Some(c), None, _) if modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => {
            Some(KeyCode::Char(c.to_ascii_lowercase()))
        }
        (_, _, Some(number @ 1..=24)) => Some(KeyCode::F(number)),
        _ => NAMED.into_iter().find(|code| key_name(*code) == rest),
    };
    let code = code.ok_or_else(|| {
        format!("unknown key {name}; use a name such as Ctrl-G, Alt-Shift-Up, F9 or PageDown")
    })?;
    Ok((code, modifiers))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::Motion;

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
            ("[keys]\n", "unknown field"),
            ("same", "TOML"),
        ] {
            let error = Keymap::parse(text).unwrap_err();
            assert!(error.contains(words), "{text}: {error}");
        }
    }
}
