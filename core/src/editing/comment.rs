//! Commenting and uncommenting lines.

use alloc::format;
use alloc::vec::Vec;

use ecow::EcoString;

use super::cells::skip_blanks;
use super::context::Context;
use super::lines;
use super::plan::{Plan, PlanError};
use crate::text::edit::Splice;
use crate::text::{Span, Text};

/// Uncomments each block of adjacent lines if all are comments, and otherwise comments them at
/// their common margin.
///
/// # Errors
/// [`PlanError::NoCommentSyntax`] in an unknown language.
pub fn toggle(cx: &Context<'_>) -> Result<Plan, PlanError> {
    let (text, blocks) = (&cx.text, lines::with_text(cx));
    if blocks.is_empty() {
        return Ok(cx.selections.clone().into());
    }
    let marks = cx.comment_marks().ok_or(PlanError::NoCommentSyntax)?;
    let toggled = |lines: &Vec<Span>| {
        let found = lines.iter().map(|line| tokens(text, *line, marks));
        match found.collect::<Option<Vec<_>>>() {
            Some(found) => {
                let tokens = found.into_iter().flatten().filter(|at| !at.is_empty());
                tokens.map(|at| Splice::new(at, "")).collect()
            }
            None => comment(text, lines, marks),
        }
    };
    let splices = blocks.iter().flat_map(toggled).collect();
    Ok(lines::growing(cx, splices))
}

fn comment(text: &Text, lines: &[Span], [open, close]: [&str; 2]) -> Vec<Splice> {
    let margins = lines
        .iter()
        .map(|line| skip_blanks(text, line.q0) - line.q0);
    let margin = margins.min().unwrap_or(0);
    let start = EcoString::from(format!("{open} "));
    let end = EcoString::from(format!(" {close}"));
    let mut splices = Vec::new();
    for line in lines {
        splices.push(Splice::new(Span::at(line.q0 + margin), start.clone()));
        if !close.is_empty() {
            splices.push(Splice::new(Span::at(line.q1), end.clone()));
        }
    }
    splices
}

/// Returns the opening and closing token of a commented line, each with its padding.
fn tokens(text: &Text, line: Span, [open, close]: [&str; 2]) -> Option<[Span; 2]> {
    let start = skip_blanks(text, line.q0);
    let whole = text.slice(Span::new(start, line.q1));
    let rest = whole.strip_prefix(open)?;
    // Removing the token from `///`, `//!` or `#!` would leave a stray character.
    if rest.starts_with(['/', '!']) {
        return None;
    }
    let rest = rest.strip_prefix(' ').unwrap_or(rest);
    let mut inner = rest;
    if !close.is_empty() {
        inner = rest.trim_ascii_end().strip_suffix(close)?;
        inner = inner.strip_suffix(' ').unwrap_or(inner);
    }
    Some([
        Span::new(start, start + (whole.len() - rest.len()) as u64),
        Span::new(line.q1 - (rest.len() - inner.len()) as u64, line.q1),
    ])
}
