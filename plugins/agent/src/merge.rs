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
    let others = compare(known, now);
    let own = compare(known, wanted);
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
