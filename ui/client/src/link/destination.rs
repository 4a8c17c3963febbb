//! The name of another machine, as ssh takes it.

use std::fmt;
use std::str::FromStr;

/// `[USER@]HOST`, or whatever else ssh takes for one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destination(pub(super) String);

impl FromStr for Destination {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        // ssh would take it for an option, and there are options that run programs.
        if text.is_empty() || text.starts_with('-') {
            return Err("expected [USER@]HOST, which cannot start with `-`");
        }
        Ok(Self(text.to_owned()))
    }
}

impl fmt::Display for Destination {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Quotes a word for any login shell. Backslashes stay outside the quotes, for fish.
pub(super) fn shell_word(word: &str) -> String {
    if word
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "-=_@.:/".contains(c))
    {
        return word.into();
    }
    let escape = |c| {
        if matches!(c, '\'' | '\\') {
            format!("'\\{c}'")
        } else {
            c.into()
        }
    };
    format!("'{}'", word.chars().map(escape).collect::<String>())
}
