//! Indents the shell's `case`, whose patterns have no keyword.

use apex_replica::settings::language::Property;

use super::Margins;
use crate::reindent::dialect::{has_word, last_token};
use crate::reindent::rules::Margin;

impl Margins<'_> {
    /// Returns the margin after a statement that starts a `case`, or starts or ends one of its
    /// branches. `text` is the outline of the statement from `line` to `end`.
    pub(super) fn in_shell_case(&self, line: usize, end: usize, text: &[u8]) -> Option<Margin> {
        if is_case_header(text) {
            let is_flush = self.statements.rules.syntax.has(Property::FlushCases);
            return Some(self.deeper_if(!is_flush || self.has_indented_pattern(line, end), line));
        }
        if self.is_pattern(line) {
            return Some(self.deeper_if(!ends_branch(text), line));
        }
        if !ends_branch(text) {
            return None;
        }

        // The line itself can end an inner `case`, as in `esac ;;`.
        let mut earlier = self.outside_inner_cases(end);
        let pattern = earlier.find(|other| self.is_pattern(*other))?;
        Some(self.of(pattern))
    }

    /// Returns the margin of `esac`.
    pub(super) fn of_esac(&self, at: usize) -> Option<Margin> {
        let is_header = |line: &usize| is_case_header(&self.statements.line_outline(*line));
        let header = self.outside_inner_cases(at).find(is_header)?;
        Some(self.of(header))
    }

    /// Returns whether a pattern follows the header of a `case` already, and is indented from it.
    fn has_indented_pattern(&self, header: usize, end: usize) -> bool {
        let code = self.code();
        let depth = |line: usize| code.written_margin(line).len();
        let below = code.line_below(end);
        below.is_some_and(|line| depth(line) > depth(header) && self.is_pattern(line))
    }

    fn is_pattern(&self, line: usize) -> bool {
        let statements = &self.statements;
        let follows_branch = || {
            let end = statements.previous(line)?;
            let text = statements.outline(self.code().head(end)?..end);
            Some(is_case_header(&text) || ends_branch(&text))
        };
        statements.line_outline(line).contains(&b')') && follows_branch() == Some(true)
    }

    /// Returns the statements before an index, nearest first, without any `case` that has ended.
    fn outside_inner_cases(&self, at: usize) -> impl Iterator<Item = usize> {
        let mut depth = 0_usize;
        self.statements.before(at).filter(move |line| {
            let text = self.statements.line_outline(*line);
            let is_outside = depth == 0;
            if is_case_header(&text) {
                depth = depth.saturating_sub(1);
            } else if text.starts_with(b"esac") {
                depth += 1;
            }
            is_outside
        })
    }
}

fn is_case_header(text: &[u8]) -> bool {
    last_token(text) == b"in" && has_word(text, "case")
}

fn ends_branch(text: &[u8]) -> bool {
    text.ends_with(b";;") || text.ends_with(b";&")
}
