//! A pattern as a program of instructions, for either direction, and its classes of code points.

use alloc::vec::Vec;

use super::class::{Class, Symbol};
use super::dialect::Dialect;
use super::parse::{Item, Parsed};
use crate::text::lines::BOM;
use crate::text::{Span, Text};

/// Most submatches that a replacement can name.
pub(crate) const SUBMATCH_COUNT: usize = 9;

/// What `\1` to `\9` stand for; none where the group took no part.
pub type Submatches = [Option<Span>; SUBMATCH_COUNT];

/// Which way a program reads the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    /// From lower positions to higher ones.
    Forward,
    /// From higher positions to lower ones.
    Backward,
}

/// Index of an instruction.
pub(super) type At = u32;

/// One instruction. It goes on at `next` unless it says otherwise.
#[derive(Debug)]
pub(super) enum Op {
    /// Reads one code point of a class.
    Set(Class),
    /// Goes on at a line's start.
    LineStart,
    /// Goes on at a line's end.
    LineEnd,
    /// Continues at a word boundary if true, and anywhere else if false.
    WordBoundary(bool),
    /// Goes on at `next` and then, after all else that is waiting, here.
    Split(At),
    /// Notes the position in a slot: two for each group, its start and its end.
    Save(usize),
    /// Goes on.
    Nop,
    /// The pattern matched.
    Match,
}

/// An instruction and the one behind it.
#[derive(Debug)]
pub(super) struct Inst {
    pub(super) op: Op,
    pub(super) next: At,
}

/// A compiled pattern.
#[derive(Debug)]
pub(super) struct Program {
    pub(super) dialect: Dialect,
    /// Whether a CRLF is read as one newline.
    pub(super) joins_crlf: bool,
    pub(super) insts: Vec<Inst>,
    pub(super) start: At,
    /// Whether there is a `^` or a `$`.
    pub(super) has_anchors: bool,
    /// Whether there is a `\b` or a `\B`.
    pub(super) has_boundaries: bool,
    /// 2 if each range of `bounds` has a second class for its word characters, otherwise 1.
    classes_per_range: u32,
    /// Where each class of code points begins, from the lowest; code points of one class are alike
    /// to every instruction. The newline is a class of its own.
    bounds: Vec<u32>,
    /// The classes of ASCII.
    ascii: [u32; 128],
}

/// A part of a program with an open end.
struct Part {
    first: At,
    last: At,
}

struct Builder {
    insts: Vec<Inst>,
    parts: Vec<Part>,
    direction: Direction,
}

impl Program {
    pub(super) fn compile(parsed: &Parsed, direction: Direction) -> Self {
        let mut builder = Builder {
            insts: Vec::new(),
            parts: Vec::new(),
            direction,
        };
        for item in &parsed.items {
            builder.add(item);
        }
        let whole = builder.pop();
        let end = builder.inst(Op::Match);
        builder.patch(whole.last, end);
        let bounds = bounds(&parsed.items);
        let has_boundaries = parsed
            .items
            .iter()
            .any(|item| matches!(item, Item::WordBoundary(_)));
        let uses_words = |item: &Item| matches!(item, Item::Set(class) if class.uses_words());
        let has_words = has_boundaries || parsed.items.iter().any(uses_words);
        let mut program = Self {
            dialect: parsed.dialect,
            joins_crlf: parsed.joins_crlf(),
            has_boundaries,
            classes_per_range: 1 + u32::from(has_words),
            insts: builder.insts,
            start: whole.first,
            has_anchors: parsed.items.iter().any(is_anchor),
            bounds,
            ascii: [0; 128],
        };
        for byte in 0..128_u8 {
            program.ascii[usize::from(byte)] = program.search_class(char::from(byte));
        }
        if program.joins_crlf {
            let first = match direction {
                Direction::Forward => b'\r',
                Direction::Backward => b'\n',
            };
            let undecided = u32::try_from(program.class_count() - 1);
            program.ascii[usize::from(first)] =
                undecided.expect("two classes per code point at most");
        }
        program
    }

    /// Returns how many classes there are. The last is for a byte that may be half of a CRLF. No
    /// step is ever stored for it, so the automaton leaves its fast loop there at no cost to other
    /// bytes.
    pub(super) fn class_count(&self) -> usize {
        self.bounds.len() * self.classes_per_range as usize + 1
    }

    /// Returns the class of an ASCII byte, as far as the byte alone decides it.
    #[inline]
    pub(super) fn class_of_byte(&self, byte: u8) -> usize {
        self.ascii[usize::from(byte & 0x7F)] as usize
    }

    /// Returns the first code point of `text` as the program reads it, and its length in bytes.
    #[inline]
    pub(super) fn first(&self, text: &str) -> Option<(char, usize)> {
        match text.chars().next()? {
            '\r' if self.joins_crlf && text.starts_with("\r\n") => Some(('\n', 2)),
            c => Some((c, c.len_utf8())),
        }
    }

    /// Like [`Self::first`], for the last code point.
    #[inline]
    pub(super) fn last(&self, text: &str) -> Option<(char, usize)> {
        match text.chars().next_back()? {
            '\n' if self.joins_crlf && text.ends_with("\r\n") => Some(('\n', 2)),
            c => Some((c, c.len_utf8())),
        }
    }

    /// Returns the code point after a byte offset.
    pub(super) fn after(&self, text: &Text, offset: usize) -> Option<char> {
        let end = text.len_in_bytes();
        if offset == end {
            return None;
        }
        Some(self.first(text.byte_chunks(offset, end).next()?)?.0)
    }

    /// Returns the code point before a byte offset; none if that is a skipped BOM.
    pub(super) fn before(&self, text: &Text, offset: usize) -> Option<char> {
        let (c, len) = self.last(text.byte_chunks_back(0, offset).next()?)?;
        (c != BOM || offset > len || self.dialect == Dialect::Raw).then_some(c)
    }

    /// Returns the class of a code point.
    #[inline]
    pub(super) fn class_of(&self, c: char) -> usize {
        if c.is_ascii() && !(self.joins_crlf && matches!(c, '\r' | '\n')) {
            self.ascii[c as usize] as usize
        } else {
            self.search_class(c) as usize
        }
    }

    fn search_class(&self, c: char) -> u32 {
        let index = self.bounds.partition_point(|bound| *bound <= u32::from(c));
        let range = u32::try_from(index - 1).expect("one range per code point at most");
        range * self.classes_per_range + u32::from(self.symbol(c).is_word)
    }

    /// Returns the symbol of a code point. Words are looked up only if the pattern needs them.
    pub(super) fn symbol(&self, c: char) -> Symbol {
        let is_word = self.classes_per_range > 1 && regex_syntax::is_word_character(c);
        Symbol { c, is_word }
    }

    /// Returns a symbol that every instruction treats like the members of a class.
    pub(super) fn example(&self, class: usize) -> Symbol {
        let per_range = self.classes_per_range as usize;
        Symbol {
            // A class may begin in the gap that the surrogates leave.
            c: char::from_u32(self.bounds[class / per_range]).unwrap_or('\u{E000}'),
            is_word: class % per_range == 1,
        }
    }
}

impl Builder {
    fn inst(&mut self, op: Op) -> At {
        let at = At::try_from(self.insts.len()).expect("a pattern shorter than 4 GiB");
        self.insts.push(Inst { op, next: at });
        at
    }

    fn patch(&mut self, last: At, next: At) {
        self.insts[last as usize].next = next;
    }

    fn pop(&mut self) -> Part {
        self.parts
            .pop()
            .expect("the parser gives every operator what it needs")
    }

    fn one(&mut self, op: Op) {
        let at = self.inst(op);
        self.parts.push(Part {
            first: at,
            last: at,
        });
    }

    fn add(&mut self, item: &Item) {
        match item {
            Item::Set(class) => self.one(Op::Set(class.clone())),
            Item::LineStart => self.one(Op::LineStart),
            Item::LineEnd => self.one(Op::LineEnd),
            Item::WordBoundary(is_wanted) => self.one(Op::WordBoundary(*is_wanted)),
            Item::Cat => self.cat(),
            Item::Or => self.or(),
            Item::Star => {
                let body = self.pop();
                let split = self.inst(Op::Split(body.first));
                self.patch(body.last, split);
                self.parts.push(Part {
                    first: split,
                    last: split,
                });
            }
            Item::Plus => {
                let body = self.pop();
                let split = self.inst(Op::Split(body.first));
                self.patch(body.last, split);
                self.parts.push(Part {
                    first: body.first,
                    last: split,
                });
            }
            Item::Quest => {
                let body = self.pop();
                let end = self.inst(Op::Nop);
                let split = self.inst(Op::Split(body.first));
                self.patch(split, end);
                self.patch(body.last, end);
                self.parts.push(Part {
                    first: split,
                    last: end,
                });
            }
            Item::Group(number) => self.group(*number),
        }
    }

    fn cat(&mut self) {
        let (second, first) = (self.pop(), self.pop());
        let (first, second) = match self.direction {
            Direction::Forward => (first, second),
            Direction::Backward => (second, first),
        };
        self.patch(first.last, second.first);
        self.parts.push(Part {
            first: first.first,
            last: second.last,
        });
    }

    fn or(&mut self) {
        let (second, first) = (self.pop(), self.pop());
        let end = self.inst(Op::Nop);
        self.patch(first.last, end);
        self.patch(second.last, end);
        // sam looks at the second one first.
        let split = self.inst(Op::Split(first.first));
        self.patch(split, second.first);
        self.parts.push(Part {
            first: split,
            last: end,
        });
    }

    /// Only forwards is it asked what groups stand for, and only for the first ones.
    fn group(&mut self, number: usize) {
        if number > SUBMATCH_COUNT || self.direction == Direction::Backward {
            return;
        }
        let body = self.pop();
        let open = self.inst(Op::Save(2 * (number - 1)));
        let close = self.inst(Op::Save(2 * (number - 1) + 1));
        self.patch(open, body.first);
        self.patch(body.last, close);
        self.parts.push(Part {
            first: open,
            last: close,
        });
    }
}

const fn is_anchor(item: &Item) -> bool {
    matches!(item, Item::LineStart | Item::LineEnd)
}

/// Returns where classes of code points begin, in order, the first one at 0.
fn bounds(items: &[Item]) -> Vec<u32> {
    let newline = u32::from('\n');
    let mut bounds = alloc::vec![0, newline, newline + 1];
    for item in items {
        if let Item::Set(class) = item {
            for (first, last) in &class.ranges {
                bounds.extend([u32::from(*first), u32::from(*last) + 1]);
            }
        }
    }
    bounds.sort_unstable();
    bounds.dedup();
    bounds.retain(|bound| *bound <= u32::from(char::MAX));
    bounds
}
