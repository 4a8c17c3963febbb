//! Recognizes words and the ends of lines.

/// Returns whether a byte is an ASCII letter, a digit or an underscore.
#[inline]
#[must_use]
pub const fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

/// Returns the word at the start of a text, which may be empty, and the rest.
pub(crate) fn split_word(text: &[u8]) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|byte| is_word_byte(**byte)).count())
}

/// Returns whether a line ends at the start of a text. A lone carriage return ends none, unless
/// the text was cut off after it.
pub(crate) const fn is_line_end(rest: &[u8]) -> bool {
    matches!(rest, [] | [b'\n', ..] | [b'\r'] | [b'\r', b'\n', ..])
}
