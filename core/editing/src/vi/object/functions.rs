//! Function definitions, found from keywords, brackets and indentation.

use core::iter::successors;
use core::ops::Range;

use apex_replica::text::Span;

use super::scope::Scope;
use crate::code::{Code, is_word_byte};
use crate::vi::region::Reach;

const KEYWORDS: &str = "def defp fn fun func function proc sub";
/// The words of other statements that look like `name(...) {`.
const OTHERS: &str = "case catch class else enum for foreach guard if impl lock match mod new \
    record return struct switch synchronized trait try unless using when while";
/// The starts of the lines that continue a header.
const CONTINUATIONS: [&str; 5] = ["{", "->", ":", "where", "throws"];

struct Function {
    whole: Range<usize>,
    body: Range<usize>,
}

/// Selects the function around the cursor, or its body. A count goes outwards.
pub(super) fn select(scope: &mut Scope<'_>) -> Option<()> {
    let (code, has_braces, at) = scope.code()?;
    let line = code.line_start(at)?;
    let at = at.max(line + code.margin(line).len());
    let below_attributes = |it: &usize| code.next_line(*it).filter(|_| is_attribute(&code, *it));
    let lowest = successors(Some(line), below_attributes).last();
    let function = successors(lowest, |it| above(&code, *it))
        .filter_map(|it| starting_in(&code, it, has_braces))
        .filter(|it| it.whole.contains(&at))
        .nth(usize::try_from(scope.request.count - 1).ok()?)?;
    let found = match scope.request.is_around {
        true => function.whole,
        false => function.body,
    };
    let start = found.end - code.bytes[found.clone()].trim_ascii_start().len();
    let end = start + code.bytes[start..found.end].trim_ascii_end().len();
    let starts_line = code.bytes[code.line_start(start)?..start]
        .trim_ascii()
        .is_empty();
    if start < end && starts_line && matches!(code.line(end), b"" | b";" | b",") {
        scope.set(code.position(start), code.position(end - 1), Reach::Lines);
    } else {
        scope.cover(Span::new(code.position(start), code.position(end)));
    }
    Some(())
}

fn above(code: &Code, line: usize) -> Option<usize> {
    code.line_start(line.checked_sub(1)?)
}

fn is_attribute(code: &Code, line: usize) -> bool {
    let text = code.line(line);
    (text.starts_with(b"@") || text.starts_with(b"#[")) && !text.ends_with(b"{")
}

/// Returns the function whose header starts in a line.
fn starting_in(code: &Code, line: usize, has_braces: bool) -> Option<Function> {
    let first = line + code.margin(line).len();
    let text = code.masked(first..first + code.line(line).len());
    let keyword = find_word(&text, KEYWORDS).map(|it| first + it);
    let start = match keyword.or_else(|| arrow(code, first, &text)) {
        Some(start) => start,
        None => is_declarator(&text).then_some(first)?,
    };
    let header_end = header_end(code, start)?;
    let mut function = match code.brackets.partner(header_end) {
        Some(close) => Function {
            whole: start..close + 1,
            body: header_end + 1..close,
        },
        None if has_braces || is_operand(&text) => return None,
        None => indented(code, line, keyword?..header_end)?,
    };
    // Unless it is an argument, its modifiers and attributes belong to it.
    if code.enclosing(start) < Some(line) {
        let attribute = |it: &usize| above(code, *it).filter(|it| is_attribute(code, *it));
        function.whole.start = successors(Some(line), attribute).last()?;
    }
    Some(function)
}

/// Returns whether a keyword in a line is only a name, as in Python's `with f() as func:`.
fn is_operand(line: &[u8]) -> bool {
    line.trim_ascii_end().ends_with(b":") && find_word(line, "def").is_none()
}

/// Returns the offset of the first of some words, unless it is a member or in another statement.
fn find_word(text: &[u8], words: &str) -> Option<usize> {
    let mut offset = 0;
    for word in text.split(|it| !is_word_byte(*it) && *it != b'.') {
        let is_in = |list: &str| list.split(' ').any(|it| it.as_bytes() == word);
        if is_in(words) {
            return Some(offset);
        }
        if is_in("for if match switch while") {
            return None;
        }
        offset += word.len() + 1;
    }
    None
}

/// Returns the start of the parameters before `=> {`, unless they are a pattern of `match`.
fn arrow(code: &Code, first: usize, text: &[u8]) -> Option<usize> {
    let before = text[..memchr::memmem::find(text, b"=> {")?].trim_ascii_end();
    let outer = code.enclosing(first).and_then(|it| code.head(it));
    if outer.is_some_and(|it| find_word(code.line(it), "match").is_some()) {
        return None;
    }
    let end = first + before.len();
    let name_len = before.iter().rev().take_while(|it| is_word_byte(**it));
    let parameters = code.brackets.partner(end.checked_sub(1)?);
    Some(parameters.unwrap_or(end - name_len.count()))
}

/// Returns whether a line starts like a function of C or a method of Java.
fn is_declarator(text: &[u8]) -> bool {
    memchr::memchr(b'(', text).is_some_and(|open| {
        let before = &text[..open];
        (is_word_byte(text[0]) || text[0] == b'~')
            && !before.contains(&b'=')
            && !text.windows(2).any(|it| it == b"=>")
            && before != b"pub"
            && find_word(before, OTHERS).is_none()
    })
}

/// Returns the brace or the line feed after a header. A declaration has neither.
fn header_end(code: &Code, mut at: usize) -> Option<usize> {
    let mut has_clause = false;
    loop {
        match code.bytes.get(at)? {
            _ if code.region_of(at).is_some() => {}
            b'(' | b'[' => at = code.brackets.partner(at)?,
            b'{' => match code.brackets.partner(at)? {
                // This is a type, such as `interface{}`.
                close if code.line(close + 1) == b"{" => at = close,
                _ => return Some(at),
            },
            b';' | b')' | b']' | b'}' => return None,
            b'\n' => {
                let next = code.line(at + 1);
                has_clause |= next == b"where";
                let goes_on = CONTINUATIONS
                    .iter()
                    .any(|it| next.starts_with(it.as_bytes()));
                if !has_clause && !goes_on || code.bytes[code.code_end(at)? - 1] == b':' {
                    return Some(at);
                }
            }
            _ => {}
        }
        at += 1;
    }
}

/// Returns the function whose body is the deeper lines after its header, with any `end`.
fn indented(code: &Code, line: usize, header: Range<usize>) -> Option<Function> {
    let depth = code.margin(line).len();
    let is_inside = |it: &usize| {
        code.margin(*it).len() > depth
            || code.region_around(*it).is_some_and(|it| it.spans_lines)
            || code.enclosing(*it) > Some(header.end)
            || find_word(code.line(*it), "rescue ensure") == Some(0)
    };
    let is_comment = |it: &usize| code.line(*it).starts_with(b"#");
    let last = successors(code.line_below(header.end), |it| code.line_below(*it))
        .take_while(|it| is_inside(it) || is_comment(it))
        .filter(is_inside)
        .last()?;
    let end = last + code.margin(last).len() + code.line(last).len();
    let has_colon = code.bytes[code.code_end(header.end)? - 1] == b':';
    let closer = code.line_below(last);
    let closer = closer.filter(|it| !has_colon && find_word(code.line(*it), "end") == Some(0));
    Some(Function {
        whole: header.start..closer.map_or(end, |it| it + code.margin(it).len() + "end".len()),
        body: header.end..end,
    })
}
