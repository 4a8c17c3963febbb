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

/// Lets the text after a carriage return replace its line, as a progress bar expects.
#[derive(Debug, Default)]
pub struct Overwriter {
    /// Whether the earlier pieces have left a line unfinished.
    is_in_line: bool,
    /// Whether a carriage return waits for the next character.
    has_return: bool,
}

impl Overwriter {
    /// Returns the text of the next piece. It starts with a lone carriage return if it replaces the
    /// unfinished line.
    pub fn apply(&mut self, piece: &str) -> String {
        let mut text = String::new();
        for (index, part) in piece.split('\r').enumerate() {
            self.has_return |= index > 0;
            if part.is_empty() {
                continue;
            }
            if core::mem::take(&mut self.has_return) {
                let ends_line = part.starts_with('\n');
                if !ends_line {
                    text.truncate(text.rfind('\n').map_or(0, |end| end + 1));
                }
                if ends_line || text.is_empty() && self.is_in_line {
                    text.push('\r');
                }
            }
            text += part;
        }
        if !text.is_empty() {
            self.is_in_line = !text.ends_with('\n');
        }
        text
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
    fn a_carriage_return_replaces_its_line_unless_it_ends_it() {
        for (pieces, expected) in [
            (["a\n1%\r2%\r", "3%\r4%\n"], ["a\n2%", "\r4%\n"]),
            (["\r1%\n", "\r2%"], ["1%\n", "2%"]),
            (["a\r", "\r\nb\r\n"], ["a", "\r\nb\r\n"]),
        ] {
            let mut overwriter = Overwriter::default();
            assert_eq!(pieces.map(|it| overwriter.apply(it)), expected);
        }
    }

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
