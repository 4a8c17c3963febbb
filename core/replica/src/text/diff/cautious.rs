//! A difference that edits can be merged over.
//!
//! A diff also matches what two texts share by chance, such as the spaces of a rewritten sentence.
//! That is good enough for a cursor, but an edit that is placed by such a match lands in other
//! text. Here those matches count as changed, so the edit conflicts instead.

use alloc::vec;
use alloc::vec::Vec;

use super::matcher::{Matcher, Pair, Unit, is_in_word};
use super::{Hunk, Hunks, SPLICE_COUNT_MAX, hunks_by};
use crate::text::edit::{self, Splice};
use crate::text::{Span, Text};

/// The most code points of a hunk that is compared again.
const REFINED_COUNT_MAX: u64 = 2048;
/// The most spaces and punctuation marks that are taken for a chance match.
const CHANCE_COUNT_MAX: u64 = 32;
/// The fewest characters of a word that are recognized between two changes.
const RECOGNIZED_COUNT_MIN: u64 = 3;
/// The code points on each side of the changes in which a unique line must not occur again.
const CONTEXT_COUNT: u64 = 4096;

/// Returns an edit that turns `old` into `new`.
pub fn splices(old: &Text, new: &Text) -> Vec<Splice> {
    let mut found = certain_hunks(old, new);
    // One line of several may resemble its neighbour, so a part of a word proves nothing.
    for index in 0..found.len() {
        let floor = found[..index].last().map_or(0, |it| it.old.q1 + 1);
        let ceiling = found.get(index + 1).map_or(old.len(), |it| it.old.q0 - 1);
        let hunk = &mut found[index];
        if old.line_of(hunk.old.q0) < old.line_of(hunk.old.q1) {
            hunk.widen_to_words(old, Span::new(floor, ceiling));
        }
    }
    let splice = |hunk: Hunk| Splice::new(hunk.old, new.slice(hunk.new));
    found.into_iter().map(splice).collect()
}

/// Returns where two texts differ, character by character.
pub(crate) fn finest(old: &Text, new: &Text) -> Vec<Hunk> {
    // Matching lines first is faster, but can miss the shortest way by a few characters.
    let whole = edit::differing(old, new).map(|(old, new)| Hunk { old, new });
    let found = match whole {
        Some(hunk) if hunk.size() <= REFINED_COUNT_MAX => vec![hunk],
        _ => certain_hunks(old, new),
    };
    let fine = found
        .into_iter()
        .flat_map(|hunk| hunk.refine(Unit::Character, old, new));
    fine.collect()
}

fn certain_hunks(old: &Text, new: &Text) -> Vec<Hunk> {
    // A blank line that was matched with the wrong one hides the words on both sides of it.
    let coarse = join_chance_matches(anchored_hunks(old, new), old).into_iter();
    let words = coarse.flat_map(|hunk| hunk.refine(Unit::Word, old, new));
    let fine = words.flat_map(|hunk| {
        let parts = hunk.refine(Unit::Character, old, new);
        let has_only_grown = parts.iter().all(|part| part.old.is_empty());
        let is_recognized = |pair: &[Hunk]| pair[1].old.q0 - pair[0].old.q1 >= RECOGNIZED_COUNT_MIN;
        if has_only_grown && parts.windows(2).all(is_recognized) {
            parts
        } else {
            vec![hunk]
        }
    });
    join_chance_matches(fine.collect(), old)
}

/// Matches unique lines first. The shortest edit may give them up for a longer run of repeated
/// lines, and so take one block for a similar one.
fn anchored_hunks(old: &Text, new: &Text) -> Vec<Hunk> {
    let Some((at, _)) = edit::differing(old, new) else {
        return Vec::new();
    };
    let before = old.slice(Span::new(at.q0.saturating_sub(CONTEXT_COUNT), at.q0));
    let after = old.slice(Span::new(at.q1, at.q1 + CONTEXT_COUNT));
    let mut matcher = Matcher::patient(before + &after);
    hunks_by(
        &mut |lines| matcher.align(lines),
        old,
        new,
        SPLICE_COUNT_MAX,
    )
}

/// Joins the hunks that have only a chance match between them, unless both only insert.
fn join_chance_matches(mut hunks: Vec<Hunk>, old: &Text) -> Vec<Hunk> {
    hunks.dedup_by(|next, last| {
        let between = Span::new(last.old.q1, next.old.q0);
        let is_chance = !(last.old.is_empty() && next.old.is_empty())
            && between.len() <= CHANCE_COUNT_MAX
            && is_featureless(&old.slice(between));
        if is_chance {
            last.old.q1 = next.old.q1;
            last.new.q1 = next.new.q1;
        }
        is_chance
    });
    hunks
}

/// Returns whether a text has no letter or digit, and no whole line that is not blank.
fn is_featureless(text: &str) -> bool {
    let mut whole_lines = text
        .split_inclusive('\n')
        .skip(1)
        .filter(|it| it.ends_with('\n'));
    !text.contains(char::is_alphanumeric) && whole_lines.all(|it| it.trim().is_empty())
}

impl Hunk {
    const fn size(self) -> u64 {
        self.old.len() + self.new.len()
    }

    fn refine(self, unit: Unit, old: &Text, new: &Text) -> Vec<Self> {
        if self.size() > REFINED_COUNT_MAX {
            return vec![self];
        }
        let mut hunks = Hunks::at(self.old.q0);
        hunks.new = self.new.q0;
        let texts = Pair {
            old: &old.slice(self.old),
            new: &new.slice(self.new),
        };
        for part in Matcher::new(unit).align(texts) {
            hunks.pass(part);
        }
        hunks.found
    }

    /// Includes the words that it cuts, as far as they lie within `limits`.
    fn widen_to_words(&mut self, old: &Text, limits: Span) {
        let before = |q| old.chars_before(q).take_while(|c| is_in_word(*c)).count() as u64;
        let after = |q| old.chars_from(q).take_while(|c| is_in_word(*c)).count() as u64;
        if after(self.old.q0) > 0 {
            let count = before(self.old.q0).min(self.old.q0.saturating_sub(limits.q0));
            self.old.q0 -= count;
            self.new.q0 -= count;
        }
        if before(self.old.q1) > 0 {
            let count = after(self.old.q1).min(limits.q1.saturating_sub(self.old.q1));
            self.old.q1 += count;
            self.new.q1 += count;
        }
    }
}
