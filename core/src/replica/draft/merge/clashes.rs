//! Finds the hunks that overlap no change, but that would make text which nobody wrote.
//!
//! A hunk clashes with the other side if:
//!
//! 1. both alter one word, or together they would join two words or two lines;
//! 2. one of them deletes, replaces or joins a line that the other alters; or
//! 3. one of them adds a line to a block that the other has indented.

use alloc::vec::Vec;

use super::side::{self, Change, Side};
use super::words;
use crate::text::Span;

/// The most lines that are searched for the block of an added line, in each direction.
const BLOCK_COUNT_MAX: usize = 256;

pub(super) struct Clashes<'a> {
    pub(super) ours: Side<'a>,
    pub(super) theirs: Side<'a>,
}

impl Clashes<'_> {
    /// Returns the indexes of our splices that clash. Some may be repeated.
    pub(super) fn find(&self) -> Vec<usize> {
        let mut found = Vec::new();
        // A long line can have many hunks.
        let mut last_answer = None;
        for ours in &self.ours.changes {
            // Any change of the lines between these two overlaps the hunk.
            let ends = [ours.lines.clone().next(), ours.lines.clone().next_back()];
            let shares_removed_line = ends.into_iter().flatten().any(|line| {
                last_answer.take_if(|(known, _)| *known != line);
                let answer = || (line, self.is_removed_and_altered(line));
                last_answer.get_or_insert_with(answer).1
            });
            if shares_removed_line
                || self.near(ours).any(|theirs| !self.fit(ours, theirs))
                || indenting_change(&self.ours, ours, &self.theirs).is_some()
            {
                found.push(ours.index);
            }
        }
        for theirs in &self.theirs.changes {
            found.extend(indenting_change(&self.theirs, theirs, &self.ours));
        }
        found
    }

    /// Returns whether our deletion, which lies within one of theirs, meant to keep the rest of
    /// its word or line.
    pub(super) fn is_partial(&self, at: Span) -> bool {
        self.ours_at(at).is_some_and(|ours| {
            let line = ours.lines.start;
            ours.words != ours.at || self.theirs.removes(line) && !self.ours.removes(line)
        })
    }

    /// Returns whether our insertion must come before theirs at the same position, or after it.
    pub(super) fn comes_first(&self, at: Span) -> Option<bool> {
        let ours = self.ours_at(at)?;
        let theirs = self.near(ours).find(|theirs| theirs.at == at)?;
        let can_lead = follows(&self.ours, ours, &self.theirs, theirs);
        (can_lead != follows(&self.theirs, theirs, &self.ours, ours)).then_some(can_lead)
    }

    /// Returns the runs of our changes that make sense only together: those in one word, and those
    /// that indent a block, with the lines that open and close it.
    pub(super) fn units(&self) -> impl Iterator<Item = &[Change]> {
        let indents = |change: &Change| {
            let mut lines = change.lines.clone();
            lines.next().is_some_and(|line| self.ours.indents(line))
        };
        self.ours.changes.chunk_by(move |left, right| {
            let mut between = left.lines.end..right.lines.start;
            let is_next = between.all(|line| side::text_of(self.ours.base, line).is_none());
            left.words.q1 > right.words.q0 || is_next && (indents(left) || indents(right))
        })
    }

    fn is_removed_and_altered(&self, line: u64) -> bool {
        !self.theirs.altering(line).is_empty()
            && (self.ours.removes(line) || self.theirs.removes(line))
    }

    fn ours_at(&self, at: Span) -> Option<&Change> {
        let changes = &self.ours.changes;
        let index = changes.partition_point(|it| it.at.q0 < at.q0);
        changes.get(index).filter(|it| it.at == at)
    }

    /// Returns their changes that touch one of ours, and the next on each side.
    fn near(&self, ours: &Change) -> impl Iterator<Item = &Change> {
        let changes = &self.theirs.changes;
        let start = changes.partition_point(|it| it.at.q1 < ours.at.q0);
        let end = changes.partition_point(|it| it.at.q0 <= ours.at.q1);
        changes[start.saturating_sub(1)..changes.len().min(end + 1)].iter()
    }

    fn fit(&self, ours: &Change, theirs: &Change) -> bool {
        follows(&self.ours, ours, &self.theirs, theirs)
            || follows(&self.theirs, theirs, &self.ours, ours)
    }
}

/// Returns whether `right` can come after `left` without sharing a word or joining two lines.
fn follows(left_side: &Side<'_>, left: &Change, right_side: &Side<'_>, right: &Change) -> bool {
    if left.words.q1 > right.words.q0 {
        return false;
    }
    let q = left.at.q1;
    let junction = left_side.last_char(left).zip(right_side.first_char(right));
    let Some((last, first)) = junction.filter(|_| q == right.at.q0) else {
        return true;
    };
    let needs_break = left.has_newline && side::is_line_end(left_side.base, q)
        || right.has_newline && side::is_line_start(left_side.base, q);
    let has_break = last == '\n' || matches!(first, '\r' | '\n');
    !words::are_joined(last, first) && (has_break || !needs_break)
}

/// Returns the index of the other side's splice that indents the block to which a change adds.
pub(super) fn indenting_change(
    adder: &Side<'_>,
    change: &Change,
    other: &Side<'_>,
) -> Option<usize> {
    let width = adder.added_indentation(change)?;
    let base = adder.base;
    let is_neighbour = |line: u64| {
        let own = adder.indentation(line).filter(|own| *own <= width)?;
        Some((line, own, other.indentation(line)?))
    };
    let first = base.line_of(change.at.q0) + u64::from(side::has_text_before(base, change.at.q0));
    let above = (0..first)
        .rev()
        .take(BLOCK_COUNT_MAX)
        .find_map(is_neighbour);
    // If it is the first line of its block, only a later one shows the block's indentation.
    let opens_block = above.is_none_or(|(_, own, _)| own < width);
    let last = base.line_of(change.at.q1) + u64::from(!side::has_text_after(base, change.at.q1));
    let count = if opens_block { BLOCK_COUNT_MAX } else { 1 };
    let below = (last..base.line_count()).take(count).find_map(is_neighbour);
    let below = below.filter(|(_, own, _)| *own == width);
    let mut neighbours = above.into_iter().chain(below);
    let (line, ..) = neighbours.find(|(line, own, new)| own != new && other.indents(*line))?;
    Some(other.changes[other.altering(line)].first()?.index)
}
