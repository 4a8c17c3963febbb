//! Cursor motion.

use alloc::vec::Vec;

use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Text;
use apex_replica::text::reader::Reader;
use apex_replica::word;

use super::cells::{self, is_blank_line, margin};
use super::code::Code;
use super::context::Context;
use super::pairs;
use super::planning::PlanError;

/// A destination that does not depend on how the text is wrapped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// The previous grapheme cluster.
    Left,
    /// The next grapheme cluster.
    Right,
    /// The start of a word.
    WordLeft,
    /// The end of a word.
    WordRight,
    /// The start of the line.
    LineStart,
    /// The end of the indentation, or from there the start of the line. With the acme preset
    /// and in a terminal, always the start.
    Home,
    /// The end of the line.
    LineEnd,
    /// The blank line before the paragraph.
    ParagraphUp,
    /// The blank line after the paragraph.
    ParagraphDown,
    /// The start of the text.
    Start,
    /// The end of the text.
    End,
}

/// Moves every head to a target, and the anchors too unless `is_extending`.
#[must_use]
pub fn go(cx: &Context<'_>, target: Target, is_extending: bool) -> Selections {
    let mut heads = destinations(cx, target).into_iter();
    cx.selections.transform(|from| {
        let head = heads.next().unwrap_or(from.head);
        let head = match target {
            _ if is_extending || from.is_empty() => head,
            Target::Left => from.span().q0,
            Target::Right => from.span().q1,
            Target::Home | Target::LineEnd if !cx.is_acme() && is_one_line(&cx.text, from) => {
                let line = Reader::new(&cx.text).line_content(from.anchor);
                match target {
                    Target::Home => margin(&cx.text, line.q0).q1,
                    _ => line.q1,
                }
            }
            _ => head,
        };
        moved(from, head, is_extending).with_closers(pairs::closers_after(&cx.text, from, head))
    })
}

/// Returns whether a selection is a line with its break, as a jump to `FILE:LINE` leaves it. Its
/// head is then in the next line, but the user sees it in this one.
fn is_one_line(text: &Text, selection: Selection) -> bool {
    let start = selection.anchor;
    text.line_content(start).q0 == start && text.line_end(start) + 1 == selection.head
}

/// Moves every head up or down. Given a head and its goal column, if it has one yet, `step` returns
/// the new head and the goal.
#[must_use]
pub fn go_vertically(
    cx: &Context<'_>,
    is_extending: bool,
    mut step: impl FnMut(u64, Option<u64>) -> (u64, u64),
) -> Selections {
    cx.selections.transform(|from| {
        let (head, goal) = step(from.head, from.goal);
        moved(from, head, is_extending).with_goal(Some(goal))
    })
}

const fn moved(from: Selection, head: u64, is_extending: bool) -> Selection {
    Selection::new(if is_extending { from.anchor } else { head }, head)
}

/// Returns where each head goes.
pub(super) fn destinations(cx: &Context<'_>, target: Target) -> Vec<u64> {
    let (text, reader) = (&cx.text, Reader::new(&cx.text));
    let heads = || cx.selections.iter().map(|selection| selection.head);
    let each = |find: &dyn Fn(u64) -> u64| heads().map(find).collect();
    // All the heads in one long gap or paragraph have the same destination, which is found once.
    let forward = |find: fn(&Text, u64) -> u64| {
        let mut found = 0;
        let next = |q| {
            found = if found > q { found } else { find(text, q) };
            found
        };
        heads().map(next).collect()
    };
    let backward = |find: fn(&Text, u64) -> u64| {
        let (mut all, mut found) = (heads().collect::<Vec<_>>(), u64::MAX);
        for q in all.iter_mut().rev() {
            found = if found < *q { found } else { find(text, *q) };
            *q = found;
        }
        all
    };
    match target {
        Target::Left => each(&|q| cells::previous_in(cx, &reader, q)),
        Target::Right => each(&|q| cells::next_in(cx, &reader, q)),
        Target::WordLeft => backward(word::previous_start),
        Target::WordRight => forward(word::next_end),
        Target::Home if !cx.is_acme() && !cx.is_terminal => each(&|q| home(text, q)),
        Target::Home | Target::LineStart => each(&|q| reader.line_content(q).q0),
        Target::LineEnd => each(&|q| reader.line_content(q).q1),
        Target::ParagraphUp => backward(paragraph_start),
        Target::ParagraphDown => forward(paragraph_end),
        Target::Start => each(&|_| text.content_start()),
        Target::End => each(&|_| text.len()),
    }
}

fn home(text: &Text, q: u64) -> u64 {
    let margin = margin(text, q);
    if q == margin.q1 { margin.q0 } else { margin.q1 }
}

fn paragraph_start(text: &Text, q: u64) -> u64 {
    blank_after_text(text, (0..=text.line_of(q)).rev()).unwrap_or_else(|| text.content_start())
}

fn paragraph_end(text: &Text, q: u64) -> u64 {
    blank_after_text(text, text.line_of(q)..text.line_count()).unwrap_or(text.len())
}

/// Returns the start of the first blank line that follows a line of text, in the given order.
fn blank_after_text(text: &Text, numbers: impl Iterator<Item = u64>) -> Option<u64> {
    let lines = numbers.map(|number| cells::line(text, number));
    let mut rest = lines.skip_while(|line| is_blank_line(text, *line));
    Some(rest.find(|line| is_blank_line(text, *line))?.q0)
}

/// Moves each cursor to the partner of the bracket at or before it, or else to the nearest
/// enclosing bracket.
///
/// # Errors
/// [`PlanError::NoBracket`] if no cursor can move.
pub fn to_matching_bracket(cx: &Context<'_>) -> Result<Selections, PlanError> {
    let code = Code::for_brackets(cx);
    let target = |at: usize| {
        (code.brackets.partner(at))
            .or_else(|| code.brackets.partner(at.checked_sub(1)?))
            .or_else(|| code.enclosing(at))
    };
    let mut has_moved = false;
    let selections = cx.selections.transform(|from| {
        let found = code.index(from.span().q0).and_then(target);
        let found = found.map(|at| code.position(at));
        has_moved |= found.is_some();
        found.map_or(from, Selection::cursor)
    });
    has_moved.then_some(selections).ok_or(PlanError::NoBracket)
}
