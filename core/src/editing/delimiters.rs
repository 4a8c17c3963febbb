//! Finds the brackets and quotes around many positions without reading the text once for each.
//!
//! From code, the brackets in strings and comments do not count. From inside those, all do.

use alloc::vec::Vec;
use core::cell::OnceCell;

use super::code::{Class, Code};
use super::context::Context;
use super::language::Property;
use super::syntax::Syntax;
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
    /// Present if only the brackets in code count.
    code: Option<Code>,
    positions: Vec<u64>,
    /// For each opening and each closing bracket, the answer at each position.
    found: [[OnceCell<Vec<Option<u64>>>; 2]; BRACKETS.len()],
}

impl<'a> Brackets<'a> {
    pub(super) fn new(cx: &'a Context<'a>, positions: impl Iterator<Item = u64>) -> Self {
        let (text, lookahead) = (&cx.text, SEARCH_COUNT_MAX as u64);
        let code = Syntax::of(cx).map(|syntax| Code::at_selections(cx, syntax, lookahead));
        let is_in_code = |code: &Code| {
            let primary = code.index(cx.selections.primary().span().q0);
            primary.and_then(|at| code.region_around(at)).is_none()
        };
        let mut positions: Vec<_> = positions.map(|q| q.min(text.len())).collect();
        positions.sort();
        Self {
            text,
            code: code.filter(is_in_code),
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
                (first..)
                    .zip(text.chars_from(first))
                    .map(|it| self.visible(it)),
                (0..first)
                    .rev()
                    .zip(text.chars_before(first))
                    .map(|it| self.visible(it)),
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
                (0..last)
                    .rev()
                    .zip(text.chars_before(last))
                    .map(|it| self.visible(it)),
                (last..)
                    .zip(text.chars_from(last))
                    .map(|it| self.visible(it)),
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

    /// Replaces a bracket that does not count with a space.
    fn visible(&self, (q, c): (u64, char)) -> (u64, char) {
        let is_bracket = matches!(c, '(' | ')' | '[' | ']' | '{' | '}');
        let is_hidden = is_bracket && self.code.as_ref().is_some_and(|code| !code.is_code(q));
        (q, if is_hidden { ' ' } else { c })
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

/// A string.
#[derive(Clone, Copy)]
pub(super) struct Quoted {
    pub(super) inside: Span,
    pub(super) is_closed: bool,
}

/// Finds strings. In prose and comments, those are quotations within one line.
pub(super) struct Quotes<'a> {
    cx: &'a Context<'a>,
    pub(super) syntax: Option<Syntax<'a>>,
    code: OnceCell<Option<Code>>,
    reader: Reader<'a>,
    /// The last line or comment that was read, and its quotations.
    line: Option<Span>,
    quotations: Vec<Quoted>,
}

impl<'a> Quotes<'a> {
    pub(super) fn new(cx: &'a Context<'a>) -> Self {
        Self {
            cx,
            syntax: Syntax::of(cx),
            code: OnceCell::new(),
            reader: Reader::new(&cx.text),
            line: None,
            quotations: Vec::new(),
        }
    }

    /// Returns the string that has `q` between its quotes.
    pub(super) fn around(&mut self, q: u64) -> Option<Quoted> {
        let mut line = self.reader.line_content(q);
        if let Some((code, at)) = self.code_at(q) {
            let region = code.region_around(at)?;
            let [start, end] = [region.start, region.end].map(|it| code.position(it));
            let [open, close] = region.mark_lens.map(|len| len as u64);
            if region.class == Class::String {
                // Removing one character of a longer mark would not end the string.
                let is_closed = [open, close] == [1, 1];
                let inside = Span::new(start + open, end - close);
                return Some(Quoted { inside, is_closed });
            }
            line.q0 = line.q0.max(start + open);
        }
        if self.line.replace(line) != Some(line) {
            self.quotations = quotations(&self.reader, line);
        }
        let index = self.quotations.partition_point(|it| it.inside.q1 < q);
        self.quotations
            .get(index)
            .copied()
            .filter(|it| it.inside.q0 <= q)
    }

    /// Returns whether `q` is in a string or in a comment.
    pub(super) fn class(&self, q: u64) -> Option<Class> {
        let (code, at) = self.code_at(q)?;
        Some(code.region_around(at)?.class)
    }

    /// Returns whether the word before `q` can introduce a string, like Python's `f`.
    pub(super) fn follows_prefix(&self, q: u64) -> bool {
        let letters = self
            .syntax
            .map_or("", |it| it.get(Property::StringPrefixes));
        let word = || self.reader.chars_before(q).take_while(|c| is_word(*c));
        word().take(3).count() < 3 && word().all(|c| letters.contains(c))
    }

    fn code_at(&self, q: u64) -> Option<(&Code, usize)> {
        let syntax = || self.syntax.filter(|it| !it.has(Property::Prose));
        let read = || Some(Code::at_selections(self.cx, syntax()?, 0));
        let code = self.code.get_or_init(read).as_ref()?;
        Some((code, code.index(q)?))
    }
}

fn quotations(reader: &Reader<'_>, line: Span) -> Vec<Quoted> {
    let (mut quotations, mut previous) = (Vec::new(), ' ');
    let mut chars = (line.q0..line.q1).zip(reader.chars_from(line.q0));
    while let Some((q, c)) = chars.next() {
        if QUOTES.contains(&c) && (c != '\'' || !is_word(previous)) {
            let mut is_escaped = false;
            let end = chars.find(|(_, inner)| {
                let is_end = *inner == c && !is_escaped;
                is_escaped = *inner == '\\' && !is_escaped;
                is_end
            });
            quotations.push(Quoted {
                inside: Span::new(q + 1, end.map_or(line.q1, |(end, _)| end)),
                is_closed: end.is_some(),
            });
        }
        previous = c;
    }
    quotations
}
