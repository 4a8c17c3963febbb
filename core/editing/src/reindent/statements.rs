//! Finds the lines on which statements start. Positions are indices into a [`Code`].

use alloc::vec::Vec;
use core::ops::Range;

use super::dialect::{Dialect, outline};
use super::rules::{Lead, Rules, Style, first_word, lists};
use crate::code::Code;

/// How many lines of one statement, and how many statements of one block, are examined.
const SEARCH_COUNT_MAX: usize = 1000;
/// The operators that continue a statement when they end a line.
const TRAILING: [&str; 12] = [
    "=", "=>", "&&", "||", "??", " +", " -", " *", " /", " ?", " |", " &",
];
/// The statements whose body needs no braces.
const CONDITIONS: &str = "if else for while foreach";
/// The statements whose block belongs to their first line, however the rest is wrapped.
const BLOCKS: &str = "if else for while switch match func fn pub impl class export function";

pub(super) struct Statements<'a> {
    pub(super) code: Code,
    pub(super) rules: Rules<'a>,
}

impl Statements<'_> {
    /// Returns the end of the last code before an index, ignoring directives.
    pub(super) fn previous(&self, mut at: usize) -> Option<usize> {
        for _ in 0..SEARCH_COUNT_MAX {
            let end = self.code.code_end(at)?;
            match self.directive(end) {
                Some(start) => at = start,
                None => return Some(end),
            }
        }
        None
    }

    /// Returns the start of the directive that ends at an index.
    fn directive(&self, end: usize) -> Option<usize> {
        let code = &self.code;

        // Ruby's block comments are in the first column too.
        let is_ruby = self.rules.dialect == Some(Dialect::Ruby);
        if is_ruby && code.line(code.line_start(end)?).starts_with(b"=end") {
            return memchr::memmem::rfind(&code.bytes[..end], b"=begin");
        }

        let continues = |end: usize| code.bytes[..end].trim_ascii_end().ends_with(b"\\");
        if !self.rules.has_directives || continues(end) {
            return None;
        }
        let earlier =
            |line: &usize| code.line_start(line.checked_sub(1).filter(|it| continues(*it))?);
        let lines = core::iter::successors(code.line_start(end), earlier);
        let first = lines.take(SEARCH_COUNT_MAX).last()?;
        code.line(first).starts_with(b"#").then_some(first)
    }

    pub(super) fn lead(&self, line: usize) -> Lead {
        self.rules.lead(self.code.line(line))
    }

    /// Returns the last character of code before an index, or a quote for a string.
    pub(super) fn last(&self, end: usize) -> u8 {
        let in_region = self.code.region_of(end - 1).map(|_| b'"');
        in_region.unwrap_or(self.code.bytes[end - 1])
    }

    /// Returns whether the code that ends at an index needs the next line.
    pub(super) fn is_unfinished(&self, end: usize) -> bool {
        if let Some(dialect) = self.rules.dialect {
            return self.ends_in_operator(dialect, end);
        }

        let last = self.code.bytes[end - 1];
        if b",;:()[]{}".contains(&last) || self.last(end) == b'"' {
            return false;
        }
        let text = &self.code.bytes[..end];
        let is_member = text.ends_with(b".") && !text.ends_with(b"..");
        match self.rules.style {
            Style::Braces if is_member => true,
            Style::Braces if TRAILING.iter().any(|it| text.ends_with(it.as_bytes())) => true,
            Style::Braces if self.own_line(end) == Some(b"where") => true,
            Style::Braces | Style::Offside => text.ends_with(b"\\"),
            Style::Plain | Style::Entries => false,
        }
    }

    fn ends_in_operator(&self, dialect: Dialect, end: usize) -> bool {
        let text = &self.code.bytes[..end];
        match (dialect, self.last(end)) {
            (_, b'"') => false,
            // In brackets, a comma ends an item, unless that is a clause of `with` or `for`.
            (Dialect::Ruby | Dialect::Elixir, b',') => {
                let has_arrow = |line: &[u8]| line.windows(4).any(|part| part == b" <- ");
                self.code.enclosing(end).is_none() || self.own_line(end).is_some_and(has_arrow)
            }
            (Dialect::Ruby, b'.') => !text.ends_with(b".."),
            _ => {
                let mut operators = dialect.trailing_operators().iter();
                operators.any(|operator| text.ends_with(operator.as_bytes()))
            }
        }
    }

    /// Returns the code in a range without comments, and without the contents of its strings and
    /// brackets.
    pub(super) fn outline(&self, range: Range<usize>) -> Vec<u8> {
        outline(&self.code.masked(range))
    }

    /// Like [`Self::outline`], for the line that starts at an index.
    pub(super) fn line_outline(&self, line: usize) -> Vec<u8> {
        let start = line + self.code.written_margin(line).len();
        self.outline(start..start + self.code.line(line).len())
    }

    /// Returns whether the code that ends at an index is a condition whose body has no brace yet.
    pub(super) fn is_condition(&self, end: usize) -> bool {
        let check = || {
            let head = self.code.head(end)?;
            let text = self.code.masked(head..end.min(head + 256));
            let text = text.trim_ascii_start();
            if matches!(self.own_line(end)?, b"else" | b"} else" | b"do") {
                return Some(true);
            }
            let word = first_word(text);
            let rest = text[word.len()..].trim_ascii_start();
            let rest = rest.strip_prefix(b"if").unwrap_or(rest).trim_ascii_start();
            // The parenthesis after the keyword is the one that has just been closed.
            let opener = head + self.code.written_margin(head).len() + text.len() - rest.len();
            let is_closed = self.last(end) == b')' && self.code.enclosing(end - 1) == Some(opener);
            Some(lists(CONDITIONS, word) && is_closed)
        };
        let can_end = matches!(self.code.bytes[end - 1], b')' | b'e' | b'o');
        self.rules.style == Style::Braces && can_end && check() == Some(true)
    }

    /// Returns whether an operator at the start of the next line would continue this code.
    pub(super) fn ends_in_operand(&self, end: usize) -> bool {
        !b",;:([{".contains(&self.last(end))
    }

    /// Returns the end of the code that a line continues, if it does.
    pub(super) fn continued(&self, line: usize) -> Option<usize> {
        let end = self.previous(line)?;
        let is_continued = match self.lead(line) {
            Lead::Operator | Lead::Alternative => self.ends_in_operand(end),
            Lead::Brace | Lead::Closer(_) => false,
            _ => self.is_unfinished(end),
        };
        is_continued.then_some(end)
    }

    /// Returns the first line of the expression that ends at an index.
    pub(super) fn expression(&self, end: usize) -> Option<usize> {
        let mut line = self.code.head(end)?;
        for _ in 0..SEARCH_COUNT_MAX {
            match self.continued(line) {
                Some(end) => line = self.code.head(end)?,
                None => break,
            }
        }
        Some(line)
    }

    /// Returns the first line of the statement that ends at an index, with the conditions whose
    /// body it is.
    pub(super) fn statement(&self, end: usize) -> Option<usize> {
        let mut line = self.expression(end)?;
        for _ in 0..SEARCH_COUNT_MAX {
            let condition = self.previous(line).filter(|end| self.is_condition(*end));
            match condition.filter(|_| self.lead(line) != Lead::Brace) {
                Some(end) => line = self.code.head(end)?,
                None => break,
            }
        }
        Some(line)
    }

    /// Returns the line with which the closer of a bracket aligns.
    pub(super) fn base(&self, opener: usize) -> Option<usize> {
        let head = self.code.head(opener)?;
        if self.code.bytes[opener] != b'{' || self.lead(head) == Lead::Operator {
            return Some(head);
        }
        let first = self.expression(opener)?;
        let is_block = lists(BLOCKS, first_word(self.code.line(first)));
        Some(if is_block { first } else { head })
    }

    /// Returns the first lines of the statements before a line in its brackets, nearest first.
    pub(super) fn before(&self, line: usize) -> impl Iterator<Item = usize> {
        let opener = self.code.enclosing(line);
        let earlier = move |line: &usize| {
            let end = self.previous(*line).filter(|end| Some(end - 1) > opener)?;
            self.code.head(end).filter(|head| Some(*head) > opener)
        };
        core::iter::successors(earlier(&line), earlier).take(SEARCH_COUNT_MAX)
    }

    /// Returns the statements that could enclose a line with this much indentation, or be its
    /// sibling. Each is indented less than the one before it.
    pub(super) fn outward(&self, line: usize, mut depth: usize) -> impl Iterator<Item = usize> {
        depth += 1;
        self.before(line).filter(move |line| {
            let own = self.code.margin(*line).len();
            let is_outer = own < depth;
            depth = depth.min(own);
            is_outer
        })
    }

    /// Returns the nearest statement before a line that is indented less than a margin.
    pub(super) fn parent(&self, line: usize, margin: &[u8]) -> Option<usize> {
        self.outward(line, margin.len().checked_sub(1)?).next()
    }

    fn own_line(&self, end: usize) -> Option<&[u8]> {
        Some(self.code.bytes[self.code.line_start(end)?..end].trim_ascii())
    }
}
