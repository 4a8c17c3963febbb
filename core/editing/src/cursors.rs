//! Ways to make several selections: by line, by block and by occurrence.

use alloc::string::String;
use alloc::vec::Vec;
use core::iter::successors;

use apex_replica::selection::{Selection, Selections};
use apex_replica::text::{Span, Text};
use apex_replica::word::{is_word, word_at};

use super::cells::{self, Ruler};
use super::context::Context;
use super::lines;
use super::planning::PlanError;

/// The most selections that one action makes. An edit at each still fits in one entry.
const COUNT_MAX: usize = 250_000;

/// Collects selections. `primary` picks one from the list, which is never empty.
fn collect(
    cx: &Context<'_>,
    list: impl Iterator<Item = Selection>,
    primary: impl FnOnce(&[Selection]) -> usize,
) -> Result<Selections, PlanError> {
    let list: Vec<_> = list.take(2 * COUNT_MAX + 1).collect();
    let primary = primary(&list);
    let selections = Selections::new(list, primary).unwrap_or_else(|| cx.selections.clone());
    (selections.len() <= COUNT_MAX)
        .then_some(selections)
        .ok_or(PlanError::TooManySelections(COUNT_MAX))
}

/// Repeats each selection in the same columns of the line above or below it.
///
/// # Errors
/// [`PlanError::TooManySelections`].
pub fn add_on_next_line(cx: &Context<'_>, is_up: bool) -> Result<Selections, PlanError> {
    let text = &cx.text;
    let (mut source, mut target) = (Ruler::new(cx), Ruler::new(cx));
    let copy = |from: &Selection| {
        let own = text.line_of(from.head);
        let line = line_beside(cx, own, if is_up { -1 } else { 1 });
        let line = line.filter(|line| *line < text.line_count())?;
        if from.is_empty() || text.line_of(from.anchor) != own {
            let goal = source.column_of(from.head).max(from.goal.unwrap_or(0));
            return Some(Selection::cursor(target.position(line, goal)).with_goal(Some(goal)));
        }
        let ends = [from.span().q0, from.span().q1];
        let [q0, q1] = ends.map(|q| target.position(line, source.column_of(q)));
        Some(from.with_span(Span::new(q0, q1)).with_closers(0))
    };
    let mut all: Vec<_> = cx.selections.iter().filter_map(copy).collect();
    let primary = if is_up {
        0
    } else {
        all.len().saturating_sub(1)
    };
    // Where a copy meets an existing cursor, the first in the list gives the goal column.
    all.splice(0..0, cx.selections.iter().copied());
    let count = cx.selections.len();
    collect(cx, all.into_iter(), |_| count + primary)
}

/// Returns the visible line that is -1, 0 or 1 rows below a line.
fn line_beside(cx: &Context<'_>, line: u64, down: i64) -> Option<u64> {
    let row = cx.row(line);
    let from = if down > 0 { row.end - 1 } else { row.start };
    Some(cx.row(from.checked_add_signed(down)?).start)
}

/// Replaces each selection with one for each of its lines.
///
/// # Errors
/// [`PlanError::TooManySelections`].
pub fn split_into_lines(cx: &Context<'_>) -> Result<Selections, PlanError> {
    let text = &cx.text;
    let parts = cx.selections.spans().flat_map(|span| {
        cx.rows(lines::touched(text, span)).map(move |row| {
            let line = lines::content(text, &row);
            Selection::new(line.q0.max(span.q0), line.q1.min(span.q1))
        })
    });
    collect(cx, parts, <[_]>::len)
}

/// A corner of a block selection. It may lie beyond the end of its line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Corner {
    line: u64,
    column: u64,
}

impl Corner {
    /// Returns the corner that is `beyond` cells to the right of a position.
    #[must_use]
    pub fn at(cx: &Context<'_>, q: u64, beyond: u64) -> Self {
        Self {
            line: cx.text.line_of(q),
            column: Ruler::new(cx).column_of(q) + beyond,
        }
    }

    /// Returns the corner at `q`, or at a goal column that its line is too short for.
    fn aiming(cx: &Context<'_>, q: u64, goal: Option<u64>) -> Self {
        let Self { line, column } = Self::at(cx, q, 0);
        let column = column.max(goal.unwrap_or(0));
        Self { line, column }
    }
}

/// Selects the same columns on every line between two corners, skipping lines that end before them.
///
/// The corners' own lines always get a selection, whose goal column records the corner. That is
/// all the state that [`extend_block`] needs.
///
/// # Errors
/// [`PlanError::TooManySelections`].
pub fn block(cx: &Context<'_>, anchor: Corner, head: Corner) -> Result<Selections, PlanError> {
    let last = cx.text.line_count() - 1;
    let [from, to] = [anchor, head].map(|it| cx.row(it.line.min(last)).start);
    let columns = Selection::new(anchor.column, head.column);
    let mut ruler = Ruler::new(cx);
    let visible = cx.rows(from.min(to)..from.max(to) + 1).map(|row| row.start);
    let rows = visible.filter_map(|line| {
        let start = ruler.position(line, columns.span().q0);
        let is_short =
            start == cells::line(&cx.text, line).q1 && ruler.column_of(start) < columns.span().q0;
        let end = ruler.position(line, columns.span().q1);
        let is_anchor = line == from && line != to && start == end;
        let goal = if is_anchor { anchor } else { head }.column;
        (line == from || line == to || columns.is_empty() || !is_short).then(|| {
            columns
                .with_span(Span::new(start, end))
                .with_goal(Some(goal))
        })
    });
    collect(cx, rows, |list| if to < from { 0 } else { list.len() })
}

/// Moves the primary selection's corner of a block down and right, by -1, 0 or 1 each.
///
/// # Errors
/// [`PlanError::TooManySelections`].
pub fn extend_block(cx: &Context<'_>, down: i64, right: i64) -> Result<Selections, PlanError> {
    let (all, near) = (&cx.selections, cx.selections.primary());
    let far = all[if all.primary_index() == 0 {
        all.len() - 1
    } else {
        0
    }];
    let anchor = Corner::aiming(cx, far.anchor, far.goal.filter(|_| far.is_empty()));
    let mut head = Corner::aiming(cx, near.head, near.goal);
    // Within the text a step is one cluster, whatever its width.
    let line = cx.text.line_content(near.head);
    let is_beyond = near.head == line.q1 && head != Corner::at(cx, near.head, 0);
    head = match right {
        1 if near.head < line.q1 => Corner::at(cx, cells::next(cx, near.head), 0),
        -1 if near.head > line.q0 && !is_beyond => {
            Corner::at(cx, cells::previous(cx, near.head), 0)
        }
        _ => Corner {
            line: line_beside(cx, head.line, down).unwrap_or(0),
            column: head.column.saturating_add_signed(right),
        },
    };
    block(cx, anchor, head)
}

/// Returns the selections with each cursor extended to its word, if it is at one.
pub(super) fn words(cx: &Context<'_>) -> Selections {
    let mut word = Span::default();
    cx.selections.transform(|selection| {
        if !selection.is_empty() {
            return selection;
        }
        if word.q1 < selection.head || word.is_empty() {
            word = word_at(&cx.text, selection.head);
        }
        word.into()
    })
}

/// The text of the primary selection. Whole words match only whole words.
struct Needle<'a> {
    text: &'a Text,
    wanted: String,
    is_word: bool,
}

impl<'a> Needle<'a> {
    fn new(text: &'a Text, selections: &Selections) -> Result<Self, PlanError> {
        let wanted = text.slice(selections.primary().span());
        if wanted.is_empty() {
            return Err(PlanError::NoWord);
        }
        Ok(Self {
            text,
            is_word: wanted.chars().all(is_word) && selections.spans().all(|at| is_alone(text, at)),
            wanted,
        })
    }

    fn matches_from(&self, q: u64) -> impl Iterator<Item = Span> {
        let find = |q| self.text.find(&self.wanted, q);
        let all = successors(find(q), move |at| find(at.q1));
        all.filter(|at| !self.is_word || is_alone(self.text, *at))
    }

    /// Returns the first match after the primary selection that is not selected, wrapping around.
    fn next_free(&self, selections: &Selections) -> Result<Selection, PlanError> {
        let is_free = |at: &Span| {
            let mut near = selections.touching(*at).iter().map(|old| old.span());
            near.all(|old| old.q1 <= at.q0 || at.q1 <= old.q0)
        };
        let primary = selections.primary();
        let mut matches = self
            .matches_from(primary.span().q1)
            .chain(self.matches_from(0));
        let found = matches.find(is_free).ok_or(PlanError::AllSelected)?;
        Ok(Selection::new(primary.anchor, primary.head).with_span(found))
    }
}

/// Returns whether no word character touches a span.
fn is_alone(text: &Text, at: Span) -> bool {
    let before = at.q0.checked_sub(1).and_then(|q| text.char_at(q));
    !before.is_some_and(is_word) && !text.char_at(at.q1).is_some_and(is_word)
}

/// Selects the word at each cursor, or adds the next occurrence of the primary selection.
///
/// # Errors
/// [`PlanError::AllSelected`].
pub fn add_next_occurrence(cx: &Context<'_>) -> Result<Selections, PlanError> {
    let all = &cx.selections;
    if all.primary().is_empty() {
        return Ok(words(cx));
    }
    Ok(all.with(Needle::new(&cx.text, all)?.next_free(all)?))
}

/// Moves the primary selection to its next occurrence.
///
/// # Errors
/// [`PlanError::NoWord`] or [`PlanError::AllSelected`].
pub fn skip_occurrence(cx: &Context<'_>) -> Result<Selections, PlanError> {
    let all = words(cx);
    let next = Needle::new(&cx.text, &all)?.next_free(&all)?;
    Ok(all.transform(|old| if old == all.primary() { next } else { old }))
}

/// Selects every occurrence of the primary selection, or of the word at it.
///
/// # Errors
/// [`PlanError::NoWord`] or [`PlanError::TooManySelections`].
pub fn select_occurrences(cx: &Context<'_>) -> Result<Selections, PlanError> {
    let all = words(cx);
    let (needle, start) = (Needle::new(&cx.text, &all)?, all.primary().span().q0);
    collect(cx, needle.matches_from(0).map(Selection::from), |list| {
        list.partition_point(|found| found.head <= start)
    })
}
