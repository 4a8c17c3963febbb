//! Merges two versions of a text by whole lines. Changes to the same or adjacent lines conflict.

use std::collections::VecDeque;
use std::ops::Range;

use apex_core::text::diff::{ChangedLines, changed_lines};

#[derive(Debug, Default)]
pub(super) struct Merged {
    /// The text, with markers around each conflict.
    pub(super) text: String,
    /// The byte offset of each conflict in our version.
    pub(super) conflicts: Vec<usize>,
}

impl Merged {
    fn push_conflict(&mut self, offset: usize, ours: &str, theirs: &str) {
        self.conflicts.push(offset);
        for part in ["<<<<<<< buffer", ours, "=======", theirs, ">>>>>>> disk"] {
            self.text.push_str(part);
            if !self.text.ends_with('\n') {
                self.text.push('\n');
            }
        }
    }
}

/// One version's changes to the base, which are passed in order.
struct Side {
    ahead: VecDeque<ChangedLines>,
    last: ChangedLines,
}

impl Side {
    fn new(base: &str, text: &str) -> Self {
        Self {
            ahead: changed_lines(base, text).into(),
            last: ChangedLines::default(),
        }
    }

    fn next_start(&self) -> Option<usize> {
        self.ahead.front().map(|it| it.old.start)
    }

    /// Passes the next change if it touches a region of the base, and extends the region over it.
    fn join(&mut self, region: &mut Range<usize>) -> bool {
        let Some(next) = self.ahead.pop_front_if(|it| it.old.start <= region.end) else {
            return false;
        };
        region.end = region.end.max(next.old.end);
        self.last = next;
        true
    }

    /// Maps an offset of the base that is between the last change and the next.
    const fn map(&self, offset: usize) -> usize {
        self.last.new.end + (offset - self.last.old.end)
    }
}

pub(super) fn three_way(base: &str, ours: &str, theirs: &str) -> Merged {
    let mut our_side = Side::new(base, ours);
    let mut their_side = Side::new(base, theirs);
    let mut merged = Merged::default();
    let mut region = 0..0;
    while let Some(start) = our_side
        .next_start()
        .into_iter()
        .chain(their_side.next_start())
        .min()
    {
        merged.text.push_str(&base[region.end..start]);
        let our_start = our_side.map(start);
        let their_start = their_side.map(start);
        region = start..start;
        while our_side.join(&mut region) || their_side.join(&mut region) {}
        let base = &base[region.clone()];
        let ours = &ours[our_start..our_side.map(region.end)];
        let theirs = &theirs[their_start..their_side.map(region.end)];
        if theirs == base || theirs == ours {
            merged.text.push_str(ours);
        } else if ours == base {
            merged.text.push_str(theirs);
        } else {
            merged.push_conflict(our_start, ours, theirs);
        }
    }
    merged.text.push_str(&base[region.end..]);
    merged
}

/// Without a base, every difference is a conflict.
pub(super) fn two_way(ours: &str, theirs: &str) -> Merged {
    let mut merged = Merged::default();
    let mut end = 0;
    for ChangedLines { old, new } in changed_lines(ours, theirs) {
        merged.text.push_str(&ours[end..old.start]);
        end = old.end;
        merged.push_conflict(old.start, &ours[old], &theirs[new]);
    }
    merged.text.push_str(&ours[end..]);
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a version of three lines. Each digit of `choice`, in base 5, says what one becomes.
    fn version(choice: usize, author: &str) -> String {
        let line = |number| match choice / 5_usize.pow(number) % 5 {
            0 => format!("é{number}\n"),
            1 => String::new(),
            2 => format!("both {number}\n"),
            3 => format!("{author} {number}\n"),
            _ => format!("é{number}\n{author} {number}\n"),
        };
        (0..3).map(line).collect()
    }

    #[test]
    fn every_pair_of_small_changes_merges_as_in_another_implementation() {
        let base = version(0, "");
        for choice in 0..125 * 125 {
            let ours = version(choice / 125, "ours");
            let theirs = version(choice % 125, "theirs");
            let mut expected = similar::TextMerge::from_lines(base.as_str(), &ours, &theirs);
            expected.labels("saved", "buffer", "disk");
            let merged = three_way(&base, &ours, &theirs);
            assert_eq!(merged.text, expected.to_string(), "{ours:?} {theirs:?}");
            assert_eq!(merged.conflicts.len(), expected.conflict_count());
        }
    }
}
