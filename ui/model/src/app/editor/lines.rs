//! Edits of whole lines: indenting, commenting, moving and duplicating.

use std::ops::Range;

use apex_core::editing::indent::{self, Indent};
use apex_core::editing::language::{self, Language};
use apex_core::model::buffer::Buffer;
use apex_core::model::records;
use apex_core::text::edit::{self, Bias, Splice};
use apex_core::text::lines::LineEnding;
use apex_core::text::{Span, Text};

use super::indentation::leading;
use crate::input::LineEdit;

pub(super) const NO_COMMENT_SYNTAX: &str =
    "unknown comment syntax; name the language, as in `Language bash`";

/// Sorted, disjoint splices, and the selections after them.
#[derive(Debug, Default)]
pub(super) struct Plan {
    pub(super) splices: Vec<Splice>,
    pub(super) spans: Vec<Span>,
}

/// Adjacent lines, and the selections that touch them.
struct Block {
    lines: Range<u64>,
    spans: Vec<Span>,
}

/// Plans an edit of the lines that sorted selections touch. Returns `None` for a comment in an
/// unknown language.
pub(super) fn plan(buffer: &Buffer, spans: &[Span], what: LineEdit) -> Option<Plan> {
    let text = buffer.text();
    let blocks = blocks(text, spans);
    let numbers = blocks.iter().flat_map(|block| block.lines.clone());
    let mut lines: Vec<Span> = numbers.map(|line| content(text, line)).collect();
    let has_text = |line: &Span| leading(text, line.q0).q1 < line.q1;
    if lines.iter().any(has_text) {
        lines.retain(has_text);
    }
    let splices = match what {
        LineEdit::Indent => {
            let unit = indent::of(buffer).text();
            lines
                .iter()
                .map(|line| Splice::new(Span::at(line.q0), unit.as_str()))
                .collect()
        }
        LineEdit::Outdent => outdent(buffer, &lines),
        LineEdit::Comment => comment(text, &lines, language::named(language::name_of(buffer)?)?),
        LineEdit::Duplicate => return Some(duplicate(buffer, &blocks)),
        LineEdit::MoveUp => return Some(move_blocks(text, &blocks, true)),
        LineEdit::MoveDown => return Some(move_blocks(text, &blocks, false)),
    };
    let moved = |span: &Span| {
        let end = edit::map(&splices, span.q1, Bias::Right);
        let start = if span.is_empty() {
            end
        } else {
            edit::map(&splices, span.q0, Bias::Left)
        };
        Span::new(start, end)
    };
    let mut spans: Vec<Span> = spans.iter().map(moved).collect();
    // Text inserted between two adjacent selections belongs to the second.
    for index in 1..spans.len() {
        spans[index - 1] = spans[index - 1].clamped(spans[index].q0);
    }
    Some(Plan { splices, spans })
}

fn content(text: &Text, line: u64) -> Span {
    text.line_content(text.line_start(line))
}

fn blocks(text: &Text, spans: &[Span]) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    for span in spans {
        let start = text.line_of(span.q0);
        let end = text.line_of(span.q1.saturating_sub(1).max(span.q0)) + 1;
        match blocks.last_mut().filter(|last| start <= last.lines.end) {
            Some(last) => {
                last.lines.end = end;
                last.spans.push(*span);
            }
            None => blocks.push(Block {
                lines: start..end,
                spans: vec![*span],
            }),
        }
    }
    blocks
}

impl Block {
    /// Returns its text without the last line ending.
    fn content(&self, text: &Text) -> Span {
        Span::new(
            content(text, self.lines.start).q0,
            content(text, self.lines.end - 1).q1,
        )
    }
}

fn outdent(buffer: &Buffer, lines: &[Span]) -> Vec<Splice> {
    let width = match indent::of(buffer) {
        Indent::Tab => indent::tab_width(buffer),
        Indent::Spaces(width) => width,
    };
    let removal = |line: &Span| {
        let start = buffer.text().chars_from(line.q0).take(width.into());
        let spaces = start.take_while(|c| *c == ' ').count() as u64;
        let has_tab =
            spaces < u64::from(width) && buffer.text().char_at(line.q0 + spaces) == Some('\t');
        let count = spaces + u64::from(has_tab);
        (count > 0).then(|| Splice::new(Span::new(line.q0, line.q0 + count), ""))
    };
    lines.iter().filter_map(removal).collect()
}

/// Uncomments the lines if all are comments, and otherwise comments them at their common margin.
fn comment(text: &Text, lines: &[Span], language: &Language) -> Vec<Splice> {
    let removals: Option<Vec<_>> = lines
        .iter()
        .map(|line| comment_tokens(text, *line, language))
        .collect();
    if let Some(removals) = removals {
        let tokens = removals.into_iter().flatten().filter(|at| !at.is_empty());
        return tokens.map(|at| Splice::new(at, "")).collect();
    }
    let margin = lines
        .iter()
        .map(|line| leading(text, line.q0).len())
        .min()
        .unwrap_or(0);
    let mut splices = Vec::new();
    for line in lines {
        splices.push(Splice::new(
            Span::at(line.q0 + margin),
            format!("{} ", language.comment_start),
        ));
        if !language.comment_end.is_empty() {
            splices.push(Splice::new(
                Span::at(line.q1),
                format!(" {}", language.comment_end),
            ));
        }
    }
    splices
}

/// Returns the opening and closing token of a commented line, each with its padding.
fn comment_tokens(text: &Text, line: Span, language: &Language) -> Option<[Span; 2]> {
    let start = leading(text, line.q0).q1;
    let whole = text.slice(Span::new(start, line.q1));
    let rest = whole.strip_prefix(language.comment_start)?;
    // Removing the token from `///`, `//!` or `#!` would leave a stray character.
    if rest.starts_with(['/', '!']) {
        return None;
    }
    let rest = rest.strip_prefix(' ').unwrap_or(rest);
    let mut inner = rest;
    if !language.comment_end.is_empty() {
        inner = rest.trim_ascii_end().strip_suffix(language.comment_end)?;
        inner = inner.strip_suffix(' ').unwrap_or(inner);
    }
    Some([
        Span::new(start, start + (whole.len() - rest.len()) as u64),
        Span::new(line.q1 - (rest.len() - inner.len()) as u64, line.q1),
    ])
}

fn duplicate(buffer: &Buffer, blocks: &[Block]) -> Plan {
    let (text, fallback) = (
        buffer.text(),
        LineEnding::from_setting(records::EOL.get(buffer)),
    );
    let (mut plan, mut added) = (Plan::default(), 0);
    for block in blocks {
        let at = block.content(text);
        let ending = text.line_ending_at(at.q1).unwrap_or(fallback);
        let splice = Splice::new(Span::at(at.q0), text.slice(at) + ending.as_str());
        added += splice.count();
        plan.splices.push(splice);
        plan.spans.extend(
            block
                .spans
                .iter()
                .map(|span| Span::new(span.q0 + added, span.q1 + added)),
        );
    }
    plan
}

/// Moves each block's neighbouring line to its other side. Does nothing if a block is at the edge.
fn move_blocks(text: &Text, blocks: &[Block], is_up: bool) -> Plan {
    let mut plan = Plan::default();
    for block in blocks {
        let at = block.content(text);
        let line = if is_up {
            block.lines.start.checked_sub(1)
        } else {
            Some(block.lines.end)
        };
        // The position after the final line ending is not a line.
        let Some(line) = line.filter(|line| text.line_start(*line).max(at.q0) < text.len()) else {
            return Plan::default();
        };
        let other = content(text, line);
        let (first, second) = if is_up { (other, at) } else { (at, other) };
        let ending = Span::new(first.q1, second.q0);
        let swapped = [second, ending, first]
            .map(|part| text.slice(part))
            .concat();
        plan.splices
            .push(Splice::new(Span::new(first.q0, second.q1), swapped));
        let distance = other.len() + ending.len();
        let shift = |q: u64| {
            if is_up {
                q.saturating_sub(distance)
            } else {
                text.len().min(q + distance)
            }
        };
        plan.spans.extend(
            block
                .spans
                .iter()
                .map(|span| Span::new(shift(span.q0), shift(span.q1))),
        );
    }
    plan
}
