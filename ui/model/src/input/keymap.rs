//! Key bindings: the defaults, and the user's overrides from `keys.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crossterm::event::KeyEvent;
use serde::Deserialize;
use toml::Spanned;

use super::defaults::BINDINGS;
use super::event::Input;
use super::key::{Code, Key, UserInput};
use super::named::{self, ACTIONS, Definition};
use crate::config;

static DEFAULTS: LazyLock<Vec<Entry>> = LazyLock::new(|| {
    let basic = BINDINGS.iter().filter_map(|binding| {
        let key = Key::from_event(KeyEvent::new(binding.code, binding.modifiers))?;
        Some(Entry::new(key, UserInput::Action(binding.action)))
    });
    basic.chain(default_entries(|action| action.keys)).collect()
});
static TERMINAL_DEFAULTS: LazyLock<Vec<Entry>> =
    LazyLock::new(|| default_entries(|action| action.terminal_keys));

/// The user's key bindings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keymap {
    editor: Vec<Entry>,
    terminal: Vec<Entry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    key: Key,
    /// `None` removes the default binding.
    input: Option<UserInput>,
    /// The value as the user wrote it.
    source: String,
}

impl Entry {
    const fn new(key: Key, input: UserInput) -> Self {
        Self {
            key,
            input: Some(input),
            source: String::new(),
        }
    }
}

type Section = BTreeMap<String, Spanned<String>>;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct File {
    actions: Section,
    same: Section,
    execute: Section,
    terminal: Section,
}

impl Keymap {
    /// Parses the contents of `keys.toml`.
    ///
    /// # Errors
    /// The line and cause of a mistake.
    pub fn parse(text: &str) -> Result<Self, String> {
        let file: File = config::from_toml(text)?;
        let editor = [
            parse_section(text, file.actions, action_by_name)?,
            parse_section(text, file.same, action_by_key)?,
            parse_section(text, file.execute, |line| {
                Ok(UserInput::Execute(line.into()))
            })?,
        ];
        Ok(Self {
            editor: editor.concat(),
            terminal: parse_section(text, file.terminal, action_by_name)?,
        })
    }

    /// Returns the user's binding for a key, which is `Some(None)` if the key is disabled. An
    /// action that [`Input`] cannot express is returned as the key, for the UI model to resolve.
    #[must_use]
    pub fn input(&self, event: KeyEvent) -> Option<Option<Input>> {
        let entry = variants(Key::from_event(event)?).find_map(|key| find(&self.editor, key))?;
        Some(entry.input.clone().map(|input| match input {
            UserInput::Action(action) => Input::Action(action),
            UserInput::Execute(line) => Input::Execute(line),
            _ => Input::Key(event),
        }))
    }

    /// Looks a key up in the user's bindings, then in the defaults, then in `fallback`.
    pub(crate) fn resolve(
        &self,
        pressed: Key,
        fallback: impl Fn(Key) -> Option<UserInput>,
    ) -> Option<UserInput> {
        let is_text = matches!(pressed.code, Code::Char(_)) && !pressed.ctrl && !pressed.alt;
        for key in variants(pressed) {
            if let Some(entry) = find(&self.editor, key).or_else(|| find(&DEFAULTS, key)) {
                return entry.input.clone();
            }
            if !is_text && let Some(input) = fallback(key) {
                return Some(input);
            }
        }
        pressed.default_action().map(UserInput::Action)
    }

    /// Returns the binding of a key that apex handles even while a program has the focus.
    pub(crate) fn reserved(&self, key: Key) -> Option<UserInput> {
        let key = key.canonical();
        if let Some(entry) = find(&self.terminal, key).or_else(|| find(&TERMINAL_DEFAULTS, key)) {
            return entry.input.clone();
        }
        let plain = match key.code {
            Code::Up | Code::Down | Code::Left | Code::Right if key.alt && !key.ctrl => key,
            Code::F(_) if key.shift && !key.ctrl && !key.alt => Key::new(key.code),
            _ => return None,
        };
        find(&DEFAULTS, plain)?.input.clone()
    }

    /// Returns whether the acme preset leaves a key to programs even if it is reserved by default.
    pub(crate) fn is_free_in_acme(&self, key: Key) -> bool {
        matches!(key.code, Code::Char(_) | Code::F(10..))
            && find(&self.terminal, key.canonical()).is_none()
    }

    /// Returns the keys that the user or the defaults bind outside terminals.
    pub(crate) fn keys(&self) -> impl Iterator<Item = Key> {
        self.editor
            .iter()
            .chain(DEFAULTS.iter())
            .map(|entry| entry.key)
    }

    /// Lists the user's bindings, one per line.
    #[must_use]
    pub fn help(&self) -> String {
        let mut text = String::new();
        for (entries, place, unbound) in [
            (&self.editor, "", "nothing"),
            (&self.terminal, "in a terminal: ", "sent to the program"),
        ] {
            for Entry { key, source, .. } in entries {
                let meaning = if source.is_empty() {
                    unbound
                } else {
                    source.as_str()
                };
                text += &format!("{key:21} {place}{meaning}\n");
            }
        }
        text
    }
}

impl UserInput {
    /// Replaces a key with its binding. An unbound key gives `None`.
    pub(crate) fn resolve(self, keymap: &Keymap) -> Option<Self> {
        let Self::Key(key) = self else {
            return Some(self);
        };
        keymap.resolve(key, |_| None)
    }
}

fn find(entries: &[Entry], key: Key) -> Option<&Entry> {
    entries.iter().find(|entry| entry.key == key)
}

/// Returns the forms to look a key up by. A character falls back to its binding without Shift.
fn variants(key: Key) -> impl Iterator<Item = Key> {
    let key = key.canonical();
    let is_shifted = key.shift && matches!(key.code, Code::Char(_));
    std::iter::once(key).chain(is_shifted.then_some(Key {
        shift: false,
        ..key
    }))
}

fn default_entries(keys: fn(&Definition) -> &str) -> Vec<Entry> {
    let entries = ACTIONS.iter().flat_map(|action| {
        let keys = keys(action).split_whitespace().flat_map(Key::parse);
        keys.map(move |key| Entry::new(key, action.input()))
    });
    entries.collect()
}

fn parse_section(
    text: &str,
    section: Section,
    meaning: fn(&str) -> Result<UserInput, String>,
) -> Result<Vec<Entry>, String> {
    let mut entries = Vec::new();
    for (name, value) in section {
        let offset = value.span().start;
        let locate = |cause: String| config::error_at(text, offset, &cause);
        let source = value.into_inner();
        entries.push(Entry {
            key: Key::parse(&name).map_err(locate)?,
            input: (!source.is_empty())
                .then(|| meaning(&source))
                .transpose()
                .map_err(locate)?,
            source,
        });
    }
    Ok(entries)
}

fn action_by_name(name: &str) -> Result<UserInput, String> {
    named::find(name).map(Definition::input).ok_or_else(|| {
        let nearest = config::nearest(name, ACTIONS.iter().map(|action| action.name));
        format!("unknown action {name}; did you mean {nearest}?")
    })
}

fn action_by_key(name: &str) -> Result<UserInput, String> {
    UserInput::Key(Key::parse(name)?)
        .resolve(&Keymap::default())
        .ok_or_else(|| format!("the key {name} has no default binding"))
}

#[cfg(test)]
mod tests {
    use crossterm::event::{KeyCode, KeyModifiers};

    use super::*;
    use crate::input::{Action, Motion};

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

    #[test]
    fn reserved_terminal_keys_can_be_rebound_or_passed_through() {
        let keymap = Keymap::parse("[terminal]\nAlt-Left = ''\nCtrl-B = 'command-line'").unwrap();
        let press = |name| keymap.reserved(Key::parse(name).unwrap());
        assert_eq!(press("Alt-Left"), None);
        assert_eq!(press("Ctrl-S"), None);
        assert_eq!(press("Ctrl-B"), Some(UserInput::Action(Action::Prompt)));
        assert_eq!(press("Shift-F8"), press("Ctrl-B"));
        let is_free = |name| keymap.is_free_in_acme(Key::parse(name).unwrap());
        assert!(is_free("Alt-Shift-P") && !is_free("Ctrl-B") && !is_free("Shift-F8"));
    }

    #[test]
    fn the_users_keys_and_the_defaults_take_precedence_over_tools() {
        let keymap = Keymap::parse("[actions]\nF11 = 'find'\nAlt-J = ''").unwrap();
        let tool = Some(UserInput::Execute("Tool".into()));
        let press = |name| keymap.resolve(Key::parse(name).unwrap(), |_| tool.clone());
        assert_eq!(press("F11"), Some(UserInput::Action(Action::Find)));
        assert_eq!(press("Ctrl-F"), press("F11"));
        assert_eq!(press("Alt-J"), None);
        assert_eq!(press("Alt-Shift-J"), tool);
    }
}
