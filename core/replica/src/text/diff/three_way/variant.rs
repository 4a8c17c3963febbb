//! One of the two versions in a merge, with the lines in which it differs from the base.

use alloc::vec::Vec;
use core::ops::Range;

use crate::text::diff::{ChangedLines, changed_lines};

pub(crate) struct Variant<'a> {
    pub(crate) base: &'a str,
    pub(crate) text: &'a str,
    /// In order. No two touch.
    pub(crate) changes: Vec<ChangedLines>,
}

impl<'a> Variant<'a> {
    /// Compares two texts. Like git, it puts an insertion or a deletion among repeated lines as far
    /// down as it can be.
    pub(crate) fn new(base: &'a str, text: &'a str) -> Self {
        let mut changes = Vec::new();
        let mut rest = changed_lines(base, text).into_iter().peekable();
        while let Some(ChangedLines { mut old, mut new }) = rest.next() {
            if old.is_empty() || new.is_empty() {
                let limit = rest.peek().map_or(base.len(), |next| next.old.start);
                let old_lines = base[old.start..limit].split_inclusive('\n');
                let new_lines = text[new.start..new.end + limit - old.end].split_inclusive('\n');
                let equal = old_lines.zip(new_lines).take_while(|(old, new)| old == new);
                let distance: usize = equal.map(|(line, _)| line.len()).sum();
                old = old.start + distance..old.end + distance;
                new = new.start + distance..new.end + distance;
            }

            match rest.peek_mut() {
                Some(next) if next.old.start == old.end => {
                    next.old.start = old.start;
                    next.new.start = new.start;
                }
                _ => changes.push(ChangedLines { old, new }),
            }
        }
        Self {
            base,
            text,
            changes,
        }
    }

    pub(super) fn removed(&self, change: &ChangedLines) -> &'a str {
        &self.base[change.old.clone()]
    }

    pub(super) fn added(&self, change: &ChangedLines) -> &'a str {
        &self.text[change.new.clone()]
    }

    /// Maps a range of the base that contains every change that it touches.
    pub(super) fn map(&self, range: &Range<usize>) -> Range<usize> {
        let changes = &self.changes;
        let shifted = |offset: usize, passed: usize| match changes[..passed].last() {
            Some(last) => last.new.end + (offset - last.old.end),
            None => offset,
        };
        let first = changes.partition_point(|change| change.old.start < range.start);
        let end = changes.partition_point(|change| change.old.start <= range.end);
        shifted(range.start, first)..shifted(range.end, end)
    }
}
