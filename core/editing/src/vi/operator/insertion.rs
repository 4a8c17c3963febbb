//! Putting copied text, and preparing a block for typing.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;
use apex_replica::text::edit::Composition;
use unicode_width::UnicodeWidthStr as _;

use super::edits::{Edits, Place, Regions, Rule, count_of, spaces};
use super::removal;
use crate::clip::{Clip, REPEATED_LEN_MAX, Shape};
use crate::context::Context;
use crate::planning::PlanError;
use crate::vi::lines;
use crate::vi::region::{END_OF_LINE, Region};

/// The side of a character, a line or a block on which text is added.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// To the left, or above.
    Before,
    /// To the right, or below.
    After,
}

/// The way in which text is put.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Put {
    /// The side of the cursor.
    pub side: Side,
    /// The number of copies.
    pub count: u64,
    /// Whether the cursor goes past the new text.
    pub advances: bool,
}

impl Put {
    /// Returns the way with these parts.
    #[must_use]
    pub const fn new(side: Side, count: u64, advances: bool) -> Self {
        Self {
            side,
            count,
            advances,
        }
    }

    /// Returns the number of copies, if they fit within the limit on repeated text.
    fn copies(self, clip: &Clip, places: usize) -> Result<usize, PlanError> {
        let count = usize::try_from(self.count).unwrap_or(usize::MAX);
        let places = if clip.distribute(places).is_some() {
            1
        } else {
            places
        };
        let added = clip
            .text()
            .len()
            .saturating_mul(count.saturating_mul(places).saturating_sub(1));
        (added <= REPEATED_LEN_MAX)
            .then_some(count)
            .ok_or(PlanError::CountTooLarge(REPEATED_LEN_MAX >> 20))
    }
}

/// Inserts a clip beside each cursor, or one of its pieces if their numbers agree.
///
/// # Errors
/// [`PlanError::CountTooLarge`].
pub fn put(cx: &Context<'_>, clip: &Clip, how: Put) -> Result<Plan, PlanError> {
    let (text, cursors) = (&cx.text, &cx.selections);
    let (count, mut edits) = (how.copies(clip, cursors.len())?, Edits::default());
    let mut pieces = clip
        .distribute(cursors.len())
        .unwrap_or_default()
        .into_iter();
    let put_at = |cursor: &Selection| {
        let (q, piece) = (cursor.head, pieces.next().unwrap_or(clip.text()));
        let at = if how.side == Side::After {
            lines::after_character(cx, q)
        } else {
            q
        };
        let new = text.adapt(q, piece, cx.ending(q));
        match clip.shape() {
            _ if piece.is_empty() => Place::at(q),
            Shape::Block if cursors.len() == 1 => {
                put_block(cx, &mut edits, at, (piece, count), how)
            }
            Shape::Lines => put_lines(cx, &mut edits, q, &new.repeat(count), how),
            _ => put_characters(&mut edits, Span::at(at), &new.repeat(count), how),
        }
    };
    let places: Vec<_> = cursors.iter().map(put_at).collect();
    Ok(edits.finish(cx, &places, cursors.primary_index()))
}

fn put_characters(edits: &mut Edits, at: Span, new: &str, how: Put) -> Place {
    edits.replace(at, new);
    match count_of(new) {
        count if how.advances => Place::new(at.q0, count, Rule::OnCharacter),
        count if count == 0 || new.contains('\n') => Place::at(at.q0),
        count => Place::new(at.q0, count, Rule::Before),
    }
}

/// Inserts lines, which have their endings, beside the line of `q`.
fn put_lines(cx: &Context<'_>, edits: &mut Edits, q: u64, new: &str, how: Put) -> Place {
    let line = lines::around(&cx.text, q);
    let (at, skipped) = match how.side {
        Side::Before => (line.q0, ""),
        Side::After if line.q1 < cx.text.len() => (cx.text.line_end(line.q1) + 1, ""),
        Side::After => (line.q1, cx.ending(q).as_str()),
    };
    let content = if skipped.is_empty() {
        new
    } else {
        without_ending(new)
    };
    edits.replace(Span::at(at), [skipped, content].concat());
    match how.advances {
        true => Place::new(at, count_of(skipped) + count_of(new), Rule::LineStart),
        false => Place::new(at, count_of(skipped), Rule::FirstNonBlank),
    }
}

fn without_ending(line: &str) -> &str {
    let content = line
        .strip_suffix("\r\n")
        .or_else(|| line.strip_suffix('\n'));
    content.unwrap_or(line)
}

/// Inserts each line of a block in the column of `at`, adding spaces and lines where they lack.
fn put_block(
    cx: &Context<'_>,
    edits: &mut Edits,
    at: u64,
    (block, count): (&str, usize),
    how: Put,
) -> Place {
    let (text, column) = (&cx.text, lines::column(cx, at));
    let rows: Vec<_> = block
        .split('\n')
        .map(|row| row.strip_suffix('\r').unwrap_or(row))
        .collect();
    let width = rows.iter().map(|row| row.width()).max().unwrap_or(0);
    let (mut end, mut below) = (Place::at(at), String::new());
    for (line, row) in (lines::number(text, at)..).zip(rows) {
        let padding = spaces((width - row.width()) as u64);
        let copies = [row, &padding].concat().repeat(count - 1) + row;
        if line > lines::last(text) {
            below.extend([cx.ending(at).as_str(), &spaces(column), &copies]);
            continue;
        }
        let (span, before, after) = split_at_column(cx, line, column);
        let is_last = span.q1 == lines::content(text, line).q1 && after == 0;
        let new = [
            spaces(before).as_str(),
            copies.as_str(),
            if is_last { "" } else { &padding },
        ]
        .concat();
        end = Place::new(span.q0, count_of(&new), Rule::OnCharacter);
        edits.replace(span, new + &spaces(after));
    }
    edits.replace(Span::at(lines::around(text, text.len()).q1), below);
    if how.advances { end } else { Place::at(at) }
}

/// Returns the span to replace in order to insert text in a column, and the spaces that go before
/// and after that text. A tab that covers the column is split, and a wide character moves right.
fn split_at_column(cx: &Context<'_>, line: u64, column: u64) -> (Span, u64, u64) {
    let q = lines::at_column(cx, line, column);
    let before = column - lines::column(cx, q);
    if before > 0 && cx.text.char_at(q) == Some('\t') {
        return (
            Span::new(q, q + 1),
            before,
            lines::column(cx, q + 1) - column,
        );
    }
    (Span::at(q), before, 0)
}

/// Replaces each region by a clip, or by one of its pieces if their numbers agree.
///
/// # Errors
/// [`PlanError::CountTooLarge`].
pub fn put_over(
    cx: &Context<'_>,
    regions: &Regions,
    clip: &Clip,
    how: Put,
) -> Result<Plan, PlanError> {
    let text = &cx.text;
    if let [only] = &regions[..]
        && (only.shape == Shape::Block
            || clip.shape() == Shape::Block && only.shape != Shape::Lines)
    {
        return put_after_deleting(cx, regions, clip, how);
    }
    let count = how.copies(clip, regions.len())?;
    let mut pieces = clip
        .distribute(regions.len())
        .unwrap_or_default()
        .into_iter();
    Ok(regions.plan(cx, |edits, region| {
        let (start, ending) = (region.start(), cx.ending(region.start()));
        let new = text.adapt(start, pieces.next().unwrap_or(clip.text()), ending);
        let (ending, is_lines) = (ending.as_str(), clip.shape() == Shape::Lines);
        if region.shape == Shape::Lines {
            let at = Span::new(
                lines::content(text, region.first).q0,
                lines::content(text, region.last).q1,
            );
            let all = [&*new, if is_lines { "" } else { ending }]
                .concat()
                .repeat(count);
            edits.replace(at, without_ending(&all));
            return Place::new(at.q0, 0, Rule::FirstNonBlank);
        }
        if !is_lines {
            return put_characters(edits, region.span, &new.repeat(count), how);
        }
        edits.replace(region.span, [ending, &new.repeat(count)].concat());
        Place::new(start, count_of(ending), Rule::FirstNonBlank)
    }))
}

/// Puts a clip where a region was. One line of characters is repeated on each line of a block.
fn put_after_deleting(
    cx: &Context<'_>,
    regions: &Regions,
    clip: &Clip,
    how: Put,
) -> Result<Plan, PlanError> {
    let deletion = removal::change(cx, regions);
    let (mut cursors, mut side) = (deletion.selections, Side::Before);
    if clip.shape() == Shape::Lines && how.side == Side::After {
        (cursors, side) = (cursors[cursors.len() - 1].into(), Side::After);
    } else if clip.shape() != Shape::Characters || clip.text().contains('\n') {
        cursors = cursors[0].into();
    }
    let after = cx.after(&deletion.splices).with_selections(cursors);
    let insertion = put(&after, clip, Put { side, ..how })?;
    let (mut whole, cursor) = (
        Composition::default(),
        Selections::from(insertion.selections[0]),
    );
    whole.push(deletion.splices);
    whole.push(insertion.splices);
    Ok(Plan::new(whole.finish(), cursor))
}

/// Returns the plan that puts a cursor beside each line of a block. Lines that are too short get
/// none before the block, and are filled with spaces for one after it.
#[must_use]
pub fn open_block(cx: &Context<'_>, block: &Region, side: Side) -> Plan {
    let column = if side == Side::Before {
        block.columns.0
    } else {
        block.columns.1
    };
    let (mut edits, mut places) = (Edits::default(), Vec::new());
    for line in block.lines() {
        let end = lines::content(&cx.text, line).q1;
        let (span, before, after) = match column {
            END_OF_LINE => (Span::at(end), 0, 0),
            _ if side == Side::Before && line == block.first => (Span::at(block.start()), 0, 0),
            _ => split_at_column(cx, line, column),
        };
        if side == Side::After || span.q0 < end || before == 0 {
            edits.replace(span, spaces(before + after));
            places.push(Place::new(span.q0, before, Rule::Exact));
        }
    }
    edits.finish(cx, &places, 0)
}
