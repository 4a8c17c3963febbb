//! Finds where blocks end in a language such as Python, which has no mark for that.

use super::rules::{Lead, Margin, first_word, lists};
use super::statements::Statements;

/// The statements whose block is usually one paragraph. A `try` block ends at its clause.
const SHORT_BLOCKS: &str = "if elif else for while with except finally case";

pub(super) struct Blocks<'a> {
    pub(super) statements: &'a Statements<'a>,
    /// The length of one level of indentation.
    pub(super) unit_len: usize,
}

impl Blocks<'_> {
    /// Returns the margin of a statement at an index after `gap` blank lines, unless it is the
    /// `usual` one.
    pub(super) fn after_gap(&self, at: usize, gap: usize, usual: &[u8]) -> Option<Margin> {
        let (statements, code) = (self.statements, &self.statements.code);
        let end = self.statement_end(at).filter(|_| gap > 0)?;
        if gap > 1 {
            return Some(Margin::new());
        }
        // The new line is apart from the block above, and next to the statement below.
        if let Some(next) = code.next_line(at)
            && matches!(statements.lead(next), Lead::Plain | Lead::Markup(_))
        {
            return Some(code.margin(next).min(usual).into());
        }
        // The block may have been left already, by `return` or by hand.
        let is_in_block = code.margin(statements.statement(end)?) == usual;
        let head = statements.outward(at, usual.len().checked_sub(1)?).next()?;
        let mut lines = code.bytes[head..end].split(|it| *it == b'\n');
        let is_short = lists(SHORT_BLOCKS, self.keyword(head))
            && lines.all(|line| !line.trim_ascii().is_empty());
        let continues = code.line_below(at).is_some_and(|below| {
            let is_clause = matches!(statements.lead(below), Lead::Clause(_));
            code.margin(below).len() + usize::from(is_clause) > code.margin(head).len()
        });
        (is_in_block && is_short && !continues).then(|| code.margin(head).into())
    }

    /// Finds the nearest enclosing statement that a clause such as `else` can belong to.
    pub(super) fn of_clause(&self, at: usize, heads: &str) -> Option<Margin> {
        let (statements, code) = (self.statements, &self.statements.code);
        let outward = statements.outward(at, code.margin(at).len());
        let candidates = outward.filter(|line| lists(heads, self.keyword(*line)));
        // A loop rarely has an `else`.
        let head = candidates.min_by_key(|line| lists("for while", self.keyword(*line)))?;
        code.enclosing(at)
            .is_none()
            .then(|| code.margin(head).into())
    }

    /// After one blank line, a definition inside a method starts the next method, unless that
    /// would leave the line below it without a block.
    pub(super) fn of_method(&self, at: usize, gap: usize, usual: &[u8]) -> Option<Margin> {
        let (statements, code) = (self.statements, &self.statements.code);
        self.statement_end(at).filter(|_| gap == 1)?;
        let mut inner = None;
        let class = statements.outward(at, usual.len()).find(|line| {
            let is_class = self.keyword(*line) == b"class";
            if !is_class {
                inner = Some(*line);
            }
            is_class
        });
        let method = code.margin(class.and(inner)?);
        let least = code.next_line(at).map_or(&[][..], |next| {
            let margin = code.margin(next);
            match statements.lead(next) {
                Lead::Definition => margin,
                _ => &margin[..margin.len().saturating_sub(self.unit_len)],
            }
        });
        Some(method.max(least).into())
    }

    /// Returns the end of the statement before an index, unless that needs another line.
    fn statement_end(&self, at: usize) -> Option<usize> {
        let (statements, code) = (self.statements, &self.statements.code);
        let is_outside = code.enclosing(at).is_none() && code.region_around(at).is_none();
        let end = statements.previous(at).filter(|_| is_outside)?;
        (statements.last(end) != b':').then_some(end)
    }

    fn keyword(&self, line: usize) -> &[u8] {
        let text = self.statements.code.line(line);
        first_word(text.strip_prefix(b"async ").unwrap_or(text))
    }
}
