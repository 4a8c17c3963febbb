//! Internal: JSON and TOML for the bundled tools. The SDK itself depends on neither parser.

use std::ops::Range;

use crate::proposals::Change;

/// Internal: defines `text` and `items`, which read a `serde_json::Value` that may be missing.
#[doc(hidden)]
#[macro_export]
macro_rules! lenient_json {
    () => {
        pub fn text(value: &serde_json::Value) -> &str {
            value.as_str().unwrap_or_default()
        }

        pub fn items(value: &serde_json::Value) -> &[serde_json::Value] {
            value.as_array().map_or(&[], Vec::as_slice)
        }
    };
}

/// Returns a text as a JSON string.
pub fn quote(text: &str) -> String {
    let escaped = text.chars().map(|it| match it {
        '"' | '\\' | '\0'..' ' => format!("\\u{:04x}", u32::from(it)),
        _ => it.into(),
    });
    format!("\"{}\"", String::from_iter(escaped))
}

/// Returns the change that shows `PATH` or `PATH:LINE`, if that file exists.
pub fn jump(place: &str, takes_focus: bool) -> Change {
    let place = quote(place);
    let body = format!(r#"{{"place":{place},"focus":{takes_focus},"existing":true}}"#);
    Change::Other(("jump".into(), body))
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
    fn a_jump_escapes_its_place() {
        let body = r#"{"place":"/é\u0022\u005c\u000a:2","focus":true,"existing":true}"#;
        let expected = Change::Other(("jump".into(), body.into()));
        assert_eq!(jump("/é\"\\\n:2", true), expected);
    }
}
