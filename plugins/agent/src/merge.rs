//! Turns the whole text that an agent writes into edits that keep what others have changed.

use std::ops::Range;

/// Lines of one text, and the lines of another in their place.
pub type Hunk = (Range<usize>, Range<usize>);

#[derive(Debug, PartialEq, Eq)]
pub struct Edit {
    /// Counted from 0.
    pub line: usize,
    pub old: String,
    pub new: String,
}

/// Returns the edits of `now` that make the changes from `known` to `wanted`. `compare` finds the
/// differences of two texts. The error is a line that both sides have changed.
pub fn edits(
    [known, wanted, now]: [&str; 3],
    compare: impl Fn(&str, &str) -> Vec<Hunk>,
) -> Result<Vec<Edit>, usize> {
    let others = exact(known, now, compare(known, now));
    let own = exact(known, wanted, compare(known, wanted));
    let [known, wanted, now] = [known, wanted, now].map(lines);
    let part = |lines: &[&str], at: &Range<usize>| {
        lines[at.start.min(lines.len())..at.end.min(lines.len())].concat()
    };
    let mut edits = Vec::new();
    for (old, new) in own {
        let conflicts = |(other, replaced): &&Hunk| {
            // A line that is added next to the other side's change can land in another block.
            let keeps_lines = old.len() == new.len() && other.len() == replaced.len();
            let is_adjacent = other.start == old.end || other.end == old.start;
            other.start < old.end && old.start < other.end || is_adjacent && !keeps_lines
        };
        if let Some((other, replaced)) = others.iter().find(conflicts) {
            // The agent may have made it in another way already.
            if *other == old && part(&now, replaced) == part(&wanted, &new) {
                continue;
            }
            return Err(replaced.start);
        }
        let before = others.iter().rfind(|it| it.0.end <= old.start);
        edits.push(Edit {
            line: before.map_or(old.start, |it| it.1.end + old.start - it.0.end),
            old: part(&known, &old),
            new: part(&wanted, &new),
        });
    }
    Ok(edits)
}

/// Returns what an agent knows of a file once it has read some lines of `now`.
pub fn seen(
    [known, now]: [&str; 2],
    read: &Range<usize>,
    compare: impl Fn(&str, &str) -> Vec<Hunk>,
) -> String {
    let hunks = exact(known, now, compare(known, now));
    let [mut known, now] = [known, now].map(lines);
    // Lines that were deleted next to the part have not been seen to be gone.
    let is_read = |it: &Range<usize>| match it.is_empty() {
        true => read.start < it.start.max(1) && it.end < read.end,
        false => read.start <= it.start && it.end <= read.end,
    };
    for (old, new) in hunks.into_iter().rev().filter(|it| is_read(&it.1)) {
        known.splice(old, now[new].iter().copied());
    }
    known.concat()
}

/// Returns how many of the changes from `before` to `after` have been taken back in `now`.
pub fn undone_count(
    [before, after, now]: [&str; 3],
    compare: impl Fn(&str, &str) -> Vec<Hunk>,
) -> usize {
    let [inverse, later] = [before, now].map(|it| exact(after, it, compare(after, it)));
    let [before, now] = [before, now].map(lines);
    let is_undone = |(at, old): &&Hunk| {
        let mut covering = later
            .iter()
            .filter(|it| it.0.start <= at.start && at.end <= it.0.end);
        // The user may also have edited the lines next to it.
        covering.any(|(around, new)| match old.len() {
            0 => new.len() + at.len() <= around.len(),
            len => now[new.clone()]
                .windows(len)
                .any(|it| *it == before[old.clone()]),
        })
    };
    inverse.iter().filter(is_undone).count()
}

/// Joins neighbours until there are at most `count_max` edits, and gives each the old text as it is
/// in `raw`, which has the file's own line endings.
pub fn fit(edits: &[Edit], raw: &str, count_max: usize) -> Vec<Edit> {
    let raw = lines(raw);
    let join = |group: &[Edit]| {
        let line = group[0].line;
        let (mut end, mut new) = (line, String::new());
        for edit in group {
            new += &raw[end..edit.line].concat().replace("\r\n", "\n");
            new += &edit.new;
            end = edit.line + lines(&edit.old).len();
        }
        let old = raw[line..end].concat();
        Edit { line, old, new }
    };
    let groups = edits.chunks(edits.len().div_ceil(count_max).max(1));
    groups.map(join).collect()
}

fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// Returns the hunks if they turn one text into the other, and otherwise one that does. A
/// comparison for people may overlook a last line break.
fn exact(from: &str, to: &str, hunks: Vec<Hunk>) -> Vec<Hunk> {
    let [old, new] = [from, to].map(lines);
    let mut result = old.clone();
    let applies = hunks.iter().rev().all(|(at, with)| {
        let lines = new.get(with.clone()).filter(|_| at.end <= result.len());
        lines.is_some_and(|lines| {
            result.splice(at.clone(), lines.iter().copied());
            true
        })
    });
    if applies && result == new {
        return hunks;
    }
    let start = old.iter().zip(&new).take_while(|it| it.0 == it.1).count();
    let ends = old[start..].iter().rev().zip(new[start..].iter().rev());
    let end = ends.take_while(|it| it.0 == it.1).count();
    vec![(start..old.len() - end, start..new.len() - end)]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Matches the lines that both texts have, which must be unique and in the same order.
    fn compare(from: &str, to: &str) -> Vec<Hunk> {
        let [from, to] = [from, to].map(|it| Vec::from_iter(it.lines().chain(["end"])));
        let mut starts = (0, 0);
        let mut hunks = Vec::new();
        for (old, line) in from.iter().enumerate() {
            if let Some(new) = to.iter().position(|it| it == line) {
                hunks.extend((starts != (old, new)).then_some((starts.0..old, starts.1..new)));
                starts = (old + 1, new + 1);
            }
        }
        hunks
    }

    #[test]
    fn a_last_line_break_is_not_overlooked() {
        for [old, new] in [["b", "b\nc"], ["b", "b\n"], ["b\n", "b"]] {
            let [known, wanted] = [old, new].map(|it| format!("a\n{it}"));
            let [old, new] = [old, new].map(String::from);
            let expected = vec![Edit { line: 1, old, new }];
            assert_eq!(edits([&known, &wanted, &known], compare), Ok(expected));
        }
    }

    #[test]
    fn typing_elsewhere_stays_and_typing_in_the_same_line_is_a_conflict() {
        let merge = |now| edits(["a\nb\nc\n", "a\nb\nC\n", now], compare);
        let at = |line| {
            let [old, new] = ["c\n", "C\n"].map(String::from);
            Ok(vec![Edit { line, old, new }])
        };
        assert_eq!(merge("a\nb\nc\n"), at(2));
        assert_eq!(merge("x\ny\na\nB\nc\n"), at(4));
        assert_eq!(merge("b\nc\n"), at(1));
        assert_eq!(merge("a\nb\nC\n"), Ok(Vec::new()));
        assert_eq!(merge("x\na\nb\nc!\n"), Err(3));
        assert_eq!(merge("a\n"), Err(1));
    }

    #[test]
    fn a_line_that_is_added_next_to_a_change_is_a_conflict() {
        let known = "if a:\n  b\n";
        let with_else = "if a:\n  B\nelse:\n  d\n";
        let longer = "if a:\n  b\n  c\n";
        assert_eq!(edits([known, with_else, longer], compare), Err(2));
        assert_eq!(edits([known, longer, with_else], compare), Err(1));
    }

    #[test]
    fn reading_a_part_shows_only_the_changes_in_it() {
        let texts = ["a\nb\nc\nd\ne\nf\n", "A\nb\nd\nE\nf\n"];
        assert_eq!(seen(texts, &(2..4), compare), "a\nb\nc\nd\nE\nf\n");
        assert_eq!(seen(texts, &(0..3), compare), "A\nb\nd\ne\nf\n");
        assert_eq!(seen(texts, &(0..9), compare), texts[1]);
    }

    #[test]
    fn changes_that_were_taken_back_are_told_from_other_edits() {
        let count = |now| undone_count(["a\nb\nc\nd\ne\n", "A\nb\nd\ne\nf\n", now], compare);
        assert_eq!(count("A\nb\nd\ne\nf\n"), 0);
        assert_eq!(count("x\nb\nd\ne\ny\n"), 0);
        assert_eq!(count("a\nx\nd\ne\nf\n"), 1);
        assert_eq!(count("A\nb\nc\nd\ne\n"), 2);
    }

    #[test]
    fn edits_are_joined_and_name_the_line_endings_of_the_file() {
        let known = "a\nb\nc\nd\ne\n";
        let all = edits([known, "A\nb\nd\ne\nf\n", known], compare).unwrap();
        let expected = [(0, "a\r\nb\nc\r\n", "A\nb\n"), (5, "", "f\n")];
        let expected = expected.map(|(line, old, new)| Edit {
            line,
            old: old.into(),
            new: new.into(),
        });
        assert_eq!(fit(&all, "a\r\nb\nc\r\nd\ne\n", 2), expected);
    }
}
