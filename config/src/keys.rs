//! The names of keys, as in `keys.toml`, and the keys and actions that tools may use.
//!
//! The UI's table of actions decides what tools may do. The daemon cannot import it, and uses the
//! lists here to tell a tool about a mistake at once. A test in the UI keeps them equal.

/// The names of the keys that are not characters or function keys.
pub const SPECIAL: &str =
    "Space Enter Tab Backspace Esc Up Down Left Right Home End Insert Delete PageUp PageDown";

/// Other names of keys, with their usual ones.
const ALIASES: [(&str, &str); 3] = [("Return", "Enter"), ("Escape", "Esc"), ("Del", "Delete")];

/// The default keys that no tool can bind.
pub const RESERVED: &[&str] = &[
    "Alt-P",
    "F8",
    "Alt-X",
    "F1",
    "Ctrl-Q",
    "Esc",
    "Alt-Shift-Y",
    "Alt-Shift-N",
    "F9",
];

/// The Ctrl, Alt and F keys that start a default binding, in byte order. They take precedence over
/// the keys in a tool's manifest.
pub const SHORTCUTS: &str = "\
    Alt-! Alt-$ Alt-' Alt-* Alt-+ Alt-, Alt-- Alt-. Alt-0 Alt-1 Alt-2 Alt-3 Alt-; Alt-< Alt-> \
    Alt-A Alt-B Alt-Backspace Alt-C Alt-D Alt-Delete Alt-Down Alt-E Alt-Enter Alt-F Alt-G Alt-H \
    Alt-I Alt-K Alt-L Alt-Left Alt-M Alt-N Alt-O Alt-P Alt-Right Alt-S Alt-Shift-D Alt-Shift-Down \
    Alt-Shift-E Alt-Shift-G Alt-Shift-H Alt-Shift-I Alt-Shift-L Alt-Shift-Left Alt-Shift-N \
    Alt-Shift-R Alt-Shift-Right Alt-Shift-Up Alt-Shift-Y Alt-T Alt-Tab Alt-Up Alt-W Alt-X Alt-Y \
    Alt-Z Alt-` Alt-{ Alt-} Ctrl-/ Ctrl-A Ctrl-Alt-Down Ctrl-Alt-Shift-Down Ctrl-Alt-Shift-Left \
    Ctrl-Alt-Shift-Right Ctrl-Alt-Shift-Up Ctrl-Alt-Up Ctrl-B Ctrl-Backspace Ctrl-C Ctrl-D \
    Ctrl-Delete Ctrl-Down Ctrl-E Ctrl-End Ctrl-Enter Ctrl-F Ctrl-G Ctrl-H Ctrl-Home Ctrl-I Ctrl-J \
    Ctrl-K Ctrl-L Ctrl-Left Ctrl-N Ctrl-O Ctrl-PageDown Ctrl-PageUp Ctrl-Q Ctrl-R Ctrl-Right \
    Ctrl-S Ctrl-Shift-Down Ctrl-Shift-End Ctrl-Shift-Enter Ctrl-Shift-Home Ctrl-Shift-K \
    Ctrl-Shift-L Ctrl-Shift-Left Ctrl-Shift-P Ctrl-Shift-Right Ctrl-Shift-Up Ctrl-Space Ctrl-Tab \
    Ctrl-U Ctrl-Up Ctrl-V Ctrl-W Ctrl-X Ctrl-Y Ctrl-Z Ctrl-\\ Ctrl-] Ctrl-^ Ctrl-` F1 F2 F3 F4 F5 \
    F6 F7 F8 F9 Shift-F3 Shift-F6";

/// The actions that a tool may run or bind, separated by spaces.
pub const TOOL_ACTIONS: &str = "matching-bracket newline tab delete-back delete-forward \
    delete-word delete-next-word delete-to-line-start upper-case lower-case title-case reflow \
    toggle-comment indent outdent move-line-up move-line-down duplicate-line delete-line \
    open-line-below open-line-above join-lines trim-lines sort-lines convert-to-tabs \
    convert-to-2-spaces convert-to-4-spaces select-all select-line select-next \
    skip-occurrence select-all-occurrences split-into-lines cursors-at-line-ends \
    add-cursor-above add-cursor-below \
    select-block-up select-block-down select-block-left select-block-right surround-parentheses \
    surround-brackets surround-braces surround-double-quotes surround-single-quotes \
    surround-backticks remove-surround cursor-left cursor-right cursor-up cursor-down \
    cursor-word-left cursor-word-right cursor-line-start cursor-line-end cursor-paragraph-up \
    cursor-paragraph-down cursor-page-up cursor-page-down cursor-start cursor-end select-left \
    select-right select-up select-down select-word-left select-word-right select-line-start \
    select-line-end select-paragraph-up select-paragraph-down select-page-up select-page-down \
    select-start select-end";

/// A key without its modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Base {
    /// A character. A letter of ASCII is in lower case.
    Char(char),
    /// A function key from 1 to 24.
    F(u8),
    /// One of [`SPECIAL`] other than Space, which is a character.
    Special(&'static str),
}

/// The meaning of a key's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyName {
    /// The key.
    pub base: Base,
    /// Whether Ctrl is held.
    pub ctrl: bool,
    /// Whether Alt is held.
    pub alt: bool,
    /// Whether Shift is held.
    pub shift: bool,
}

impl KeyName {
    /// Parses a name such as `Ctrl-G` or `ctrl+g`. Letter case never matters: a capital is
    /// `Shift-G`.
    #[must_use]
    pub fn parse(mut name: &str) -> Option<Self> {
        let (mut ctrl, mut alt, mut shift) = (false, false, false);
        while let Some((modifier, rest)) = name.split_once(['-', '+']) {
            match modifier.to_ascii_lowercase().as_str() {
                "ctrl" | "control" => ctrl = true,
                "alt" => alt = true,
                "shift" => shift = true,
                _ => break,
            }
            name = rest;
        }
        if name.eq_ignore_ascii_case("BackTab") {
            (name, shift) = ("Tab", true);
        }
        Some(Self {
            base: Base::parse(name)?,
            ctrl,
            alt,
            shift,
        })
    }

    /// Parses one or more names, separated by spaces.
    ///
    /// # Errors
    /// A message that shows valid names.
    pub fn parse_sequence(names: &str) -> Result<Vec<Self>, String> {
        // The name of one key can contain a space, as in "Alt- ".
        if let Some(key) = Self::parse(names) {
            return Ok(vec![key]);
        }
        if names.trim().is_empty() {
            return Err(unknown("\"\""));
        }
        let parse = |name| Self::parse(name).ok_or_else(|| unknown(name));
        names.split_whitespace().map(parse).collect()
    }

    /// Returns whether the key types a character if nothing is bound to it.
    #[must_use]
    pub const fn is_text(self) -> bool {
        matches!(self.base, Base::Char(_)) && !self.ctrl && !self.alt
    }
}

impl Base {
    fn parse(name: &str) -> Option<Self> {
        if let Ok(c) = name.parse::<char>() {
            return Some(Self::Char(c.to_ascii_lowercase()));
        }
        if let Some(Ok(number @ 1..=24)) = name.strip_prefix(['F', 'f']).map(str::parse) {
            return Some(Self::F(number));
        }
        let mut names = SPECIAL.split(' ').map(|it| (it, it)).chain(ALIASES);
        match names.find(|(known, _)| known.eq_ignore_ascii_case(name))? {
            (_, "Space") => Some(Self::Char(' ')),
            (_, usual) => Some(Self::Special(usual)),
        }
    }
}

/// Returns the message for a name that is not a key's.
#[must_use]
pub fn unknown(name: &str) -> String {
    format!("unknown key {name}; use a name such as Ctrl-G, Alt-Shift-Up, F9 or PageDown")
}
