//! Keeps the hunks of two texts up to date, by comparing only a stretch around each edit.
//!
//! A stretch starts and ends with lines that are equal in both texts, so its hunks can replace the
//! old ones there, and the result is always a correct diff. It is nearly always that of a whole
//! comparison too. But where lines repeat, that one can choose other hunks, so a command must take
//! the hunks from here to act on what the user sees.

use std::ops::Range;

use crate::text::hunks::Ranges;

/// The equal lines at each end of a stretch, at first. They help to place an ambiguous hunk.
const MARGIN_LINE_COUNT: usize = 16;

/// The hunks between an old text that stays the same and a new one that is edited.
pub struct KnownHunks {
    hunks: Vec<Ranges>,
    /// The lines of the new text.
    line_count: usize,
}

/// Lines that were compared again.
pub struct Stretch {
    pub lines: Ranges,
    /// Its hunks, with lines counted from its start.
    pub hunks: Vec<Ranges>,
    /// Whether any hunk has other lines than before.
    pub has_changed: bool,
}

impl KnownHunks {
    pub const fn new(hunks: Vec<Ranges>, line_count: usize) -> Self {
        Self { hunks, line_count }
    }

    pub fn all(&self) -> &[Ranges] {
        &self.hunks
    }

    /// Follows an edit, after which the new text has `line_count` lines, and only the `edited` ones
    /// can differ from before. `compare` returns the hunks of some lines, counted from their start.
    pub fn update(
        &mut self,
        edited: &Range<usize>,
        line_count: usize,
        mut compare: impl FnMut(&Ranges) -> Option<Vec<Ranges>>,
    ) -> Option<Stretch> {
        let earlier = |line: usize| line + self.line_count - line_count;
        let later = |line: usize| line + line_count - self.line_count;

        let mut margin = MARGIN_LINE_COUNT;
        let (replaced, lines, hunks) = loop {
            let (replaced, mut lines) = self.around(edited.start..earlier(edited.end), margin);
            lines.new.end = later(lines.new.end);
            let hunks = compare(&lines)?;

            // A hunk near an end may belong beyond it, as after a block has been duplicated.
            let is_cramped = |hunk: &Ranges| {
                lines.new.start > 0 && hunk.new.start < margin / 2
                    || lines.new.end < line_count && hunk.new.end + margin / 2 > lines.new.len()
            };
            if !hunks.iter().any(is_cramped) {
                break (replaced, lines, hunks);
            }
            margin *= 2;
        };

        for hunk in &mut self.hunks[replaced.end..] {
            hunk.new = later(hunk.new.start)..later(hunk.new.end);
        }
        let placed = Vec::from_iter(hunks.iter().map(|hunk| placed_in(&lines, hunk)));
        let has_changed = self.hunks[replaced.clone()] != placed;
        self.hunks.splice(replaced, placed);
        self.line_count = line_count;

        Some(Stretch {
            lines,
            hunks,
            has_changed,
        })
    }

    /// Widens some new lines until `margin` equal lines are at each end, or the text ends. Returns
    /// the indices of the hunks among them, and the lines in both texts.
    fn around(&self, lines: Range<usize>, margin: usize) -> (Range<usize>, Ranges) {
        let mut start = lines.start.saturating_sub(margin);
        let mut first = self
            .hunks
            .partition_point(|hunk| hunk.new.start <= lines.start);
        let mut after = first;
        while first > 0 && self.hunks[first - 1].new.end >= start {
            first -= 1;
            start = self.hunks[first].new.start.saturating_sub(margin);
        }

        let enclosing_end = self.hunks[first..after].last().map(|hunk| hunk.new.end);
        let mut end = lines.end.max(enclosing_end.unwrap_or(0)) + margin;
        while let Some(hunk) = self.hunks.get(after)
            && hunk.new.start <= end
        {
            after += 1;
            end = end.max(hunk.new.end + margin);
        }
        let end = end.min(self.line_count);

        let old_line = |line: usize, hunk_count: usize| match self.hunks[..hunk_count].last() {
            Some(above) => above.old.end + line - above.new.end,
            None => line,
        };
        let lines = Ranges {
            old: old_line(start, first)..old_line(end, after),
            new: start..end,
        };
        (first..after, lines)
    }
}

/// Counts a stretch's hunk from the start of the texts.
const fn placed_in(stretch: &Ranges, hunk: &Ranges) -> Ranges {
    Ranges {
        old: stretch.old.start + hunk.old.start..stretch.old.start + hunk.old.end,
        new: stretch.new.start + hunk.new.start..stretch.new.start + hunk.new.end,
    }
}
