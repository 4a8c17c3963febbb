//! The difference between two texts, as an edit that leaves equal text alone. Positions
//! follow such an edit wherever their text survives.
//!
//! Lines are compared first, and then the words of the lines that differ. The cost is bounded by
//! counting work, not time, so the same texts always give the same edit.

mod blank_lines;
pub mod cautious;
mod matcher;
#[cfg(test)]
mod tests;
pub mod three_way;

use alloc::vec::Vec;
use core::ops::Range;

use self::matcher::{Matcher, Pair, Unit};
use super::edit::{self, Splice};
use super::{Span, Text, count};
use crate::limits;

/// The most bytes of differing lines that are compared word by word.
const REFINED_LEN_MAX: usize = 8 << 20;
/// The positions of this many splices take half of a step, which leaves room for their text.
const SPLICE_COUNT_MAX: usize = limits::STEP_LEN_MAX / edit::weight("") / 2;

/// A stretch in which two texts differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Hunk {
    pub(crate) old: Span,
    pub(crate) new: Span,
}

/// The byte ranges of whole lines in which two texts differ.
#[derive(Clone, Debug, Default)]
pub struct ChangedLines {
    /// The lines that were removed.
    pub old: Range<usize>,
    /// The lines in their place.
    pub new: Range<usize>,
}

/// Returns the lines that differ, without comparing their words.
#[must_use]
pub fn changed_lines(old: &str, new: &str) -> Vec<ChangedLines> {
    changed_lines_while(old, new, &|_| true)
}

/// Like [`changed_lines`], but tells `goes_on` how many bytes of `old` are done. Once that returns
/// false, the rest is compared roughly: its changes may include equal lines.
#[must_use]
pub fn changed_lines_while(
    old: &str,
    new: &str,
    goes_on: &dyn Fn(usize) -> bool,
) -> Vec<ChangedLines> {
    let mut changes = Vec::new();
    let mut at = ChangedLines::default();
    for lines in Matcher::new(Unit::Line).align_while(Pair { old, new }, goes_on) {
        at.old = at.old.end..at.old.end + lines.old.len();
        at.new = at.new.end..at.new.end + lines.new.len();
        if lines.old != lines.new {
            changes.push(at.clone());
        }
    }
    changes
}

/// Returns the edit that turns `old` into `new`. Its splices never touch.
#[must_use]
pub fn splices(old: &Text, new: &Text) -> Vec<Splice> {
    let splice = |hunk: Hunk| Splice::new(hunk.old, new.slice(hunk.new));
    hunks(old, new, SPLICE_COUNT_MAX)
        .into_iter()
        .map(splice)
        .collect()
}

/// Returns where two texts differ. The closest hunks are joined until `count_max` are left.
pub(crate) fn hunks(old: &Text, new: &Text, count_max: usize) -> Vec<Hunk> {
    hunks_by(&mut blank_lines::align, old, new, count_max)
}

/// Cuts two texts into runs of lines that differ and runs that are equal, in turn.
type Align<'f> = &'f mut dyn for<'a> FnMut(Pair<'a>) -> Vec<Pair<'a>>;

fn hunks_by(align: Align<'_>, old: &Text, new: &Text, count_max: usize) -> Vec<Hunk> {
    let Some((from, to)) = edit::differing(old, new) else {
        return Vec::new();
    };
    let start = old.line_start(old.line_of(from.q0));
    let rest_of_line = old.line_start(old.line_of(from.q1) + 1) - from.q1;
    let old_lines = old.slice(Span::new(start, from.q1 + rest_of_line));
    let new_lines = new.slice(Span::new(start, to.q1 + rest_of_line));
    let mut hunks = Hunks::at(start);
    let texts = Pair {
        old: &old_lines,
        new: &new_lines,
    };
    hunks.compare(align(texts));
    let mut hunks = hunks.found;
    attach_new_lines(&mut hunks, old, new);
    join_closest(&mut hunks, count_max);
    hunks
}

/// Collects hunks while it passes through both texts.
struct Hunks {
    found: Vec<Hunk>,
    old: u64,
    new: u64,
}

impl Hunks {
    const fn at(start: u64) -> Self {
        Self {
            found: Vec::new(),
            old: start,
            new: start,
        }
    }

    fn compare(&mut self, parts: Vec<Pair<'_>>) {
        let mut word_matcher = Matcher::new(Unit::Word);
        let mut room = REFINED_LEN_MAX;
        for lines in parts {
            let len = lines.old.len() + lines.new.len();
            if lines.old == lines.new || lines.is_one_sided() || len > room {
                self.pass(lines);
                continue;
            }
            room -= len;
            for words in word_matcher.align(lines) {
                self.pass(words);
            }
        }
    }

    /// Passes corresponding parts. If they differ, they are a hunk without their common ends.
    fn pass(&mut self, Pair { old, new }: Pair<'_>) {
        let old_count = count(old);
        let new_count = count(new);
        if old != new {
            let is_same = |(a, b): &(char, char)| a == b;
            let head = old.chars().zip(new.chars()).take_while(is_same).count() as u64;
            let tail = old.chars().rev().zip(new.chars().rev()).take_while(is_same);
            let tail = (tail.count() as u64).min(old_count.min(new_count) - head);
            self.found.push(Hunk {
                old: Span::new(self.old + head, self.old + old_count - tail),
                new: Span::new(self.new + head, self.new + new_count - tail),
            });
        }
        self.old += old_count;
        self.new += new_count;
    }
}

/// Inserts whole lines at the end of the line above them. A cursor stays before text that is
/// inserted at it, so one at the start of the line below would otherwise leave its line.
fn attach_new_lines(hunks: &mut [Hunk], old: &Text, new: &Text) {
    let ending_before = |text: &Text, q| {
        let mut before = text.chars_before(q);
        match (before.next(), before.next()) {
            (Some('\n'), Some('\r')) => 2,
            (Some('\n'), _) => 1,
            _ => 0,
        }
    };
    let mut free_from = 0;
    for hunk in hunks {
        if hunk.old.is_empty() {
            let by = ending_before(old, hunk.old.q0);
            if by == ending_before(new, hunk.new.q1) && hunk.old.q0 >= free_from + by {
                hunk.old = Span::at(hunk.old.q0 - by);
                hunk.new = Span::new(hunk.new.q0 - by, hunk.new.q1 - by);
            }
        }
        free_from = hunk.old.q1 + 1;
    }
}

fn join_closest(hunks: &mut Vec<Hunk>, count_max: usize) {
    let mut distance = 1;
    while hunks.len() > count_max {
        hunks.dedup_by(|next, last| {
            let is_close = next.old.q0 - last.old.q1 <= distance;
            if is_close {
                last.old.q1 = next.old.q1;
                last.new.q1 = next.new.q1;
            }
            is_close
        });
        distance *= 2;
    }
}
