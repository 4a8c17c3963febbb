//! Indents Ruby, Elixir, the shell and CMake, in which keywords open and close the blocks.

use super::Margins;
use crate::reindent::dialect::{Dialect, last_token};
use crate::reindent::rules::{Lead, Margin, first_word, lists};

/// How many lines of one statement are examined.
const LINE_COUNT_MAX: usize = 256;

impl Margins<'_> {
    /// Returns the margin of an ordinary line after the code that ends at an index.
    pub(super) fn after_keywords(&self, dialect: Dialect, end: usize) -> Option<Margin> {
        let statements = &self.statements;
        let head = self.code().head(end)?;
        let start = self.header_start(dialect, head)?;
        let text = statements.outline(start..end);

        if statements.is_unfinished(end) {
            let is_aligned = dialect == Dialect::Elixir && lists("with for", first_word(&text));
            return Some(if text.ends_with(b"=") {
                self.wrapped(head)
            } else if start != head {
                self.of(head)
            } else if is_aligned {
                self.after_first_word(head)
            } else {
                self.wrapped(head)
            });
        }

        if dialect == Dialect::Shell
            && let Some(margin) = self.in_shell_case(start, end, &text)
        {
            return Some(margin);
        }
        if statements.rules.opens_statement(dialect, &text) {
            return Some(self.deeper_if(true, start));
        }
        Some(self.of(self.statement_start(head)?))
    }

    /// Returns the margin of a line of Elixir, if its start has a rule of its own.
    pub(super) fn in_elixir(&self, at: usize, end: usize, lead: Lead) -> Option<Margin> {
        let clause = || self.clause_around(at, &self.after(end)?);
        match lead {
            Lead::Case => clause().map_or_else(|| self.after(end), |line| Some(self.of(line))),
            Lead::End => Some(self.shallower(self.of(clause()?))),
            Lead::Operator => Some(self.after_first_word(self.code().head(end)?)),
            _ => None,
        }
    }

    /// Returns the line with the pattern and arrow whose body has this margin.
    pub(super) fn clause_around(&self, at: usize, margin: &[u8]) -> Option<usize> {
        let statements = &self.statements;
        let parent = statements.parent(at, margin)?;
        let text = statements.line_outline(parent);

        // What follows the arrow can open a block with clauses of its own.
        let has_body_below = match statements.rules.dialect? {
            Dialect::Elixir => text.ends_with(b"->"),
            _ => !lists("of \\case", last_token(&text)),
        };
        (statements.lead(parent) == Lead::Case && has_body_below).then_some(parent)
    }

    /// Returns the line that a block is indented from, if its header ends on this line. That is
    /// the header's first line, unless the block is an assigned value or a step in a chain.
    fn header_start(&self, dialect: Dialect, mut line: usize) -> Option<usize> {
        let statements = &self.statements;
        for _ in 0..LINE_COUNT_MAX {
            let is_step = match statements.lead(line) {
                Lead::Alternative => true,
                Lead::Operator => dialect == Dialect::Ruby,
                _ => false,
            };
            match statements.continued(line) {
                Some(end) if !is_step && statements.last(end) != b'=' => {
                    line = self.code().head(end)?;
                }
                _ => break,
            }
        }
        Some(line)
    }

    /// Returns the first line of the statement that ends on this line, passing over its blocks.
    fn statement_start(&self, mut line: usize) -> Option<usize> {
        for _ in 0..LINE_COUNT_MAX {
            if self.statements.lead(line) == Lead::End {
                let Some(opener) = self.opener_of(line) else {
                    break;
                };
                line = opener;
            }
            match self.statements.continued(line) {
                Some(end) => line = self.code().head(end)?,
                None => break,
            }
        }
        Some(line)
    }

    /// Returns the line that opens the block that this line ends, going by their margins.
    fn opener_of(&self, last: usize) -> Option<usize> {
        let statements = &self.statements;
        let depth = |line: usize| self.code().margin(line).len();
        let is_outside =
            |line: &usize| depth(*line) <= depth(last) && statements.lead(*line) != Lead::End;
        let opener = statements.before(last).find(is_outside)?;

        // Some styles align the `end` of `a = if b` with the `if`.
        let is_assignment = statements.line_outline(opener).contains(&b'=');
        (depth(opener) == depth(last) || is_assignment).then_some(opener)
    }

    /// Returns the margin that aligns a line with the second word of this one.
    pub(super) fn after_first_word(&self, line: usize) -> Margin {
        let width = first_word(self.code().line(line)).len() + 1;
        [self.of(line), b" ".repeat(width)].concat()
    }
}
