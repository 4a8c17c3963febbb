//! The ways a pattern can be read, and the warning for an escape that has no meaning.

use alloc::collections::BTreeSet;
use core::fmt;

/// How patterns and addresses are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    /// sam's syntax, with CR and the BOM as ordinary characters. Tools use this.
    Raw,
    /// sam's syntax, with CRLF as one newline and the BOM skipped.
    Sam,
    /// Like [`Self::Sam`], plus `\d \s \w \b`, their capitals, `\t`, `\r` and `(?i)`. The acme
    /// preset uses this.
    Extended,
    /// The syntax and the matches of the search bar, which are those of the `regex` crate.
    Standard,
}

/// Escaped letters that were read as plain letters, and `?` for a repeat that only looks lazy.
/// Displays as a one-line warning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EscapeWarning(BTreeSet<char>);

impl EscapeWarning {
    pub(crate) fn about(letters: BTreeSet<char>) -> Option<Self> {
        (!letters.is_empty()).then_some(Self(letters))
    }
}

impl fmt::Display for EscapeWarning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("warning: ")?;
        if self.0.contains(&'?') {
            f.write_str("*?, +? and ?? are not lazy here; use a class such as [^,]*")?;
            if self.0.len() == 1 {
                return Ok(());
            }
            f.write_str("; ")?;
        }
        for letter in self.0.iter().filter(|letter| **letter != '?') {
            write!(f, "\\{letter} is just the letter {letter} here; ")?;
        }
        f.write_str("write \\\\ for a backslash")
    }
}
