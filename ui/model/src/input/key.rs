//! Keys and their names. They belong to no terminal library, so any front end can send them.

use std::fmt;
use std::ops::Deref;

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

/// The first name of a key is the one that apex prints.
const NAMES: &[(&str, Code)] = &[
    ("Space", Code::Char(' ')),
    ("Enter", Code::Enter),
    ("Tab", Code::Tab),
    ("BackTab", Code::BackTab),
    ("Backspace", Code::Backspace),
    ("Esc", Code::Esc),
    ("Up", Code::Up),
    ("Down", Code::Down),
    ("Left", Code::Left),
    ("Right", Code::Right),
    ("Home", Code::Home),
    ("End", Code::End),
    ("Insert", Code::Insert),
    ("Delete", Code::Delete),
    ("PageUp", Code::PageUp),
    ("PageDown", Code::PageDown),
    ("Return", Code::Enter),
    ("Escape", Code::Esc),
    ("Del", Code::Delete),
];

/// A key press. Convert it to an `Input` to pass it to the UI, which applies the key bindings.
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

    /// Parses a name such as `Ctrl-G` or `ctrl+g`, and returns the key in canonical form. A
    /// character needs Ctrl or Alt.
    ///
    /// # Errors
    /// A message that shows valid names.
    pub fn parse(name: &str) -> Result<Self, String> {
        let key = Self::parse_any(name).filter(|key| key.text().is_none_or(|c| c == ' '));
        key.ok_or_else(|| unknown(name))
    }

    /// Also accepts a plain character. Letter case never matters: a capital is `Shift-G`.
    fn parse_any(name: &str) -> Option<Self> {
        let (mut key, mut rest) = (Self::new(Code::Esc), name);
        while let Some((modifier, tail)) = rest.split_once(['-', '+']) {
            match modifier.to_ascii_lowercase().as_str() {
                "ctrl" | "control" => key.ctrl = true,
                "alt" => key.alt = true,
                "shift" => key.shift = true,
                _ => break,
            }
            rest = tail;
        }
        let number = rest
            .strip_prefix(['F', 'f'])
            .and_then(|number| number.parse().ok());
        let code = match (rest.parse::<char>(), number) {
            (Ok(c), _) => Some(Code::Char(c.to_ascii_lowercase())),
            (_, Some(number @ 1..=24)) => Some(Code::F(number)),
            _ => NAMES
                .iter()
                .find_map(|(known, code)| known.eq_ignore_ascii_case(rest).then_some(*code)),
        };
        key.code = code?;
        Some(key.canonical())
    }

    /// Returns one form for the different ways in which terminals report a key.
    pub(crate) const fn canonical(self) -> Self {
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

    /// Returns the forms to look the key up by. A character falls back to its binding without
    /// Shift, unless it is a plain capital letter, which a mode must tell from the small one.
    pub(super) fn forms(self) -> impl Iterator<Item = Self> {
        let key = self.canonical();
        let is_capital = key.text().is_some_and(|c| c.is_ascii_alphabetic());
        let falls_back = key.shift && matches!(key.code, Code::Char(_)) && !is_capital;
        let unshifted = Self {
            shift: false,
            ..key
        };
        std::iter::once(key).chain(falls_back.then_some(unshifted))
    }

    /// Returns the character that the key types if nothing is bound to it.
    pub(crate) const fn text(self) -> Option<char> {
        match self.code {
            Code::Char(c) if !self.ctrl && !self.alt => Some(c),
            _ => None,
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let modifiers = [
            (self.ctrl, "Ctrl-"),
            (self.alt, "Alt-"),
            (self.shift, "Shift-"),
        ];
        let held = modifiers.into_iter().filter(|(is_held, _)| *is_held);
        let mut text: String = held.map(|(_, name)| name).collect();
        match (NAMES.iter().find(|(_, code)| *code == self.code), self.code) {
            (Some((name, _)), _) => text += name,
            (_, Code::Char(c)) => text.extend(c.to_uppercase()),
            (_, Code::F(number)) => text += &format!("F{number}"),
            _ => {}
        }
        f.pad(&text)
    }
}

fn unknown(name: &str) -> String {
    format!("unknown key {name}; use a name such as Ctrl-G, Alt-Shift-Up, F9 or PageDown")
}

/// Keys that are pressed one after another, in canonical form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sequence(Vec<Key>);

impl Sequence {
    /// Parses one or more key names, separated by spaces.
    pub(crate) fn parse(names: &str) -> Result<Self, String> {
        // The name of one key can contain a space, as in "Alt- ".
        if let Some(key) = Key::parse_any(names) {
            return Ok(Self(vec![key]));
        }
        let parse = |name| Key::parse_any(name).ok_or_else(|| unknown(name));
        let keys: Vec<_> = names
            .split_whitespace()
            .map(parse)
            .collect::<Result<_, _>>()?;
        if keys.is_empty() {
            return Err(unknown("\"\""));
        }
        Ok(Self(keys))
    }
}

impl From<Vec<Key>> for Sequence {
    fn from(keys: Vec<Key>) -> Self {
        Self(keys)
    }
}

impl Deref for Sequence {
    type Target = [Key];

    fn deref(&self) -> &[Key] {
        &self.0
    }
}

impl fmt::Display for Sequence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<_> = self.iter().map(Key::to_string).collect();
        f.pad(&names.join(" "))
    }
}
