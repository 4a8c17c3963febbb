//! Finds the lines of the text that a program was built from in the text of now, or the reverse.

use std::ops::Range;

use gix_imara_diff::{Algorithm, Diff, InternedInput};

/// The changed lines of one text, each with those that another has in their place.
#[derive(Default)]
pub struct LineMap(Vec<(Range<u32>, Range<u32>)>);

impl LineMap {
    pub fn new(from: &str, to: &str) -> Self {
        if from == to {
            return Self::default();
        }
        let [from, to] = [from, to].map(|it| it.replace("\r\n", "\n"));
        let input = InternedInput::new(from.as_str(), to.as_str());
        let diff = Diff::compute(Algorithm::Myers, &input);
        Self(diff.hunks().map(|it| (it.before, it.after)).collect())
    }

    /// Returns a line's counterpart. If it has none, the error is the line that follows.
    pub fn map(&self, line: usize) -> Result<usize, usize> {
        let Some((from, to)) = self.0.iter().rfind(|it| it.0.start as usize <= line) else {
            return Ok(line);
        };
        match line - from.start as usize {
            offset if offset >= from.len() => Ok(to.end as usize + offset - from.len()),
            offset if offset < to.len() => Ok(to.start as usize + offset),
            _ => Err(to.end as usize),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_added_lines_lack_a_counterpart() {
        let map = LineMap::new("new\na\nB\nc\ne\n", "a\nb\nc\nd\ne\n");
        let expected = [Err(0), Ok(0), Ok(1), Ok(2), Ok(4)];
        assert_eq!([0, 1, 2, 3, 4].map(|it| map.map(it)), expected);
    }
}
