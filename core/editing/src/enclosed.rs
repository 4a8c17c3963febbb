//! The text that a double click selects.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::text::{Span, Text};
use apex_replica::word::word_at;

/// Most characters of a tag of HTML or XML that is looked at.
const TAG_COUNT_MAX: usize = 4096;

/// Returns what a double click selects: what is in an element of HTML or XML, between brackets, a
/// line, between quotes, or a word.
#[must_use]
pub fn double_click(text: &Text, q: u64) -> Span {
    const PAIRS: [(char, char); 9] = [
        ('{', '}'),
        ('[', ']'),
        ('(', ')'),
        ('<', '>'),
        ('«', '»'),
        ('\n', '\n'),
        ('\'', '\''),
        ('"', '"'),
        ('`', '`'),
    ];
    if let Some(inside) = element(text, q) {
        return inside;
    }
    let line = text.line_content(q);
    let (before, after) = (text.chars_before(q).next(), text.char_at(q));
    for (open, close) in PAIRS {
        if open == '\n' && (q == line.q0 || q == line.q1) {
            // A line includes its ending.
            return Span::new(line.q0, text.line_start(text.line_of(q) + 1));
        }
        if before == Some(open)
            && let Some(distance) = matching(text.chars_from(q), open, close)
        {
            return Span::new(q, q + distance);
        }
        if after == Some(close)
            && let Some(distance) = matching(text.chars_before(q), close, open)
        {
            return Span::new(q - distance, q);
        }
    }
    word_at(text, q)
}

/// Returns how many characters lie before the one that matches `open`.
fn matching(chars: impl Iterator<Item = char>, open: char, close: char) -> Option<u64> {
    let mut depth = 1_u32;
    for (distance, c) in (0..).zip(chars) {
        if c == close {
            depth -= 1;
            if depth == 0 {
                return Some(distance);
            }
        } else if c == open {
            depth += 1;
        }
    }
    None
}

/// Returns what is in an element, just behind its first tag or just before its last one.
fn element(text: &Text, q: u64) -> Option<Span> {
    if text.chars_before(q).next() == Some('>') {
        let inside = text.chars_before(q).skip(1).take_while(|c| *c != '<');
        let tag: Vec<char> = inside.take(TAG_COUNT_MAX).collect();
        let tag: String = tag.into_iter().rev().collect();
        if depth_of(&tag) == 1 {
            return last_tag(text, q).map(|end| Span::new(q, end));
        }
    }
    let is_at_end = text.chars_from(q).take(2).eq("</".chars());
    let start = is_at_end.then(|| first_tag(text, q)).flatten()?;
    Some(Span::new(start, q))
}

/// Returns where the tag begins that ends the element in which `q` is.
fn last_tag(text: &Text, q: u64) -> Option<u64> {
    let mut depth = 1;
    let mut tag: Option<(u64, String)> = None;
    for (at, c) in (q..).zip(text.chars_from(q)) {
        match (&mut tag, c) {
            (_, '<') => tag = Some((at, String::new())),
            (Some((start, inside)), '>') => {
                depth += depth_of(inside);
                if depth == 0 {
                    return Some(*start);
                }
                tag = None;
            }
            (Some((_, inside)), c) => inside.push(c),
            (None, _) => {}
        }
    }
    None
}

/// Returns where the tag ends that begins the element in which `q` is.
fn first_tag(text: &Text, q: u64) -> Option<u64> {
    let mut depth = -1;
    let mut tag: Option<(u64, Vec<char>)> = None;
    for (before, c) in (0..q).zip(text.chars_before(q)) {
        match (&mut tag, c) {
            (_, '>') => tag = Some((q - before, Vec::new())),
            (Some((end, inside)), '<') => {
                depth += depth_of(&inside.iter().rev().collect::<String>());
                if depth == 0 {
                    return Some(*end);
                }
                tag = None;
            }
            (Some((_, inside)), c) => inside.push(c),
            (None, _) => {}
        }
    }
    None
}

/// Returns by how much a tag, without its angles, changes the depth of elements.
pub(super) fn depth_of(tag: &str) -> i32 {
    /// Elements of HTML that have no last tag.
    const EMPTY: [&str; 8] = ["area", "br", "hr", "img", "input", "link", "meta", "source"];
    let name = tag.split(|c: char| !c.is_alphanumeric()).next();
    let name = name.unwrap_or_default().to_ascii_lowercase();
    if tag.starts_with('/') {
        -1
    } else {
        i32::from(!name.is_empty() && !tag.ends_with('/') && !EMPTY.contains(&name.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_double_click_selects_as_acme_does() {
        let check = |source: &str, expect: &str| {
            let q = source.chars().position(|c| c == '|').unwrap() as u64;
            let text = Text::from(source.replace('|', "").as_str());
            assert_eq!(text.slice(double_click(&text, q)), expect, "{source:?}");
        };
        check("one tw|o three", "two");
        check("f(|a, (b), c)", "a, (b), c");
        check("f(a, (b), c|)", "a, (b), c");
        check("|first\nsecond\n", "first\n");
        check("first\n|second", "second");
        check("first|\nsecond\n", "first\n");
        check("a\n|\nb", "\n");
        check("say \"|hello there\"", "hello there");
        check("a {| b", "");
        check("x = |'y z'", "");
        check("漢|字 x", "漢字");
        check("|", "");
        check(
            "<p>|one <b>two</b><br> three</p>",
            "one <b>two</b><br> three",
        );
        check(
            "<p>one <b>two</b><br> three|</p>",
            "one <b>two</b><br> three",
        );
        check("<a href='x'>|<a/>y</a>", "<a/>y");
        check("a <b|> c", "b");
        check("x->|y z", "y");
    }
}
