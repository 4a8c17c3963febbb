//! The text between a pair of brackets.

use apex_replica::text::Span;

use super::scope::Scope;
use crate::vi::brackets::{Pair, Search};
use crate::vi::region::Reach;

/// Selects the pair around the cursor, or else the next one. In Visual mode, the selection grows.
pub(super) fn select(scope: &mut Scope<'_>, pair: Pair) -> Option<()> {
    let (text, old) = (&scope.cx.text, scope.extent.ends.span());
    let close_of = |open| Search::closing(pair).find(text, open);
    let mut open = opening(scope, pair)?;
    if scope.request.is_around {
        scope.set(open, close_of(open)?, Reach::Inclusive);
        return Some(());
    }
    let (mut inner, mut ends_line) = inside(scope, open, close_of(open)?);
    let mut outside = scope.walk(old.q0);
    while scope.is_visual() && old.q0 <= inner.q0 && inner.q1 <= old.q1 && inner.q0 != inner.q1 {
        outside.previous_character();
        open = Search::opening(pair).find(text, outside.q)?;
        outside.q = outside.q.min(open + 1);
        (inner, ends_line) = inside(scope, open, close_of(open)?);
    }
    let mut end = scope.walk(inner.q1);
    if scope.is_visual() {
        if ends_line && !end.is_line_end() {
            end.forward();
        }
        scope.set(inner.q0, end.q, Reach::Inclusive);
    } else if ends_line {
        end.next_character();
        scope.set(inner.q0, end.q, Reach::Exclusive);
    } else if inner.q0 <= inner.q1 {
        scope.set(inner.q0, inner.q1, Reach::Inclusive);
    } else {
        scope.set(inner.q0, inner.q0, Reach::Exclusive);
    }
    Some(())
}

fn opening(scope: &Scope<'_>, pair: Pair) -> Option<u64> {
    let (text, ends) = (&scope.cx.text, scope.extent.ends);
    let mut walk = scope.walk(ends.span().q0);
    if ends.is_empty() {
        // The indentation before a brace belongs to its block.
        while pair[0] == '{' && walk.is_in_indent() && walk.forward().is_some() {}
        if walk.character() == Some(pair[0]) {
            walk.q += 1;
        }
    }
    let mut search = Search {
        skips_literals: false,
        ..Search::opening(pair)
    };
    search.is_forward = search.find(text, walk.q).is_none();
    (0..scope.request.count).try_fold(walk.q, |from, _| search.find(text, from))
}

/// Returns the first and last characters between two brackets, and whether the closing one starts
/// its line's text. The line ending after the opening bracket is left out.
fn inside(scope: &Scope<'_>, open: u64, close: u64) -> (Span, bool) {
    let (mut first, mut last) = (scope.walk(open), scope.walk(close));
    first.next_character();
    let mut ends_line = last.is_line_start();
    last.previous_character();
    while last.is_in_indent() {
        ends_line = true;
        let was_at_start = last.is_line_start();
        if last.previous_character().is_none() || was_at_start {
            break;
        }
    }
    (Span::new(first.q, last.q), ends_line)
}
