//! apex's own key and input types. The parts of the UI use these, so they do not depend on a
//! terminal library.

use std::fmt;

use apex_core::exec::{Kind, kind_of};
use crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

use super::defaults::{action, key_name, prefix};
use super::encode;
use super::event::{Action, Input, Mouse, Named};

/// A key without its modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the variants are the labels on the keys")]
pub enum Code {
    Char(char),
    F(u8),
    Enter,
    Tab,
    BackTab,
    Backspace,
    Esc,
    Up,
    Down,
    Left,
    Right,
    Home,
    End,
    Insert,
    Delete,
    PageUp,
    PageDown,
}

const NAMED_KEYS: [(Code, KeyCode); 15] = [
    (Code::Enter, KeyCode::Enter),
    (Code::Tab, KeyCode::Tab),
    (Code::BackTab, KeyCode::BackTab),
    (Code::Backspace, KeyCode::Backspace),
    (Code::Esc, KeyCode::Esc),
    (Code::Up, KeyCode::Up),
    (Code::Down, KeyCode::Down),
    (Code::Left, KeyCode::Left),
    (Code::Right, KeyCode::Right),
    (Code::Home, KeyCode::Home),
    (Code::End, KeyCode::End),
    (Code::Insert, KeyCode::Insert),
    (Code::Delete, KeyCode::Delete),
    (Code::PageUp, KeyCode::PageUp),
    (Code::PageDown, KeyCode::PageDown),
];

/// A key press. Convert it to an [`Input`] to pass it to the UI, which applies the key bindings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Key {
    /// The key.
    pub code: Code,
    /// Whether Ctrl is held.
    pub ctrl: bool,
    /// Whether Alt is held.
    pub alt: bool,
    /// Whether Shift is held.
    pub shift: bool,
}

impl Key {
    /// Returns a key press without modifiers.
    #[must_use]
    pub const fn new(code: Code) -> Self {
        Self {
            code,
            ctrl: false,
            alt: false,
            shift: false,
        }
    }

    /// Converts a terminal event. Releases and unsupported keys give `None`.
    pub(crate) fn from_event(event: KeyEvent) -> Option<Self> {
        let code = match event.code {
            KeyCode::Char(c) => Code::Char(c),
            KeyCode::F(number) => Code::F(number),
            other => NAMED_KEYS.iter().find(|(_, code)| *code == other)?.0,
        };
        (event.kind != KeyEventKind::Release).then_some(Self {
            code,
            ctrl: event.modifiers.contains(KeyModifiers::CONTROL),
            alt: event.modifiers.contains(KeyModifiers::ALT),
            shift: event.modifiers.contains(KeyModifiers::SHIFT),
        })
    }

    fn to_event(self) -> KeyEvent {
        let code = match self.code {
            Code::Char(c) => KeyCode::Char(c),
            Code::F(number) => KeyCode::F(number),
            other => NAMED_KEYS
                .iter()
                .find(|(code, _)| *code == other)
                .map_or(KeyCode::Null, |(_, code)| *code),
        };
        let mut modifiers = KeyModifiers::NONE;
        modifiers.set(KeyModifiers::CONTROL, self.ctrl);
        modifiers.set(KeyModifiers::ALT, self.alt);
        modifiers.set(KeyModifiers::SHIFT, self.shift);
        KeyEvent::new(code, modifiers)
    }

    /// Parses a name such as `Ctrl-G`, and returns the key in canonical form.
    pub fn parse(name: &str) -> Result<Self, String> {
        let (mut key, mut rest) = (Self::new(Code::Esc), name);
        while let Some((modifier, tail)) = rest.split_once('-') {
            match modifier {
                "Ctrl" => key.ctrl = true,
                "Alt" => key.alt = true,
                "Shift" => key.shift = true,
                _ => break,
            }
            rest = tail;
        }
        let number = rest
            .strip_prefix('F')
            .and_then(|number| number.parse().ok());
        let code = match (rest.parse::<char>(), number) {
            (Ok(c), _) if key.ctrl || key.alt => Some(Code::Char(c.to_ascii_lowercase())),
            (_, Some(number @ 1..=24)) => Some(Code::F(number)),
            _ if rest == "Space" => Some(Code::Char(' ')),
            _ => NAMED_KEYS
                .iter()
                .find(|(_, code)| key_name(*code) == rest)
                .map(|pair| pair.0),
        };
        key.code = code.ok_or_else(|| {
            format!("unknown key {name}; use a name such as Ctrl-G, Alt-Shift-Up, F9 or PageDown")
        })?;
        Ok(key.canonical())
    }

    /// Returns one form for the different ways in which terminals report a key.
    pub(super) const fn canonical(self) -> Self {
        let (code, shift) = match self.code {
            Code::BackTab => (Code::Tab, true),
            Code::Char('4') if self.ctrl => (Code::Char('\\'), false),
            Code::Char('5') if self.ctrl => (Code::Char(']'), false),
            Code::Char('6') if self.ctrl => (Code::Char('^'), false),
            Code::Char('7' | '_') if self.ctrl => (Code::Char('/'), false),
            Code::Char(c @ 'A'..='Z') => (Code::Char(c.to_ascii_lowercase()), true),
            code => (code, self.shift),
        };
        Self {
            code,
            shift,
            ..self
        }
    }

    pub(crate) fn default_action(self) -> Option<Action> {
        action(self.to_event())
    }

    /// Returns the bytes that a program with these terminal modes expects for the key.
    pub fn encode(self, modes: u64) -> Vec<u8> {
        encode::key(self.to_event(), modes)
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let event = self.to_event();
        f.pad(&(prefix(event.modifiers) + &key_name(event.code)))
    }
}

impl From<Key> for Input {
    fn from(key: Key) -> Self {
        Self::Key(key.to_event())
    }
}

/// Input whose order matters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum UserInput {
    Key(Key),
    Action(Action),
    Named(Named),
    Execute(String),
    Mouse(Mouse),
    Paste(String),
}

impl UserInput {
    pub(crate) fn new(input: Input) -> Option<Self> {
        match input {
            Input::Key(event) => Key::from_event(event).map(Self::Key),
            Input::Action(action) => Some(Self::Action(action)),
            Input::Execute(command) => Some(Self::Execute(command)),
            Input::Mouse(mouse) => Some(Self::Mouse(mouse)),
            Input::Paste(text) => Some(Self::Paste(text)),
            Input::Resize(_) | Input::Keyboard(_) => None,
        }
    }

    /// Returns the command line that the input runs.
    pub(crate) fn command(&self) -> Option<&str> {
        match self {
            Self::Action(Action::Command(name)) => Some(name),
            Self::Execute(line) => Some(line),
            _ => None,
        }
    }

    pub(crate) fn command_kind(&self) -> Kind {
        self.command().map_or(Kind::Other, kind_of)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_default_binding_survives_conversion() {
        for binding in crate::input::BINDINGS {
            let key = Key::from_event(KeyEvent::new(binding.code, binding.modifiers)).unwrap();
            assert_eq!(key.default_action(), Some(binding.action));
        }
    }
}
