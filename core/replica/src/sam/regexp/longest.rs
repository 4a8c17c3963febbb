//! Regular expressions as sam has them: leftmost, then longest, searched in the rope in place.
//!
//! 1. The library that others take offers no leftmost-longest with submatches over a rope.
//! 2. A search costs time linear in the text. A lazily built automaton reads each code point once;
//!    its memory is bounded, and when that is full it begins anew.
//! 3. An automaton's state is a list of sets of instructions, one set for each place where a match
//!    may have begun, the earliest first. So it finds the leftmost match without counting starts.
//!    A second automaton goes back from the end of the match and finds where it began.
//! 4. Submatches are looked for afterwards, inside the match, in the order in which sam does it.
//! 5. Except in [`Dialect::Raw`], the automata read a CRLF as one newline and start after the BOM.
//!    A pattern that asks for a CR sees every CR as a character, so `s/\r//g` works.

use core::fmt;

use memchr::memmem::Finder;

use super::dfa::{Dfa, Mode};
use super::dialect::Dialect;
use super::error::RegexpError;
use super::program::{Direction, Program, Submatches};
use super::{parse, submatch};
use crate::text::{LITERAL_LEN_MAX, Span, Text};

/// A compiled regular expression with the automata that its searches have built so far.
pub(super) struct Longest {
    forward: Program,
    backward: Program,
    literal: Option<Literal>,
    /// Finds where the leftmost-longest match ends.
    find_end: Dfa,
    /// Goes back from that end to its start.
    find_start: Dfa,
    /// The same for searches backwards: there `$` also matches at the end of the text.
    find_start_back: Dfa,
    find_end_back: Dfa,
}

/// A text with which each match begins.
struct Literal {
    finder: Finder<'static>,
    /// Whether it is the whole pattern.
    is_all: bool,
}

impl fmt::Debug for Longest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Longest({} instructions)", self.forward.insts.len())
    }
}

impl Longest {
    pub(super) fn new(pattern: &str, dialect: Dialect) -> Result<Self, RegexpError> {
        let parsed = parse::parse(pattern, dialect)?;
        let forward = Program::compile(&parsed, Direction::Forward);
        let backward = Program::compile(&parsed, Direction::Backward);
        let literal = parsed
            .literal_prefix()
            .filter(|(text, _)| text.len() <= LITERAL_LEN_MAX)
            .map(|(text, is_all)| Literal {
                finder: Finder::new(text.as_bytes()).into_owned(),
                is_all,
            });
        let mode = |direction, is_anchored, is_end_a_line_end| Mode {
            direction,
            is_anchored,
            is_end_a_line_end,
        };
        Ok(Self {
            find_end: Dfa::new(mode(Direction::Forward, false, false), &forward),
            find_start: Dfa::new(mode(Direction::Backward, true, false), &backward),
            find_start_back: Dfa::new(mode(Direction::Backward, false, true), &backward),
            find_end_back: Dfa::new(mode(Direction::Forward, true, true), &forward),
            forward,
            backward,
            literal,
        })
    }

    /// Finds the leftmost-longest match inside `range`; `^` and `$` look at the text around it.
    pub(super) fn find(&mut self, text: &Text, range: Span) -> Option<Span> {
        let range = range.clamped(text.len());
        let (from, to) = (
            self.search_start(text, range.q0),
            self.search_end(text, range.q1),
        );
        if from > to {
            return None;
        }
        let (from, to) = (text.byte_of(from), text.byte_of(to));
        let found = self.find_bytes(text, from, to)?;
        Some(text.span_of_bytes(found.0, found.1))
    }

    /// Returns the first position from `q` on where a match may start.
    pub(super) fn search_start(&self, text: &Text, q: u64) -> u64 {
        if self.needs_aligning(q) {
            text.align_forward(q)
        } else {
            q
        }
    }

    /// Returns the last position up to `q` where a match may end, but never one before the BOM.
    pub(super) fn search_end(&self, text: &Text, q: u64) -> u64 {
        if self.needs_aligning(q) {
            text.align(q)
        } else {
            q
        }
    }

    fn needs_aligning(&self, q: u64) -> bool {
        self.forward.joins_crlf || q == 0 && self.forward.dialect != Dialect::Raw
    }

    fn find_bytes(&mut self, text: &Text, from: usize, to: usize) -> Option<(usize, usize)> {
        if let Some(literal) = &self.literal
            && literal.is_all
        {
            let len = literal.finder.needle().len();
            let at = text.find_bytes(&literal.finder, from, to)?;
            return Some((at, at + len));
        }
        let prefix = self.literal.as_ref().map(|literal| &literal.finder);
        let end = self.find_end.run(&self.forward, text, (from, to), prefix)?;
        let start = self
            .find_start
            .run(&self.backward, text, (from, end), None)
            .unwrap_or(end);
        Some((start, end))
    }

    /// Finds the match that ends last at or before `to`, and of those the longest.
    pub(super) fn find_back(&mut self, text: &Text, to: u64) -> Option<Span> {
        let from = text.byte_of(self.search_start(text, 0));
        let to = text.byte_of(self.search_end(text, to.min(text.len())));
        let start = self
            .find_start_back
            .run(&self.backward, text, (from, to), None)?;
        let end = self
            .find_end_back
            .run(&self.forward, text, (start, to), None)
            .unwrap_or(start);
        Some(text.span_of_bytes(start, end))
    }

    /// Returns what the groups of a match stand for. `found` is what [`Longest::find`] returned.
    pub(super) fn submatches(&self, text: &Text, found: Span) -> Submatches {
        submatch::submatches(&self.forward, text, found)
    }
}
