//! The sequences of YAML, in which the dash of an item counts as indentation for its keys.

use crate::editing::code::Code;

/// Returns the width of the dashes before a key, or 0 if the line has no key. `line` is without its
/// margin, and its strings are masked.
pub(super) fn key_offset(line: &[u8]) -> usize {
    let mut rest = line;
    while let Some(item) = rest.strip_prefix(b"- ") {
        rest = item.trim_ascii_start();
    }
    let is_flow = matches!(rest.first(), Some(b'[' | b'{'));
    let has_key = rest.ends_with(b":") || rest.windows(2).any(|it| it == b": ");
    if has_key && !is_flow {
        line.len() - rest.len()
    } else {
        0
    }
}

/// Returns the first line of the item whose keys have this margin, searching up from `end`.
pub(super) fn list_around(code: &Code, mut end: usize, margin: &[u8]) -> Option<usize> {
    loop {
        let line = code.line_start(end)?;
        let own = code.margin(line).len();
        if own < margin.len() {
            let offset = key_offset(code.masked(line..end).trim_ascii_start());
            return (own + offset == margin.len()).then_some(line);
        }
        if own == margin.len() && code.line(line).starts_with(b"- ") {
            return None;
        }
        end = code.code_end(line)?;
    }
}
