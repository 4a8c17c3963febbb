//! Edits of the whole lines that the selections touch. They do nothing in a tag.
//!
//! They work on rows, so a closed fold counts as one line.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::ops::Range;

use apex_replica::plan::Plan;
use apex_replica::selection::{Selection, Selections};
use apex_replica::sort::Sort;
use apex_replica::text::edit::{self, Bias, Mapping, Splice};
use apex_replica::text::{Span, Text, diff};

use super::cells::{self, Ruler, is_blank_line, skip_blanks_back};
use super::context::Context;
use super::prefix::Prefixes;

/// Returns the numbers of the lines that a span touches. One that ends at the start of a line does
/// not touch that line.
pub(super) fn touched(text: &Text, span: Span) -> Range<u64> {
    text.line_of(span.q0)..text.line_of(span.q1.saturating_sub(1).max(span.q0)) + 1
}

/// Like [`touched`], with all the lines of closed folds.
fn covered(cx: &Context<'_>, span: Span) -> Range<u64> {
    let lines = touched(&cx.text, span);
    cx.row(lines.start).start..cx.row(lines.end - 1).end
}

/// Returns the runs of adjacent lines that the selections touch.
pub(super) fn blocks(cx: &Context<'_>) -> Vec<Range<u64>> {
    let spans = cx.selections.spans().filter(|_| !cx.is_tag());
    let mut blocks: Vec<_> = spans.map(|span| covered(cx, span)).collect();
    blocks.dedup_by(|next, last| {
        let is_adjacent = next.start <= last.end;
        if is_adjacent {
            last.end = next.end;
        }
        is_adjacent
    });
    blocks
}

/// Returns the index of the block that holds a selection.
fn block_of(text: &Text, blocks: &[Range<u64>], selection: Selection) -> usize {
    let line = text.line_of(selection.span().q0);
    blocks.partition_point(|block| block.end <= line)
}

/// Returns a block without its last line ending.
pub(super) fn content(text: &Text, block: &Range<u64>) -> Span {
    let (first, last) = (block.start, block.end - 1);
    Span::new(cells::line(text, first).q0, cells::line(text, last).q1)
}

/// Returns each block's lines without their endings. Blank ones count only if all are blank.
pub(super) fn with_text(cx: &Context<'_>) -> Vec<Vec<Span>> {
    let lines = |block: Range<u64>| {
        let all = block.map(|number| cells::line(&cx.text, number));
        let (blank, others): (Vec<_>, Vec<_>) = all.partition(|at| is_blank_line(&cx.text, *at));
        if others.is_empty() { blank } else { others }
    };
    blocks(cx).into_iter().map(lines).collect()
}

/// Returns the plan for splices within lines. Selections grow to include text that is inserted at
/// their ends.
pub(super) fn growing(cx: &Context<'_>, splices: Vec<Splice>) -> Plan {
    let mapping = Mapping::new(&splices);
    let mut starts = cx.selections.spans().skip(1).map(|next| next.q0);
    let selections = cx.selections.transform(|selection| {
        let (span, next) = (selection.span(), starts.next());
        // Text inserted between two adjacent selections belongs to the second.
        let end_bias = if next == Some(span.q1) {
            Bias::Left
        } else {
            Bias::Right
        };
        let end = mapping.map(span.q1, end_bias);
        let start = if span.is_empty() {
            end
        } else {
            mapping.map(span.q0, Bias::Left)
        };
        selection.with_span(Span::new(start, end)).with_goal(None)
    });
    Plan::new(splices, selections).keeping([(0..cx.text.line_count(), 0)])
}

/// Adds a level of indentation.
#[must_use]
pub fn indent(cx: &Context<'_>) -> Plan {
    let unit = cx.indent().text();
    let insertion = |line: &Span| Splice::new(Span::at(line.q0), unit.as_str());
    growing(cx, with_text(cx).iter().flatten().map(insertion).collect())
}

/// Removes a level of indentation.
#[must_use]
pub fn outdent(cx: &Context<'_>) -> Plan {
    let width = cx.indent_width();
    let removal = |line: &Span| {
        let start = cx.text.chars_from(line.q0).take(width.into());
        let spaces = start.take_while(|c| *c == ' ').count() as u64;
        let has_tab = spaces < u64::from(width) && cx.text.char_at(line.q0 + spaces) == Some('\t');
        let count = spaces + u64::from(has_tab);
        (count > 0).then(|| Splice::new(Span::new(line.q0, line.q0 + count), ""))
    };
    growing(
        cx,
        with_text(cx).iter().flatten().filter_map(removal).collect(),
    )
}

/// Repeats the lines, and moves the selections to the lower copy.
#[must_use]
pub fn duplicate(cx: &Context<'_>) -> Plan {
    let copy = |block: &Range<u64>| {
        let at = content(&cx.text, block);
        Splice::new(
            Span::at(at.q0),
            cx.text.slice(at) + cx.ending(at.q1).as_str(),
        )
    };
    let blocks = blocks(cx);
    let mut plan = Plan::following(blocks.iter().map(copy).collect(), &cx.selections);
    let mut added = 0;
    for block in blocks {
        let copies = [block.start, block.end].map(|start| (block.clone(), start + added));
        plan.kept_lines.extend(copies);
        added += block.end - block.start;
    }
    plan
}

/// Swaps each block with the line above or below it. Does nothing if a block is at the edge.
#[must_use]
pub fn shift(cx: &Context<'_>, is_up: bool) -> Plan {
    let (text, blocks) = (&cx.text, blocks(cx));
    let mut kept = Vec::new();
    let swap = |block: &Range<u64>| {
        let at = content(text, block);
        let number = if is_up {
            block.start.checked_sub(1)?
        } else {
            block.end
        };
        // The position after the final line ending is not a line.
        if text.line_start(number).max(at.q0) >= text.len() {
            return None;
        }
        let row = cx.row(number);
        let other = content(text, &row);
        let [upper, lower] = if is_up { [&row, block] } else { [block, &row] };
        kept.push((lower.clone(), upper.start));
        kept.push((upper.clone(), upper.start + (lower.end - lower.start)));
        let distance = if is_up {
            at.q0 - other.q0
        } else {
            other.q1 - at.q1
        };
        Some((move_past(text, at, other), distance))
    };
    let swaps: Option<(Vec<_>, Vec<_>)> = blocks.iter().map(swap).collect();
    let Some((splices, distances)) = swaps.filter(|_| !blocks.is_empty()) else {
        return cx.selections.clone().into();
    };
    let selections = cx.selections.transform(|selection| {
        let distance = distances[block_of(text, &blocks, selection)];
        let moved = |q: u64| {
            if is_up {
                q - distance
            } else {
                text.len().min(q + distance)
            }
        };
        Selection::new(moved(selection.anchor), moved(selection.head))
    });
    Plan::new(splices.into_flattened(), selections).keeping(kept)
}

/// Moves lines past their neighbour, which is left alone so that cursors in it stay.
fn move_past(text: &Text, at: Span, other: Span) -> [Splice; 2] {
    let moved = text.slice(at);
    if at.q0 < other.q0 {
        let ending = text.slice(Span::new(at.q1, other.q0));
        return [
            Splice::new(Span::new(at.q0, other.q0), ""),
            Splice::new(Span::at(other.q1), ending + &moved),
        ];
    }
    let ending = text.slice(Span::new(other.q1, at.q0));
    // A cursor at the neighbour's start would stay before lines that are inserted there.
    let above = text.align(other.q0.saturating_sub(1));
    let insertion = match text.slice(Span::new(above, other.q0)) == ending {
        true => Splice::new(Span::at(above), ending + &moved),
        false => Splice::new(Span::at(other.q0), moved + &ending),
    };
    [insertion, Splice::new(Span::new(other.q1, at.q1), "")]
}

/// Deletes the lines. Each cursor keeps its column on the line that takes their place.
#[must_use]
pub fn delete(cx: &Context<'_>) -> Plan {
    let text = &cx.text;
    let removal = |block: Range<u64>| {
        let start = match block.start.checked_sub(1) {
            // The last line has no ending, so the one before it goes.
            Some(above) if block.end == text.line_count() => cells::line(text, above).q1,
            _ => cells::line(text, block.start).q0,
        };
        let at = Span::new(start, text.line_start(block.end));
        (!at.is_empty()).then(|| Splice::new(at, ""))
    };
    let splices: Vec<_> = blocks(cx).into_iter().filter_map(removal).collect();
    if splices.is_empty() {
        return cx.selections.clone().into();
    }
    let (after, mapping) = (cx.after(&splices), Mapping::new(&splices));
    let (mut old, mut new) = (Ruler::new(cx), Ruler::new(&after));
    let selections = cx.selections.transform(|selection| {
        let q = selection.span().q0;
        let line = after.text.line_of(mapping.map(q, Bias::Left));
        Selection::cursor(new.position(line, old.column_of(q)))
    });
    Plan::new(splices, selections)
}

/// Joins the lines of each selection, or its only line and the next, with one space between them.
/// A comment keeps only its first mark.
#[must_use]
pub fn join(cx: &Context<'_>) -> Plan {
    let text = &cx.text;
    let ends = |span: Span| {
        let lines = covered(cx, span);
        let last = cx.row(lines.end - 1).start;
        let rows = cx.rows(lines.start..last.max(lines.start + 1));
        rows.map(|row| row.end - 1)
    };
    let spans = cx.selections.spans().filter(|_| !cx.is_tag());
    let mut numbers: Vec<_> = spans.flat_map(ends).collect();
    numbers.dedup();
    // The final line ending stays.
    numbers.retain(|number| text.line_start(number + 1) < text.len());
    let prefixes = Prefixes::new(cx);
    let gap = |number: &u64| {
        let start = skip_blanks_back(text, cells::line(text, *number).q1);
        Span::new(start, prefixes.joined_from(text.line_start(number + 1)))
    };
    let mut gaps: Vec<_> = numbers.iter().map(gap).collect();
    // The gaps before and after a blank line are one.
    gaps.dedup_by(|next, last| {
        let is_same = next.q0 <= last.q1;
        if is_same {
            last.q1 = next.q1;
        }
        is_same
    });
    let closed = |gap: &Span| {
        let is_at_edge =
            text.line_content(gap.q0).q0 == gap.q0 || text.line_content(gap.q1).q1 == gap.q1;
        Splice::new(*gap, if is_at_edge { "" } else { " " })
    };
    let splices: Vec<_> = gaps.iter().map(closed).collect();
    let mapping = Mapping::new(&splices);
    let selections = cx.selections.transform(|selection| {
        let is_joined = numbers.binary_search(&text.line_of(selection.head)).is_ok();
        if selection.is_empty() && is_joined {
            Selection::cursor(mapping.map(text.line_content(selection.head).q1, Bias::Left))
        } else {
            selection.map(&mapping, Bias::Left).with_goal(None)
        }
    });
    Plan::new(splices, selections)
}

/// Sorts each block without regard to case, or the whole text if only one line is touched.
#[must_use]
pub fn sort(cx: &Context<'_>) -> Plan {
    let (text, mut blocks) = (&cx.text, blocks(cx));
    if let [only] = &mut blocks[..]
        && *only == cx.row(only.start)
    {
        *only = touched(text, Span::new(0, text.len()));
    }
    let mut kept = Vec::new();
    let sorted = |block: &Range<u64>| {
        let rows: Vec<_> = cx.rows(block.clone()).collect();
        let spans: Vec<_> = rows.iter().map(|row| content(text, row)).collect();
        let mut lines: Vec<_> = spans.iter().map(|at| text.slice(*at)).zip(rows).collect();
        lines.order_by_cached_key(|(line, _)| (line.to_lowercase(), Reverse(line.clone())));
        let mut start = block.start;
        for (_, row) in &lines {
            kept.push((row.clone(), start));
            start += row.end - row.start;
        }
        // The endings stay where they are, because the last line may lack one.
        let endings = spans
            .windows(2)
            .map(|pair| Span::new(pair[0].q1, pair[1].q0));
        let endings = endings.map(|at| text.slice(at)).chain([String::new()]);
        let new: String = lines
            .into_iter()
            .zip(endings)
            .flat_map(|((line, _), ending)| [line, ending])
            .collect();
        let at = content(text, block);
        (new != text.slice(at)).then(|| Splice::new(at, new))
    };
    let splices: Vec<_> = blocks.iter().filter_map(sorted).collect();
    let mut after = text.clone();
    edit::apply(&mut after, &splices);
    // Sorting keeps the number of lines, so selections stay on theirs, but not inside a fold.
    let selections = cx.selections.transform(|selection| {
        let span = selection.span();
        let mut lines = covered(cx, span);
        let above = &kept[..kept.partition_point(|(_, start)| *start <= lines.start)];
        if let Some((row, start)) = above.last()
            && lines.start < start + (row.end - row.start)
        {
            lines.start = *start;
        }
        let (start, end) = (content(&after, &lines).q0, content(&after, &lines).q1);
        let moved = match span.q1 {
            _ if splices.is_empty() => span,
            _ if span.is_empty() => Span::at(start),
            q if q == text.line_start(lines.end) => Span::new(start, after.line_start(lines.end)),
            _ => Span::new(start, end),
        };
        selection.with_span(moved).with_goal(None)
    });
    Plan::new(diff::splices(text, &after), selections).keeping(kept)
}

/// Extends each selection to whole lines, or if it already ends with one, by another line.
#[must_use]
pub fn select(cx: &Context<'_>) -> Selections {
    let text = &cx.text;
    cx.selections.transform(|selection| {
        let span = selection.span();
        let end = text.line_start(cx.row(text.line_of(span.q1)).end);
        Selection::new(text.line_content(span.q0).q0, end)
    })
}
