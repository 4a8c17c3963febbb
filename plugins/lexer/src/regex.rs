//! Tells the slash of a regular expression from that of a division.

use crate::region::{Class, Region};
use crate::words::{is_line_end, is_word_byte};

/// The characters after which a slash starts a regular expression.
const OPERATORS: &[u8] = b"(,=:[!&|?{;~";

/// Returns the regular expression that a slash starts. One that is being typed ends with its line.
pub(crate) fn at_slash(text: &[u8], start: usize) -> Option<Region> {
    if !expects_operand(text[..start].trim_ascii_end()) {
        return None;
    }

    let mut end = start + 1;
    let mut is_in_class = false;
    let mut is_closed = false;
    while !is_closed && !is_line_end(&text[end..]) {
        match text[end] {
            b'\\' if !is_line_end(&text[end + 1..]) => end += 1,
            b'[' => is_in_class = true,
            b']' => is_in_class = false,
            b'/' => is_closed = !is_in_class,
            _ => {}
        }
        end += 1;
    }

    Some(Region {
        class: Class::String,
        start,
        end,
        mark_lens: [1, usize::from(is_closed)],
        spans_lines: false,
    })
}

fn expects_operand(before: &[u8]) -> bool {
    match before {
        [] | [.., b'=', b'>'] => true,
        // Unless it is an arrow or a comparison, `>` ends a tag, as in `<b>/</b>`.
        [operand @ .., b' ', b'>'] => operand.last().is_some_and(ends_operand),
        // TypeScript has `!` after an operand too, as in `x! / y`.
        [.., last, b'!'] if ends_operand(last) => before.ends_with(b"return!"),
        [.., last] => OPERATORS.contains(last) || before.ends_with(b"return"),
    }
}

fn ends_operand(byte: &u8) -> bool {
    is_word_byte(*byte) || b")]".contains(byte)
}
