//! Automatic indentation: of a new line, and of a line whose start shows where it belongs.

mod docstrings;

mod dialect;

mod rules;

mod statements;

mod offside;

mod entries;
mod margins;

pub(super) mod existing;

pub(super) mod pasted;

#[cfg(test)]
mod tests;

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::OnceCell;

use apex_replica::selection::Selection;
use apex_replica::text::Span;
use apex_replica::text::reader::Reader;
use ecow::EcoString;

use self::margins::Margins;
use self::rules::{Lead, Margin, Rules, Style};
use super::cells::is_blank;
use super::code::narrow;
use super::context::Context;
use super::delimiters::{BRACKETS, is_closer};
use super::planning::Builder;
use super::syntax::Syntax;

/// The characters at the start of a line that can decide its indentation, before a final mark.
const LEAD_COUNT_MAX: usize = 12;
/// The characters before one of [`CLAUSE_MARKS`] that can do so.
const CLAUSE_COUNT_MAX: usize = 256;
/// The marks that show what a line is, as in `case a:`, `a ->` and `a =`, or what it is not.
const CLAUSE_MARKS: [char; 4] = [':', '>', '=', '<'];

/// Indents the lines of many cursors. It reads the code only when a cursor needs that.
pub(super) struct Indenter<'a> {
    cx: &'a Context<'a>,
    reader: Reader<'a>,
    rules: OnceCell<Option<Rules<'a>>>,
    margins: OnceCell<Margins<'a>>,
}

impl<'a> Indenter<'a> {
    pub(super) const fn new(cx: &'a Context<'a>) -> Self {
        Self {
            cx,
            reader: Reader::new(&cx.text),
            rules: OnceCell::new(),
            margins: OnceCell::new(),
        }
    }

    /// Replaces a selection with an indented line break.
    pub(super) fn break_line(&self, out: &mut Builder, selection: Selection) -> Selection {
        let (cx, reader, mut at) = (self.cx, &self.reader, selection.span());
        let start = reader.line_content(at.q0).q0;
        let own = self.blanks(Span::new(start, at.q0));
        let is_bare = start + own.len() as u64 == at.q0;
        let mut margin = self
            .new_margin(selection, is_bare, &own)
            .unwrap_or_else(|| own.clone());
        let (ending, mut closer_line) = (cx.ending_in(reader, at.q0).as_str(), String::new());
        let last = reader.chars_before(at.q0).find(|c| !is_blank(*c));
        let next = at.q1 + self.blanks(Span::new(at.q1, u64::MAX)).len() as u64;
        let pair = last.zip(reader.chars_from(next).next());
        if cx.is_source() && pair.is_some_and(|pair| BRACKETS.contains(&pair)) {
            // The new margin is the closer's.
            closer_line = String::from(ending) + &text_of(&margin);
            margin.extend(cx.indent().text().bytes());
            at.q1 = next;
        } else if cx.is_source() && is_bare {
            // Leave no line of only whitespace behind.
            at.q0 = start;
        }
        let mut new = EcoString::from(ending);
        new.extend(margin.into_iter().map(char::from));
        new.push_str(&closer_line);
        let cursor = out.replace(at, new).q1 - closer_line.len() as u64;
        Selection::cursor(cursor).with_closers(selection.closers())
    }

    /// Returns the margin of the line that a line break starts, unless it is the old line's.
    fn new_margin(&self, selection: Selection, is_bare: bool, own: &[u8]) -> Option<Margin> {
        let (rules, margins, at) = (self.rules()?, self.margins()?, selection.span());
        let (code, rest) = (margins.code(), self.rest_of_line(at.q1, LEAD_COUNT_MAX));
        let (index, rest) = (code.index(at.q0)?, rest.trim_ascii_start());
        let line = code.line_start(index)?;
        if is_bare {
            return rest.is_empty().then(|| self.after_blank_line(index, own))?;
        }
        // A comment on its own lines continues where the user put it.
        if code.region_around(index).is_none_or(|it| !it.spans_lines)
            && code.code_end(index) <= Some(line)
        {
            return Some(code.margin(code.head(index)?).into());
        }
        // After `f(a,` the next argument follows, not the closer that was inserted with the opener.
        let is_open = selection.closers() > 0
            && code.enclosing(index).map(|it| it + 1) != code.code_end(index);
        margins.wanted(
            index,
            if is_open {
                Lead::Plain
            } else {
                rules.lead(rest)
            },
        )
    }

    /// Returns the margin after a blank line, unless it is that line's own.
    fn after_blank_line(&self, index: usize, own: &[u8]) -> Option<Margin> {
        let (rules, margins) = (self.rules()?, self.margins()?);
        let code = margins.code();
        let is_indented = |line| !code.margin(line).is_empty();
        // An empty line in the middle of a block has lost its indentation.
        let is_lost = own.is_empty()
            && !rules.is_prose
            && (code.enclosing(index).is_some() || code.next_line(index).is_some_and(is_indented));
        let restored = is_lost
            .then(|| margins.wanted(index, Lead::Plain))
            .flatten();
        let own = restored.as_deref().unwrap_or(own);
        margins.after_blank_line(index, own).or(restored)
    }

    /// Corrects the indentation of the line on which a character is about to replace `at`. Except
    /// for a closer or a clause, it leaves a line alone that the user has indented by hand.
    pub(super) fn align(&self, out: &mut Builder, at: Span, typed: char) {
        if let Some((own, wanted)) = self.correction(at, typed)
            && !out.has_passed(own.q0)
        {
            out.replace(own, text_of(&wanted));
        }
    }

    fn correction(&self, at: Span, typed: char) -> Option<(Span, Margin)> {
        let (reader, line) = (&self.reader, self.reader.line_content(at.q0));
        if at.q1 > line.q1 {
            return None;
        }
        let own = self.blanks(Span::new(line.q0, at.q0));
        let start = line.q0 + own.len() as u64;
        let len = usize::try_from(at.q0 - start).ok()?;
        if len
            > if CLAUSE_MARKS.contains(&typed) {
                CLAUSE_COUNT_MAX
            } else {
                LEAD_COUNT_MAX
            }
        {
            return None;
        }
        let mut rest = reader
            .chars_from(at.q1)
            .take_while(|c| !matches!(c, '\n' | '\r'));
        let is_at_end = rest.all(is_closer);
        // Only punctuation or a blank completes a closer or a clause.
        if !is_at_end && typed.is_alphanumeric() {
            return None;
        }
        let rules = self.rules()?;
        let mut text = self.rest_of_line(start, len);
        if typed == '>' && is_at_end && matches!(&text[..], b"</script" | b"</style") {
            let wanted = self.element_margin(line.q0)?;
            return (wanted != own).then_some((Span::new(line.q0, start), wanted));
        }

        let old = rules.lead(&text);
        text.push(narrow(typed));
        let new = rules.lead(&text);
        let is_forced = match new {
            Lead::Closer(_) => true,
            // Elsewhere, the word may be the start of a name.
            Lead::Clause(_) => rules.style == Style::Offside,
            _ => false,
        };
        if new == old || !is_forced && !is_at_end {
            return None;
        }
        let margins = self.margins()?;
        let index = margins.code().index(line.q0)?;
        if !is_forced && margins.wanted(index, old)? != own {
            return None;
        }
        let wanted = margins.wanted(index, new).filter(|wanted| *wanted != own)?;
        Some((Span::new(line.q0, start), wanted))
    }

    /// Returns the margin of the start tag of the script or style that is open at a line's start.
    fn element_margin(&self, q: u64) -> Option<Margin> {
        let code = Syntax::between_lines(self.cx, q)?;
        let follows_tag = self.reader.chars_before(code.start).next() == Some('>');
        follows_tag.then(|| self.blanks(self.reader.line_content(code.start)))
    }

    fn rules(&self) -> Option<Rules<'a>> {
        let cx = self.cx;
        let find = || cx.is_source().then(|| Syntax::of(cx))?.map(Rules::new);
        *self.rules.get_or_init(find)
    }

    fn margins(&self) -> Option<&Margins<'a>> {
        let rules = self.rules()?;
        Some(self.margins.get_or_init(|| Margins::new(self.cx, rules)))
    }

    /// Returns the blanks at the start of a span.
    fn blanks(&self, span: Span) -> Margin {
        let chars = (span.q0..span.q1).zip(self.reader.chars_from(span.q0));
        chars
            .map(|(_, c)| c)
            .take_while(|c| is_blank(*c))
            .map(narrow)
            .collect()
    }

    fn rest_of_line(&self, q: u64, count: usize) -> Vec<u8> {
        let chars = self.reader.chars_from(q).take(count);
        chars
            .take_while(|c| !matches!(c, '\n' | '\r'))
            .map(narrow)
            .collect()
    }
}

fn text_of(margin: &[u8]) -> String {
    margin.iter().copied().map(char::from).collect()
}
