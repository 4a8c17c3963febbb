//! The text around the selections, divided into code, strings and comments.
//!
//! There is no parser. The text is read from its start or, in a long file, from a line that looks
//! like the start of a top-level item. The result depends on nothing else, so it is the same in
//! every UI and macro, and no key waits for a tool.

mod finger;

mod brackets;
mod scan;

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::{Deref, Range};

pub(super) use apex_lexer::{Class, Reading, Region, is_word_byte};
use apex_lexer::{Lexer, Properties};
use apex_replica::settings::language::Property;
use apex_replica::text::{Span, Text};
use memchr::{memchr, memmem, memrchr};

use self::finger::Finger;
use self::scan::Scan;
pub(super) use self::scan::narrow;
use super::context::Context;
use super::syntax::{LOOKBEHIND_COUNT, Syntax};

/// The most characters that are read after the first selection. Later positions have no syntax.
const LEN_MAX: u64 = 4_000_000;
/// How far beyond the selections a matching bracket is searched for, in characters.
const BRACKET_REACH: u64 = 1_000_000;
/// How far after the selections the end of a comment or string is looked for.
pub(super) const LOOKAHEAD_COUNT: u64 = 65_536;
/// A longer line has no structure, so that many cursors on it take linear time.
const LINE_LEN_MAX: usize = 4096;
/// The steps in which the start of the scan follows the cursor through a long text.
const STRIDE_COUNT: u64 = 65_536;

/// A scan, with the questions that editing asks of it.
pub(super) struct Code {
    scan: Arc<Scan>,
    finger: Finger,
    /// The indentation that lines are about to get, by the index of their start.
    pub(super) new_margins: BTreeMap<usize, Vec<u8>>,
}

impl Deref for Code {
    type Target = Scan;

    fn deref(&self) -> &Scan {
        &self.scan
    }
}

impl From<Arc<Scan>> for Code {
    fn from(scan: Arc<Scan>) -> Self {
        Self {
            scan,
            finger: Finger::default(),
            new_margins: BTreeMap::new(),
        }
    }
}

impl Code {
    /// Reads the selections, and `lookahead` characters after them.
    pub(super) fn at_selections(cx: &Context<'_>, syntax: Syntax<'_>, lookahead: u64) -> Self {
        let all = extent(cx);
        let end = (all.q1 + lookahead).min(all.q0 + LEN_MAX);
        Self::new(cx, Some(syntax), Span::new(all.q0, end))
    }

    /// Reads the text in which the brackets around the selections are matched. From code, those in
    /// strings and comments do not count. From inside these, all do.
    pub(super) fn for_brackets(cx: &Context<'_>) -> Self {
        let all = extent(cx);
        let span = Span::new(all.q0.saturating_sub(BRACKET_REACH), all.q1 + BRACKET_REACH);
        let syntax = Syntax::of(cx).filter(|it| it.start <= all.q0);
        let code = Self::new(cx, syntax, span);
        let primary = code.index(cx.selections.primary().span().q0);
        match primary.and_then(|at| code.region_around(at)) {
            Some(_) => Arc::new(code.without_syntax()).into(),
            None => code,
        }
    }

    /// Reads a span, the text before it and the rest of its last line.
    fn new(cx: &Context<'_>, syntax: Option<Syntax<'_>>, span: Span) -> Self {
        let floor = syntax.map_or(0, |it| it.start);
        let from = span.q0.saturating_sub(LOOKBEHIND_COUNT) / STRIDE_COUNT * STRIDE_COUNT;
        let mut start = floor;
        if from > floor {
            let head = narrowed(&cx.text, Span::new(from, from + STRIDE_COUNT));
            start = from + item_start(&head) as u64;
        }
        let end = cx.text.line_end(span.q1.min(cx.text.len()));
        let span = Span::new(start, end.min(span.q1 + LINE_LEN_MAX as u64).max(start));
        let kept = cx.shelf.and_then(|it| it.swap(None)?.downcast().ok());
        let mut scan: Arc<Scan> = kept.unwrap_or_default();
        let lexer = syntax.map(|syntax| lexer_of(syntax, Reading::Local));
        Arc::make_mut(&mut scan).update(&cx.text, span, lexer);
        if let Some(shelf) = cx.shelf {
            shelf.swap(Some(scan.clone()));
        }
        scan.into()
    }

    /// Returns the index of a position, if the text up to there was read.
    pub(super) fn index(&self, q: u64) -> Option<usize> {
        Some(index_of(q.checked_sub(self.start)?)).filter(|at| *at <= self.bytes.len())
    }

    pub(super) fn position(&self, at: usize) -> u64 {
        self.start + at as u64
    }

    /// Returns the string or comment that contains the character at an index.
    pub(super) fn region_of(&self, at: usize) -> Option<Region> {
        let index = self
            .finger
            .partition_point(&self.regions, |it| it.end <= at);
        self.regions
            .get(index)
            .copied()
            .filter(|region| region.start <= at)
    }

    /// Returns the string or comment that text typed at an index would be part of.
    pub(super) fn region_around(&self, at: usize) -> Option<Region> {
        let region = self.region_of(at.checked_sub(1)?)?;
        (at < region.end || region.mark_lens[1] == 0).then_some(region)
    }

    /// Returns the innermost bracket that is open at an index.
    pub(super) fn enclosing(&self, at: usize) -> Option<usize> {
        self.brackets.enclosing(at)
    }

    /// Returns the start of the line that contains an index.
    pub(super) fn line_start(&self, at: usize) -> Option<usize> {
        let from = at.saturating_sub(LINE_LEN_MAX);
        let found = memrchr(b'\n', &self.bytes[from..at]).map(|it| from + it + 1);
        found.or((from == 0).then_some(0))
    }

    /// Returns the start of the first line below an index that is not blank.
    pub(super) fn line_below(&self, at: usize) -> Option<usize> {
        let rest = &self.bytes[at..self.bytes.len().min(at + LINE_LEN_MAX)];
        let end = memchr(b'\n', rest)?;
        let blanks = rest[end..]
            .iter()
            .position(|it| !it.is_ascii_whitespace())?;
        self.line_start(at + end + blanks)
    }

    /// Returns the start of the line directly below an index, unless it is blank.
    pub(super) fn next_line(&self, at: usize) -> Option<usize> {
        let below = self.line_below(at)?;
        (self.line_start(below - 1)? <= at).then_some(below)
    }

    /// Returns the indentation of the line that starts at an index.
    pub(super) fn margin(&self, line: usize) -> &[u8] {
        let new = self.new_margins.get(&line);
        new.map_or_else(|| self.written_margin(line), Vec::as_slice)
    }

    /// Like [`Self::margin`], as it is in `bytes`.
    pub(super) fn written_margin(&self, line: usize) -> &[u8] {
        let rest = &self.bytes[line..];
        &rest[..rest
            .iter()
            .take_while(|it| matches!(it, b' ' | b'\t'))
            .count()]
    }

    /// Returns the line that starts at an index, without its indentation.
    pub(super) fn line(&self, line: usize) -> &[u8] {
        let rest = &self.bytes[line..self.bytes.len().min(line + LINE_LEN_MAX)];
        rest[..memchr(b'\n', rest).unwrap_or(rest.len())].trim_ascii()
    }

    /// Returns the index after the last character before `at` that is neither blank nor a comment.
    pub(super) fn code_end(&self, mut at: usize) -> Option<usize> {
        for _ in 0..LINE_LEN_MAX {
            let last = self.bytes[..at].trim_ascii_end().len().checked_sub(1)?;
            match self.region_of(last).filter(|it| it.class == Class::Comment) {
                Some(comment) => at = comment.start,
                None => return Some(last + 1),
            }
        }
        None
    }

    /// Returns a range's text with strings as quotes and comments as spaces.
    pub(super) fn masked(&self, range: Range<usize>) -> Vec<u8> {
        let mut masked = self.bytes[range.clone()].to_vec();
        let first = self
            .finger
            .partition_point(&self.regions, |it| it.end <= range.start);
        for region in self.regions[first..]
            .iter()
            .take_while(|it| it.start < range.end)
        {
            let (from, to) = (region.start.max(range.start), region.end.min(range.end));
            let filler = if region.class == Class::String {
                b'"'
            } else {
                b' '
            };
            masked[from - range.start..to - range.start].fill(filler);
        }
        masked
    }

    /// Returns the start of the line on which the text that ends at an index begins, passing over
    /// brackets and strings that span lines.
    pub(super) fn head(&self, mut at: usize) -> Option<usize> {
        loop {
            let line = self.line_start(at)?;
            let partner = self.brackets.first_partner(line, at);
            let region = self.region_around(line).map(|region| region.start);
            match partner.into_iter().chain(region).min() {
                Some(earlier) if earlier < line => at = earlier,
                _ => return Some(line),
            }
        }
    }
}

/// Returns the strings and comments of the whole text, as indices from the start of `syntax`.
pub(super) fn all_regions(cx: &Context<'_>, syntax: Syntax<'_>, reading: Reading) -> Vec<Region> {
    let mut scan = Scan::default();
    let span = Span::new(syntax.start, cx.text.len());
    scan.update(&cx.text, span, Some(lexer_of(syntax, reading)));
    scan.regions
}

fn lexer_of(syntax: Syntax<'_>, reading: Reading) -> Lexer {
    let [comment, comment_end] = syntax.comment_marks().unwrap_or_default();
    let is_zig = || syntax.lineage().any(|name| name == "zig");

    let properties = Properties {
        comment,
        comment_end,
        block_comment: syntax.get(Property::BlockComment),
        long_strings: syntax.get(Property::LongStrings),
        raw_strings: syntax.get(Property::RawStrings),
        string_prefixes: syntax.get(Property::StringPrefixes),
        has_char_literals: syntax.has(Property::CharLiterals),
        has_regex_literals: syntax.has(Property::RegexLiterals),
        has_heredocs: syntax.has(Property::Heredocs),
        has_line_strings: reading != Reading::Local && is_zig(),
        is_prose: syntax.has(Property::Prose),
        ..Properties::default()
    };
    Lexer::new(&properties, reading)
}

/// Returns a span with one byte for each character.
pub(super) fn narrowed(text: &Text, span: Span) -> Vec<u8> {
    let mut bytes = Vec::new();
    for chunk in text.chunks_of(span) {
        scan::push_narrow(&mut bytes, chunk);
    }
    bytes
}

/// Returns the span from the first selection to the last.
fn extent(cx: &Context<'_>) -> Span {
    let mut spans = cx.selections.spans();
    let first = spans.next().unwrap_or_default();
    Span::new(first.q0, spans.next_back().unwrap_or(first).q1)
}

fn index_of(count: u64) -> usize {
    usize::try_from(count).unwrap_or(usize::MAX)
}

/// Returns the index of the first line that is not indented and follows a blank one, or else of the
/// second line.
fn item_start(bytes: &[u8]) -> usize {
    let after = |gap: &'static [u8]| {
        let mut starts = memmem::find_iter(bytes, gap).map(|at| at + gap.len());
        starts.find(|at| bytes.get(*at).is_some_and(|it| !it.is_ascii_whitespace()))
    };
    let found = after(b"\n\n").or_else(|| after(b"\n\r\n"));
    found
        .or_else(|| Some(memchr(b'\n', bytes)? + 1))
        .unwrap_or(0)
}

#[cfg(test)]
mod tests;
