//! Rewrites the blanks at the starts or the ends of all lines, except in strings.

mod entries;

mod literals;

#[cfg(test)]
mod tests;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::plan::Plan;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::Property;
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

pub use self::literals::Literals;
use super::cells::{self, is_blank};
use super::code;
use super::context::Context;
use super::planning::PlanError;
use super::syntax::Syntax;

/// How many lines show the old style of indentation.
const SAMPLE_LINE_COUNT: usize = 4096;
/// In Markdown, this many spaces after text break the line.
const HARD_BREAK: &str = "  ";
/// In Markdown, a line with this much indentation may be code.
const CODE_MARGIN_WIDTH: usize = 4;

/// Gives each line as many levels of `unit` as it has now. Columns beyond the last whole level are
/// alignment, and stay spaces.
///
/// # Errors
/// Fails if that could change what the text means.
pub fn reindent(cx: &Context<'_>, unit: Indent) -> Result<Plan, PlanError> {
    let syntax = Syntax::of_buffer(cx);
    let splices = match (syntax, unit) {
        (Some(syntax), _) if syntax.has(Property::Fences) => return Err(PlanError::BlanksAreData),
        (Some(syntax), Indent::Tab) if entries::is_language(syntax) => {
            return Err(PlanError::NeedsSpaces);
        }
        (Some(syntax), Indent::Spaces(width)) if entries::is_language(syntax) => {
            reindent_entries(cx.text(), width.into())
        }
        _ => reindent_levels(cx, unit)?,
    };
    Ok(Plan::following(splices, cx.selections()))
}

/// Removes the spaces and tabs at the end of each line, unless they mean something.
///
/// # Errors
/// See [`Literals::of`].
pub fn trim(cx: &Context<'_>) -> Result<Plan, PlanError> {
    let text = cx.text();
    let literals = Literals::of(cx)?;
    let is_markdown = Syntax::of_buffer(cx).is_some_and(|syntax| syntax.has(Property::Fences));

    let trailing = |start: u64| {
        let end = text.align(text.line_end(start));
        let count = text.chars_before(end).take_while(|c| is_blank(*c)).count() as u64;
        let blanks = Span::new(end - count, end);
        if blanks.is_empty() || literals.contains(blanks.q0) {
            return None;
        }

        // Without its blanks, a backslash would continue the line, and a CR would be its ending.
        let last = text.chars_before(blanks.q0).next();
        let is_guard = matches!(last, Some('\\' | '\r'));
        let is_markup = is_markdown && blanks.q0 > start && means_markdown(text, start, blanks);
        (!is_guard && !is_markup).then(|| Splice::new(blanks, ""))
    };
    let splices = line_starts(cx).filter_map(trailing).collect();
    Ok(Plan::following(splices, cx.selections()))
}

fn reindent_levels(cx: &Context<'_>, unit: Indent) -> Result<Vec<Splice>, PlanError> {
    let text = cx.text();
    let literals = Literals::of(cx)?;
    let starts = || line_starts(cx).filter(|start| !literals.continue_at(*start));

    // The settings may already name the new style, so only the text tells the old one.
    let head = |start| {
        let margin = cells::margin(text, start);
        text.slice(Span::new(start, text.line_end(start).min(margin.q1 + 1))) + "\n"
    };
    let sample = String::from_iter(starts().take(SAMPLE_LINE_COUNT).map(head));
    let level_width = usize::from(match indent::detect(&Text::from(&*sample)) {
        Some(Indent::Spaces(width)) => width,
        Some(Indent::Tab) | None => cx.indent_width(),
    });

    let mut splices = Vec::new();
    for start in starts() {
        let old = String::from_iter(text.chars_from(start).take_while(|c| is_blank(*c)));

        // Spaces after the last tab align, however many there are.
        let (levels, alignment) = match old.rsplit_once('\t') {
            Some((before, spaces)) => {
                (columns(before, level_width) / level_width + 1, spaces.len())
            }
            None => (old.len() / level_width, old.len() % level_width),
        };
        let new = format!("{}{}", unit.text().repeat(levels), " ".repeat(alignment));
        if new != old {
            splices.push(Splice::new(Span::new(start, start + old.len() as u64), new));
        }
    }
    Ok(splices)
}

fn reindent_entries(text: &Text, width: usize) -> Vec<Splice> {
    let start = text.content_start();
    let bytes = code::narrowed(text, Span::new(start, text.len()));

    let mut splices = Vec::new();
    for (old, new_len) in entries::margins(&bytes, width) {
        if old.len() != new_len {
            let at = Span::new(start + old.start as u64, start + old.end as u64);
            splices.push(Splice::new(at, " ".repeat(new_len)));
        }
    }
    splices
}

/// Returns whether the blanks at the end of a line are a hard break, or may belong to code.
fn means_markdown(text: &Text, line_start: u64, blanks: Span) -> bool {
    let margin = text.slice(cells::margin(text, line_start));
    let may_be_code = columns(&margin, CODE_MARGIN_WIDTH) >= CODE_MARGIN_WIDTH;
    may_be_code || text.slice(blanks).ends_with(HARD_BREAK)
}

/// A tag has no lines to change.
fn line_starts(cx: &Context<'_>) -> impl Iterator<Item = u64> {
    let text = cx.text();
    let count = if cx.is_tag() {
        0
    } else {
        text.line_of(text.len()) + 1
    };
    (0..count).map(|line| text.line_start(line).max(text.content_start()))
}

fn columns(blanks: &str, tab_width: usize) -> usize {
    blanks.chars().fold(0, |column, c| match c {
        '\t' => (column / tab_width + 1) * tab_width,
        _ => column + 1,
    })
}
