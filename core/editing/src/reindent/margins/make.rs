//! Indents a makefile, in which a tab makes a line part of the recipe above it.

use core::iter::successors;

use super::Margins;
use crate::reindent::dialect::outline;
use crate::reindent::rules::{Lead, MAKE_CONDITIONS, Margin, first_word, lists};

/// How many lines are examined.
const LINE_COUNT_MAX: usize = 1000;

impl Margins<'_> {
    /// Returns the margin of a line at an index, after the code that ends at `end`.
    pub(super) fn in_makefile(&self, at: usize, end: usize, lead: Lead) -> Option<Margin> {
        let code = self.code();
        let line = code.line_start(end)?;
        if code.bytes[end - 1] == b'\\' && !self.has_blank_line(end, at) {
            return Some(self.deeper_if(self.logical_start(end)? == line, line));
        }
        if lead == Lead::End {
            let condition = self.condition_before(at);
            return Some(condition.map_or_else(Margin::new, |line| self.of(line)));
        }

        let usual = self.in_recipe_or_not(at).unwrap_or_default();
        // Outside a rule, some makefiles indent the variables in a conditional with tabs.
        let follows_variable = self.statements.lead(line) == Lead::Directive;
        let leaves_recipe = lead == Lead::Directive && usual.starts_with(b"\t");
        if leaves_recipe && !(follows_variable && code.margin(line) == usual) {
            return Some(Margin::new());
        }
        Some(usual)
    }

    /// Returns the margin of an ordinary line, or `None` if it starts a paragraph. Each branch of a
    /// conditional, and the line after it, continue what came before the conditional.
    fn in_recipe_or_not(&self, mut at: usize) -> Option<Margin> {
        let code = self.code();
        let is_above_recipe = self.is_above_indented(at);
        for _ in 0..LINE_COUNT_MAX {
            let end = self.statements.previous(at)?;
            if self.has_blank_line(end, at) && !is_above_recipe {
                return None;
            }

            let line = self.logical_start(end)?;
            let word = first_word(code.line(line));
            if lists(MAKE_CONDITIONS, word) {
                at = line;
            } else if lists("else endif", word) {
                at = self.condition_before(line)?;
            } else if code.margin(line).is_empty() && is_rule(&outline(&code.masked(line..end))) {
                return Some(b"\t".into());
            } else {
                return Some(self.of(line));
            }
        }
        None
    }

    /// Returns the first line of the conditional that is open at an index.
    fn condition_before(&self, at: usize) -> Option<usize> {
        let earlier = |at: &usize| self.logical_start(self.statements.previous(*at)?);
        let mut depth = 0_usize;
        for line in successors(earlier(&at), earlier).take(LINE_COUNT_MAX) {
            let word = first_word(self.code().line(line));
            if word == b"endif" {
                depth += 1;
            } else if lists(MAKE_CONDITIONS, word) {
                let Some(outer) = depth.checked_sub(1) else {
                    return Some(line);
                };
                depth = outer;
            }
        }
        None
    }

    /// Returns the first of the lines that backslashes join to the one that contains an index.
    fn logical_start(&self, at: usize) -> Option<usize> {
        let code = self.code();
        let joined = |line: &usize| {
            let above = code.line_start(line.checked_sub(1)?)?;
            code.line(above).ends_with(b"\\").then_some(above)
        };
        let lines = successors(code.line_start(at), joined);
        lines.take(LINE_COUNT_MAX).last()
    }

    /// Returns whether a whole line between two indices is blank.
    fn has_blank_line(&self, from: usize, to: usize) -> bool {
        let lines = self.code().bytes[from..to].split_inclusive(|byte| *byte == b'\n');
        let is_blank = |line: &[u8]| line.ends_with(b"\n") && line.trim_ascii().is_empty();
        lines.skip(1).any(is_blank)
    }
}

/// Returns whether the outline of a line is that of a rule that can have a recipe.
fn is_rule(text: &[u8]) -> bool {
    let header = text.split(|byte| *byte == b';').next().unwrap_or(text);
    let is_special =
        matches!(header, [b'.', b'A'..=b'Z', b'A'..=b'Z', ..]) && !header.starts_with(b".DEFAULT:");
    let is_directive = header.starts_with(b"vpath ");
    header.contains(&b':') && !header.contains(&b'=') && !is_special && !is_directive
}
