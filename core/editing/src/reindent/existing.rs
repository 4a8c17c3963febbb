//! Indents existing lines again, from the top down. Strings, prose, and blocks that only their
//! indentation defines keep their meaning.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Range;

use apex_replica::settings::language::Property;

use super::margins::Margins;
use super::rules::{Lead, Margin, Rules, Style};
use crate::code::Class;
use crate::context::Context;
use crate::syntax::Syntax;
use crate::tags;

pub(crate) struct Reindenter<'a> {
    margins: Margins<'a>,
    /// The new margin for each old one, in a language such as Python.
    levels: BTreeMap<Margin, Margin>,
    /// The parts of a page whose blanks are content, as indices in order.
    verbatim: Vec<Range<usize>>,
}

impl<'a> Reindenter<'a> {
    /// Reads the selected lines. Returns `None` unless they are code in one language.
    pub(crate) fn new(cx: &'a Context<'a>) -> Option<Self> {
        let syntax = Syntax::of(cx)?;
        let rules = Rules::new(syntax);

        // Two sections of PHP have HTML between them.
        let first = cx.selections.spans().next()?.q0;
        let is_same = |other: Syntax<'_>| {
            other.is_same(syntax) && (!syntax.is_section() || other.continues(syntax, first))
        };
        let mut ends = cx.selections.spans().flat_map(|span| [span.q0, span.q1]);
        let is_uniform = ends.all(|q| Syntax::at(cx, q).is_some_and(is_same));
        // The rules of HTML would flatten the code between the two ends.
        let may_contain_code = syntax.php_markup().is_some();
        if !is_uniform || may_contain_code || rules.is_prose {
            return None;
        }

        let margins = Margins::new(cx, rules);
        let verbatim = if syntax.has(Property::Tags) {
            tags::verbatim(&margins.code().bytes)
        } else {
            Vec::new()
        };
        Some(Self {
            margins,
            levels: BTreeMap::new(),
            verbatim,
        })
    }

    /// Returns the margin of the line that starts at `q`, if it changes. Later lines follow it.
    pub(crate) fn indent(&mut self, q: u64) -> Option<Margin> {
        let line = self.margins.code().index(q)?;
        let new = self.wanted(line)?;
        let code = &mut self.margins.statements.code;
        code.new_margins.insert(line, new.clone());

        // The lines after a verbatim one still follow the margin that it would have.
        let index = self.verbatim.partition_point(|part| part.end < line);
        let is_verbatim = self
            .verbatim
            .get(index)
            .is_some_and(|part| part.start < line);
        (!is_verbatim && new != code.written_margin(line)).then_some(new)
    }

    /// Returns the margin for typing in the empty line at `q`.
    pub(crate) fn for_typing(&self, q: u64) -> Option<Margin> {
        self.margins
            .wanted(self.margins.code().index(q)?, Lead::Plain)
    }

    fn wanted(&mut self, line: usize) -> Option<Margin> {
        let statements = &self.margins.statements;
        let code = &statements.code;
        if let Some(region) = code.region_around(line).filter(|it| line < it.end) {
            let has_star = region.class == Class::Comment && code.line(line).starts_with(b"*");
            let first = code.line_start(region.start)?;
            return has_star.then(|| [code.margin(first), b" "].concat());
        }
        if code.line(line).is_empty() {
            return Some(Margin::new());
        }
        if code.bytes[..line].trim_ascii_end().ends_with(b"\\") {
            return None;
        }
        if statements.rules.has_block_ends() || code.enclosing(line).is_some() {
            return self.margins.wanted(line, statements.lead(line));
        }
        match statements.rules.style {
            Style::Offside => self.in_own_block(line),
            Style::Plain | Style::Braces | Style::Entries => None,
        }
    }

    /// Returns the margin that keeps a statement with its siblings.
    fn in_own_block(&mut self, line: usize) -> Option<Margin> {
        let statements = &self.margins.statements;
        let code = &statements.code;
        let old = code.written_margin(line);
        let new = match statements.previous(line) {
            Some(end) if statements.last(end) != b':' => {
                let level = self.levels.get(old).map_or(old, Margin::as_slice);
                let above = code.margin(statements.statement(end)?);
                core::cmp::min_by_key(level, above, |it| it.len()).into()
            }
            _ => self.margins.wanted(line, Lead::Plain)?,
        };
        let start = code.region_of(line + old.len());
        if !old.is_empty() && start.is_none_or(|it| it.class != Class::Comment) {
            self.levels.insert(old.into(), new.clone());
        }
        Some(new)
    }
}
