//! The differences between a staged text and a buffer. This module does not call apex.
//!
//! Like `git diff`, it compares the forms that git stores. It then maps each hunk to the buffer.

use std::borrow::Cow;
use std::ops::Range;

use apex_sdk::{Span, Splice};

use crate::text::alignment::{Source, align, content};
use crate::text::hunks::Ranges;
use crate::text::lines::{self, Lines, split};

const CONTEXT_LINE_COUNT: usize = 3;

/// Why a hunk is not reverted if its lines are unknown.
pub const UNMAPPED: &str = "git's filter for this file hides which lines this change covers; edit \
                            them by hand, or use `git restore`";

/// The two versions of a file, each in its stored and its working form.
pub struct Texts<'a> {
    pub staged: &'a str,
    pub checked_out: &'a str,
    /// The buffer as git would store it.
    pub cleaned: Cow<'a, str>,
    pub buffer: &'a str,
    /// The position of `buffer`. It is not 0 for a part of a file, or after a byte order mark that
    /// git does not store.
    pub start: usize,
    /// Whether restored lines get the buffer's line endings, because git does not store those.
    pub keeps_endings: bool,
}

impl<'a> Texts<'a> {
    /// Returns texts that git does not convert.
    pub fn plain(staged: &'a str, buffer: &'a str) -> Self {
        Self {
            staged,
            checked_out: staged,
            cleaned: buffer.into(),
            buffer,
            start: 0,
            keeps_endings: false,
        }
    }
}

/// How much of the hunks that it touches a selection stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    Hunks,
    Lines,
}

/// Lines of the staged text, and the lines of the cleaned text that replace them.
#[derive(Clone)]
pub struct Hunk {
    pub old: Range<usize>,
    pub new: Range<usize>,
    /// The lines of the buffer that `new` comes from, without those that a filter drops. For a
    /// deletion, it is one empty range.
    pub runs: Vec<Range<usize>>,
}

/// The result of reverting hunks.
pub struct Revert {
    pub splices: Vec<Splice>,
    /// The buffer's text afterwards.
    pub text: String,
    /// The text that git must make of it.
    pub cleaned: String,
}

pub struct Comparison<'a> {
    texts: &'a Texts<'a>,
    old: Vec<&'a str>,
    new: Vec<&'a str>,
    lines: Vec<&'a str>,
    /// The lines of the buffer that each line of `new` comes from.
    sources: Vec<Source>,
    /// The position of each line of the buffer, and of its end.
    starts: Vec<usize>,
    pub hunks: Vec<Hunk>,
}

impl<'a> Comparison<'a> {
    pub fn new(texts: &'a Texts<'a>) -> Self {
        Self::with_hunks(texts, Lines::new(texts.staged, &texts.cleaned).hunks)
    }

    /// Takes the hunks between the staged and the cleaned text, instead of finding them.
    pub fn with_hunks(texts: &'a Texts<'a>, hunks: Vec<Ranges>) -> Self {
        let [old, new, lines] = [texts.staged, &texts.cleaned, texts.buffer].map(split);
        let sources = align(&new, &lines);
        let hunks = hunks
            .into_iter()
            .map(|Ranges { old, new }| Hunk {
                old,
                runs: runs(&sources, new.clone()),
                new,
            })
            .collect();
        let mut starts = vec![texts.start];
        for (index, line) in lines.iter().enumerate() {
            starts.push(starts[index] + line.chars().count());
        }
        Self {
            texts,
            old,
            new,
            lines,
            sources,
            starts,
            hunks,
        }
    }

    /// Returns the texts that have a hunk's mark, each without its last line feed. Deleted lines
    /// are marked on the line above them.
    pub fn marked(&self, hunk: &Hunk) -> impl DoubleEndedIterator<Item = Span> + Clone {
        hunk.runs.iter().map(|run| {
            let end = run.end.max(1);
            let Some(last) = self.lines.get(end - 1) else {
                return (0..self.texts.start).into();
            };
            let first = run.start.min(end - 1);
            let start = if first == 0 { 0 } else { self.starts[first] };
            (start..self.starts[end] - usize::from(last.ends_with('\n'))).into()
        })
    }

    /// Returns the text of some lines of the buffer, with their endings.
    pub fn span(&self, lines: &Range<usize>) -> Span {
        (self.starts[lines.start]..self.starts[lines.end]).into()
    }

    /// Returns the staged lines that a hunk removes.
    pub fn removed(&self, hunk: &Hunk) -> &[&'a str] {
        &self.old[hunk.old.clone()]
    }

    /// Returns the line of the cleaned text that comes from a line of the buffer.
    pub fn cleaned_line(&self, line: usize) -> Option<usize> {
        self.sources.iter().position(|it| *it == Source::Line(line))
    }

    /// Returns the staged line that a line of the cleaned text is an unchanged copy of.
    pub fn staged_line(&self, line: usize) -> Option<usize> {
        match self.hunks.iter().rfind(|hunk| hunk.new.start <= line) {
            Some(hunk) => Some(hunk.old.end + line.checked_sub(hunk.new.end)?),
            None => Some(line),
        }
    }

    /// Returns the start of the next or previous hunk, wrapping around at the ends.
    pub fn neighbour(&self, from: u64, is_forward: bool) -> Option<u64> {
        let mut marks = self.hunks.iter().filter_map(|hunk| {
            let (q0, q1) = (
                self.marked(hunk).next()?.q0,
                self.marked(hunk).next_back()?.q1,
            );
            Some(Span { q0, q1 })
        });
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

    /// Returns the marks of the changes from an earlier version to the staged text, without the
    /// lines that have changed again since.
    pub fn staged_marks(&self, staged: &Ranges) -> Vec<Span> {
        let end = staged.new.end.max(1);
        let lines = staged.new.start.min(end - 1)..end;
        let unchanged = lines.filter_map(|line| {
            let above = &self.hunks[..self.hunks.partition_point(|it| it.old.start <= line)];
            let line = match above.last() {
                Some(hunk) => hunk.new.end + line.checked_sub(hunk.old.end)?,
                None => line,
            };
            Some(self.span(&self.sources.get(line)?.lines()))
        });
        unchanged.collect()
    }

    /// Moves a cursor that is just below deleted lines to their mark, which is above them.
    pub fn onto_deletion(&self, selection: Span) -> Span {
        let line = self.line_at(selection.q0);
        let deletion = self.hunks.iter().find(|it| it.runs[0] == (line..line));
        let mark = deletion
            .and_then(|it| self.marked(it).next())
            .filter(|_| selection.is_empty());
        mark.map_or(selection, |Span { q0, .. }| Span { q0, q1: q0 })
    }

    /// A part of one line, such as a match of a search, counts as a cursor.
    pub fn extent(&self, selection: Span) -> Extent {
        let first = self.line_at(selection.q0);
        let len = self
            .lines
            .get(first)
            .map_or(0, |it| it.trim().chars().count());
        if selection.range().len() >= len.max(1) || self.line_at(last_position(selection)) > first {
            return Extent::Lines;
        }
        Extent::Hunks
    }

    /// Returns the staged text with the changes whose marks a selection touches.
    pub fn stage(&self, selection: Span) -> Result<String, &'static str> {
        let touched = self.touched(selection, self.extent(selection))?;
        let edit = |hunk: Hunk| lines::edit(&self.old, hunk.old, &self.new, hunk.new);
        Ok(lines::replace(
            &self.old,
            &Vec::from_iter(touched.into_iter().map(edit)),
        ))
    }

    /// Returns the part of the staged text that the selected lines come from, unless they are new.
    pub fn staged_selection(&self, selection: Span) -> Option<Span> {
        let Range { start, end } = self.cleaned_lines(selection);
        let before = self.hunks.iter().rfind(|hunk| hunk.new.start <= start);
        let start = before.map_or(start, |hunk| match start.checked_sub(hunk.new.end) {
            Some(distance) => hunk.old.end + distance,
            None => self.part(hunk, selection, self.extent(selection)).old.start,
        });
        let before = self.hunks.iter().rfind(|hunk| hunk.new.start < end);
        let end = before.map_or(end, |hunk| match end.checked_sub(hunk.new.end) {
            Some(distance) => hunk.old.end + distance,
            None => self.part(hunk, selection, self.extent(selection)).old.end,
        });
        let position = |line: usize| self.old[..line].iter().map(|it| it.chars().count()).sum();
        (start < end || self.old.is_empty()).then(|| (position(start)..position(end)).into())
    }

    /// Restores the hunks whose marks a selection touches, or says why that is impossible.
    pub fn revert(&self, selection: Span, extent: Extent) -> Result<Revert, &'static str> {
        let touched = self.touched(selection, extent)?;
        let mut sources = touched.iter().flat_map(|it| &self.sources[it.new.clone()]);
        if sources.any(|source| matches!(source, Source::Within(_))) {
            return Err(UNMAPPED);
        }
        let checked_out = split(self.texts.checked_out);
        let origins = align(&self.old, &checked_out);
        let working_form = |line: usize| match origins[line] {
            Source::Line(origin) => checked_out[origin],
            Source::Within(_) => self.old[line],
        };
        let (mut edits, mut cleaned_edits) = (Vec::new(), Vec::new());
        for hunk in touched {
            let restored = self.with_endings(hunk.old.clone().map(working_form), &hunk.runs[0]);
            let mut restored = lines::separated(&self.lines, &hunk.runs[0], restored);
            let runs = hunk.runs.iter().cloned();
            edits.extend(runs.map(|run| (run, std::mem::take(&mut restored))));
            cleaned_edits.push(lines::edit(&self.new, hunk.new, &self.old, hunk.old));
        }
        let text = lines::replace(&self.lines, &edits);
        if text == self.texts.buffer {
            return Err("only git's conversions change these lines; run `git add --renormalize`");
        }
        let splices = edits.into_iter().map(|(run, text)| Splice {
            at: self.span(&run),
            text,
        });
        Ok(Revert {
            splices: splices.collect(),
            text,
            cleaned: lines::replace(&self.new, &cleaned_edits),
        })
    }

    fn touched(&self, selection: Span, extent: Extent) -> Result<Vec<Hunk>, &'static str> {
        let is_touched =
            |mark: Span| mark.q0 <= last_position(selection) && selection.q0 <= mark.q1;
        let mut touched: Vec<&Hunk> = self.hunks.iter().collect();
        touched.retain(|hunk| self.marked(hunk).any(is_touched));
        if touched.is_empty() {
            return Err("there is no change here; move to a marked line");
        }
        Ok(touched
            .iter()
            .map(|hunk| self.part(hunk, selection, extent))
            .collect())
    }

    fn part(&self, hunk: &Hunk, selection: Span, extent: Extent) -> Hunk {
        if extent == Extent::Hunks {
            return hunk.clone();
        }
        let whole = Ranges {
            old: hunk.old.clone(),
            new: hunk.new.clone(),
        };
        let Ranges { old, new } =
            lines::narrow(&self.old, &self.new, &whole, &self.cleaned_lines(selection));
        Hunk {
            old,
            runs: runs(&self.sources, new.clone()),
            new,
        }
    }

    /// Returns the lines of the cleaned text that come from the selected ones.
    fn cleaned_lines(&self, selection: Span) -> Range<usize> {
        let first = self.line_at(selection.q0);
        let last = self.line_at(last_position(selection));
        let start = self.sources.partition_point(|it| it.lines().end <= first);
        start..self.sources.partition_point(|it| it.lines().start <= last)
    }

    fn line_at(&self, position: u64) -> usize {
        let line = self.starts[1..].partition_point(|end| *end as u64 <= position);
        line.min(self.lines.len().saturating_sub(1))
    }

    /// Joins the lines that replace a run. If git does not store line endings, each takes that of
    /// the line which it replaces, or else of the nearest line above.
    fn with_endings(&self, restored: impl Iterator<Item = &'a str>, run: &Range<usize>) -> String {
        let ending = |line: &'a str| &line[content(line).len()..];
        let mut text = String::new();
        for (index, line) in (run.start..).zip(restored) {
            let above = self.lines.iter().take((index + 1).min(run.end).max(1));
            let mut endings = above.rev().map(|line| ending(line));
            match endings.find(|ending| !ending.is_empty()) {
                Some(ending) if self.texts.keeps_endings && line.ends_with('\n') => {
                    text.extend([content(line), ending]);
                }
                _ => text.push_str(line),
            }
        }
        text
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
            out += &format!("@@ -{old} +{new} @@ {path}:{}\n", first.runs[0].start + 1);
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

/// Returns the position of a selection's last character, or of the cursor.
fn last_position(selection: Span) -> u64 {
    selection.q1 - u64::from(!selection.is_empty())
}

/// Returns [`Hunk::runs`] for lines of the cleaned text.
fn runs(sources: &[Source], new: Range<usize>) -> Vec<Range<usize>> {
    let mut runs: Vec<Range<usize>> = Vec::new();
    for lines in sources[new.clone()].iter().map(Source::lines) {
        match runs.last_mut() {
            Some(run) if lines.start <= run.end => run.end = lines.end,
            _ => runs.push(lines),
        }
    }
    if runs.is_empty() {
        let end = sources[..new.start].last().map_or(0, |it| it.lines().end);
        runs.push(end..end);
    }
    runs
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
            let texts = Texts::plain(old, new);
            let comparison = Comparison::new(&texts);
            let marks = comparison.hunks.iter();
            let marks = marks.flat_map(|hunk| comparison.marked(hunk).map(|mark| mark.q0));
            let mut marks: Vec<_> = marks.collect();
            marks.dedup();
            let mut text: Vec<char> = new.chars().collect();
            for splice in marks
                .iter()
                .flat_map(|&q0| {
                    comparison
                        .revert(Span { q0, q1: q0 }, Extent::Hunks)
                        .unwrap()
                        .splices
                })
                .rev()
            {
                text.splice(splice.at.range(), splice.text.chars());
            }
            assert_eq!(String::from_iter(text), old, "from {new:?}");
        }
    }

    #[test]
    fn staging_takes_only_the_touched_hunks_byte_for_byte() {
        let texts = Texts::plain("a\r\nb\r\ngone\nc\nz", "A\r\nb\r\nc\nz\nend");
        let comparison = Comparison::new(&texts);
        for (selection, expected) in [
            (0..0, Some("A\r\nb\r\ngone\nc\nz")),
            (3..3, Some("a\r\nb\r\nc\nz")),
            (6..8, None),
            (13..13, Some("a\r\nb\r\ngone\nc\nz\nend")),
            (0..13, Some(texts.buffer)),
        ] {
            assert_eq!(comparison.stage(selection.into()).ok().as_deref(), expected);
        }
    }

    #[test]
    fn a_selection_maps_to_the_staged_lines_around_unstaged_changes() {
        let texts = Texts::plain("a\nb\nc\nd\ne\nf\n", "n\na\nB\nB\nc\ne\nf\n");
        let comparison = Comparison::new(&texts);
        for (selection, expected) in [
            (0..0, None),
            (2..2, Some(0..2)),
            (6..6, Some(2..4)),
            (8..10, Some(4..6)),
            (10..10, Some(8..10)),
            (14..14, Some(10..12)),
            (0..14, Some(0..12)),
        ] {
            let staged = comparison.staged_selection(selection.into());
            assert_eq!(staged, expected.map(Span::from));
        }
    }

    #[test]
    fn navigation_wraps_and_an_unchanged_line_reverts_nothing() {
        let texts = Texts::plain("a\nb\nc\nd\n", "A\nb\nC\nd\n");
        let comparison = Comparison::new(&texts);
        assert_eq!(
            [0, 2, 4].map(|at| comparison.neighbour(at, true).unwrap()),
            [4, 4, 0]
        );
        assert_eq!(
            [0, 5, 6].map(|at| comparison.neighbour(at, false).unwrap()),
            [4, 0, 4]
        );
        assert!(comparison.revert((2..4).into(), Extent::Hunks).is_err());
    }

    #[test]
    fn a_diff_marks_an_empty_side_and_a_missing_line_feed() {
        let expected = "--- a/f\n+++ b/f\n@@ -0,0 +1,1 @@ f:1\n+a\n\\ No newline at end of file\n";
        assert_eq!(
            Comparison::new(&Texts::plain("", "a")).unified("f"),
            expected
        );
    }

    #[test]
    fn of_equally_short_diffs_it_chooses_the_one_that_git_does() {
        let texts = Texts::plain("c\nc\nb\nb\nc\nb\nb\nc\n", "c\nc\nb\na\nc\nc\nc\na\n");
        let diff = Comparison::new(&texts).unified("f");
        assert!(diff.ends_with("-b\n+a\n+c\n c\n-b\n-b\n c\n+a\n"), "{diff}");
    }

    #[test]
    fn dropped_lines_are_neither_marked_nor_reverted() {
        let texts = Texts {
            cleaned: "a\nB\nC\n".into(),
            keeps_endings: true,
            ..Texts::plain("a\nb\n", "x\na\nB\r\nx\nC\nx")
        };
        let comparison = Comparison::new(&texts);
        let marks: Vec<_> = comparison.marked(&comparison.hunks[0]).collect();
        assert_eq!(marks, [(4..6).into(), (9..10).into()]);
        assert!(comparison.revert((7..7).into(), Extent::Hunks).is_err());
        let revert = comparison.revert((9..9).into(), Extent::Hunks).unwrap();
        assert_eq!(revert.text, "x\na\nb\r\nx\nx");
        assert_eq!(revert.cleaned, texts.staged);
    }
}
