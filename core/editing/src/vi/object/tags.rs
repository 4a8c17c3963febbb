//! The elements of HTML and XML.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::text::Span;

use super::scope::Scope;
use crate::vi::lines;

/// How many characters before the cursor an element can start.
const LOOKBACK_COUNT_MAX: u64 = 1 << 20;

struct Tag {
    span: Span,
    name: String,
    is_closing: bool,
}

/// Selects the element around the cursor. In Visual mode, the selection grows.
pub(super) fn select(scope: &mut Scope<'_>) -> Option<()> {
    let (text, ends) = (&scope.cx.text, scope.extent.ends);
    let mut old = Span::new(
        ends.span().q0,
        lines::after_character(scope.cx, ends.span().q1),
    );
    if ends.is_empty() && scope.walk(old.q0).is_in_indent() {
        let start = lines::indent_end(text, lines::number(text, old.q0));
        old = Span::new(start, start + 1);
    }
    let from = old.q0.saturating_sub(LOOKBACK_COUNT_MAX);
    let (mut chars, mut open) = ((from..).zip(text.chars_from(from)), Vec::<Tag>::new());
    let (mut count, mut found) = (scope.request.count, old);
    while count > 0 {
        let tag = next_tag(&mut chars)?;
        if !tag.is_closing {
            open.push(tag);
        } else if let Some(index) = open.iter().rposition(|it| it.name == tag.name) {
            // Elements such as `<br>` are never closed.
            let start = open.drain(index..).next()?.span;
            let whole = Span::new(start.q0, tag.span.q1);
            let inner = Span::new(start.q1, tag.span.q0);
            let is_around = scope.request.is_around || !ends.is_empty() && inner == old;
            let is_new = ends.is_empty() || whole != old;
            if whole.q0 <= old.q0 && old.q1 <= whole.q1 && is_new {
                count -= 1;
                found = if is_around { whole } else { inner };
            }
        }
    }
    scope.cover(found);
    Some(())
}

/// Returns the next opening or closing tag. Comments and empty-element tags are passed over.
fn next_tag(chars: &mut impl Iterator<Item = (u64, char)>) -> Option<Tag> {
    let (mut start, mut inside, mut braces) = (None, String::new(), 0_u32);
    loop {
        match (chars.next()?, start) {
            ((q, '<'), _) => (start, inside, braces) = (Some(q), String::new(), 0),
            // In JSX, an attribute can contain `=>`.
            ((q, '>'), Some(q0)) if braces == 0 => {
                let rest = inside.strip_prefix('/');
                let name = rest.unwrap_or(&inside).split(char::is_whitespace).next()?;
                if name.starts_with(char::is_alphabetic) && !inside.ends_with('/') {
                    return Some(Tag {
                        span: Span::new(q0, q + 1),
                        name: name.to_lowercase(),
                        is_closing: rest.is_some(),
                    });
                }
                start = None;
            }
            ((_, c), Some(_)) => {
                braces = (braces + u32::from(c == '{')).saturating_sub(u32::from(c == '}'));
                inside.push(c);
            }
            (_, None) => {}
        }
    }
}
