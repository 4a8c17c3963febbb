//! The sequences of YAML, in which the dash of an item counts as indentation for its keys.

use crate::code::Code;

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

/// Returns whether the value of a line's key or item starts on the next line. Only an anchor, a
/// tag or the header of a block scalar may come before that.
pub(super) fn awaits_value(line: &[u8]) -> bool {
    let is_content = |word: &&[u8]| word.first().is_some_and(|first| !b"&!|>".contains(first));
    let mut words = line.split(u8::is_ascii_whitespace).filter(is_content);
    words.clone().all(|word| word == b"-") && line.starts_with(b"-")
        || words.next_back().is_some_and(|word| word.ends_with(b":"))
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
