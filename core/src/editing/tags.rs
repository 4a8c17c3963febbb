//! The nesting of HTML, XML and JSX elements.

use super::code::{Code, is_word_byte};
use super::enclosed::depth_of;

/// How far before a line the start of a JSX expression is looked for.
const JSX_COUNT_MAX: usize = 65_536;

/// The state after some text.
#[derive(Clone, Copy, Default)]
pub(super) struct Nesting {
    /// The elements that it opens and does not close.
    pub(super) depth: u32,
    /// Whether it ends among a tag's attributes.
    pub(super) is_in_tag: bool,
}

/// Reads tags. In code, `<` after an operand is a comparison or starts type arguments.
pub(super) fn nesting(text: &[u8], is_code: bool) -> Nesting {
    let (mut depth, mut tag, mut braces) = (0_u32, None, 0_u32);
    for (at, byte) in text.iter().enumerate() {
        match (byte, tag) {
            (b'{', _) if is_code && (depth > 0 || tag.is_some()) => braces += 1,
            (b'}', _) if braces > 0 => braces -= 1,
            _ if braces > 0 => {}
            (b'<', None) => {
                let next = text.get(at + 1).copied().unwrap_or(b' ');
                let is_tag = next.is_ascii_alphabetic() || matches!(next, b'/' | b'>');
                if is_tag && (!is_code || depth > 0 || expects_operand(&text[..at])) {
                    tag = Some(at + 1);
                }
            }
            (b'>', Some(start)) => {
                let inside = str::from_utf8(&text[start..at]).unwrap_or("");
                let change = if inside.is_empty() {
                    1
                } else {
                    depth_of(inside)
                };
                (depth, tag) = (depth.saturating_add_signed(change), None);
            }
            // This is a type parameter, as in `<T,>`.
            (b',' | b';', Some(_)) if is_code => tag = None,
            _ => {}
        }
    }
    Nesting {
        depth,
        is_in_tag: tag.is_some(),
    }
}

fn expects_operand(before: &[u8]) -> bool {
    let before = before.trim_ascii_end();
    let is_operand = |last: &u8| is_word_byte(*last) || b")]\"<".contains(last);
    !before.last().is_some_and(is_operand) || before.ends_with(b"return")
}

/// Returns whether an index is among the children of a JSX element.
pub(super) fn is_jsx_child(code: &Code, at: usize) -> bool {
    let start = code.enclosing(at).map_or(0, |opener| opener + 1);
    let text = code.masked(start.max(at.saturating_sub(JSX_COUNT_MAX))..at);
    let nesting = nesting(&text, true);
    nesting.depth > 0 && !nesting.is_in_tag
}
