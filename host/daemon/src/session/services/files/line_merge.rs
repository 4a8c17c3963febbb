//! Merges two versions of a text by whole lines.
//!
//! Changes to the same or adjacent lines conflict. So do lines that are added to a block which the
//! other side has indented, even if blank lines come between.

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
struct Side<'a> {
    text: &'a str,
    ahead: VecDeque<ChangedLines>,
    last: ChangedLines,
}

impl<'a> Side<'a> {
    fn new(base: &str, text: &'a str) -> Self {
        Self {
            text,
            ahead: changed_lines(base, text).into(),
            last: ChangedLines::default(),
        }
    }

    /// Extends each insertion over the blank lines that part it from a line of its block which
    /// `other` has indented, so that the two changes touch.
    fn reach_indented_lines(&mut self, base: &str, other: &Self) {
        let mut floor = 0;
        for index in 0..self.ahead.len() {
            let ceiling = self.ahead.get(index + 1).map(|next| next.old.start);
            let ChangedLines { old, new } = &mut self.ahead[index];
            let added = self.text[new.clone()].lines().find(|line| !is_blank(line));
            if let Some(width) = added.filter(|_| old.start == old.end).map(indentation) {
                let above = base[floor..old.start].split_inclusive('\n').rev();
                let (gap, line) = pass_blank_lines(above);
                let end = old.start - gap;
                if indentation(line) <= width && other.indents(line, end - line.len()) {
                    old.start -= gap;
                    new.start -= gap;
                }
                let below = base[old.end..ceiling.unwrap_or(base.len())].split_inclusive('\n');
                let (gap, line) = pass_blank_lines(below);
                if indentation(line) == width && other.indents(line, old.end + gap) {
                    old.end += gap;
                    new.end += gap;
                }
            }
            floor = old.end;
        }
    }

    /// Returns whether the line at an offset of the base has another indentation in this version.
    fn indents(&self, line: &str, offset: usize) -> bool {
        let index = self.ahead.partition_point(|it| it.old.end <= offset);
        let change = self.ahead.get(index).filter(|it| it.old.start <= offset);
        let mut lines = change.map_or("", |it| &self.text[it.new.clone()]).lines();
        !is_blank(line)
            && lines.any(|it| it.trim() == line.trim() && indentation(it) != indentation(line))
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

fn is_blank(line: &str) -> bool {
    line.trim().is_empty()
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

/// Returns the length of the first blank lines, and the line after them, or an empty one.
fn pass_blank_lines<'a>(lines: impl Iterator<Item = &'a str>) -> (usize, &'a str) {
    let mut length = 0;
    for line in lines {
        if !is_blank(line) {
            return (length, line);
        }
        length += line.len();
    }
    (length, "")
}

pub(super) fn three_way(base: &str, ours: &str, theirs: &str) -> Merged {
    let mut our_side = Side::new(base, ours);
    let mut their_side = Side::new(base, theirs);
    our_side.reach_indented_lines(base, &their_side);
    their_side.reach_indented_lines(base, &our_side);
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
