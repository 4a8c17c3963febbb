//! The text around the selections, divided into code, strings and comments.
//!
//! There is no parser, and nothing is kept between keys. The text is read from its start or, in a
//! long file, from a line that looks like the start of a top-level item. The result is thus the
//! same in every UI and macro, and no key waits for a tool.

mod lexer;

use alloc::vec::Vec;
use core::ops::Range;

use memchr::{memchr, memmem, memrchr};

use self::lexer::Lexer;
pub(super) use self::lexer::{Class, Region, is_word_byte};
use super::context::Context;
use super::syntax::{LOOKBEHIND_COUNT, Syntax};
use crate::text::Span;

/// The most characters that are read. Positions beyond them have no syntax.
const LEN_MAX: u64 = 4_000_000;
/// A longer line has no structure, so that many cursors on it take linear time.
const LINE_LEN_MAX: usize = 4096;

/// A part of a text with one byte for each character. Any that is not ASCII is a letter.
pub(super) struct Code {
    start: u64,
    pub(super) bytes: Vec<u8>,
    regions: Vec<Region>,
    brackets: Vec<Bracket>,
}

#[derive(Clone, Copy)]
struct Bracket {
    at: usize,
    /// The opening bracket that it closes.
    partner: Option<usize>,
    /// The innermost bracket that is open after it.
    enclosing: Option<usize>,
}

impl Code {
    /// Reads a span, the text before it and the rest of its last line.
    pub(super) fn new(cx: &Context<'_>, syntax: Syntax<'_>, span: Span) -> Self {
        let mut start = span.q0.saturating_sub(LOOKBEHIND_COUNT).max(syntax.start);
        let end = cx.text.line_end(span.q1.min(cx.text.len()));
        let end = end.min(span.q1 + LINE_LEN_MAX as u64);
        let mut bytes = Vec::new();
        for chunk in cx
            .text
            .chunks_of(Span::new(start, end.clamp(start, start + LEN_MAX)))
        {
            if chunk.is_ascii() {
                bytes.extend_from_slice(chunk.as_bytes());
            } else {
                bytes.extend(chunk.chars().map(narrow));
            }
        }
        if start > syntax.start {
            let skipped = item_start(&bytes[..bytes.len().min(index_of(span.q0 - start))]);
            bytes.drain(..skipped);
            start += skipped as u64;
        }
        let mut code = Self {
            start,
            bytes,
            regions: Vec::new(),
            brackets: Vec::new(),
        };
        code.scan(&Lexer::new(syntax));
        code
    }

    /// Reads the selections, and `lookahead` characters after them.
    pub(super) fn at_selections(cx: &Context<'_>, syntax: Syntax<'_>, lookahead: u64) -> Self {
        let mut spans = cx.selections.spans();
        let first = spans.next().unwrap_or_default();
        let end = spans.next_back().unwrap_or(first).q1 + lookahead;
        Self::new(cx, syntax, Span::new(first.q0, end))
    }

    fn scan(&mut self, lexer: &Lexer<'_>) {
        let mut stops = lexer.starts;
        for bracket in b"()[]{}" {
            stops[usize::from(*bracket)] = true;
        }
        let (bytes, mut open, mut at) = (&self.bytes, Vec::new(), 0);
        while let Some(distance) = bytes[at..].iter().position(|it| stops[usize::from(*it)]) {
            at += distance;
            if let Some(region) = lexer.region(bytes, at) {
                self.regions.push(region);
                at = region.end;
                continue;
            }
            if let Some(partner) = pair(bytes, at, &mut open) {
                let enclosing = open.last().copied();
                self.brackets.push(Bracket {
                    at,
                    partner: Some(partner).filter(|partner| *partner != at),
                    enclosing,
                });
            }
            at += 1;
        }
    }

    /// Returns the index of a position, if the text up to there was read.
    pub(super) fn index(&self, q: u64) -> Option<usize> {
        Some(index_of(q.checked_sub(self.start)?)).filter(|at| *at <= self.bytes.len())
    }

    pub(super) const fn position(&self, at: usize) -> u64 {
        self.start + at as u64
    }

    /// Returns the string or comment that contains the character at an index.
    pub(super) fn region_of(&self, at: usize) -> Option<Region> {
        let index = self.regions.partition_point(|region| region.end <= at);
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

    /// Returns whether the character at a position is outside strings and comments.
    pub(super) fn is_code(&self, q: u64) -> bool {
        self.index(q).and_then(|at| self.region_of(at)).is_none()
    }

    /// Returns the innermost bracket that is open at an index.
    pub(super) fn enclosing(&self, at: usize) -> Option<usize> {
        let index = self.brackets.partition_point(|bracket| bracket.at < at);
        self.brackets[..index].last()?.enclosing
    }

    /// Returns the start of the line that contains an index.
    pub(super) fn line_start(&self, at: usize) -> Option<usize> {
        let from = at.saturating_sub(LINE_LEN_MAX);
        let found = memrchr(b'\n', &self.bytes[from..at]).map(|it| from + it + 1);
        found.or((from == 0).then_some(0))
    }

    /// Returns the indentation of the line that starts at an index.
    pub(super) fn margin(&self, line: usize) -> &[u8] {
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
        let first = self.regions.partition_point(|it| it.end <= range.start);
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
            let first = self.brackets.partition_point(|it| it.at < line);
            let brackets = self.brackets[first..].iter().take_while(|it| it.at < at);
            let region = self.region_around(line).map(|region| region.start);
            match brackets.filter_map(|it| it.partner).chain(region).min() {
                Some(earlier) if earlier < line => at = earlier,
                _ => return Some(line),
            }
        }
    }
}

/// Returns the byte that stands for a character in [`Code`].
pub(super) fn narrow(c: char) -> u8 {
    u8::try_from(c).ok().filter(u8::is_ascii).unwrap_or(b'x')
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

/// Updates the open brackets for a character, and returns the opening bracket of its pair.
fn pair(bytes: &[u8], at: usize, open: &mut Vec<usize>) -> Option<usize> {
    let wanted = match bytes[at] {
        b'(' | b'[' | b'{' => {
            open.push(at);
            return Some(at);
        }
        b')' => b'(',
        b']' => b'[',
        b'}' => b'{',
        _ => return None,
    };
    // A few brackets inside the pair may be unfinished, but a stray `)` must not end a block.
    let is_inside = |it: &&usize| wanted == b'{' || bytes[**it] != b'{';
    let mut candidates = open.iter().rev().take(4).take_while(is_inside);
    let depth = candidates.position(|it| bytes[*it] == wanted)?;
    open.truncate(open.len() - depth);
    open.pop()
}
