//! Completions from the words of open buffers.

use std::collections::BTreeMap;

use apex_replica::ids::BufferId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text};
use apex_replica::word::{self, is_word};
use memchr::memmem;

/// How far from its cursor each buffer is searched, in code points.
const REACH_LEN: u64 = 128 << 10;
/// The most bytes that are searched in all.
const SEARCHED_LEN_MAX: usize = 1 << 20;
const WORD_LEN_MAX: usize = 100;
const WORD_COUNT_MAX: usize = 1000;
/// The most combining marks that are skipped to find out whether a match is inside a word.
const MARK_COUNT_MAX: usize = 4;

/// Returns the start of the word that ends at a position, unless it is too long to complete.
pub(super) fn start(text: &Text, end: u64) -> Option<u64> {
    let len = word::count_back(text.chars_before(end).take(WORD_LEN_MAX));
    (len < WORD_LEN_MAX as u64).then_some(end - len)
}

/// The result of the last search, which also answers for longer prefixes of the same word.
#[derive(Debug, Default)]
pub(super) struct Words {
    /// The start and the prefix of that word, unless the result is incomplete.
    searched: Option<(u64, String)>,
    found: Vec<String>,
}

impl Words {
    /// Returns the words that continue `prefix`, which is being typed at `start`, nearest first.
    pub(super) fn continuing(
        &mut self,
        state: &State,
        current: BufferId,
        start: u64,
        prefix: &str,
    ) -> Vec<String> {
        let searched = self.searched.as_ref();
        if !searched.is_some_and(|(at, old)| *at == start && prefix.starts_with(old)) {
            self.found = find(state, current, start, prefix);
            self.searched = (self.found.len() < WORD_COUNT_MAX).then(|| (start, prefix.into()));
        }
        let continues = |word: &&String| word.len() > prefix.len() && word.starts_with(prefix);
        self.found.iter().filter(continues).cloned().collect()
    }
}

fn find(state: &State, current: BufferId, start: u64, prefix: &str) -> Vec<String> {
    let others = state.buffers().filter(|(id, buffer)| {
        *id != current && buffer.kind() == BufferKind::File && !state.is_confidential(*id)
    });
    let others = others.map(|(_, buffer)| {
        (
            buffer,
            buffer.views().next().map_or(0, |(_, view)| view.dot.q0),
        )
    });
    let buffers = state
        .buffer(current)
        .map(|buffer| (buffer, start))
        .into_iter()
        .chain(others);
    let mut distances = BTreeMap::new();
    let mut searched = 0;
    for (order, (buffer, cursor)) in buffers.enumerate() {
        let text = buffer.text();
        let span =
            Span::new(cursor.saturating_sub(REACH_LEN), cursor + REACH_LEN).clamped(text.len());
        let mut part = text.slice(Span::new(span.q0, cursor));
        let middle = part.len();
        part += &text.slice(Span::new(cursor, span.q1));
        for at in memmem::find_iter(part.as_bytes(), prefix) {
            let before = part[..at].chars().rev().take(MARK_COUNT_MAX + 1);
            if word::count_back(before) > 0 || (order, at) == (0, middle) {
                continue;
            }
            let word = part[at..].split(|c| !is_word(c)).next().unwrap_or_default();
            let is_cut =
                at == 0 && span.q0 > 0 || at + word.len() == part.len() && span.q1 < text.len();
            if !is_cut && (prefix.len() + 1..WORD_LEN_MAX).contains(&word.len()) {
                let distance = (order, at.abs_diff(middle));
                let least = distances.entry(word.to_owned()).or_insert(distance);
                *least = distance.min(*least);
            }
        }
        searched += part.len();
        if searched >= SEARCHED_LEN_MAX {
            break;
        }
    }
    let mut words: Vec<_> = distances.into_iter().collect();
    words.order_by_key(|(_, distance)| *distance);
    words
        .into_iter()
        .take(WORD_COUNT_MAX)
        .map(|(word, _)| word)
        .collect()
}
