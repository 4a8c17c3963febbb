//! The lines in which two texts differ, kept up to date through edits.
//!
//! Lines are numbered as in the editor, so a text that ends in a line feed has an empty last line.
//! A change that has no lines on one side is therefore always followed by an equal line.

use std::ops::Range;

use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text, diff};

use super::folds::Fold;
use crate::progress::Progress;

/// The indices of the two sides.
pub(crate) const BEFORE: usize = 0;
pub(crate) const AFTER: usize = 1;
pub(crate) const SIDES: [usize; 2] = [BEFORE, AFTER];

/// The equal lines that stay visible on each side of a change.
const CONTEXT_COUNT: u64 = 3;
const FOLDED_COUNT_MIN: u64 = 4;
/// The lines on each side of an edit that are compared again, so that nearby changes can merge.
const MARGIN_COUNT: u64 = 100;
/// The most lines that a small edit has compared again.
const REGION_COUNT_MAX: u64 = 2000;

/// Corresponding lines of the two sides.
pub(crate) type Lines = [Range<u64>; 2];

#[derive(Debug)]
pub(crate) struct Differences {
    pub(crate) texts: [Text; 2],
    /// Sorted, with an equal line between any two.
    pub(crate) changes: Vec<Lines>,
    /// The code points of the longest change so far.
    pub(crate) longest: u64,
    progress: Progress,
}

pub(crate) const fn other(side: usize) -> usize {
    AFTER - side
}

pub(crate) const fn count(lines: &Range<u64>) -> u64 {
    lines.end - lines.start
}

impl Differences {
    pub(crate) fn new(texts: [Text; 2], progress: Progress) -> Self {
        let all = texts.each_ref().map(|text| 0..text.line_count());
        let mut new = Self {
            progress,
            ..Self::unknown(texts)
        };
        new.changes = new.compare(&all);
        new
    }

    /// Holds texts that are not worth comparing yet. It has no changes, and must not be edited.
    pub(crate) fn unknown(texts: [Text; 2]) -> Self {
        Self {
            texts,
            changes: Vec::new(),
            longest: 0,
            progress: Progress::default(),
        }
    }

    /// Replaces a side by a text that differs from it only in the span `edited` of the old one.
    /// Returns whether any change has other lines now.
    pub(crate) fn edit(&mut self, side: usize, text: Text, edited: Span) -> bool {
        let old = &self.texts[side];
        let old_count = old.line_count();
        let new_count = text.line_count();
        let lines = old.line_of(edited.q0)..old.line_of(edited.q1) + 1;
        let is_small = count(&lines) + new_count.abs_diff(old_count) <= MARGIN_COUNT;
        let is_long =
            |region: &Lines| is_small && region.iter().any(|it| count(it) > REGION_COUNT_MAX);
        let wide =
            lines.start.saturating_sub(MARGIN_COUNT)..old_count.min(lines.end + MARGIN_COUNT);
        let (indices, mut region) = Some(self.region(side, wide))
            .filter(|(_, region)| !is_long(region))
            .unwrap_or_else(|| self.region(side, lines.clone()));
        let inner = self
            .change_at(side, lines.start)
            .map(|index| &self.changes[index][side]);
        let is_inside = inner.is_some_and(|it| lines.end <= it.end && count(it) > REGION_COUNT_MAX);

        let moved = |line: u64| line + new_count - old_count;
        region[side].end = moved(region[side].end);
        self.texts[side] = text;
        for change in &mut self.changes[indices.end..] {
            change[side] = moved(change[side].start)..moved(change[side].end);
        }
        let new = if is_small && is_inside {
            vec![region]
        } else {
            self.compare(&region)
        };
        let has_moved = new_count != old_count || self.changes[indices.clone()] != new;
        self.changes.splice(indices, new);
        // Among repeated lines, a distant insertion and deletion can cancel out.
        if !self.changes.is_empty() && self.texts[BEFORE] == self.texts[AFTER] {
            self.changes.clear();
            return true;
        }
        has_moved
    }

    /// Widens lines to the changes that they touch. Returns those changes too.
    fn region(&self, side: usize, lines: Range<u64>) -> (Range<usize>, Lines) {
        let first = self
            .changes
            .partition_point(|it| it[side].end < lines.start);
        let end = self
            .changes
            .partition_point(|it| it[side].start <= lines.end);
        let own = self.changes[first..end].iter().fold(lines, |all, it| {
            all.start.min(it[side].start)..all.end.max(it[side].end)
        });
        let others = self.equal_line(first, side, own.start)..self.equal_line(end, side, own.end);
        (first..end, ordered(side, own, others))
    }

    fn compare(&mut self, region: &Lines) -> Vec<Lines> {
        let texts = SIDES.map(|side| self.texts[side].slice(self.span(side, &region[side])));
        let mut passed = SIDES.map(|side| (0, region[side].start));
        let mut line_at = |side: usize, offset: usize| {
            let (from, line) = &mut passed[side];
            *line += texts[side][*from..offset].matches('\n').count() as u64;
            *from = offset;
            *line
        };
        let mut changes = Vec::new();
        let len = texts[BEFORE].len() as u64;
        let goes_on = |done| self.progress.report("comparing", done as u64, len).is_ok();
        for found in diff::changed_lines_while(&texts[BEFORE], &texts[AFTER], &goes_on) {
            let bytes = [found.old, found.new];
            let parts = SIDES.map(|side| &texts[side][bytes[side].clone()]);
            let has_last = parts.iter().any(|it| !it.is_empty() && !it.ends_with('\n'));
            changes.push(SIDES.map(|side| {
                self.longest = self.longest.max(parts[side].chars().count() as u64);
                line_at(side, bytes[side].start)
                    ..line_at(side, bytes[side].end) + u64::from(has_last)
            }));
        }
        changes
    }

    pub(crate) fn span(&self, side: usize, lines: &Range<u64>) -> Span {
        let text = &self.texts[side];
        Span::new(text.line_start(lines.start), text.line_start(lines.end))
    }

    /// Returns lines without the empty one after a final line feed.
    pub(crate) fn filled(&self, side: usize, lines: &Range<u64>) -> Range<u64> {
        let text = &self.texts[side];
        let has_empty =
            lines.end == text.line_count() && text.line_start(lines.end - 1) == text.len();
        lines.start..lines.end - u64::from(has_empty)
    }

    /// Returns the changes at some lines. One without lines is at the line after it.
    pub(crate) fn touching(&self, side: usize, lines: Range<u64>) -> Range<usize> {
        let is_above = |it: &Lines| it[side].end.max(it[side].start + 1) <= lines.start;
        self.changes.partition_point(is_above)
            ..self
                .changes
                .partition_point(|it| it[side].start < lines.end)
    }

    pub(crate) fn change_at(&self, side: usize, line: u64) -> Option<usize> {
        self.touching(side, line..line + 1).next()
    }

    /// Returns the other side's line that is nearest to a line.
    pub(crate) fn counterpart(&self, side: usize, line: u64) -> u64 {
        let index = self.changes.partition_point(|it| it[side].end <= line);
        match self.changes.get(index).filter(|it| it[side].start <= line) {
            Some(change) => {
                let others = &change[other(side)];
                others.start + (line - change[side].start).min(count(others).saturating_sub(1))
            }
            None => self.equal_line(index, side, line),
        }
    }

    /// Returns the other side's number for a line in the equal stretch before a change.
    fn equal_line(&self, change: usize, side: usize, line: u64) -> u64 {
        let above = self.changes[..change].last();
        above.map_or(line, |it| it[other(side)].end + line - it[side].end)
    }

    /// Returns the folds that hide all lines but those around the changes and around `kept`.
    pub(crate) fn folds(&self, side: usize, kept: Option<u64>) -> Vec<Fold> {
        let text = &self.texts[side];
        let mut shown: Vec<_> = self.changes.iter().map(|it| it[side].clone()).collect();
        let kept = kept.filter(|line| self.change_at(side, *line).is_none());
        shown.extend(kept.map(|line| line..line + 1));
        shown.order_by_key(|it| it.start);
        // The first line is the header of the first fold.
        let starts = [1]
            .into_iter()
            .chain(shown.iter().map(|it| it.end + CONTEXT_COUNT));
        let ends = shown
            .iter()
            .map(|it| it.start.saturating_sub(CONTEXT_COUNT));
        starts
            .zip(ends.chain([text.line_count() - 1]))
            .filter(|(start, end)| start + FOLDED_COUNT_MIN <= *end)
            .map(|(start, end)| Fold::of_lines(text, [start - 1, end - 1]))
            .collect()
    }

    /// Returns the same fold on the other side, unless it would hide a difference.
    pub(crate) fn mirrored(&self, side: usize, fold: Fold) -> Option<Fold> {
        let [header, last] = [fold.hidden.q0, fold.hidden.q1].map(|q| self.texts[side].line_of(q));
        let next = self
            .changes
            .partition_point(|it| it[side].end <= header + 1 && it[side].start <= header);
        if self
            .changes
            .get(next)
            .is_some_and(|it| it[side].start <= last)
        {
            return None;
        }
        let first = self.equal_line(next, side, header + 1);
        let lines = [first.checked_sub(1)?, self.equal_line(next, side, last)];
        // Both headers must be in one row.
        let is_level = self.changes[..next]
            .last()
            .is_none_or(|it| it[side].end <= header || count(&it[BEFORE]) == count(&it[AFTER]));
        is_level.then(|| Fold::of_lines(&self.texts[other(side)], lines))
    }
}

/// Puts one side's value and the other's in the order of the sides.
pub(crate) fn ordered<T>(side: usize, own: T, others: T) -> [T; 2] {
    if side == BEFORE {
        [own, others]
    } else {
        [others, own]
    }
}
