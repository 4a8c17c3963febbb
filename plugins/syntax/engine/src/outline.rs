//! Remembers the foldable ranges that apex has for a buffer, so that only changes are sent.

use std::ops::Range;

use apex_sdk::types::Edited;

#[derive(Default)]
pub struct Outline {
    ranges: Vec<Range<usize>>,
    /// The length of the text that `ranges` refer to, and the current length.
    old_len: usize,
    len: usize,
    /// The code points at the start and at the end that no edit has touched since.
    head: usize,
    tail: usize,
}

impl Outline {
    pub fn edit(&mut self, edit: &Edited) {
        if let (Some(first), Some(last)) = (edit.splices.first(), edit.splices.last()) {
            self.head = self.head.min(first.at.range().start);
            self.tail = self.tail.min(self.len.saturating_sub(last.at.range().end));
        }
        for splice in &edit.splices {
            let len = self.len + splice.text.chars().count();
            self.len = len.saturating_sub(splice.at.range().len());
        }
    }

    /// Takes the ranges of the current text. Returns where the ones that apex must get again start.
    pub fn replace(&mut self, ranges: Vec<Range<usize>>, len: usize) -> Range<usize> {
        let (old, old_len) = (&self.ranges, self.old_len);
        let pairs = old.iter().zip(&ranges);
        let before = pairs.take_while(|(old, new)| old == new && old.end < self.head);
        let start = before.last().map_or(0, |(_, new)| new.start + 1);
        let pairs = old.iter().rev().zip(ranges.iter().rev());
        let after = pairs.take_while(|(old, new)| {
            let distances = |at: &Range<usize>, len: usize| (len - at.start, len - at.end);
            old_len - old.start < self.tail && distances(old, old_len) == distances(new, len)
        });
        let end = after.last().map_or(len, |(_, new)| new.start);
        *self = Self {
            ranges,
            old_len: len,
            len,
            head: len,
            tail: len,
        };
        start..end.max(start)
    }

    pub fn ranges(&self) -> &[Range<usize>] {
        &self.ranges
    }
}
