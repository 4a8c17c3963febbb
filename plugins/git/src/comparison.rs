//! The differences between a staged text and a buffer. This module does not call apex.

use std::borrow::Cow;
use std::ops::Range;

use apex_sdk::{Span, Splice};
use imara_diff::{Algorithm, Diff, InternedInput};

const CONTEXT_LINE_COUNT: usize = 3;

/// Lines of the staged text, and the lines of the buffer that replace them.
pub struct Hunk {
    pub old: Range<usize>,
    pub new: Range<usize>,
}

pub struct Comparison<'a> {
    old: Vec<&'a str>,
    new: Vec<&'a str>,
    /// The position of each line of the buffer, and of its end.
    starts: Vec<usize>,
    pub hunks: Vec<Hunk>,
}

impl<'a> Comparison<'a> {
    pub fn new(old: &'a str, new: &'a str) -> Self {
        let input = InternedInput::new(old, new);
        let mut diff = Diff::compute(Algorithm::Myers, &input);
        diff.postprocess_lines(&input);
        let lines = |range: Range<u32>| range.start as usize..range.end as usize;
        let hunks = diff
            .hunks()
            .map(|hunk| Hunk {
                old: lines(hunk.before),
                new: lines(hunk.after),
            })
            .collect();
        let [old, new] = [old, new].map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
        let mut starts = vec![0];
        for (index, line) in new.iter().enumerate() {
            starts.push(starts[index] + line.chars().count());
        }
        Self {
            old,
            new,
            starts,
            hunks,
        }
    }

    /// Returns the text that has a hunk's mark, without its last line feed. Deleted lines are
    /// marked on the line above them.
    pub fn marked(&self, hunk: &Hunk) -> Span {
        let end = hunk.new.end.max(1);
        let Some(last) = self.new.get(end - 1) else {
            return (0..0).into();
        };
        let start = self.starts[hunk.new.start.min(end - 1)];
        (start..self.starts[end] - usize::from(last.ends_with('\n'))).into()
    }

    /// Returns the start of the next or previous hunk, wrapping around at the ends.
    pub fn neighbour(&self, from: u64, is_forward: bool) -> Option<u64> {
        let mut marks = self.hunks.iter().map(|hunk| self.marked(hunk));
        let found = if is_forward {
            marks.clone().find(|mark| mark.q0 > from).or(marks.next())
        } else {
            marks
                .clone()
                .rfind(|mark| mark.q1 < from)
                .or(marks.next_back())
        };
        found.map(|mark| mark.q0)
    }

    /// Returns the splices that restore the hunks whose marks a selection touches.
    pub fn revert(&self, selection: Span) -> Vec<Splice> {
        let last = selection.q1 - u64::from(!selection.is_empty());
        let touched = self.hunks.iter().filter(|hunk| {
            let mark = self.marked(hunk);
            mark.q0 <= last && selection.q0 <= mark.q1
        });
        touched
            .map(|hunk| Splice {
                at: (self.starts[hunk.new.start]..self.starts[hunk.new.end]).into(),
                text: self.old[hunk.old.clone()].concat(),
            })
            .collect()
    }

    /// Returns a unified diff. Each hunk header ends with the address of its first change.
    pub fn unified(&self, path: &str) -> String {
        if self.hunks.is_empty() {
            return String::new();
        }
        let mut out = format!("--- a/{path}\n+++ b/{path}\n");
        let is_near = |a: &Hunk, b: &Hunk| b.old.start - a.old.end <= 2 * CONTEXT_LINE_COUNT;
        for group in self.hunks.chunk_by(is_near) {
            let (first, last) = (&group[0], &group[group.len() - 1]);
            let before = first.old.start.min(CONTEXT_LINE_COUNT);
            let after = (self.old.len() - last.old.end).min(CONTEXT_LINE_COUNT);
            let mut next = first.old.start - before;
            let old = header_range(next..last.old.end + after);
            let new = header_range(first.new.start - before..last.new.end + after);
            out += &format!("@@ -{old} +{new} @@ {path}:{}\n", first.new.start + 1);
            for hunk in group {
                push_lines(&mut out, ' ', &self.old[next..hunk.old.start]);
                push_lines(&mut out, '-', &self.old[hunk.old.clone()]);
                push_lines(&mut out, '+', &self.new[hunk.new.clone()]);
                next = hunk.old.end;
            }
            push_lines(&mut out, ' ', &self.old[next..next + after]);
        }
        out
    }
}

/// Converts `old` to the line endings of `new`, if each uses only one kind. Git accepts either kind
/// in a working file whose endings it normalizes.
pub fn match_line_endings<'a>(old: &'a str, new: &str) -> Cow<'a, str> {
    let ending = |text: &str| match (text.matches('\n').count(), text.matches("\r\n").count()) {
        (0, _) => None,
        (_, 0) => Some("\n"),
        (all, crlf) => (all == crlf).then_some("\r\n"),
    };
    match (ending(old), ending(new)) {
        (Some(from), Some(to)) if from != to => old.replace(from, to).into(),
        _ => old.into(),
    }
}

fn header_range(lines: Range<usize>) -> String {
    format!(
        "{},{}",
        lines.start + usize::from(!lines.is_empty()),
        lines.len()
    )
}

fn push_lines(out: &mut String, prefix: char, lines: &[&str]) {
    for line in lines {
        out.push(prefix);
        out.push_str(line);
        if !line.ends_with('\n') {
            out.push_str("\n\\ No newline at end of file\n");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reverting_at_each_mark_restores_the_staged_text() {
        let texts = [
            "",
            "\n",
            "é",
            "é\n",
            "é\nb",
            "b\n",
            "\u{feff}é\r\nb\nc\rd\n",
            "c\né\n\nb\n",
        ];
        for (old, new) in texts.iter().flat_map(|old| texts.map(|new| (*old, new))) {
            let comparison = Comparison::new(old, new);
            let marks = comparison
                .hunks
                .iter()
                .map(|hunk| comparison.marked(hunk).q0);
            let mut marks: Vec<_> = marks.collect();
            marks.dedup();
            let mut text: Vec<char> = new.chars().collect();
            for splice in marks
                .iter()
                .flat_map(|&q0| comparison.revert(Span { q0, q1: q0 }))
                .rev()
            {
                text.splice(splice.at.range(), splice.text.chars());
            }
            assert_eq!(String::from_iter(text), old, "from {new:?}");
        }
    }

    #[test]
    fn navigation_wraps_and_an_unchanged_line_reverts_nothing() {
        let comparison = Comparison::new("a\nb\nc\nd\n", "A\nb\nC\nd\n");
        assert_eq!(
            [0, 2, 4].map(|at| comparison.neighbour(at, true).unwrap()),
            [4, 4, 0]
        );
        assert_eq!(
            [0, 5, 6].map(|at| comparison.neighbour(at, false).unwrap()),
            [4, 0, 4]
        );
        assert_eq!(comparison.revert((2..4).into()), []);
    }

    #[test]
    fn a_diff_marks_an_empty_side_and_a_missing_line_feed() {
        let expected = "--- a/f\n+++ b/f\n@@ -0,0 +1,1 @@ f:1\n+a\n\\ No newline at end of file\n";
        assert_eq!(Comparison::new("", "a").unified("f"), expected);
    }

    #[test]
    fn only_uniform_line_endings_are_converted() {
        assert_eq!(match_line_endings("a\nb\n", "a\r\n"), "a\r\nb\r\n");
        assert_eq!(match_line_endings("a\r\nb\n", "a\n"), "a\r\nb\n");
        assert_eq!(match_line_endings("a\r\n", ""), "a\r\n");
    }
}
