//! Merges two versions of a text by whole lines.
//!
//! Changes to the same or adjacent lines conflict. So do lines that are added to a block which the
//! other side has indented, even if other lines come between.

use std::collections::VecDeque;
use std::ops::Range;

use apex_core::replica::draft::clashing_blocks;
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
    fn new(changes: Vec<ChangedLines>) -> Self {
        Self {
            ahead: changes.into(),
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
    let our_changes = changed_lines(base, ours);
    let their_changes = changed_lines(base, theirs);
    let blocks = clashing_blocks(base, [(ours, &our_changes), (theirs, &their_changes)]);
    let mut blocks = VecDeque::from(blocks);
    let mut our_side = Side::new(our_changes);
    let mut their_side = Side::new(their_changes);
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
        while our_side.join(&mut region) || their_side.join(&mut region) {
            while let Some(block) = blocks.pop_front_if(|block| block.start <= region.end) {
                region.end = region.end.max(block.end);
            }
        }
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
    fn line_added_to_a_block_that_the_other_side_indented_conflicts_across_blank_lines() {
        let base = "def f():\n    a()\n\n\ndef g():\n    pass\n";
        let indented = base.replace("    a()", "    with lock:\n        a()");
        let added = base.replace("a()\n\n", "a()\n\n    b()\n");
        assert_eq!(three_way(base, &indented, &added).conflicts.len(), 1);
        assert_eq!(three_way(base, &added, &indented).conflicts.len(), 1);

        let outside = base.replace("a()\n\n", "a()\n\nb = 1\n");
        let merged = three_way(base, &indented, &outside);
        assert_eq!(merged.text, indented.replace("a()\n\n", "a()\n\nb = 1\n"));
    }

    #[test]
    fn line_added_below_a_string_in_a_block_that_the_other_side_indented_conflicts() {
        let base = "def é():\n  a('''\n      text''')\nend()\n";
        let indented = base.replace("  a(", "  with lock:\n    a(");
        let added = base.replace("end", "  b()\nend");
        assert_eq!(three_way(base, &indented, &added).conflicts, [10]);
        assert_eq!(three_way(base, &added, &indented).conflicts, [10]);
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
