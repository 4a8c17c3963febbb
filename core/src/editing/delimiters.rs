//! Finds the brackets and quotes around many positions without reading the text once for each.
//!
//! There is no parser: brackets in strings and comments count, and a string ends with its line.

use alloc::vec::Vec;
use core::cell::OnceCell;

use super::context::Context;
use super::word::is_word;
use crate::text::reader::Reader;
use crate::text::{Span, Text};

pub(super) const BRACKETS: [(char, char); 3] = [('(', ')'), ('[', ']'), ('{', '}')];
pub(super) const QUOTES: [char; 3] = ['"', '\'', '`'];
/// How far beyond the outermost positions a bracket is searched for, in characters.
const SEARCH_COUNT_MAX: usize = 1_000_000;

/// Returns the character that closes a bracket or quote.
pub(super) fn closer_of(open: char) -> Option<char> {
    let bracket = BRACKETS.into_iter().find(|pair| pair.0 == open);
    bracket.map_or(QUOTES.contains(&open).then_some(open), |pair| Some(pair.1))
}

pub(super) fn is_closer(c: char) -> bool {
    QUOTES.contains(&c) || BRACKETS.iter().any(|pair| pair.1 == c)
}

/// The unmatched brackets around a set of positions. Each kind is searched for on first use.
pub(super) struct Brackets<'a> {
    text: &'a Text,
    positions: Vec<u64>,
    /// For each opening and each closing bracket, the answer at each position.
    found: [[OnceCell<Vec<Option<u64>>>; 2]; BRACKETS.len()],
}

impl<'a> Brackets<'a> {
    pub(super) fn new(text: &'a Text, positions: impl Iterator<Item = u64>) -> Self {
        let mut positions: Vec<_> = positions.map(|q| q.min(text.len())).collect();
        positions.sort();
        Self {
            text,
            positions,
            found: Default::default(),
        }
    }

    /// Returns the unmatched bracket before one of the positions that `close` would close there.
    pub(super) fn opener(&self, close: char, q: u64) -> Option<u64> {
        let kind = BRACKETS.iter().position(|pair| pair.1 == close)?;
        let found = self.found[kind][0].get_or_init(|| {
            let (text, first) = (self.text, self.positions[0]);
            unmatched(
                self.positions.iter().map(|q| q - first),
                (first..).zip(text.chars_from(first)),
                (0..first).rev().zip(text.chars_before(first)),
                BRACKETS[kind],
            )
        });
        found[self.positions.binary_search(&q).ok()?]
    }

    /// Returns the unmatched bracket at or after one of the positions that closes `open`.
    pub(super) fn closer(&self, open: char, q: u64) -> Option<u64> {
        let kind = BRACKETS.iter().position(|pair| pair.0 == open)?;
        let count = self.positions.len();
        let found = self.found[kind][1].get_or_init(|| {
            let (text, last) = (self.text, self.positions[count - 1]);
            unmatched(
                self.positions.iter().rev().map(|q| last - q),
                (0..last).rev().zip(text.chars_before(last)),
                (last..).zip(text.chars_from(last)),
                (BRACKETS[kind].1, open),
            )
        });
        found[count - 1 - self.positions.binary_search(&q).ok()?]
    }

    /// Returns the inside of the innermost pair around one of the positions.
    pub(super) fn around(&self, q: u64) -> Option<Span> {
        let inside = |(open, close)| {
            let start = self.opener(close, q)? + 1;
            Some(Span::new(start, self.closer(open, q)?))
        };
        BRACKETS.into_iter().filter_map(inside).max()
    }
}

/// Finds the nearest unmatched `wanted` behind each of several positions, which lie at ascending
/// `distances` along `ahead`. `behind` reads the other way from the same start.
fn unmatched(
    distances: impl Iterator<Item = u64>,
    mut ahead: impl Iterator<Item = (u64, char)>,
    behind: impl Iterator<Item = (u64, char)>,
    (wanted, partner): (char, char),
) -> Vec<Option<u64>> {
    let mut behind = behind.take(SEARCH_COUNT_MAX);
    // In the text read so far: the unmatched `wanted`, and the count of unmatched `partner`.
    let (mut stack, mut partners, mut passed) = (Vec::new(), 0_u64, 0);
    let nearest = |distance: u64| {
        for (_, (q, c)) in (passed..distance).zip(&mut ahead) {
            if c == wanted {
                stack.push(q);
            } else if c == partner && stack.pop().is_none() {
                partners += 1;
            }
        }
        passed = distance;
        while stack.is_empty() {
            match behind.next()? {
                (_, c) if c == partner => partners += 1,
                (_, c) if c == wanted && partners > 0 => partners -= 1,
                (q, c) if c == wanted => stack.push(q),
                _ => {}
            }
        }
        stack.last().copied()
    };
    distances.map(nearest).collect()
}

/// A string within one line.
#[derive(Clone, Copy)]
pub(super) struct Quoted {
    pub(super) inside: Span,
    pub(super) is_closed: bool,
}

/// Finds strings. It remembers those of the last line that it read.
pub(super) struct Quotes<'a> {
    cx: &'a Context<'a>,
    reader: Reader<'a>,
    line: Option<Span>,
    strings: Vec<Quoted>,
}

impl<'a> Quotes<'a> {
    pub(super) const fn new(cx: &'a Context<'a>) -> Self {
        Self {
            cx,
            reader: Reader::new(&cx.text),
            line: None,
            strings: Vec::new(),
        }
    }

    /// Returns the string that has `q` between its quotes.
    pub(super) fn around(&mut self, q: u64) -> Option<Quoted> {
        let line = self.reader.line_content(q);
        if self.line.replace(line) != Some(line) {
            self.strings = strings(self.cx, &self.reader, line);
        }
        let index = self.strings.partition_point(|string| string.inside.q1 < q);
        let string = self.strings.get(index)?;
        (string.inside.q0 <= q).then_some(*string)
    }
}

fn strings(cx: &Context<'_>, reader: &Reader<'_>, line: Span) -> Vec<Quoted> {
    let (mut strings, mut previous) = (Vec::new(), ' ');
    let mut chars = (line.q0..line.q1).zip(reader.chars_from(line.q0));
    while let Some((q, c)) = chars.next() {
        if QUOTES.contains(&c) && (c != '\'' || starts_string(cx, q, previous)) {
            let mut is_escaped = false;
            let end = chars.find(|(_, inner)| {
                let is_end = *inner == c && !is_escaped;
                is_escaped = *inner == '\\' && !is_escaped;
                is_end
            });
            strings.push(Quoted {
                inside: Span::new(q + 1, end.map_or(line.q1, |(end, _)| end)),
                is_closed: end.is_some(),
            });
        }
        previous = c;
    }
    strings
}

/// Returns whether the `'` at `q` is a quote, rather than an apostrophe or the start of a lifetime.
fn starts_string(cx: &Context<'_>, q: u64, previous: char) -> bool {
    if has_lone_apostrophes(cx) {
        return cx.text.char_at(q + 1) == Some('\\') || cx.text.char_at(q + 2) == Some('\'');
    }
    !is_word(previous) || follows_string_prefix(cx, q)
}

/// Returns whether the language uses a single `'` in its syntax, as in `&'a str`.
pub(super) fn has_lone_apostrophes(cx: &Context<'_>) -> bool {
    let mut lineage = cx
        .language_name()
        .into_iter()
        .flat_map(|it| cx.settings.languages().lineage(it));
    lineage.any(|name| matches!(name, "rust" | "ocaml" | "lisp"))
}

/// Returns whether the word before `q` can introduce a string, like Python's `f`.
pub(super) fn follows_string_prefix(cx: &Context<'_>, q: u64) -> bool {
    let letters = match cx.language_name() {
        Some("python") => "bfrtuBFRTU",
        Some("rust") => "bcr",
        _ => return false,
    };
    let word = || cx.text.chars_before(q).take_while(|c| is_word(*c));
    word().take(3).count() < 3 && word().all(|c| letters.contains(c))
}
