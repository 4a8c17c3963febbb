//! The characters that form pairs, and the strings around many positions.

use alloc::vec::Vec;
use core::cell::OnceCell;

use super::code::{Class, Code};
use super::context::Context;
use super::language::Property;
use super::syntax::Syntax;
use super::word::is_word;
use crate::text::Span;
use crate::text::reader::Reader;

pub(super) const BRACKETS: [(char, char); 3] = [('(', ')'), ('[', ']'), ('{', '}')];
pub(super) const QUOTES: [char; 3] = ['"', '\'', '`'];

/// Returns the character that closes a bracket or quote.
pub(super) fn closer_of(open: char) -> Option<char> {
    let bracket = BRACKETS.into_iter().find(|pair| pair.0 == open);
    bracket.map_or(QUOTES.contains(&open).then_some(open), |pair| Some(pair.1))
}

pub(super) fn is_closer(c: char) -> bool {
    QUOTES.contains(&c) || BRACKETS.iter().any(|pair| pair.1 == c)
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
