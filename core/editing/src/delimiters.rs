//! The characters that form pairs, and the strings and pairs around many positions.

use alloc::vec::Vec;
use core::cell::OnceCell;

use apex_replica::settings::language::Property;
use apex_replica::text::Span;
use apex_replica::text::reader::Reader;
use apex_replica::word::is_word;

use super::code::{Class, Code, LOOKAHEAD_COUNT};
use super::context::Context;
use super::syntax::Syntax;

pub(super) const BRACKETS: [(char, char); 3] = [('(', ')'), ('[', ']'), ('{', '}')];
pub(super) const QUOTES: [char; 3] = ['"', '\'', '`'];
/// A longer string is not searched for quotations, so that many cursors in it take linear time.
const NESTING_COUNT_MAX: u64 = 512;

/// Returns the character that closes a bracket or quote.
pub(super) fn closer_of(open: char) -> Option<char> {
    let bracket = BRACKETS.into_iter().find(|pair| pair.0 == open);
    bracket.map_or(QUOTES.contains(&open).then_some(open), |pair| Some(pair.1))
}

pub(super) fn is_closer(c: char) -> bool {
    QUOTES.contains(&c) || BRACKETS.iter().any(|pair| pair.1 == c)
}

/// A string or a pair of brackets.
#[derive(Clone, Copy)]
pub(super) struct Pair {
    pub(super) inside: Span,
    /// The same with its marks.
    pub(super) whole: Span,
}

impl Pair {
    const fn is_closed(&self) -> bool {
        self.whole.q0 < self.inside.q0 && self.inside.q1 < self.whole.q1
    }

    const fn encloses(&self, span: Span) -> bool {
        self.inside.q0 <= span.q0 && span.q1 <= self.inside.q1
    }
}

/// Finds the pair that a selection means.
pub(super) struct Pairs<'a> {
    code: Code,
    quotes: Quotes<'a>,
}

impl<'a> Pairs<'a> {
    pub(super) fn new(cx: &'a Context<'a>) -> Self {
        Self {
            code: Code::for_brackets(cx),
            quotes: Quotes::new(cx, LOOKAHEAD_COUNT),
        }
    }

    /// Returns the pair with a mark at a cursor, or else just before it, or else around it. A
    /// selection means the pair that it consists of, or else the one around it.
    pub(super) fn at(&mut self, span: Span) -> Option<Pair> {
        let q = span.q0;
        let opening = self.around(q + 1).filter(|it| it.whole.q0 == q);
        let around = self.around(q);
        if span.len() > 1 {
            return opening.filter(|it| it.whole == span).or(around);
        }
        let closing = around.filter(|it| it.inside.q1 == q);
        let before = self.around(q.saturating_sub(1));
        let before = before.filter(|it| it.whole.q1 == span.q1);
        opening.or(closing).or(before).or(around)
    }

    fn around(&mut self, q: u64) -> Option<Pair> {
        let brackets = self.brackets_around(q);
        let Some(mut string) = self.quotes.around(q).filter(Pair::is_closed) else {
            return brackets;
        };
        if string.inside.len() <= NESTING_COUNT_MAX {
            let mut nested = quotations(&self.quotes.reader, string.inside).into_iter();
            let inner = nested.find(|it| it.is_closed() && it.encloses(Span::at(q)));
            string = inner.unwrap_or(string);
        }
        brackets
            .filter(|it| string.encloses(it.whole))
            .or(Some(string))
    }

    fn brackets_around(&self, q: u64) -> Option<Pair> {
        let indices = self.code.brackets.around(self.code.index(q)?)?;
        let [open, close] = indices.map(|at| self.code.position(at));
        Some(Pair {
            inside: Span::new(open + 1, close),
            whole: Span::new(open, close + 1),
        })
    }
}

/// Finds strings. In prose and comments, those are quotations within one line.
pub(super) struct Quotes<'a> {
    cx: &'a Context<'a>,
    pub(super) syntax: Option<Syntax<'a>>,
    code: OnceCell<Option<Code>>,
    /// How far after the selections the end of a string is looked for.
    lookahead: u64,
    reader: Reader<'a>,
    /// The last line or comment that was read, and its quotations.
    line: Option<Span>,
    quotations: Vec<Pair>,
}

impl<'a> Quotes<'a> {
    pub(super) fn new(cx: &'a Context<'a>, lookahead: u64) -> Self {
        Self {
            cx,
            lookahead,
            syntax: Syntax::of(cx),
            code: OnceCell::new(),
            reader: Reader::new(&cx.text),
            line: None,
            quotations: Vec::new(),
        }
    }

    /// Returns the string that has `q` between its quotes.
    pub(super) fn around(&mut self, q: u64) -> Option<Pair> {
        let mut line = self.reader.line_content(q);
        if let Some((code, at)) = self.code_at(q) {
            let region = code.region_around(at)?;
            let [start, end] = [region.start, region.end].map(|it| code.position(it));
            let [open, close] = region.mark_lens.map(|len| len as u64);
            if region.class == Class::String {
                return Some(Pair {
                    inside: Span::new(start + open, end - close),
                    whole: Span::new(start, end),
                });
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

    /// Returns whether `q` is in code, before a bracket `close` that lacks its opener.
    pub(super) fn is_unmatched(&self, q: u64, close: char) -> bool {
        let lacks_partner = |(code, at): (&Code, usize)| code.brackets.partner(at).is_none();
        self.reader.chars_from(q).next() == Some(close)
            && self.code_at(q).is_some_and(lacks_partner)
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
        let read = || Some(Code::at_selections(self.cx, syntax()?, self.lookahead));
        let code = self.code.get_or_init(read).as_ref()?;
        Some((code, code.index(q)?))
    }
}

fn quotations(reader: &Reader<'_>, line: Span) -> Vec<Pair> {
    let (mut quotations, mut previous) = (Vec::new(), ' ');
    let mut chars = (line.q0..line.q1).zip(reader.chars_from(line.q0));
    while let Some((q, c)) = chars.next() {
        if QUOTES.contains(&c) && previous != '\\' && (c != '\'' || !is_word(previous)) {
            let mut is_escaped = false;
            let end = chars.find(|(at, inner)| {
                let is_apostrophe =
                    || c == '\'' && reader.chars_from(at + 1).next().is_some_and(is_word);
                let is_end = *inner == c && !is_escaped && !is_apostrophe();
                is_escaped = *inner == '\\' && c != '`' && !is_escaped;
                is_end
            });
            quotations.push(Pair {
                inside: Span::new(q + 1, end.map_or(line.q1, |(end, _)| end)),
                whole: Span::new(q, end.map_or(line.q1, |(end, _)| end + 1)),
            });
        }
        previous = c;
    }
    quotations
}
