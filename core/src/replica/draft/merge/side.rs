//! One side of a merge, as the words and lines of the base that it changes.

use alloc::vec::Vec;
use core::ops::Range;

use super::words;
use crate::editing::word::is_word;
use crate::text::edit::{Bias, Mapping, Splice};
use crate::text::{Span, Text};

/// A line counts as replaced if less than one in so many of its words remains.
const REPLACED_RATIO: usize = 3;
/// The most lines of a replacement in which one of the old lines is looked for.
const SEARCH_COUNT_MAX: usize = 4096;

pub(super) struct Side<'a> {
    pub(super) base: &'a Text,
    edited: &'a Text,
    mapping: Mapping<'a>,
    /// In order, and without the splices that change nothing but the form of line endings.
    pub(super) changes: Vec<Change>,
}

pub(super) struct Change {
    /// The index of its splice.
    pub(super) index: usize,
    pub(super) at: Span,
    /// Its text, in the side's version.
    new: Span,
    /// `at`, with the rest of each word that it alters.
    pub(super) words: Span,
    /// The lines that it alters. There are none if it only adds whole lines.
    pub(super) lines: Range<u64>,
    pub(super) has_newline: bool,
}

impl<'a> Side<'a> {
    /// `splices` lead from `base` to `edited`.
    pub(super) fn new(base: &'a Text, splices: &'a [Splice], edited: &'a Text) -> Self {
        let mapping = Mapping::new(splices);
        let mut changes = Vec::new();
        for (index, Splice { at, text }) in splices.iter().enumerate() {
            let old = base.chunks_of(*at).flat_map(str::chars);
            let is_content = |c: &char| *c != '\r';
            if old.filter(is_content).eq(text.chars().filter(is_content)) {
                continue;
            }
            let new = mapping.inserted(index);
            changes.push(Change {
                index,
                at: *at,
                new,
                words: altered_words(base, *at, edited, new),
                lines: altered_lines(base, *at, edited, new),
                has_newline: text.contains('\n'),
            });
        }
        Self {
            base,
            edited,
            mapping,
            changes,
        }
    }

    /// Returns the indexes of the changes that alter a line.
    pub(super) fn altering(&self, line: u64) -> Range<usize> {
        let start = self.changes.partition_point(|it| it.lines.end <= line);
        let end = self.changes.partition_point(|it| it.lines.start <= line);
        start..end.max(start)
    }

    /// Returns whether it deletes a line, replaces it, or joins it with another.
    pub(super) fn removes(&self, line: u64) -> bool {
        let changes = &self.changes[self.altering(line)];
        let is_join = |change: &Change| {
            change.lines.end - change.lines.start > 1
                && !change.has_newline
                && has_text_before(self.base, change.at.q0)
                && has_text_after(self.base, change.at.q1)
        };
        let parts = parts_of(self.base, line);
        let remains = |part: &&Span| {
            let rest = &changes[changes.partition_point(|it| it.at.q1 <= part.q0)..];
            let inside = rest.iter().take_while(|it| it.at.q0 < part.q1);
            let removed = inside.map(|it| it.at.q1.min(part.q1) - it.at.q0.max(part.q0));
            2 * removed.sum::<u64>() <= part.len()
        };
        let is_in_word = |it: &Change| self.base.chunks_of(it.at).flat_map(str::chars).all(is_word);
        let is_word_by_word = changes.len() > 1 && changes.iter().all(is_in_word);
        let is_replaced =
            !is_word_by_word && REPLACED_RATIO * parts.iter().filter(remains).count() < parts.len();
        !changes.is_empty() && (parts.is_empty() || is_replaced || changes.iter().any(is_join))
    }

    /// Returns the indentation that a line has here, unless it is blank or starts differently.
    pub(super) fn indentation(&self, line: u64) -> Option<u64> {
        let old = text_of(self.base, line)?;
        let mut changes = self.changes[self.altering(line)].iter();
        let Some(change) = changes.find(|it| it.at.q0 <= old.q0 && old.q0 < it.at.q1) else {
            let q = self.mapping.map(old.q0, Bias::Right);
            let start = self.edited.line_content(q).q0;
            return (!has_text_before(self.edited, q)).then(|| q.saturating_sub(start));
        };
        // A difference may show a whole block as replaced.
        let wanted = self.base.slice(old);
        let lines = self.lines_of(change).take(SEARCH_COUNT_MAX);
        let same = lines.filter(|line| {
            let new = text_of(self.edited, *line);
            new.is_some_and(|new| new.len() == old.len() && self.edited.slice(new) == wanted)
        });
        let before = indentation(self.base, line)?;
        same.filter_map(|line| indentation(self.edited, line))
            .min_by_key(|width| width.abs_diff(before))
    }

    /// Returns whether it has changed the indentation of a line.
    pub(super) fn indents(&self, line: u64) -> bool {
        !self.altering(line).is_empty()
            && self
                .indentation(line)
                .is_some_and(|width| Some(width) != indentation(self.base, line))
    }

    /// Returns the indentation of the first line that a change adds, or fills if it was blank.
    pub(super) fn added_indentation(&self, change: &Change) -> Option<u64> {
        let old = self.base.line_of(change.at.q0)..=self.base.line_of(change.at.q1);
        let new = self.lines_of(change);
        let fills = text_of(self.base, *old.start()).is_none();
        if new.end - new.start <= old.end() + 1 - old.start() && !fills {
            return None;
        }
        let mut added = new.take(SEARCH_COUNT_MAX).filter(|line| {
            let text = text_of(self.edited, *line);
            text.is_some_and(|text| (change.new.q0..change.new.q1).contains(&text.q0))
        });
        indentation(self.edited, added.next()?)
    }

    /// Returns the character that a change leaves before its end.
    pub(super) fn last_char(&self, change: &Change) -> Option<char> {
        self.edited.chars_before(change.new.q1).next()
    }

    /// Returns the character that a change leaves after its start.
    pub(super) fn first_char(&self, change: &Change) -> Option<char> {
        self.edited.char_at(change.new.q0)
    }

    fn lines_of(&self, change: &Change) -> Range<u64> {
        self.edited.line_of(change.new.q0)..self.edited.line_of(change.new.q1) + 1
    }
}

fn altered_words(base: &Text, at: Span, edited: &Text, new: Span) -> Span {
    let mut altered = at;
    if words::is_inside(base, at.q0) || words::is_inside(edited, new.q0) {
        altered.q0 = words::start_before(base, at.q0);
    }
    if words::is_inside(base, at.q1) || words::is_inside(edited, new.q1) {
        altered.q1 = words::end_after(base, at.q1);
    }
    altered
}

fn altered_lines(base: &Text, at: Span, edited: &Text, new: Span) -> Range<u64> {
    let spares_first = is_line_end(base, at.q0) && is_line_end(edited, new.q0);
    let spares_last = is_line_start(base, at.q1) && is_line_start(edited, new.q1);
    let start = base.line_of(at.q0) + u64::from(spares_first);
    let end = base.line_of(at.q1) + u64::from(!spares_last);
    start..end.max(start)
}

/// Returns the words of a line, or if it has none, its other visible characters.
fn parts_of(text: &Text, line: u64) -> Vec<Span> {
    let Some(at) = text_of(text, line) else {
        return Vec::new();
    };
    let has_words = text.chunks_of(at).any(|chunk| chunk.contains(is_word));
    let mut parts: Vec<Span> = Vec::new();
    let mut previous = ' ';
    for (q, c) in (at.q0..at.q1).zip(text.chars_from(at.q0)) {
        let is_continued = is_word(previous) && words::are_joined(previous, c);
        match parts.last_mut() {
            Some(part) if is_continued => part.q1 += 1,
            _ if is_word(c) || !has_words && !c.is_whitespace() => parts.push(Span::new(q, q + 1)),
            _ => {}
        }
        previous = c;
    }
    parts
}

/// Returns a line without its indentation and ending, unless it is blank.
pub(super) fn text_of(text: &Text, line: u64) -> Option<Span> {
    let content = text.line_content(text.line_start(line));
    let blanks = text.chars_from(content.q0).take_while(is_blank);
    let start = content.q0 + blanks.count() as u64;
    (start < content.q1).then(|| Span::new(start, content.q1))
}

fn indentation(text: &Text, line: u64) -> Option<u64> {
    text_of(text, line).map(|at| at.q0 - text.line_content(at.q0).q0)
}

pub(super) fn has_text_before(text: &Text, q: u64) -> bool {
    text_of(text, text.line_of(q)).is_some_and(|at| at.q0 < q)
}

pub(super) fn has_text_after(text: &Text, q: u64) -> bool {
    let next = text.chars_from(q).find(|c| !is_blank(c));
    !matches!(next, None | Some('\r' | '\n'))
}

pub(super) fn is_line_start(text: &Text, q: u64) -> bool {
    q <= text.content_start() || text.char_at(q - 1) == Some('\n')
}

pub(super) fn is_line_end(text: &Text, q: u64) -> bool {
    matches!(text.char_at(q), None | Some('\r' | '\n'))
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "it filters iterators")]
const fn is_blank(c: &char) -> bool {
    matches!(c, ' ' | '\t')
}
