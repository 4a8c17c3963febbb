//! Soft tabs and automatic indentation while typing.

use apex_core::editing::indent::{self, Indent};
use apex_core::editing::language;
use apex_core::model::buffer::Buffer;
use apex_core::text::{Span, Text};
use unicode_width::UnicodeWidthChar as _;

use super::pairs;

/// Returns the spaces and tabs at the start of the line that contains `q`.
pub(super) fn leading(text: &Text, q: u64) -> Span {
    let start = text.line_content(q).q0;
    let count = text.chars_from(start).take_while(|c| is_blank(*c)).count();
    Span::new(start, start + count as u64)
}

const fn is_blank(c: char) -> bool {
    matches!(c, ' ' | '\t')
}

/// Returns the text that the Tab key inserts at `q`.
pub(super) fn tab(buffer: &Buffer, q: u64) -> String {
    let Indent::Spaces(width) = indent::of(buffer) else {
        return "\t".into();
    };
    let (width, stop) = (usize::from(width), usize::from(indent::tab_width(buffer)));
    let before = buffer
        .text()
        .slice(Span::new(buffer.text().line_content(q).q0, q));
    let column = before.chars().fold(0, |column: usize, c| match c {
        '\t' => column + stop - column % stop,
        _ => column + c.width().unwrap_or(0),
    });
    " ".repeat(width - column % width)
}

/// Returns the soft tab that Backspace removes, if only spaces precede `q` on its line.
pub(super) fn soft_tab_before(buffer: &Buffer, q: u64) -> Option<Span> {
    let count = buffer
        .text()
        .chars_before(q)
        .take_while(|c| *c == ' ')
        .count() as u64;
    if count == 0 || buffer.text().line_content(q).q0 + count != q {
        return None;
    }
    match indent::of(buffer) {
        Indent::Spaces(width) => Some(Span::new(q - 1 - (count - 1) % u64::from(width), q)),
        Indent::Tab => None,
    }
}

/// Returns whether a line break that replaces `at` starts the contents of a block.
pub(super) fn opens_block(buffer: &Buffer, at: Span) -> bool {
    let text = buffer.text();
    match text.chars_before(at.q0).find(|c| !is_blank(*c)) {
        _ if matches!(text.char_at(at.q1), Some(')' | ']' | '}')) => false,
        Some('(' | '[' | '{') => language::name_of(buffer).is_some(),
        Some(':') => {
            matches!(language::name_of(buffer), Some("python" | "yaml"))
                && text.char_at(leading(text, at.q0).q1) != Some('#')
        }
        _ => false,
    }
}

/// If `typed` is a closing bracket that starts its line, returns the indentation of the line with
/// the opening bracket.
pub(super) fn for_closer(buffer: &Buffer, q: u64, typed: &str) -> Option<String> {
    let text = buffer.text();
    if !matches!(typed, ")" | "]" | "}") || leading(text, q).q1 != q {
        return None;
    }
    language::name_of(buffer)?;
    let opener = pairs::opener(text, q, typed.parse().ok()?)?;
    Some(text.slice(leading(text, opener)))
}
