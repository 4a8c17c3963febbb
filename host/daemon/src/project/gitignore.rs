//! Rewrites a line of a `.gitignore` so that the `ignore` crate reads it as git does.
//!
//! The crate differs in three ways:
//!
//! 1. It expands braces, which git reads literally.
//! 2. It reads `***` as `*`, and git as `**`.
//! 3. In brackets, it takes a backslash literally, and rejects the line for a range such as `a-Z`.

use std::collections::BTreeSet;
use std::str::Chars;

const NAMED_CLASSES: [&str; 12] = [
    "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space",
    "upper", "xdigit",
];
const ASCII_MAX: char = '\x7f';

/// Returns `None` for an invalid pattern, which matches nothing.
pub(super) fn translate(line: &str) -> Option<String> {
    let mut glob = String::new();
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match c {
            // The final slash is no part of the pattern, so nothing is left to escape.
            '\\' if chars.as_str() == "/" => return None,
            '\\' => glob.extend([c, chars.next()?]),
            '{' | '}' => glob.extend(['\\', c]),
            '*' if chars.as_str().starts_with("**") => {}
            '[' => glob += &translate_class(&mut chars)?,
            _ => glob.push(c),
        }
    }
    Some(glob)
}

/// Reads what follows an opening bracket, and writes it in a form that needs no escapes.
fn translate_class(chars: &mut Chars<'_>) -> Option<String> {
    let is_negated = chars.as_str().starts_with(['!', '^']);
    if is_negated {
        chars.next();
    }

    let mut members = BTreeSet::new();
    // Named classes, and ranges that are too large to spell out.
    let mut groups = String::new();
    let mut range_start = None;
    loop {
        let c = chars.next()?;
        let rest = chars.as_str();
        let is_first = members.is_empty() && groups.is_empty();
        match (c, range_start.take()) {
            (']', _) if !is_first => break,
            ('-', Some(low)) if !rest.starts_with(']') => {
                let high = unescape(chars.next()?, chars)?;
                // A slash would tie the pattern to its directory.
                members.extend((low..=high.min(ASCII_MAX)).filter(|member| *member != '/'));
                if low <= high && !high.is_ascii() {
                    groups.extend([low.max(ASCII_MAX), '-', high]);
                }
            }
            ('[', _) if let Some((name, after)) = split_class_name(rest) => {
                if !NAMED_CLASSES.contains(&name) {
                    return None;
                }
                groups += &format!("[:{name}:]");
                *chars = after.chars();
            }
            _ => {
                range_start = Some(unescape(c, chars)?);
                members.extend(range_start);
            }
        }
    }

    // A bracket is literal only at the start, and a hyphen at the end. NUL, which is in no name,
    // keeps a literal `!` or `^` from the start.
    let negation = if is_negated { "!" } else { "" };
    let first = if members.remove(&']') { "]" } else { "\0" };
    let last = if members.remove(&'-') { "-" } else { "" };
    let members = String::from_iter(members);
    Some(format!("[{negation}{first}{members}{groups}{last}]"))
}

fn unescape(c: char, rest: &mut Chars<'_>) -> Option<char> {
    if c == '\\' { rest.next() } else { Some(c) }
}

/// Splits a text such as `:digit:]x` into the name and what follows the bracket.
fn split_class_name(text: &str) -> Option<(&str, &str)> {
    let (inside, after) = text.strip_prefix(':')?.split_once(']')?;
    Some((inside.strip_suffix(':')?, after))
}
