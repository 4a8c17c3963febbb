//! Takes some of a hunk's lines, and leaves the others.

use std::ops::Range;

use gix_imara_diff::Diff;

use crate::text::alignment::content;
use crate::text::hunks::{Ranges, hunks};

/// The most pairs of lines that are compared in a hunk. Beyond that, lines are paired in order.
const PAIR_COUNT_MAX: usize = 100_000;

/// Two versions of a text, and their hunks.
pub struct Lines<'a> {
    old: Vec<&'a str>,
    new: Vec<&'a str>,
    pub hunks: Vec<Ranges>,
}

impl<'a> Lines<'a> {
    pub fn new(old: &'a str, new: &'a str) -> Self {
        let [old, new] = [old, new].map(split);
        let hunks = hunks(&old, &new, Diff::postprocess_lines);
        Self { old, new, hunks }
    }

    pub fn with_hunks(old: &'a str, new: &'a str, hunks: Vec<Ranges>) -> Self {
        let [old, new] = [old, new].map(split);
        Self { old, new, hunks }
    }

    /// Exchanges the versions. Comparing them again could give other hunks.
    pub fn reversed(self) -> Self {
        Self {
            old: self.new,
            new: self.old,
            hunks: self.hunks.into_iter().map(Ranges::reversed).collect(),
        }
    }

    /// Keeps only the changes in some new lines, or the hunk at the line of an empty range.
    pub fn select(mut self, lines: Range<usize>) -> Self {
        let touched = self.hunks.iter().filter(|it| {
            let is_at_edge = it.new.end == 0 || it.new.start == self.new.len();
            let margin = usize::from(is_at_edge);
            lines.start < it.new.end + margin && it.new.start < lines.end + margin
        });
        self.hunks = if lines.is_empty() {
            Vec::from_iter(self.hunk_at(lines.start).cloned())
        } else {
            touched
                .map(|it| narrow(&self.old, &self.new, it, &lines))
                .collect()
        };
        self
    }

    /// Returns the old text with the hunks applied.
    pub fn apply(&self) -> String {
        let edit = |it: &Ranges| edit(&self.old, it.old.clone(), &self.new, it.new.clone());
        replace(&self.old, &Vec::from_iter(self.hunks.iter().map(edit)))
    }

    /// Returns the old line that a new one replaces or repeats, unless it was only added.
    pub fn old_line(&self, line: usize) -> Option<usize> {
        let Some(hunk) = self.hunks.iter().rfind(|it| it.new.start <= line) else {
            return Some(line);
        };
        match line.checked_sub(hunk.new.end) {
            Some(distance) => Some(hunk.old.end + distance),
            None => {
                let part = narrow(&self.old, &self.new, hunk, &(line..line + 1));
                Some(part.old.start.min(hunk.old.clone().next_back()?))
            }
        }
    }

    /// Removed lines have no place for the cursor, so the lines on both sides stand for them.
    fn hunk_at(&self, line: usize) -> Option<&Ranges> {
        let line = line.min(self.new.len().saturating_sub(1));
        self.hunks.iter().find(|it| {
            it.new.contains(&line) || it.new.is_empty() && [line, line + 1].contains(&it.new.start)
        })
    }
}

/// Returns the part of a hunk that has some new lines, and the old lines that these replace.
pub fn narrow(old: &[&str], new: &[&str], hunk: &Ranges, lines: &Range<usize>) -> Ranges {
    let clamp = |line: usize| line.clamp(hunk.new.start, hunk.new.end);
    let lines = clamp(lines.start)..clamp(lines.end);
    if lines == hunk.new {
        return hunk.clone();
    }
    let removed = &old[hunk.old.clone()];
    let added = &new[hunk.new.clone()];
    let [from, to] = [lines.start, lines.end].map(|line| line - hunk.new.start);
    let [start, end] = if removed.len() <= added.len() {
        let partners = partners(removed, added);
        [from, to].map(|line| partners.partition_point(|it| *it < line))
    } else {
        match partners(added, removed)[from..to] {
            [first, .., last] => [first, last + 1],
            [only] => [only, only + 1],
            [] => [0, 0],
        }
    };
    let mut part = Ranges {
        old: hunk.old.start + start..hunk.old.start + end,
        new: lines,
    };
    // Lines that were appended to an unfinished last line come and go with its line ending.
    let is_appended = start > 0 && part.old.start == old.len() && part.new.end == new.len();
    if is_appended && from > 0 && removed[start - 1] == content(added[from - 1]) {
        part.old.start -= 1;
        part.new.start -= 1;
    }
    part
}

/// Returns the edit that replaces some lines with some of another text.
pub fn edit(
    lines: &[&str],
    at: Range<usize>,
    other: &[&str],
    taken: Range<usize>,
) -> (Range<usize>, String) {
    let text = separated(lines, &at, other[taken].concat());
    (at, text)
}

/// Adds the line endings without which a replacement would be joined to its neighbours.
pub fn separated(lines: &[&str], at: &Range<usize>, mut text: String) -> String {
    if text.is_empty() {
        return text;
    }
    let near = lines
        .iter()
        .take(at.start + 1)
        .rfind(|it| it.ends_with('\n'));
    let is_crlf = near.map_or(text.contains("\r\n"), |it| it.ends_with("\r\n"));
    let ending = if is_crlf { "\r\n" } else { "\n" };
    if lines[..at.start]
        .last()
        .is_some_and(|it| !it.ends_with('\n'))
    {
        text.insert_str(0, ending);
    }
    if at.end < lines.len() && !text.ends_with('\n') {
        text += ending;
    }
    text
}

/// Replaces ascending ranges of lines.
pub fn replace(lines: &[&str], edits: &[(Range<usize>, String)]) -> String {
    let mut text = String::new();
    let mut next = 0;
    for (range, new) in edits {
        text.extend([&lines[next..range.start].concat(), new].map(String::as_str));
        next = range.end;
    }
    text + &lines[next..].concat()
}

pub fn split(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// Gives each of `few` a line of `many`, in ascending order, so that the pairs are most alike.
fn partners(few: &[&str], many: &[&str]) -> Vec<usize> {
    let spare = many.len() - few.len();
    if few.len().saturating_mul(spare) > PAIR_COUNT_MAX {
        return (0..few.len()).collect();
    }
    // The best total from each of `few` on, for each number of lines that have been skipped.
    let mut best = vec![vec![0; spare + 2]; few.len() + 1];
    let score = |line: usize, skipped: usize| likeness(few[line], many[line + skipped]);
    for line in (0..few.len()).rev() {
        for skipped in (0..=spare).rev() {
            let paired = score(line, skipped) + best[line + 1][skipped];
            best[line][skipped] = paired.max(best[line][skipped + 1]);
        }
    }
    let mut partners = Vec::new();
    let mut skipped = 0;
    for line in 0..few.len() {
        while score(line, skipped) + best[line + 1][skipped] < best[line][skipped] {
            skipped += 1;
        }
        partners.push(line + skipped);
    }
    partners
}

/// Counts the bytes that two lines share at their starts and at their ends.
fn likeness(a: &str, b: &str) -> usize {
    let [a, b] = [a, b].map(|line| line.trim().bytes());
    let start = a.clone().zip(b.clone()).take_while(|(a, b)| a == b);
    let end = a.rev().zip(b.rev()).take_while(|(a, b)| a == b);
    start.count() + end.count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_selected_lines_are_taken_or_taken_back() {
        for (old, new, lines, taken, taken_back) in [
            ("a\nz\n", "a\nb\nc\nz\n", 1..2, "a\nb\nz\n", "a\nc\nz\n"),
            ("a\nb\n", "A\nB\n", 1..2, "a\nB\n", "A\nb\n"),
            ("a\nb\n", "A\nB\n", 1..1, "A\nB\n", "a\nb\n"),
            ("f(1)\n", "log\nf(2)\n", 1..2, "f(2)\n", "log\nf(1)\n"),
            ("f(1)\n", "log\nf(2)\n", 0..1, "log\nf(1)\n", "f(2)\n"),
            ("a1\nx\nb1\n", "a2\nb2\n", 1..2, "a1\nx\nb2\n", "a2\nb1\n"),
            ("x\na\nx\n", "a\n", 0..1, "a\n", "x\na\nx\n"),
            ("x\n", "", 0..0, "", "x\n"),
            ("a", "a\r\nb", 1..2, "a\r\nb", "a"),
            ("a", "a\r\nb\r\nc", 1..2, "a\r\nb\r\n", "a\r\nc"),
            ("a1", "a2\r\nb", 0..1, "a2\r\n", "a1\r\nb"),
        ] {
            let part = Lines::new(old, new).select(lines);
            assert_eq!(part.apply(), taken, "{old:?} {new:?}");
            assert_eq!(part.reversed().apply(), taken_back, "{old:?} {new:?}");
        }
    }

    #[test]
    fn no_selection_joins_lines() {
        let texts = [
            "",
            "a",
            "a\n",
            "b\na",
            "a\r\nb\r\nc",
            "c\nc\nd\nb\n",
            "d\ne",
        ];
        for (old, new) in texts.iter().flat_map(|old| texts.map(|new| (old, new))) {
            for lines in (0..5).flat_map(|start| (start..5).map(move |end| start..end)) {
                let part = Lines::new(old, new).select(lines);
                for text in [part.apply(), part.reversed().apply()] {
                    assert!(text.lines().all(|it| it.len() == 1), "{old:?} {new:?}");
                }
            }
        }
    }
}
