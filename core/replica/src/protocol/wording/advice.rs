//! The parts of a message.
//!
//! A message says what failed, and after a semicolon what to do, with commands in backticks. It
//! may come from a tool, so the text is all that there is.

use alloc::vec::Vec;

/// Separates a problem from its advice.
const SEPARATOR: &str = "; ";

/// A piece of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Piece<'a> {
    Text(&'a str),
    /// A command or a name, without its backticks.
    Quoted {
        text: &'a str,
        /// Whether the message tells the user to run it.
        is_to_run: bool,
    },
}

/// Returns the pieces of a message. A backtick without a partner is text.
pub fn pieces(message: &str) -> impl Iterator<Item = Piece<'_>> {
    let mut pieces = Vec::new();
    let mut rest = message;
    while let Some((before, quoted)) = rest.split_once('`')
        && let Some((text, after)) = quoted.split_once('`')
    {
        let is_to_run = before.ends_with("run ");
        pieces.extend([Piece::Text(before), Piece::Quoted { text, is_to_run }]);
        rest = after;
    }
    pieces.into_iter().chain([Piece::Text(rest)])
}

/// Returns the problem and all the advice, if there is any.
#[must_use]
pub fn split(message: &str) -> Option<(&str, &str)> {
    message.split_once(SEPARATOR)
}

/// Returns a message without its last piece of advice.
#[must_use]
pub fn without_last(message: &str) -> &str {
    message
        .rsplit_once(SEPARATOR)
        .map_or(message, |(cause, _)| cause)
}

/// Returns the first word, which in an error about a tool is its name.
#[must_use]
pub fn subject(message: &str) -> &str {
    message.split_once(' ').map_or(message, |(word, _)| word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_paired_backticks_quote() {
        let quoted = |text, is_to_run| Piece::Quoted { text, is_to_run };
        assert!(pieces("`a` failed; run `b c` or `d").eq([
            Piece::Text(""),
            quoted("a", false),
            Piece::Text(" failed; run "),
            quoted("b c", true),
            Piece::Text(" or `d"),
        ]));
    }
}
