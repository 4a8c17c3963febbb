//! Decides how a line is indented, from the code before it and from how the line starts.
//!
//! Every answer is relative to a nearby line, so the text's own style continues and a mistake
//! further up does not spread.

use alloc::vec::Vec;

use super::rules::{Lead, Rules, Style, first_word, lists};
use super::statements::Statements;
use crate::editing::code::{Class, Code, Region};
use crate::editing::context::Context;
use crate::editing::indent::{self, Indent};
use crate::editing::language::Property;
use crate::editing::tags;

/// The statements after which a block that is only indented cannot continue.
const EXITS: &str = "return pass break continue raise";

/// Blanks at the start of a line.
pub(super) type Margin = Vec<u8>;

pub(super) struct Margins<'a> {
    cx: &'a Context<'a>,
    statements: Statements<'a>,
    aligns_arguments: bool,
}

impl<'a> Margins<'a> {
    pub(super) fn new(cx: &'a Context<'a>, rules: Rules<'a>) -> Self {
        let code = Code::at_selections(cx, rules.syntax, 0);
        Self {
            cx,
            statements: Statements { code, rules },
            aligns_arguments: rules.syntax.has(Property::AlignsArguments),
        }
    }

    pub(super) const fn code(&self) -> &Code {
        &self.statements.code
    }

    /// Returns the margin of a line that starts at an index or is broken off there, or `None` if
    /// the syntax says nothing about it.
    pub(super) fn wanted(&self, at: usize, lead: Lead) -> Option<Margin> {
        let (statements, code) = (&self.statements, self.code());
        if let Some(region) = code
            .region_around(at)
            .filter(|it| it.spans_lines || at < it.end)
        {
            return self.inside(region, at);
        }
        let end = statements.previous(at);
        match lead {
            Lead::Plain => end.map_or(Some(Margin::new()), |end| self.after(end)),
            Lead::Directive => Some(Margin::new()),
            Lead::Closer(closer) => {
                let opener = code.enclosing(at)?;
                let is_pair = matches!(&[code.bytes[opener], closer], b"()" | b"[]" | b"{}");
                Some(self.of(statements.base(opener).filter(|_| is_pair)?))
            }
            Lead::Brace => self.of_brace(end?),
            Lead::Operator => self.of_operator(end?),
            Lead::Alternative => match end.filter(|end| statements.ends_in_operand(*end)) {
                Some(end) if !statements.is_unfinished(end) => Some(self.of(code.head(end)?)),
                _ => self.after(end?),
            },
            Lead::Case => self.of_case(at).or_else(|| self.after(end?)),
            Lead::End => Some(self.shallower(self.after(end?)?)),
            Lead::Clause(heads) => self.of_clause(at, heads),
            Lead::Definition => self.of_method(at, end?).or_else(|| self.after(end?)),
        }
    }

    /// Returns the margin of an ordinary line after the code that ends at an index.
    fn after(&self, end: usize) -> Option<Margin> {
        let (statements, code) = (&self.statements, self.code());
        let (line, head) = (code.line_start(end)?, code.head(end)?);
        let text = code.masked(line..end);
        let text = text.trim_ascii_start();
        let enclosing = code.enclosing(end);
        if statements.rules.is_prose {
            return Some(self.deeper_if(enclosing == Some(end - 1), line));
        }
        if let Some(opener) = enclosing.filter(|opener| *opener >= head) {
            return self.after_opener(opener, end);
        }
        if statements.is_unfinished(end) {
            let is_in_list = enclosing.is_some_and(|opener| code.bytes[opener] == b'(');
            let is_first = statements.continued(head).is_none() && !is_in_list;
            let is_deeper = is_first || text.ends_with(b"=>");
            return Some(if is_deeper {
                self.wrapped(head)
            } else {
                self.of(head)
            });
        }
        // A label, or a list of type arguments.
        let is_header =
            statements.rules.style == Style::Braces && matches!(text.last(), Some(b':' | b'<'));
        if statements.is_condition(end) || is_header || self.opens_element(text) {
            return Some(self.deeper_if(true, head));
        }
        let first = statements.statement(end)?;
        if statements.rules.opens(text) {
            return Some(self.deeper_if(true, first));
        }
        let is_exit = lists(EXITS, first_word(code.line(first))) && enclosing.is_none();
        let ends_tag = self.ends_empty_tag(text);
        if is_exit && statements.rules.style == Style::Offside || ends_tag {
            return Some(self.shallower(self.of(first)));
        }
        Some(self.of(first))
    }

    fn after_opener(&self, opener: usize, end: usize) -> Option<Margin> {
        let code = self.code();
        let base = self.statements.base(opener)?;
        let is_initializer = code.bytes[..opener].trim_ascii_end().ends_with(b"=");
        if code.bytes[opener] == b'{' && !is_initializer {
            return Some(self.deeper_if(true, base));
        }
        if opener + 1 == end || !self.aligns_arguments {
            return Some(self.wrapped(base));
        }
        let tab = usize::from(indent::tab_stop(&self.cx.settings));
        let advance = |column, byte: &u8| {
            column
                + if *byte == b'\t' {
                    tab - column % tab
                } else {
                    1
                }
        };
        let column = code.bytes[code.line_start(opener)?..=opener]
            .iter()
            .fold(0, advance);
        let tabs = if self.cx.indent() == Indent::Tab {
            column / tab
        } else {
            0
        };
        Some([b"\t".repeat(tabs), b" ".repeat(column - tabs * tab)].concat())
    }

    /// Lines up the stars of a block comment. In a string, the text decides.
    fn inside(&self, region: Region, at: usize) -> Option<Margin> {
        let code = self.code();
        let line = code.line_start(at)?;
        let is_first = region.class == Class::Comment && region.start >= line;
        (is_first && code.line(line).starts_with(b"/*")).then(|| [code.margin(line), b" "].concat())
    }

    fn of_brace(&self, end: usize) -> Option<Margin> {
        let statements = &self.statements;
        let first = statements.expression(end)?;
        let is_header = !b";([{".contains(&statements.last(end)) && !statements.is_unfinished(end);
        match self.code().line(first) {
            b"where" => Some(self.of(first)),
            _ if is_header && !b",:".contains(&statements.last(end)) => Some(self.of(first)),
            _ => self.after(end),
        }
    }

    fn of_operator(&self, end: usize) -> Option<Margin> {
        let (statements, code) = (&self.statements, self.code());
        let head = code.head(end)?;
        if !statements.ends_in_operand(end) || code.enclosing(end) >= Some(head) {
            return self.after(end);
        }
        let follows_block = matches!(statements.lead(code.line_start(end)?), Lead::Closer(_));
        Some(self.deeper_if(
            !follows_block && statements.lead(head) != Lead::Operator,
            head,
        ))
    }

    fn of_case(&self, at: usize) -> Option<Margin> {
        let statements = &self.statements;
        if let Some(sibling) = statements
            .before(at)
            .find(|it| statements.lead(*it) == Lead::Case)
        {
            return Some(self.of(sibling));
        }
        let is_flush = statements.rules.syntax.has(Property::FlushCases);
        Some(self.deeper_if(!is_flush, statements.base(self.code().enclosing(at)?)?))
    }

    /// Finds the nearest enclosing statement that a clause such as `else` can belong to.
    fn of_clause(&self, at: usize, heads: &[&str]) -> Option<Margin> {
        let (statements, code) = (&self.statements, self.code());
        let starts_with = |line: &usize, words: &[&str]| {
            let text = code.line(*line);
            let word = first_word(text.strip_prefix(b"async ").unwrap_or(text));
            words.iter().any(|other| other.as_bytes() == word)
        };
        let outward = statements.outward(at, code.margin(at).len());
        let candidates = outward.filter(|line| starts_with(line, heads));
        // A loop rarely has an `else`.
        let head = candidates.min_by_key(|line| starts_with(line, &["for", "while"]))?;
        code.enclosing(at).is_none().then(|| self.of(head))
    }

    /// After a blank line, a definition inside a method starts the next method.
    fn of_method(&self, at: usize, end: usize) -> Option<Margin> {
        let (statements, code) = (&self.statements, self.code());
        if blank_count(code, end, at) == 0 || statements.last(end) == b':' {
            return None;
        }
        let mut inner = None;
        for line in statements.outward(at, self.after(end)?.len()) {
            if code.line(line).starts_with(b"class ") {
                return inner.map(|member| self.of(member));
            }
            inner = Some(line);
        }
        None
    }

    /// Where only indentation ends a block, returns how many blank lines precede an index, unless
    /// they are inside a statement or follow the head of a block.
    pub(super) fn gap_before(&self, at: usize) -> Option<usize> {
        let (statements, code) = (&self.statements, self.code());
        let is_between_statements = statements.rules.style == Style::Offside
            && code.enclosing(at).is_none()
            && code.region_around(at).is_none();
        let end = is_between_statements.then(|| statements.previous(at))??;
        (statements.last(end) != b':').then(|| blank_count(code, end, at))
    }

    fn opens_element(&self, line: &[u8]) -> bool {
        let rules = &self.statements.rules;
        let nesting = || tags::nesting(line, rules.style == Style::Braces);
        rules.has_tags && (line == b">" || nesting().depth > 0 || nesting().is_in_tag)
    }

    /// Returns whether a line has the last attributes of an element without children.
    fn ends_empty_tag(&self, line: &[u8]) -> bool {
        self.statements.rules.has_tags
            && line.ends_with(b"/>")
            && line != b"/>"
            && !line.contains(&b'<')
    }

    fn of(&self, line: usize) -> Margin {
        self.code().margin(line).into()
    }

    fn deeper_if(&self, is_deeper: bool, line: usize) -> Margin {
        let mut margin = self.of(line);
        if is_deeper {
            margin.extend(self.cx.indent().text().bytes());
        }
        margin
    }

    /// Returns the margin of an expression's next line.
    fn wrapped(&self, line: usize) -> Margin {
        let least = self
            .statements
            .rules
            .syntax
            .get(Property::ContinuationWidth);
        match (self.cx.indent(), Indent::parse(least)) {
            (Indent::Spaces(width), Some(Indent::Spaces(least))) if least > width => {
                [self.of(line), b" ".repeat(least.into())].concat()
            }
            _ => self.deeper_if(true, line),
        }
    }

    fn shallower(&self, mut margin: Margin) -> Margin {
        let level = margin.iter().rev().take(self.cx.indent_width().into());
        let spaces = level.take_while(|it| **it == b' ').count();
        margin.truncate(margin.len() - spaces.max(margin.ends_with(b"\t").into()));
        margin
    }
}

/// Returns how many blank lines precede the line that contains `at`, after `end`.
fn blank_count(code: &Code, end: usize, at: usize) -> usize {
    let gap = code.bytes[end..at]
        .iter()
        .rev()
        .take_while(|it| it.is_ascii_whitespace());
    gap.filter(|it| **it == b'\n').count().saturating_sub(1)
}
