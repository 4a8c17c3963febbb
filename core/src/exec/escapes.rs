//! Removes colours, hyperlinks and other terminal escape sequences from a program's output.

use alloc::borrow::Cow;
use alloc::string::String;

const ESCAPE: char = '\x1b';

/// Removes escape sequences from a text that arrives in pieces.
///
/// A malformed or unfinished sequence ends with its line, so it cannot hide later output.
#[derive(Debug, Default)]
pub struct Stripper(State);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    #[default]
    Text,
    Escape,
    /// In a sequence such as `ESC ( B`.
    Intermediate,
    /// After `ESC [`.
    Control,
    /// After `ESC ]`.
    Command,
}

impl Stripper {
    /// Returns the text of the next piece.
    pub fn strip<'a>(&mut self, piece: &'a str) -> Cow<'a, str> {
        if self.0 == State::Text && !piece.contains(ESCAPE) {
            return piece.into();
        }
        let text: String = piece.chars().filter(|c| self.is_text(*c)).collect();
        text.into()
    }

    fn is_text(&mut self, c: char) -> bool {
        self.0 = match (self.0, c) {
            (_, ESCAPE) => State::Escape,
            (State::Escape, '[') | (State::Control, ' '..='?') => State::Control,
            (State::Escape, ']') => State::Command,
            (State::Escape | State::Intermediate, ' '..='/') => State::Intermediate,
            (State::Escape | State::Intermediate | State::Control, '0'..='~')
            | (State::Command, '\x07') => State::Text,
            (State::Command, c) if c != '\n' => State::Command,
            _ => {
                self.0 = State::Text;
                return true;
            }
        };
        false
    }
}

/// Returns a complete text without its escape sequences.
pub(super) fn strip(text: &str) -> Cow<'_, str> {
    Stripper::default().strip(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequences_are_removed_wherever_the_pieces_are_cut() {
        for (output, expected) in [
            ("\x1b[01m\x1b[Ké.c:3:\x1b[m\x1b[K x", "é.c:3: x"),
            ("\x1b[38:5:12m-->\x1b(B\x1b[0m a", "--> a"),
            ("\x1b]8;;file:///é\x07a\x1b]8;;\x07:1", "a:1"),
            ("\x1b]8;;http://a\x1b\\[-W]\x1b]8;;\x1b\\", "[-W]"),
            ("a\x1b]8;;\nb\x1b[1\nc\x1bé\t\r\n", "a\nb\ncé\t\r\n"),
        ] {
            for (cut, _) in output.char_indices() {
                let mut stripper = Stripper::default();
                let pieces = [&output[..cut], &output[cut..]].map(|piece| stripper.strip(piece));
                assert_eq!(pieces.concat(), expected, "{output:?} cut at {cut}");
            }
        }
    }
}
