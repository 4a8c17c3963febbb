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
    let [known, wanted, now] =
        [known, wanted, now].map(|it| Vec::from_iter(it.split_inclusive('\n')));
    let part = |lines: &[&str], at: &Range<usize>| {
        lines[at.start.min(lines.len())..at.end.min(lines.len())].concat()
    };
    let mut edits = Vec::new();
    for (old, new) in own {
        let overlaps =
            |it: &Range<usize>| it.start < old.end && old.start < it.end || it.start == old.start;
        if let Some((other, replaced)) = others.iter().find(|it| overlaps(&it.0)) {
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

/// Returns the hunks if they turn one text into the other, and otherwise one that does. A
/// comparison for people may overlook a last line break.
fn exact(from: &str, to: &str, hunks: Vec<Hunk>) -> Vec<Hunk> {
    let [old, new] = [from, to].map(|it| Vec::from_iter(it.split_inclusive('\n')));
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
        assert_eq!(merge("x\ny\na\nB\nc\nz\n"), at(4));
        assert_eq!(merge("b\nc\n"), at(1));
        assert_eq!(merge("a\nb\nC\n"), Ok(Vec::new()));
        assert_eq!(merge("x\na\nb\nc!\n"), Err(3));
        assert_eq!(merge("a\n"), Err(1));
    }
}
