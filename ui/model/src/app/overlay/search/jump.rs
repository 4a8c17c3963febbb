//! Finds matches from a cursor that is on a character, as `/`, `?`, `n` and `*` do.

use apex_editing::vi::lines;
use apex_replica::text::{Span, Text};
use apex_replica::word::{is_word, word_at};

use super::pattern::Pattern;
use super::vim;
use crate::progress::Cancelled;

/// How far from the cursor the matches in its line are listed.
const NEAR_COUNT: u64 = 4096;

/// Returns the matches around `q` in its line. They never overlap, wherever the cursor is.
fn near(pattern: &Pattern, text: &Text, q: u64) -> Vec<Span> {
    let line = lines::around(text, q);
    let range = Span::new(
        line.q0.max(q.saturating_sub(NEAR_COUNT)),
        line.q1.min(q + NEAR_COUNT),
    );
    pattern.all(text, range, usize::MAX)
}

/// Returns the match that covers `q`.
pub(super) fn at(pattern: &Pattern, text: &Text, q: u64) -> Option<Span> {
    near(pattern, text, q)
        .into_iter()
        .find(|span| (span.q0..span.q1).contains(&q))
}

/// Returns the nearest match that starts after or before `q`, wrapping around.
pub(super) fn beside(
    pattern: &Pattern,
    text: &Text,
    q: u64,
    is_forward: bool,
) -> Result<Option<Span>, Cancelled> {
    let or_wrapped = |found: Option<Span>| match found {
        None => pattern.wrapped(text, is_forward),
        found => Ok(found),
    };
    let line = lines::around(text, q);
    let near = near(pattern, text, q);
    if !is_forward {
        let start = line.q0.max(q.saturating_sub(NEAR_COUNT));
        return or_wrapped(match near.into_iter().rfind(|span| span.q0 < q) {
            None => pattern
                .last_before(text, start, None)?
                .filter(|span| span.q0 < q),
            found => found,
        });
    }
    // A cursor on the last character stands for a match at the end of the line.
    let from = if q + 1 >= line.q1 { line.q1 + 1 } else { q + 1 };
    let from = near
        .iter()
        .rfind(|span| span.q0 <= q)
        .map_or(from, |span| span.q1.max(from));
    let ahead = (from < text.len()).then(|| pattern.first(text, Span::new(from, text.len())));
    or_wrapped(ahead.transpose()?.flatten())
}

/// Returns the start of the word at or after `q` in its line, and a pattern for it. Without a word,
/// other characters that are not blank will do.
pub(super) fn word(text: &Text, q: u64, is_whole: bool) -> Option<(u64, String)> {
    let line = lines::around(text, q);
    let find = |from: u64, is_wanted: fn(char) -> bool| {
        let mut rest = (from..line.q1).zip(text.chars_from(from));
        rest.find_map(|(q, c)| is_wanted(c).then_some(q))
    };
    if let Some(inside) = find(q, is_word) {
        let span = word_at(text, inside);
        let word = text.slice(span);
        return Some((
            span.q0,
            if is_whole {
                format!(r"\<{word}\>")
            } else {
                word
            },
        ));
    }
    let inside = find(q, |c| !c.is_whitespace())?;
    let before = text
        .chars_before(inside)
        .take_while(|c| !c.is_whitespace() && !is_word(*c));
    let span = Span::new(
        inside - before.count() as u64,
        find(inside, char::is_whitespace).unwrap_or(line.q1),
    );
    Some((span.q0, vim::escape(&text.slice(span))))
}
