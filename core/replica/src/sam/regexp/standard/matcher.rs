//! Runs the `regex` crate's engine on a rope.
//!
//! The engine needs contiguous text, so it searches copies: a block of lines at a time, or the
//! whole range if a match can span lines.

use alloc::vec::Vec;
use core::iter::successors;
use core::ops::Range;

use regex_automata::meta::Regex;
use regex_automata::util::captures::Captures;
use regex_automata::{Anchored, Input};
use regex_syntax::hir::{Class, Hir, HirKind, Look, LookSet};

use super::haystack::Haystack;
use super::syntax::Parsed;
use crate::sam::regexp::error::RegexpError;
use crate::sam::regexp::program::Submatches;
use crate::text::{Span, Text};

/// The most characters in a block, which is then extended to the end of its line.
pub const BLOCK_COUNT: u64 = 1 << 16;
/// The same for a search's first block. They double from there, so that a near match costs little.
const FIRST_BLOCK_COUNT: u64 = 128;
/// Starts the name of an empty group at which a match begins, for vim's `\zs`.
pub const START_MARK: &str = "__start";
/// Starts the name of an empty group at which a match ends, for vim's `\ze`.
pub const END_MARK: &str = "__end";
/// How far the end of a candidate's line is looked for. Without a bound, each match in a long line
/// would cost the rest of that line.
const CANDIDATE_LEN_MAX: usize = 4096;

/// A compiled pattern.
#[derive(Debug)]
pub struct Matcher {
    regex: Regex,
    /// The pattern without its word boundaries, if it has any. Next to text that is not ASCII they
    /// slow the engine down thirtyfold, so this first finds the lines that could match.
    relaxed: Option<Regex>,
    is_multiline: bool,
    keeps_cr: bool,
    /// The indices of the groups that narrow a match, at its start and at its end.
    marks: [Vec<usize>; 2],
    /// Whether the pattern has `\z`.
    names_end: bool,
    /// The most bytes in a match, if there is a limit.
    match_len_max: Option<usize>,
}

impl Matcher {
    /// Compiles a pattern.
    ///
    /// # Errors
    /// It is too large.
    pub fn new(parsed: &Parsed) -> Result<Self, RegexpError> {
        let build = |hir: &Hir| {
            let regex = Regex::builder().build_from_hir(hir);
            regex.map_err(|_| RegexpError::TooLarge)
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
            match_len_max: parsed.hir.properties().maximum_len(),
        })
    }

    /// Returns whether a match can span lines.
    #[must_use]
    pub const fn is_multiline(&self) -> bool {
        self.is_multiline
    }

    /// Returns whether the pattern asks for a CR, and so sees a CRLF as two characters.
    #[must_use]
    pub(crate) const fn keeps_cr(&self) -> bool {
        self.keeps_cr
    }

    /// Returns how many groups the user has written.
    #[must_use]
    pub fn group_count(&self) -> usize {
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

    /// Returns the first position from `q` on where a match may start.
    pub(crate) fn search_start(&self, text: &Text, q: u64) -> u64 {
        if self.keeps_cr && q > 0 {
            return q;
        }
        text.align_forward(q)
    }

    /// Returns the last position up to `q` where a match may end, but never one before the BOM.
    pub(crate) fn search_end(&self, text: &Text, q: u64) -> u64 {
        if self.keeps_cr && q > 0 {
            return q;
        }
        text.align(q)
    }

    /// Returns whether a match comes after the last line ending of a range. `^` and `$` hold there,
    /// but that position is in none of the range's lines.
    pub(super) fn is_past_lines(&self, text: &Text, range: Span, found: Span) -> bool {
        let is_wanted_end = self.names_end && range.q1 == text.len();
        found.q0 == range.q1 && !is_wanted_end && text.chars_before(range.q1).next() == Some('\n')
    }

    /// Returns how far back a search for the previous match must start at first. A match that can
    /// span any number of lines would be cut short by a start that is too close.
    pub(super) const fn first_reach(&self) -> u64 {
        if self.is_multiline && self.match_len_max.is_none() {
            BLOCK_COUNT
        } else {
            256
        }
    }

    /// Returns the first `count_max` matches in a range. Assertions see the text around it.
    ///
    /// # Errors
    /// That of `report`, which is told between blocks how many characters of how many are done.
    pub fn find_all<E>(
        &self,
        text: &Text,
        range: Span,
        count_max: usize,
        report: &dyn Fn(u64, u64) -> Result<(), E>,
    ) -> Result<Vec<Span>, E> {
        let wanted = Span::new(
            self.search_start(text, range.q0),
            self.search_end(text, range.q1),
        );
        let range = self.surroundings(text, wanted);
        let block_at = |q: u64| {
            let count = (q - range.q0).clamp(FIRST_BLOCK_COUNT, BLOCK_COUNT);
            let end = match q + count {
                end if end < range.q1 => text.line_end(end).min(range.q1),
                _ => range.q1,
            };
            (q <= range.q1).then(|| Span::new(q, if self.is_multiline { range.q1 } else { end }))
        };
        let mut all = Vec::new();
        for block in successors(block_at(range.q0), |block| block_at(block.q1 + 1)) {
            if block.q0 - range.q0 >= BLOCK_COUNT {
                report(block.q0 - range.q0, range.len())?;
            }
            let haystack = Haystack::new(text, block, self.keeps_cr);
            let mut position = haystack.positions();
            let candidates = self.candidates(&haystack, haystack.bytes.clone());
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

        all.pop_if(|last| self.is_past_lines(text, wanted, *last));
        Ok(all)
    }

    /// Returns the first match in some bytes of a haystack.
    pub(super) fn first(&self, haystack: &Haystack, bytes: Range<usize>) -> Option<Range<usize>> {
        let mut candidates = self.candidates(haystack, bytes);
        let found = candidates.find_map(|input| self.regex.search(&input))?;
        Some(found.range())
    }

    /// Returns the parts of some bytes of a haystack that can contain matches.
    fn candidates<'a>(
        &'a self,
        haystack: &'a Haystack,
        bytes: Range<usize>,
    ) -> impl Iterator<Item = Input<'a>> {
        let end = bytes.end;
        let part_from = move |from: usize| {
            let rest = (from <= end).then(|| haystack.input().range(from..end))?;
            let Some(relaxed) = &self.relaxed else {
                return Some(rest);
            };
            let start = relaxed.search(&rest)?.start();
            let ahead = &haystack.copy.as_bytes()[start..end.min(start + CANDIDATE_LEN_MAX)];
            match memchr::memchr(b'\n', ahead) {
                Some(len) if !self.is_multiline => Some(rest.range(start..start + len)),
                _ => Some(rest.range(start..end)),
            }
        };
        successors(part_from(bytes.start), move |part| {
            part_from(part.end() + 1)
        })
    }

    /// Returns the groups of a match that [`Self::find_all`] has found.
    #[must_use]
    pub fn submatches(&self, text: &Text, found: Span) -> Submatches {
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
        core::array::from_fn(|index| {
            let at = captures.get_group(self.groups().nth(index)?)?;
            let mut position = haystack.positions();
            Some(Span::new(position(at.start), position(at.end)))
        })
    }
}

/// Finds the last match that ends by `end`, by searching forwards from ever further back.
///
/// # Errors
/// That of `last_in`, which returns the last match in a range.
pub fn last_before<E>(
    text: &Text,
    end: u64,
    first_reach: u64,
    last_in: &dyn Fn(Span) -> Result<Option<Span>, E>,
) -> Result<Option<Span>, E> {
    let mut reach = first_reach;
    loop {
        let line_start = text.line_start(text.line_of(end.saturating_sub(reach)));
        let start = line_start.max(end.saturating_sub(2 * reach.max(BLOCK_COUNT)));
        let last = last_in(Span::new(start, end))?;
        if last.is_some() || start == 0 {
            return Ok(last);
        }
        reach *= 4;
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
