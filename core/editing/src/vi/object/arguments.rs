//! The arguments of a call, and the items of a list.

use alloc::vec::Vec;
use core::iter::successors;
use core::ops::Range;

use apex_replica::text::Span;

use super::scope::Scope;
use crate::code::{Code, is_word_byte};

/// Selects arguments from the cursor's on. Around them, one comma goes with them.
pub(super) fn select(scope: &mut Scope<'_>) -> Option<()> {
    let (code, _, at) = scope.code()?;
    let open = opener(&code, at)?;
    let items = items(&code, open + 1..code.brackets.partner(open)?);
    let first = items.iter().position(|it| at <= it.end);
    let first = first.or(items.len().checked_sub(1))?;
    let last = first.checked_add(usize::try_from(scope.request.count - 1).ok()?)?;
    let inner = items[first].start..items.get(last)?.end;
    let found = match (items[..first].last(), items.get(last + 1)) {
        _ if !scope.request.is_around => inner,
        (_, Some(next)) => inner.start..next.start,
        (Some(previous), None) => previous.end..inner.end,
        (None, None) => open + 1..code.brackets.partner(open)?,
    };
    let [start, end] = [found.start, found.end].map(|it| code.position(it));
    scope.cover(Span::new(start, end));
    Some(())
}

/// Returns the bracket that opens the list around an index, or else the next list in its line.
fn opener(code: &Code, at: usize) -> Option<usize> {
    let is_list =
        |it: &usize| matches!(code.bytes[*it], b'(' | b'[') && code.brackets.partner(*it).is_some();
    let line = code.line_start(at).unwrap_or(0);
    // A block that starts on an earlier line hides the list that it is in.
    let mut around = successors(code.enclosing(at), |it| code.enclosing(*it))
        .take_while(|it| code.bytes[*it] != b'{' || *it >= line);
    let mut ahead = (at..code.bytes.len()).take_while(|it| code.bytes[*it] != b'\n');
    around.find(is_list).or_else(|| ahead.find(is_list))
}

/// Returns the items between the commas of a list, without the blanks and comments around them.
fn items(code: &Code, list: Range<usize>) -> Vec<Range<usize>> {
    let mut items = Vec::new();
    let mut start = list.start;
    let mut at = start;
    while at <= list.end {
        if at == list.end || code.bytes[at] == b',' && code.region_of(at).is_none() {
            let first = at - code.masked(start..at).trim_ascii_start().len();
            items.extend(code.code_end(at).map(|end| first..end));
            start = at + 1;
        }
        let closer = code.brackets.partner(at).filter(|it| *it > at);
        let end = closer.or_else(|| end_of_types(&code.bytes[..list.end], at));
        at = end.unwrap_or(at) + 1;
    }
    items.retain(|it| !it.is_empty());
    items
}

/// Returns the `>` of type arguments such as `<K, V>`, if they start at an index.
fn end_of_types(bytes: &[u8], start: usize) -> Option<usize> {
    (bytes.get(start) == Some(&b'<') && bytes[start - 1] != b' ').then_some(())?;
    let mut depth = 0;
    for (at, byte) in bytes.iter().enumerate().skip(start) {
        match byte {
            b'<' => depth += 1,
            b'>' if depth > 1 => depth -= 1,
            // In `a<b, c>d`, an operand follows.
            b'>' => return (!bytes.get(at + 1).is_some_and(|it| is_word_byte(*it))).then_some(at),
            b'"' | b'\n' => return None,
            _ => {}
        }
    }
    None
}
