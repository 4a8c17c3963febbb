//! Indents Haskell as Ormolu does. Its blocks have no end, so a line's form shows where it belongs.

use super::{Margins, gap};
use crate::reindent::dialect::{has_word, last_token};
use crate::reindent::rules::{Lead, Margin, first_word, lists};

/// The words and marks at the end of a line whose expression or block starts on the next.
const OPENERS: &str = "do mdo of \\case where let then else = -> <- :: $";

impl Margins<'_> {
    /// Returns the margin of an ordinary line after the code that ends at an index.
    pub(super) fn after_haskell(&self, end: usize) -> Option<Margin> {
        let statements = &self.statements;
        let head = self.code().head(end)?;
        let text = statements.outline(head..end);
        let own = self.code().margin(head);
        let parent = statements.parent(head, own);

        let ends_header = first_word(&text) == b"module" || text == b"where" && own.is_empty();
        if ends_header {
            return Some(Margin::new());
        }
        if let Some(signature) = parent.filter(|line| self.ends_with_token(*line, "::")) {
            let is_unfinished = lists("-> =>", last_token(&text));
            return Some(self.of(if is_unfinished { head } else { signature }));
        }
        if lists(OPENERS, last_token(&text)) {
            let base = self.of_first_binding(head).unwrap_or_else(|| own.into());
            return Some([base, self.unit.clone()].concat());
        }

        // An `if` ends with its `else`, and a `let` in a `do` block with any of its bindings.
        let ends_parent = parent.filter(|line| match first_word(self.code().line(*line)) {
            b"if" => first_word(&text) == b"else",
            b"let" => {
                statements.lead(head) == Lead::Definition && !self.ends_with_token(*line, "let")
            }
            _ => false,
        });
        Some(self.of(ends_parent.unwrap_or(head)))
    }

    /// Returns the margin of a line at an index, after the code that ends at `end`.
    pub(super) fn in_haskell(&self, at: usize, end: usize, lead: Lead) -> Option<Margin> {
        if self.code().enclosing(at).is_some() {
            let is_closer = matches!(lead, Lead::Closer(_));
            return if is_closer { None } else { self.after(end) };
        }
        if gap(self.code(), at) > 0 && !self.is_above_indented(at) {
            return Some(Margin::new());
        }

        let usual = self.after(end)?;
        let special = match lead {
            Lead::Closer(_) => return None,
            Lead::Case => self.clause_around(at, &usual).map(|line| self.of(line)),
            Lead::Definition => self.of_equation(at, &usual),
            Lead::Alternative => self.of_guard(at, end),
            Lead::Clause("where") => self.of_where(at, &usual),
            Lead::Clause(opener) => self.of_haskell_clause(at, &usual, opener),
            _ => None,
        };
        Some(special.unwrap_or(usual))
    }

    /// Aligns an equation with the previous one of its group.
    fn of_equation(&self, at: usize, usual: &[u8]) -> Option<Margin> {
        let statements = &self.statements;
        statements.outward(at, usual.len()).find_map(|line| {
            let own = self.code().margin(line);
            let starts_group = self.ends_with_token(line, "where let");
            if starts_group && own.len() < usual.len() {
                return Some(self.deeper_if(true, line));
            }
            let is_sibling = own.is_empty() || statements.lead(line) == Lead::Definition;
            self.of_first_binding(line)
                .or_else(|| is_sibling.then(|| own.into()))
        })
    }

    /// Aligns a guard or a constructor with the previous one, or else indents it.
    fn of_guard(&self, at: usize, end: usize) -> Option<Margin> {
        let statements = &self.statements;
        let head = self.code().head(end)?;
        let is_guard = |line: &usize| statements.lead(*line) == Lead::Alternative;
        let parent = statements.parent(at, self.code().margin(head));
        if let Some(sibling) = [head].into_iter().chain(parent).find(is_guard) {
            return Some(self.of(sibling));
        }

        let base = self.of_first_binding(head).unwrap_or_else(|| self.of(head));
        Some([base, self.unit.clone()].concat())
    }

    fn of_where(&self, at: usize, usual: &[u8]) -> Option<Margin> {
        let statements = &self.statements;
        let code = self.code();
        let is_owner = |line: &usize| {
            code.margin(*line).is_empty() || statements.lead(*line) == Lead::Definition
        };
        let owner = statements.outward(at, usual.len()).find(is_owner)?;
        Some(self.deeper_if(first_word(code.line(owner)) != b"module", owner))
    }

    /// Returns the margin of `in`, `then` or `else`.
    fn of_haskell_clause(&self, at: usize, usual: &[u8], opener: &str) -> Option<Margin> {
        let line = self.partner(at, usual, opener)?;
        let text = self.statements.line_outline(line);
        if text.starts_with(b"let ") {
            // The expression is aligned with the bindings.
            return Some([self.code().margin(line), b" "].concat());
        }
        Some(self.deeper_if(text != b"let" && !has_word(&text, "then"), line))
    }

    /// Returns the column of the binding that follows `let` or `where` at the start of a line.
    fn of_first_binding(&self, line: usize) -> Option<Margin> {
        let text = self.statements.line_outline(line);
        let has_binding = text.starts_with(b"let ") || text.starts_with(b"where ");
        (has_binding && !has_word(&text, "in")).then(|| self.after_first_word(line))
    }

    fn ends_with_token(&self, line: usize, tokens: &str) -> bool {
        lists(tokens, last_token(&self.statements.line_outline(line)))
    }
}
