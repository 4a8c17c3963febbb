//! The nesting of HTML, XML and JSX elements.

use alloc::vec::Vec;
use core::ops::Range;

use memchr::{memchr, memchr_iter, memmem};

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

/// Returns whether markup ends among the attributes of a tag. Unlike [`nesting`], it reads a whole
/// page, with its comments, scripts and quoted values. The markup must be in lower case.
pub(super) fn ends_in_tag(mut markup: &[u8]) -> bool {
    while let Some(at) = memchr(b'<', markup) {
        markup = &markup[at..];
        let len = if markup.get(1).is_some_and(u8::is_ascii_alphabetic) {
            let Some(len) = tag_len(markup) else {
                return true;
            };
            len + raw_text_len(markup, len)
        } else {
            opaque_len(markup).unwrap_or(1)
        };
        markup = &markup[len..];
    }
    false
}

/// Returns the parts of a page in which indentation is content, in order: `pre` and `textarea`
/// elements, and the template strings of scripts.
pub(super) fn verbatim(page: &[u8]) -> Vec<Range<usize>> {
    let mut parts = Vec::new();
    let mut read_len = 0;
    for start in memchr_iter(b'<', page) {
        if start < read_len {
            continue;
        }
        let rest = &page[start + 1..];
        if rest.starts_with(b"![CDATA[") {
            read_len = memmem::find(rest, b"]]>").map_or(page.len(), |len| start + 1 + len);
            parts.push(start..read_len);
            continue;
        }

        let is_name_end = |byte: &u8| byte.is_ascii_whitespace() || b"<>".contains(byte);
        let name = rest.split(is_name_end).next().unwrap_or(rest);
        if !matches!(name, b"pre" | b"textarea" | b"script") {
            continue;
        }
        let Some(len) = memmem::find(rest, &[b"</", name].concat()) else {
            break;
        };

        read_len = start + 1 + len;
        if name == b"script" {
            let ticks = memchr_iter(b'`', &rest[..len]).map(|at| start + 1 + at);
            let ticks: Vec<_> = ticks.filter(|at| page[at - 1] != b'\\').collect();
            parts.extend(ticks.as_chunks().0.iter().map(|&[open, close]| open..close));
        } else {
            parts.push(start..read_len);
        }
    }
    parts
}

/// Returns the length of the tag that a text starts with, if it ends.
fn tag_len(text: &[u8]) -> Option<usize> {
    let mut quote = None;
    let mut brace_count = 0_usize;
    let mut at = 1;
    loop {
        if let Some(len) = opaque_len(&text[at..]) {
            at += len;
            continue;
        }

        let byte = *text.get(at)?;
        if quote == Some(byte) {
            quote = None;
        } else if quote.is_none() {
            let follows_name = || text[..at].trim_ascii_end().ends_with(b"=");
            match byte {
                b'{' => brace_count += 1,
                b'}' if brace_count > 0 => brace_count -= 1,
                b'"' | b'\'' if follows_name() => quote = Some(byte),
                b'>' if brace_count == 0 => return Some(at + 1),
                // The tag is unfinished, or is a comparison as in `{{ a<b }}`.
                b'<' | b'}' if brace_count == 0 => return Some(at),
                _ => {}
            }
        }
        at += 1;
    }
}

/// Returns the length of the comment, data or PHP that a text starts with, if it does.
fn opaque_len(text: &[u8]) -> Option<usize> {
    let marks = [["<!--", "-->"], ["<![cdata[", "]]>"], ["<?", "?>"]];
    let mut marks = marks.into_iter();
    let [_, close] = marks.find(|[open, _]| text.starts_with(open.as_bytes()))?;
    Some(memmem::find(text, close.as_bytes()).map_or(text.len(), |at| at + close.len()))
}

/// Returns the length of the script or style after the tag that a text starts with, or else 0.
fn raw_text_len(text: &[u8], tag_len: usize) -> usize {
    let (tag, rest) = text.split_at(tag_len);
    let mut names = tag[1..].split(|byte| byte.is_ascii_whitespace() || *byte == b'>');
    let close = match names.next() {
        Some(b"script") => "</script",
        Some(b"style") => "</style",
        _ => return 0,
    };
    if tag.ends_with(b"/>") {
        return 0;
    }
    memmem::find(rest, close.as_bytes()).unwrap_or(rest.len())
}
