//! Finds the changes in a snapshot that this replica never saw, by comparing the texts.

use alloc::vec::Vec;

use super::bridge::Move;
use crate::text::edit::Mapping;
use crate::text::{Span, Text, diff};

/// Each gap is a move, which every anchor follows.
const HUNK_COUNT_MAX: usize = 1024;

/// Text that the snapshot has too.
#[derive(Clone, Copy)]
struct Kept {
    /// Its place after the moves so far.
    at: Span,
    /// Its start in the snapshot.
    to: u64,
}

/// Extends `moves`, which start at `before`, so that they lead to `after`. The gaps include the
/// text of the moves, because `after` may have that text after all.
pub(super) fn complete(mut moves: Vec<Move>, before: &Text, after: &Text) -> Vec<Move> {
    let hunks = diff::hunks(before, after, HUNK_COUNT_MAX);
    if hunks.is_empty() {
        return Vec::new();
    }
    // The first and the last run may be empty, so that every gap lies between two runs.
    let mut runs = Vec::new();
    let mut last = Kept {
        at: Span::new(0, before.len()),
        to: 0,
    };
    for hunk in hunks {
        runs.push(last.until(hunk.old.q0));
        last.at.q0 = hunk.old.q1;
        last.to = hunk.new.q1;
    }
    runs.push(last);
    for step in &moves {
        runs = without(&runs, &replacements(step));
    }
    // A match between two changes is a guess, which may place a cursor but not a waiting edit. This
    // gap moves nothing, and marks those positions as lost.
    if let [first, _, .., last] = runs[..] {
        let at = Span::new(first.at.q1, last.at.q0);
        let count = at.len();
        moves.push(Move::Gap { at, count });
    }
    // Backwards, so that no gap shifts the next.
    moves.extend(runs.windows(2).rev().map(|pair| Move::Gap {
        at: Span::new(pair[0].at.q1, pair[1].at.q0),
        count: pair[1].to - pair[0].to - pair[0].at.len(),
    }));
    moves
}

/// Returns the spans that a move replaces, each with the span of its replacement.
fn replacements(step: &Move) -> Vec<(Span, Span)> {
    let (Move::Apply { splices, .. } | Move::Retract { splices, .. }) = step else {
        return Vec::new();
    };
    let mapping = Mapping::new(splices);
    let replacement = |index: usize| match step {
        Move::Retract { .. } => (mapping.inserted(index), splices[index].at),
        _ => (splices[index].at, mapping.inserted(index)),
    };
    (0..splices.len()).map(replacement).collect()
}

/// Returns the parts of the runs that are not replaced, at their new places.
fn without(runs: &[Kept], replacements: &[(Span, Span)]) -> Vec<Kept> {
    let mut parts = Vec::with_capacity(runs.len() + replacements.len());
    let mut keep = |stretch: Span, new_start: u64| {
        let first = runs.partition_point(|run| run.at.q1 < stretch.q0);
        for run in runs[first..]
            .iter()
            .take_while(|run| run.at.q0 <= stretch.q1)
        {
            let part = Span::new(run.at.q0.max(stretch.q0), run.at.q1.min(stretch.q1));
            let start = new_start + (part.q0 - stretch.q0);
            parts.push(Kept {
                at: Span::new(start, start + part.len()),
                to: run.to + (part.q0 - run.at.q0),
            });
        }
    };
    let mut start = 0;
    let mut new_start = 0;
    for (old, new) in replacements {
        keep(Span::new(start, old.q0), new_start);
        start = old.q1;
        new_start = new.q1;
    }
    keep(Span::new(start, u64::MAX), new_start);
    // Gaps that touch are one gap.
    let last = parts.len().saturating_sub(1);
    let is_needed =
        |(index, part): &(usize, Kept)| [0, last].contains(index) || !part.at.is_empty();
    parts
        .into_iter()
        .enumerate()
        .filter(is_needed)
        .map(|(_, part)| part)
        .collect()
}

impl Kept {
    const fn until(mut self, end: u64) -> Self {
        self.at.q1 = end;
        self
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::text::edit::Splice;

    #[test]
    fn the_text_between_unseen_changes_and_retracted_typing_is_followed() {
        let typed = Move::Retract {
            splices: Splice::new(Span::at(6), "xy").into(),
            is_own: true,
        };
        for (after, count) in [("AA\nb\nc xy\nd\n\n", 2), ("AA\nb\nc \nd\n\n", 0)] {
            let moves = complete(
                vec![typed.clone()],
                &"a\nb\nc xy\nd\ne\n".into(),
                &after.into(),
            );
            let gaps = moves.iter().filter_map(|step| match step {
                Move::Gap { at, count } => Some((at.q0, at.q1, *count)),
                _ => None,
            });
            assert_eq!(
                Vec::from_iter(gaps),
                [(0, 10, 10), (9, 10, 0), (6, 6, count), (0, 1, 2)]
            );
        }
    }
}
