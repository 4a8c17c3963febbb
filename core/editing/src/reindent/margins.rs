//! Decides how a line is indented, from the code before it and from how the line starts.
//!
//! Every answer is relative to a nearby line, so the text's own style continues and a mistake
//! further up does not spread.

mod keywords;

mod shell;

mod make;

mod nix;

mod haskell;

use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::Property;

use super::dialect::Dialect;
use super::docstrings::Docstring;
use super::entries;
use super::offside::Blocks;
use super::rules::{Lead, Margin, Rules, Style, first_word, lists};
use super::statements::Statements;
use crate::code::{Class, Code, Region};
use crate::context::Context;
use crate::tags;

/// The statements after which a block that is only indented cannot continue.
const EXITS: &str = "return pass break continue raise";
/// How far after the selections the next line is looked for, in characters.
const LOOKAHEAD_COUNT: u64 = 1024;

pub(super) struct Margins<'a> {
    cx: &'a Context<'a>,
    pub(super) statements: Statements<'a>,
    aligns_arguments: bool,
    /// One level of indentation.
    unit: Margin,
    /// The further indentation of an expression's next line.
    continuation: Margin,
}

impl<'a> Margins<'a> {
    pub(super) fn new(cx: &'a Context<'a>, rules: Rules<'a>) -> Self {
        let code = Code::at_selections(cx, rules.syntax, LOOKAHEAD_COUNT);
        let least = Indent::parse(rules.syntax.get(Property::ContinuationWidth));
        let continuation = match (cx.indent(), least) {
            (Indent::Spaces(width), Some(Indent::Spaces(least))) => {
                Indent::Spaces(width.max(least))
            }
            (unit, _) => unit,
        };
        Self {
            cx,
            statements: Statements { code, rules },
            aligns_arguments: rules.syntax.has(Property::AlignsArguments),
            unit: cx.indent().text().into(),
            continuation: continuation.text().into(),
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
            return self.inside(region, at, lead);
        }
        let end = statements.previous(at);
        if let Some(margin) = end.and_then(|end| self.in_dialect(at, end, lead)) {
            return Some(margin);
        }
        match lead {
            Lead::Plain | Lead::Markup(_) => {
                let usual = end.map_or(Some(Margin::new()), |end| self.after(end))?;
                let after_gap = |blocks: Blocks<'_>| blocks.after_gap(at, gap(code, at), &usual);
                Some(self.blocks().and_then(after_gap).unwrap_or(usual))
            }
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
            Lead::Item => {
                let usual = self.after(end?)?;
                Some(entries::list_around(code, end?, &usual).map_or(usual, |it| self.of(it)))
            }
            Lead::End => Some(self.shallower(self.after(end?)?)),
            Lead::Clause(heads) => self.blocks()?.of_clause(at, heads),
            Lead::Definition => (self
                .blocks()?
                .of_method(at, gap(code, at), &self.after(end?)?))
            .or_else(|| self.wanted(at, Lead::Plain)),
        }
    }

    /// Returns the margin of a line if its language has a rule of its own for it.
    fn in_dialect(&self, at: usize, end: usize, lead: Lead) -> Option<Margin> {
        match (self.statements.rules.dialect?, lead) {
            (Dialect::Elixir, _) => self.in_elixir(at, end, lead),
            (Dialect::Make, Lead::Closer(_)) => None,
            (Dialect::Make, _) => self.in_makefile(at, end, lead),
            (Dialect::Haskell, _) => self.in_haskell(at, end, lead),
            (Dialect::Shell, Lead::Clause(_)) => self.of_esac(at),
            (Dialect::Nix, Lead::Clause(opener)) => {
                let usual = self.after(end)?;
                let partner = self.partner(at, &usual, opener);
                Some(partner.map_or(usual, |line| self.of(line)))
            }
            _ => None,
        }
    }

    /// Returns whether the line directly below an index is indented.
    fn is_above_indented(&self, at: usize) -> bool {
        let below = self.code().next_line(at);
        below.is_some_and(|line| !self.code().margin(line).is_empty())
    }

    /// Returns the margin of the line after a blank one, if the gap ends a block.
    pub(super) fn after_blank_line(&self, at: usize, own: &[u8]) -> Option<Margin> {
        if let Some(Dialect::Make | Dialect::Haskell) = self.statements.rules.dialect {
            let code = self.code();
            let is_enclosed = code.enclosing(at).is_some() || code.region_around(at).is_some();
            return (!is_enclosed && !self.is_above_indented(at)).then(Margin::new);
        }

        let (blocks, gap) = (self.blocks()?, gap(self.code(), at));
        let Some(region) = self.code().region_around(at) else {
            return blocks.after_gap(at, gap + 1, own);
        };
        let docstring = self.docstring(region)?;
        let is_by_hand = docstring.margin(at, None, gap)? != own;
        docstring.margin(at, None, gap + 1).filter(|_| !is_by_hand)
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
        match statements.rules.dialect {
            Some(dialect @ (Dialect::Ruby | Dialect::Elixir | Dialect::Shell | Dialect::CMake)) => {
                return self.after_keywords(dialect, end);
            }
            Some(Dialect::Nix) => return self.after_nix(end),
            Some(Dialect::Haskell) => return self.after_haskell(end),
            Some(dialect) if dialect.opens_section(text) => {
                return Some(self.deeper_if(true, head));
            }
            _ => {}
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
        let is_entry = statements.rules.style == Style::Entries;
        let dashes = if is_entry {
            entries::key_offset(text)
        } else {
            0
        };
        let is_opener = statements.rules.opens(text) || is_entry && entries::awaits_value(text);
        if is_opener || dashes > 0 {
            return Some([self.deeper_if(is_opener, first), b" ".repeat(dashes)].concat());
        }
        let is_exit = statements.rules.style == Style::Offside
            && enclosing.is_none()
            && (lists(EXITS, first_word(code.line(first))) || text == b"...");
        if is_exit || self.ends_empty_tag(text) {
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
        let line = code.line_start(opener)?;
        let text = &code.bytes[line + code.written_margin(line).len()..=opener];
        let column = code.margin(line).iter().chain(text).fold(0, advance);
        let tabs = if self.cx.indent() == Indent::Tab {
            column / tab
        } else {
            0
        };
        Some([b"\t".repeat(tabs), b" ".repeat(column - tabs * tab)].concat())
    }

    /// Indents a docstring, or lines up the stars of a block comment. Elsewhere, the text decides.
    fn inside(&self, region: Region, at: usize, lead: Lead) -> Option<Margin> {
        let code = self.code();
        if self.statements.rules.dialect == Some(Dialect::Nix) && region.class == Class::String {
            return self.in_nix_string(region, at, lead);
        }
        if let Some(docstring) = self.docstring(region) {
            return match lead {
                Lead::Markup(markup) => docstring.margin(at, Some(markup), gap(code, at)),
                Lead::Closer(_) | Lead::Clause(_) => None,
                _ => docstring.margin(at, None, gap(code, at)),
            };
        }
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

    fn blocks(&self) -> Option<Blocks<'_>> {
        (self.statements.rules.style == Style::Offside).then_some(Blocks {
            statements: &self.statements,
            unit_len: self.unit.len(),
        })
    }

    fn docstring(&self, region: Region) -> Option<Docstring<'_>> {
        self.blocks()
            .and(Docstring::new(self.code(), region, &self.unit))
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
        let extra = if is_deeper { &self.unit[..] } else { &[] };
        [self.code().margin(line), extra].concat()
    }

    /// Returns the margin of an expression's next line.
    fn wrapped(&self, line: usize) -> Margin {
        [self.code().margin(line), &self.continuation].concat()
    }

    fn shallower(&self, mut margin: Margin) -> Margin {
        let level = margin.iter().rev().take(self.cx.indent_width().into());
        let spaces = level.take_while(|it| **it == b' ').count();
        margin.truncate(margin.len() - spaces.max(margin.ends_with(b"\t").into()));
        margin
    }
}

/// Returns how many blank lines are directly above an index, if only blanks precede it on its line.
fn gap(code: &Code, at: usize) -> usize {
    let before = code.bytes[..at].iter().rev();
    let blanks = before.take_while(|it| it.is_ascii_whitespace());
    blanks
        .filter(|it| **it == b'\n')
        .take(3)
        .count()
        .saturating_sub(1)
}
