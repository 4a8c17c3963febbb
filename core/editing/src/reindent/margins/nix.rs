//! Indents Nix, in which a binding lasts until its semicolon.

use super::Margins;
use crate::code::Region;
use crate::reindent::dialect::{has_word, last_token};
use crate::reindent::rules::{Lead, Margin, first_word, lists};

impl Margins<'_> {
    /// Returns the margin of an ordinary line after the code that ends at an index.
    pub(super) fn after_nix(&self, end: usize) -> Option<Margin> {
        let statements = &self.statements;
        let head = self.code().head(end)?;
        let text = statements.outline(head..end);

        let is_in_let = has_word(&text, "let") && !has_word(&text, "in");
        if is_in_let || lists("then else", last_token(&text)) {
            return Some(self.deeper_if(true, head));
        }
        if is_binding(&text) {
            return Some(self.deeper_if(!ends_binding(&text), head));
        }
        if !ends_binding(&text) {
            return Some(self.of(head));
        }

        let mut outward = statements.outward(head, self.code().margin(head).len());
        let binding = outward.find(|line| is_binding(&statements.line_outline(*line)));
        Some(self.of(binding.unwrap_or(head)))
    }

    /// Returns the line that `in`, `then` or `else` belongs to: the nearest one around a line with
    /// this margin that has the `opener` but not yet its last keyword.
    pub(super) fn partner(&self, at: usize, margin: &[u8], opener: &str) -> Option<usize> {
        let statements = &self.statements;
        statements.outward(at, margin.len()).find(|line| {
            let text = statements.line_outline(*line);
            if opener == "let" {
                return has_word(&text, "let") && !has_word(&text, "in");
            }
            let mut keywords = text.rsplit(u8::is_ascii_whitespace);
            let last = keywords.find(|token| lists("if then else", token));
            last.is_some_and(|keyword| keyword != b"else")
        })
    }

    /// Indents the first and last lines of a string in `''`, whose common margin has no meaning.
    pub(super) fn in_nix_string(&self, string: Region, at: usize, lead: Lead) -> Option<Margin> {
        let code = self.code();
        let inside = code.bytes[string.start..at].strip_prefix(b"''")?;
        let first = code.line_start(string.start)?;
        if lead == Lead::Closer(b'\'') {
            return Some(self.of(first));
        }
        inside.is_empty().then(|| self.deeper_if(true, first))
    }
}

/// Returns whether an outline starts with `name =` or `inherit`.
fn is_binding(text: &[u8]) -> bool {
    let mut tokens = text.split(u8::is_ascii_whitespace);
    first_word(text) == b"inherit" || tokens.nth(1) == Some(b"=")
}

/// The semicolon of `with a;` or `assert a;` is followed by the rest of the expression.
fn ends_binding(text: &[u8]) -> bool {
    let Some(rest) = text.strip_suffix(b";") else {
        return false;
    };
    let last = rest.rsplit(|byte| *byte == b';').next().unwrap_or(rest);
    !has_word(last, "with") && !has_word(last, "assert")
}
