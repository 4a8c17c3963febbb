//! Runs the `regex` crate's engine on a rope.
//!
//! The engine needs contiguous text, so it searches copies: a block of lines at a time, or the
//! whole range if a match can span lines. A copy has LF for CRLF, and no BOM.

use std::iter::successors;
use std::ops::Range;

use apex_replica::sam::regexp::Submatches;
use apex_replica::text::{Span, Text};
use regex_automata::meta::Regex;
use regex_automata::util::captures::Captures;
use regex_automata::{Anchored, Input};
use regex_syntax::hir::{Class, Hir, HirKind, Look, LookSet};

use super::syntax::{Parsed, PatternError};
use crate::progress::{Cancelled, Progress};

pub(super) const SEARCHING: &str = "searching";
/// The characters in a block, which is then extended to the end of its line.
pub(super) const BLOCK_COUNT: u64 = 1 << 16;
/// These start the names of the empty groups that narrow a match, for vim's `\zs` and `\ze`.
pub(super) const START_MARK: &str = "__start";
pub(super) const END_MARK: &str = "__end";

#[derive(Debug)]
pub(super) struct Matcher {
    regex: Regex,
    /// The pattern without its word boundaries, if it has any. Next to text that is not ASCII they
    /// slow the engine down thirtyfold, so this first finds the lines that could match.
    relaxed: Option<Regex>,
    pub(super) is_multiline: bool,
    keeps_cr: bool,
    /// The indices of the groups that narrow a match, at its start and at its end.
    marks: [Vec<usize>; 2],
    /// Whether the pattern has `\z`.
    pub(super) names_end: bool,
}

impl Matcher {
    pub(super) fn new(parsed: &Parsed) -> Result<Self, PatternError> {
        let build = |hir: &Hir| {
            let regex = Regex::builder().build_from_hir(hir);
            regex.map_err(|_| PatternError::TooLarge)
        };
        let looks = parsed.hir.properties().look_set();
        let relaxed = looks.contains_word_unicode().then(|| relax(&parsed.hir));
        let regex = build(&parsed.hir)?;
        let marks = [START_MARK, END_MARK].map(|mark| {
            let named = regex
                .group_info()
                .all_names()
                .filter(|(.., name)| name.is_some_and(|name| name.starts_with(mark)));
            named.map(|(_, index, _)| index).collect()
        });
        Ok(Self {
            regex,
            marks,
            relaxed: relaxed.as_ref().map(build).transpose()?,
            is_multiline: matches_newline(&parsed.hir),
            keeps_cr: parsed.names_cr,
            names_end: looks.contains(Look::End),
        })
    }

    pub(super) fn group_count(&self) -> usize {
        self.groups().count()
    }

    /// Returns the indices of the groups that the user has written.
    fn groups(&self) -> impl Iterator<Item = usize> {
        (1..self.regex.captures_len())
            .filter(|group| !self.marks.iter().any(|all| all.contains(group)))
    }

    fn is_narrowed(&self) -> bool {
        self.marks.iter().any(|groups| !groups.is_empty())
    }

    /// Returns the text that decides the matches in a span.
    fn surroundings(&self, text: &Text, span: Span) -> Span {
        match (self.is_narrowed(), self.is_multiline) {
            (false, _) => span,
            (true, true) => Span::new(text.content_start(), text.len()),
            (true, false) => Span::new(text.line_content(span.q0).q0, text.line_end(span.q1)),
        }
    }

    /// Returns the narrowed matches, with their groups. Each search starts at the last one's end.
    fn narrowed(&self, input: Input<'_>) -> impl Iterator<Item = (Range<usize>, Captures)> {
        let first = input.start();
        let search = move |from: usize| {
            let rest = (from <= input.end()).then(|| input.clone().range(from..input.end()))?;
            let mut captures = self.regex.create_captures();
            self.regex.search_captures(&rest, &mut captures);
            let whole = captures.get_match()?;
            let [start, end] = self.marks.each_ref().map(|all| {
                all.iter()
                    .filter_map(|group| captures.get_group(*group))
                    .map(|span| span.start)
                    .max()
            });
            let start = start.unwrap_or(whole.start());
            Some((start..end.unwrap_or(whole.end()).max(start), captures))
        };
        let mut last = None;
        let all = successors(search(first), move |(found, captures)| {
            search(found.end.max(captures.get_match()?.start() + 1))
        });
        all.filter(move |(found, _)| last.replace(found.clone()).as_ref() != Some(found))
    }

    /// Returns the first `count_max` matches in a range. Assertions see the text around it.
    pub(super) fn find_all(
        &self,
        text: &Text,
        range: Span,
        count_max: usize,
        progress: &Progress,
    ) -> Result<Vec<Span>, Cancelled> {
        let range = if self.keeps_cr {
            text.after_bom(range)
        } else {
            Span::new(text.align_forward(range.q0), text.align(range.q1))
        };
        let wanted = range;
        let range = self.surroundings(text, wanted);
        let block_at = |q: u64| {
            let end = text.line_end(q + BLOCK_COUNT).min(range.q1);
            (q <= range.q1).then(|| Span::new(q, if self.is_multiline { range.q1 } else { end }))
        };
        let mut all = Vec::new();
        for block in successors(block_at(range.q0), |block| block_at(block.q1 + 1)) {
            if block.q0 > range.q0 {
                progress.report(SEARCHING, block.q0 - range.q0, range.len())?;
            }
            let haystack = Haystack::new(text, block, self.keeps_cr);
            let mut position = haystack.positions();
            let candidates = self.candidates(&haystack);
            let span = |at: Range<usize>| Span::new(position(at.start), position(at.end));
            let count = count_max - all.len();
            if self.is_narrowed() {
                let found = candidates
                    .flat_map(|input| self.narrowed(input))
                    .map(|entry| entry.0)
                    .map(span);
                let found = found
                    .skip_while(|span| span.q0 < wanted.q0)
                    .take_while(|span| span.q1 <= wanted.q1);
                all.extend(found.take(count));
            } else {
                let found = candidates.flat_map(|input| self.regex.find_iter(input));
                all.extend(found.map(|found| found.range()).map(span).take(count));
            }
            if all.len() == count_max {
                break;
            }
        }
        Ok(all)
    }

    /// Returns the parts of a haystack that can contain matches.
    fn candidates<'a>(&'a self, haystack: &'a Haystack) -> impl Iterator<Item = Input<'a>> {
        let end = haystack.bytes.end;
        let part_from = move |from: usize| {
            let rest = (from <= end).then(|| haystack.input().range(from..end))?;
            let Some(relaxed) = &self.relaxed else {
                return Some(rest);
            };
            let start = relaxed.search(&rest)?.start();
            match haystack.copy[start..end].find('\n') {
                Some(len) if !self.is_multiline => Some(rest.range(start..start + len)),
                _ => Some(rest.range(start..end)),
            }
        };
        successors(part_from(haystack.bytes.start), move |part| {
            part_from(part.end() + 1)
        })
    }

    /// Returns the groups of a match that [`Self::find_all`] has found.
    pub(super) fn submatches(&self, text: &Text, found: Span) -> Submatches {
        if self.group_count() == 0 {
            return Submatches::default();
        }
        let haystack = Haystack::new(text, self.surroundings(text, found), self.keeps_cr);
        let mut captures = self.regex.create_captures();
        if self.is_narrowed() {
            let mut position = haystack.positions();
            let same = self
                .narrowed(haystack.input())
                .find(|(at, _)| Span::new(position(at.start), position(at.end)) == found);
            captures = same.map_or(captures, |entry| entry.1);
        } else {
            let input = haystack.input().anchored(Anchored::Yes);
            self.regex.search_captures(&input, &mut captures);
        }
        std::array::from_fn(|index| {
            let at = captures.get_group(self.groups().nth(index)?)?;
            let mut position = haystack.positions();
            Some(Span::new(position(at.start), position(at.end)))
        })
    }
}

/// Returns a pattern without assertions about words, which matches at least the same text.
fn relax(hir: &Hir) -> Hir {
    match hir.kind() {
        HirKind::Look(look) if LookSet::singleton(*look).contains_word() => Hir::empty(),
        HirKind::Capture(group) => relax(&group.sub),
        HirKind::Repetition(repetition) => Hir::repetition(repetition.with(relax(&repetition.sub))),
        HirKind::Concat(parts) => Hir::concat(parts.iter().map(relax).collect()),
        HirKind::Alternation(parts) => Hir::alternation(parts.iter().map(relax).collect()),
        _ => hir.clone(),
    }
}

fn matches_newline(hir: &Hir) -> bool {
    match hir.kind() {
        HirKind::Literal(literal) => literal.0.contains(&b'\n'),
        HirKind::Class(Class::Unicode(class)) => class
            .iter()
            .any(|range| (range.start()..=range.end()).contains(&'\n')),
        HirKind::Class(Class::Bytes(class)) => class
            .iter()
            .any(|range| (range.start()..=range.end()).contains(&b'\n')),
        kind => kind.subs().iter().any(matches_newline),
    }
}

/// A copy of a span of text, with one more character on each side for assertions to look at.
struct Haystack {
    copy: String,
    /// The span's bytes in `copy`.
    bytes: Range<usize>,
    /// The span's start in the text.
    start: u64,
    /// The offset in `copy` of each newline that is a CRLF in the text, in order.
    crlfs: Vec<usize>,
}

impl Haystack {
    fn new(text: &Text, span: Span, keeps_cr: bool) -> Self {
        let end = if keeps_cr {
            span.q1
        } else {
            text.align(span.q1)
        };
        let mut copy = String::new();
        if span.q0 > text.content_start() {
            copy.extend(text.chars_before(span.q0).next());
        }
        let from = copy.len();
        let mut crlfs = Vec::new();
        // A rope never splits a CRLF between chunks.
        for chunk in text.chunks_of(Span::new(span.q0, end)) {
            let mut copied = 0;
            for (at, _) in chunk.match_indices('\r') {
                if !keeps_cr && chunk[at..].starts_with("\r\n") {
                    copy += &chunk[copied..at];
                    crlfs.push(copy.len());
                    copied = at + 1;
                }
            }
            copy += &chunk[copied..];
        }
        let bytes = from..copy.len();
        copy.extend(text.char_at(if keeps_cr {
            end
        } else {
            end + u64::from(text.is_inside_crlf(end + 1))
        }));
        Self {
            copy,
            bytes,
            start: span.q0,
            crlfs,
        }
    }

    fn input(&self) -> Input<'_> {
        Input::new(&self.copy).range(self.bytes.clone())
    }

    /// Returns a function that maps ascending byte offsets to positions in the text.
    fn positions(&self) -> impl FnMut(usize) -> u64 {
        let mut counted = self.bytes.start;
        let mut q = self.start;
        move |offset| {
            q += self.copy[counted..offset].chars().count() as u64;
            counted = offset;
            q + self.crlfs.partition_point(|newline| *newline < offset) as u64
        }
    }
}
