//! Steps by sentences.
//!
//! A sentence ends at `.`, `!` or `?`, with any closing brackets and quotes, before a blank or the
//! end of a line. Empty lines also separate sentences, and the first of them counts as one.

use super::walk::Walk;
use crate::cells::is_blank;

/// Returns whether the walk is on a space, a tab or the end of a line.
pub(super) fn is_space(walk: &Walk<'_>) -> bool {
    walk.character().is_none_or(is_blank)
}

pub(super) fn is_start(walk: &mut Walk<'_>) -> bool {
    let here = walk.q;
    let is_start = if walk.is_empty_line() {
        walk.back().is_none() || !walk.is_empty_line()
    } else {
        walk.is_text_start() || !is_space(walk) && follows_end(walk)
    };
    walk.q = here;
    is_start
}

fn follows_end(walk: &mut Walk<'_>) -> bool {
    let mut has_gap = false;
    loop {
        if walk.back().is_none() || walk.is_empty_line() {
            return walk.is_empty_line();
        }
        if !is_space(walk) {
            break;
        }
        has_gap = true;
    }
    while has_gap
        && matches!(walk.character(), Some(')' | ']' | '"' | '\''))
        && walk.left().is_some()
    {}
    has_gap && matches!(walk.character(), Some('.' | '!' | '?'))
}

/// Goes to the start of the next sentence, or else to the end of the text.
pub(super) fn next(walk: &mut Walk<'_>) -> Option<()> {
    walk.forward().or(walk.is_empty_line().then_some(()))?;
    while !is_start(walk) && walk.forward().is_some() {}
    Some(())
}

/// Like [`next`], but a cursor after a line's last character is at the end of a sentence.
pub(super) fn after_cursor(walk: &mut Walk<'_>) -> Option<()> {
    if walk.character().is_some() || walk.is_empty_line() {
        return next(walk);
    }
    walk.forward()?;
    while walk.character().is_none() && walk.forward().is_some() {}
    Some(())
}

/// Goes to the previous position that starts a sentence.
pub(super) fn previous(walk: &mut Walk<'_>) -> Option<()> {
    walk.back()?;
    while !is_start(walk) && walk.back().is_some() {}
    Some(())
}
