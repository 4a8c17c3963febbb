//! Moves pasted code to the indentation of its new place, without changing what it means.
//!
//! 1. All lines move by the same amount, so blocks keep their members.
//! 2. Lines that start in a string or continue after a backslash stay.
//! 3. Where indentation makes the blocks, whole lines move only if they do not fit as they are.
//! 4. In any doubt, nothing moves.

use alloc::vec::Vec;

use apex_replica::settings::language::Property;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use memchr::{memchr_iter, memmem};

use super::margins::Margins;
use super::rules::{Lead, Margin, Rules, Style};
use crate::code::{Class, Code};
use crate::context::Context;
use crate::syntax::Syntax;

/// In code, these may start a literal that the lexer does not know.
const UNKNOWN_LITERALS: &str = "` #\" $/ [= %q %Q %{ %( %[ ~s ~S ~r =begin __END__ <?php <?=";

pub(crate) struct Shifter<'a> {
    margins: Margins<'a>,
    unit: Margin,
}

impl<'a> Shifter<'a> {
    /// Reads a text in which the paste is selected. Returns `None` unless its blocks are known.
    pub(crate) fn new(cx: &'a Context<'a>) -> Option<Self> {
        let syntax = Syntax::of(cx).filter(|_| !cx.is_prose())?;
        let rules = Rules::new(syntax);
        let is_like_c = [Property::Comment, Property::BlockComment]
            .iter()
            .any(|it| syntax.get(*it).starts_with("/*"));
        let is_known = rules.has_block_ends() || rules.style == Style::Offside || is_like_c;
        (is_known && !rules.is_prose).then(|| Self {
            margins: Margins::new(cx, rules),
            unit: cx.indent().text().into(),
        })
    }

    /// Returns the changes of indentation for one paste. `source` is the margin of the line in
    /// which the copy started, if that is known.
    pub(crate) fn shift(&self, at: Span, source: Option<&[u8]>) -> Option<Vec<Splice>> {
        let code = self.margins.code();
        let start = code.index(at.q0)?;
        let end = code.index(at.q1)?;
        let line = code.line_start(start)?;
        let mut lines = self.further_lines(start, end)?;
        let before = &code.bytes[line..start];
        let is_in_margin = before.trim_ascii().is_empty();
        let has_first = !code.line(start).is_empty();
        let base = match source {
            _ if !has_first => code.margin(*lines.first()?),
            Some(known) => known,
            None if before.is_empty() || !code.margin(start).is_empty() => code.margin(start),
            None => self.guess_base(&lines)?,
        };
        let target = if !has_first {
            self.fitting(*lines.first()?, end)?
        } else if before.is_empty() {
            self.fitting(line, end)?
        } else if is_in_margin {
            before.into()
        } else {
            code.margin(line).into()
        };
        // The column of a comment has no meaning.
        lines.retain(|it| code.margin(*it).starts_with(base) || !starts_in_comment(code, *it));
        let depths = lines.iter().map(|it| code.margin(*it).strip_prefix(base));
        let depths = self.in_own_style(&depths.collect::<Option<Vec<_>>>()?);
        let mut splices = Vec::new();
        let mut replace = |at: usize, new: &[u8]| {
            let old = code.margin(at);
            if old != new {
                let span = Span::new(code.position(at), code.position(at + old.len()));
                splices.push(Splice::new(span, str::from_utf8(new).unwrap_or_default()));
            }
        };
        if has_first && is_in_margin {
            replace(start, &target[before.len()..]);
        }
        for (line, depth) in lines.into_iter().zip(depths) {
            replace(line, &[&target[..], &depth].concat());
        }
        // The text after the paste has lost its indentation to the first line.
        let is_displaced = code.bytes[..end].ends_with(b"\n") && code.margin(end).is_empty();
        if is_in_margin && is_displaced && !code.line(end).is_empty() {
            replace(end, before);
        }
        Some(splices)
    }

    /// Returns the starts of the lines after the first that can move, or `None` if that is unclear.
    fn further_lines(&self, start: usize, end: usize) -> Option<Vec<usize>> {
        let statements = &self.margins.statements;
        let code = &statements.code;
        let masked = code.masked(start..end);
        let has = |mark: &str| memmem::find(&masked, mark.as_bytes()).is_some();
        let is_continued = |at: usize| code.bytes[..at].trim_ascii_end().ends_with(b"\\");
        if code.region_around(start).is_some()
            || code.region_around(end).is_some_and(|it| it.spans_lines)
            || is_continued(start)
            || UNKNOWN_LITERALS.split(' ').any(has)
            || statements.rules.syntax.has(Property::Heredocs) && has("<<")
        {
            return None;
        }
        let mut lines = Vec::new();
        for line in memchr_iter(b'\n', &code.bytes[start..end]).map(|it| start + it + 1) {
            let above = line - 1 - usize::from(code.bytes[..line].ends_with(b"\r\n"));
            let string = code
                .region_around(above)
                .filter(|it| it.class == Class::String);
            if string.is_some_and(|it| it.mark_lens[1] == 0)
                || is_interpolating(&code.bytes[code.line_start(above)?..above])
            {
                return None;
            }
            let is_blank = line + code.margin(line).len() >= end || code.line(line).is_empty();
            let is_fixed = || is_continued(line) || statements.lead(line) == Lead::Directive;
            if !is_blank && string.is_none() && !is_fixed() {
                lines.push(line);
            }
        }
        Some(lines)
    }

    /// Returns the margin that the first line had, for a copy that may have started after it.
    fn guess_base(&self, lines: &[usize]) -> Option<&[u8]> {
        let statements = &self.margins.statements;
        let code = &statements.code;
        let Some(&second) = lines.first() else {
            return Some(&[]);
        };
        // The stars of a block comment are one column to the right of its opener.
        if starts_in_comment(code, second)
            && code.line(second).starts_with(b"*")
            && code.line(code.line_start(second - 1)?).starts_with(b"/*")
        {
            return code.margin(second).strip_suffix(b" ");
        }
        let least = lines.iter().map(|it| code.margin(*it)).min()?;
        let first = code.head(code.bytes[..second].trim_ascii_end().len())?;
        let wanted = self.margins.wanted(second, statements.lead(second))?;
        let step = wanted.len().saturating_sub(code.margin(first).len());
        let implied = code.margin(second).len().saturating_sub(step);
        // The first line may have been deeper than the last, unless it opens their block.
        let is_certain = statements.rules.style != Style::Offside || least.is_empty() && step > 0;
        least.get(..implied).or(is_certain.then_some(least))
    }

    /// Returns the margin for whole lines, which were pasted from `line` to `end`.
    fn fitting(&self, line: usize, end: usize) -> Option<Margin> {
        let statements = &self.margins.statements;
        let code = &statements.code;
        let own = code.margin(line);
        let previous = statements.previous(line)?;
        let mut below = core::iter::successors(code.line_below(end - 1), |it| code.line_below(*it));
        let next = below.find(|it| !starts_in_comment(code, *it));
        if statements.rules.has_block_ends() || code.enclosing(line).is_some() {
            let is_sibling = |it| statements.lead(it) == Lead::Plain && code.margin(it) == own;
            if next.is_some_and(is_sibling) {
                return Some(own.into());
            }
            return self.margins.wanted(line, statements.lead(line));
        }
        let is_partial = matches!(statements.lead(line), Lead::Clause(_))
            || statements.last(statements.previous(end)?) == b':';
        if statements.rules.style != Style::Offside || is_partial {
            return None;
        }
        let above = code.margin(statements.statement(previous)?);
        let mut least = next.map_or_else(Margin::new, |it| code.margin(it).into());
        if next.is_some_and(|it| matches!(statements.lead(it), Lead::Clause(_))) {
            least.extend(&self.unit);
        }
        Some(match statements.last(previous) {
            b':' if least.len() > above.len() => least,
            b':' => [above, &self.unit].concat(),
            _ if own.len() > above.len() => above.into(),
            _ if own.len() < least.len() => least,
            _ => own.into(),
        })
    }

    /// Converts indentation between tabs and spaces, if all of it is whole levels.
    fn in_own_style(&self, depths: &[&[u8]]) -> Vec<Margin> {
        let step = depths.iter().copied().filter(|it| !it.is_empty()).min();
        let step = step.filter(|step| {
            let mut levels = depths.iter().flat_map(|it| it.chunks(step.len()));
            step[0] != self.unit[0] && *step != b" " && levels.all(|it| it == *step)
        });
        let convert = |depth: &&[u8]| match step {
            Some(step) => self.unit.repeat(depth.len() / step.len()),
            None => depth.to_vec(),
        };
        depths.iter().map(convert).collect()
    }
}

fn starts_in_comment(code: &Code, line: usize) -> bool {
    let region = code.region_of(line + code.margin(line).len());
    region.is_some_and(|it| it.class == Class::Comment)
}

/// Returns whether a line may end in code within a string, which can have strings of its own.
fn is_interpolating(line: &[u8]) -> bool {
    let count = |byte, from: usize| memchr_iter(byte, &line[from..]).count();
    let is_open = |at: usize| match line.get(at + 1) {
        Some(b'{') => count(b'{', at) > count(b'}', at),
        Some(b'(') => count(b'(', at) > count(b')', at),
        _ => false,
    };
    memchr_iter(b'$', line).any(is_open)
}
