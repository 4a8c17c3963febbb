//! The text between two quotes in a line.

use alloc::vec::Vec;

use apex_replica::text::{Span, Text};

use super::scope::Scope;
use crate::cells;
use crate::vi::{brackets, lines};

/// Selects the string around the cursor, or else the next one in the line.
pub(super) fn select(scope: &mut Scope<'_>, quote: char) -> Option<()> {
    let (text, ends) = (&scope.cx.text, scope.extent.ends);
    let line = lines::around(text, ends.head);
    (line.q0..=line.q1).contains(&ends.anchor).then_some(())?;
    let inner = between(text, ends.head, quote)?;
    let open = inner.q0 - 1;
    let close = inner.q1;
    let whole = Span::new(open, close + 1);
    let is_selected =
        !ends.is_empty() && ends.span() == Span::new(inner.q0, lines::before(scope.cx, close));
    scope.cover(match cells::skip_blanks(text, whole.q1) {
        end if scope.request.is_around && end > whole.q1 => Span::new(open, end),
        end if scope.request.is_around => Span::new(cells::skip_blanks_back(text, open), end),
        _ if scope.request.count > 1 || is_selected => whole,
        _ => inner,
    });
    Some(())
}

/// Returns the text between the quotes around `at`, or else the next ones in its line.
#[must_use]
pub fn between(text: &Text, at: u64, quote: char) -> Option<Span> {
    let line = lines::around(text, at);
    let chars = (line.q0..line.q1).zip(text.chars_from(line.q0));
    let quotes = chars.filter(|(q, c)| *c == quote && !brackets::is_escaped(text, *q));
    let quotes: Vec<u64> = quotes.map(|(q, _)| q).collect();
    let before = quotes.partition_point(|q| *q < at);
    // Only counting from the start of the line tells whether a quote opens or closes a string.
    let index = match quotes.get(before) == Some(&at) {
        true => before - before % 2,
        false => before.saturating_sub(1),
    };
    Some(Span::new(quotes.get(index)? + 1, *quotes.get(index + 1)?))
}
