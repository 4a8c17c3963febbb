//! Helpers for JSON and TOML. The SDK itself depends on neither parser.

use std::ops::Range;

/// Returns a text as a JSON string.
pub fn quote(text: &str) -> String {
    let escaped = text.chars().map(|it| match it {
        '"' | '\\' | '\0'..' ' => format!("\\u{:04x}", u32::from(it)),
        _ => it.into(),
    });
    format!("\"{}\"", String::from_iter(escaped))
}

/// Starts a message with the line of some bytes. A TOML error's own text would quote that line,
/// which may have a secret in it.
pub fn at_line(text: &str, span: Option<Range<usize>>, message: &str) -> String {
    let before = text.bytes().take(span.map_or(0, |it| it.start));
    let line = before.filter(|it| *it == b'\n').count() + 1;
    format!("line {line}: {message}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_backslashes_and_control_characters_are_escaped() {
        assert_eq!(quote("é\"\\\n"), r#""é\u0022\u005c\u000a""#);
    }
}
