//! Keys and their names. They belong to no terminal library, so any front end can send them.

use std::fmt;
use std::ops::Deref;

use apex_config::keys::{Base, KeyName, unknown};

/// A key without its modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

/// The names that apex prints.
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
];

/// A key press. Convert it to an `Input` to pass it to the UI, which applies the key bindings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a modifier")]
pub struct Key {
    /// The key.
    pub code: Code,
    /// Whether Ctrl is held.
    pub ctrl: bool,
    /// Whether Alt is held.
    pub alt: bool,
    /// Whether Shift is held.
    pub shift: bool,
    /// Whether the terminal reported Alt as an Esc before it, which may have been a key itself.
    pub may_follow_escape: bool,
    /// Whether a shortcut with a Mac's Cmd stands for this key. No program receives it.
    pub is_from_cmd: bool,
    /// Whether it stands for a control character, such as the Ctrl-H that some terminals
    /// send for Backspace. Its default binding is then the traditional one, of the acme preset.
    pub is_control_character: bool,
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
            may_follow_escape: false,
            is_from_cmd: false,
            is_control_character: false,
        }
    }

    /// Returns the key that was pressed, if its Alt was really an Esc before it.
    pub(crate) const fn after_escape(self) -> Self {
        Self {
            alt: false,
            may_follow_escape: false,
            ..self
        }
    }

    /// Parses a name such as `Ctrl-G` or `ctrl+g`, and returns the key in canonical form. A
    /// character needs Ctrl or Alt.
    ///
    /// # Errors
    /// A message that shows valid names.
    pub fn parse(name: &str) -> Result<Self, String> {
        let key = KeyName::parse(name).and_then(Self::named);
        let key = key.filter(|key| key.text().is_none_or(|c| c == ' '));
        key.ok_or_else(|| unknown(name))
    }

    /// Returns the key that a name stands for, in canonical form.
    fn named(name: KeyName) -> Option<Self> {
        let code = match name.base {
            Base::Char(c) => Code::Char(c),
            Base::F(number) => Code::F(number),
            Base::Special(special) => NAMES.iter().find(|(known, _)| *known == special)?.1,
        };
        let key = Self {
            ctrl: name.ctrl,
            alt: name.alt,
            shift: name.shift,
            ..Self::new(code)
        };
        Some(key.canonical())
    }

    /// Returns the press as every front end reports it. A symbol or a typed letter
    /// already shows its Shift. With Ctrl, a letter's case follows Shift and not Caps Lock.
    #[must_use]
    pub fn normalized(mut self) -> Self {
        match &mut self.code {
            Code::Tab if self.shift => self.code = Code::BackTab,
            Code::Char(c) if c.is_alphabetic() && (self.ctrl || self.alt) => {
                if self.shift {
                    c.make_ascii_uppercase();
                } else if self.ctrl {
                    c.make_ascii_lowercase();
                }
            }
            Code::Char(c) if *c != ' ' => self.shift = false,
            _ => {}
        }
        self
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
            may_follow_escape: false,
            is_from_cmd: false,
            is_control_character: false,
            ..self
        }
    }

    /// Returns the forms to look the key up by. Shift is optional only where it changes nothing: on
    /// a typed space, and on a character that already shows it. Ctrl-Shift-X is not Ctrl-X.
    pub(crate) fn forms(self) -> impl Iterator<Item = Self> {
        let key = self.canonical();
        let is_shift_optional = match key.code {
            Code::Char(' ') => key.text().is_some(),
            Code::Char(c) => !c.is_ascii_alphabetic(),
            _ => false,
        };
        let falls_back = key.shift && is_shift_optional;
        let unshifted = Self {
            shift: false,
            ..key
        };
        std::iter::once(key).chain(falls_back.then_some(unshifted))
    }

    /// Explains why no terminal reports this canonical key.
    pub(crate) fn why_never_sent(self) -> Option<String> {
        match self.code {
            Code::Char(c) if self.shift && c != ' ' && !c.is_alphabetic() => {
                Some("write the symbol that it types, without Shift, as in Alt->".into())
            }
            Code::Char(c) if self.shift && !c.is_ascii() && c.is_lowercase() => Some(format!(
                "write the capital {}, without Shift",
                c.to_uppercase()
            )),
            _ => None,
        }
    }

    /// Returns what terminals without a keyboard protocol send for this canonical key.
    pub(crate) const fn legacy_form(self) -> Option<Self> {
        let code = match self.code {
            Code::Char('i') | Code::Tab if self.ctrl => Code::Tab,
            Code::Char('m') if self.ctrl => Code::Enter,
            Code::Enter if self.ctrl || self.shift => Code::Enter,
            Code::Char('[') if self.ctrl => Code::Esc,
            Code::Char('a'..='z') if self.ctrl && self.shift => {
                return Some(Self {
                    shift: false,
                    ..self
                });
            }
            _ => return None,
        };
        Some(Self {
            alt: self.alt,
            ..Self::new(code)
        })
    }

    /// Returns its name, with a plain letter in lower case, since a capital would suggest Shift.
    pub(crate) fn label(self) -> String {
        match self.text() {
            Some(c) if c != ' ' && !self.shift => c.to_string(),
            _ => self.to_string(),
        }
    }

    pub(crate) const fn is_back_tab(self) -> bool {
        matches!(
            (self.code, self.shift),
            (Code::BackTab, _) | (Code::Tab, true)
        )
    }

    pub(crate) const fn is_ctrl(self, letter: char) -> bool {
        self.ctrl && matches!(self.code, Code::Char(c) if c == letter)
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

/// Keys that are pressed one after another, in canonical form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sequence(Vec<Key>);

impl Sequence {
    /// Parses one or more key names, separated by spaces.
    pub(crate) fn parse(names: &str) -> Result<Self, String> {
        let keys = KeyName::parse_sequence(names)?.into_iter().map(Key::named);
        let keys = keys.collect::<Option<_>>();
        keys.map(Self).ok_or_else(|| unknown(names))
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
