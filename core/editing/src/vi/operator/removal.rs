//! Copying and deleting.

use alloc::string::String;
use alloc::vec::Vec;
use core::cell::LazyCell;

use apex_replica::plan::Plan;
use apex_replica::text::Span;

use super::edits::{Edits, Place, Regions, Rule, count_of, spaces};
use crate::clip::{Clip, Shape};
use crate::context::Context;
use crate::reindent::existing::Reindenter;
use crate::vi::lines;
use crate::vi::region::{END_OF_LINE, Region, Slice};

/// Copies the regions.
#[must_use]
pub fn copy(cx: &Context<'_>, regions: &Regions) -> Clip {
    let (text, shape) = (
        &cx.text,
        regions.first().map(Region::shape).unwrap_or_default(),
    );
    let mut pieces: Vec<String> = Vec::new();
    for region in regions.iter() {
        match region.shape {
            Shape::Characters => pieces.push(cx.copied(region.span).concat()),
            Shape::Lines => {
                let end = lines::content(text, region.last).q1;
                let content = Span::new(lines::content(text, region.first).q0, end);
                pieces.push(cx.copied(content).concat() + cx.ending(end).as_str());
            }
            Shape::Block => pieces.extend(region.slices(cx).map(|it| copy_slice(cx, region, it))),
        }
    }
    Clip::of_pieces(cx, shape, pieces.iter().map(|piece| [piece]))
}

/// Copies a line of a block, with spaces for the cells of a character that is only partly in it.
fn copy_slice(cx: &Context<'_>, region: &Region, slice: Slice) -> String {
    let ((left, right), (start, end), mut span) = (region.columns, slice.columns, slice.span);
    if span.is_empty() {
        let is_short = start < left && right != END_OF_LINE;
        return spaces(if is_short { right - left } else { 0 }).into();
    }
    if start < left {
        span.q0 = lines::after_character(cx, span.q0);
    }
    if end > right {
        span.q1 = lines::before(cx, span.q1).max(span.q0);
    }
    let (from, to) = (
        lines::column(cx, span.q0).min(right),
        lines::column(cx, span.q1),
    );
    let after = end.min(right).saturating_sub(to);
    [
        &spaces(from - left),
        cx.text.slice(span).as_str(),
        &spaces(after),
    ]
    .concat()
}

/// Deletes the regions.
#[must_use]
pub fn delete(cx: &Context<'_>, regions: &Regions) -> Plan {
    let text = &cx.text;
    // The lines from this one on are all deleted.
    let tail = regions
        .iter()
        .rev()
        .fold(lines::last(text) + 1, |tail, it| {
            if it.shape == Shape::Lines && it.last + 1 == tail {
                it.first
            } else {
                tail
            }
        });
    regions.plan(cx, |edits, region| {
        let (first, last) = (region.first, region.last);
        let at = match region.shape {
            Shape::Characters => region.span,
            Shape::Block => return delete_block(cx, edits, region, Rule::OnCharacter)[0],
            Shape::Lines if first < tail => lines::span(text, first, last),
            // The last line's ending stays, or stays absent.
            Shape::Lines => {
                let above = first
                    .checked_sub(1)
                    .map(|line| lines::content(text, line).q1);
                Span::new(
                    above.unwrap_or(text.content_start()),
                    lines::content(text, last).q1,
                )
            }
        };
        edits.replace(at, "");
        match region.shape {
            Shape::Lines => Place::new(at.q0, 0, Rule::FirstNonBlank),
            _ => Place::at(at.q0),
        }
    })
}

/// Deletes the regions for typing to replace them. Lines leave an empty one, which keeps its
/// indentation if that is automatic. A block leaves a cursor on each line that reaches it.
#[must_use]
pub fn change(cx: &Context<'_>, regions: &Regions) -> Plan {
    let text = &cx.text;
    if let [block] = &regions[..]
        && block.shape == Shape::Block
    {
        let mut edits = Edits::default();
        let places = delete_block(cx, &mut edits, block, Rule::Exact);
        return edits.finish(cx, &places, 0);
    }
    let reindenter = LazyCell::new(|| cx.has_auto_indent().then(|| Reindenter::new(cx))?);
    regions.plan(cx, |edits, region| {
        let mut at = region.span;
        if region.shape != Shape::Characters {
            at.q1 = lines::content(text, region.last).q1;
            at.q0 = match cx.has_auto_indent() {
                true => lines::indent_end(text, region.first),
                false => lines::content(text, region.first).q0,
            };
        }
        let is_bare = region.shape == Shape::Lines && lines::content(text, region.first).is_empty();
        let margin = is_bare
            .then(|| reindenter.as_ref()?.for_typing(at.q0))
            .flatten();
        let margin: String = margin.into_iter().flatten().map(char::from).collect();
        edits.replace(at, margin.as_str());
        Place::new(at.q0, count_of(&margin), Rule::Exact)
    })
}

/// Returns the place of the block's left edge in its first line, and in the others that reach it.
/// Spaces stand in for the remaining cells of a character that is only partly deleted.
pub(super) fn delete_block(
    cx: &Context<'_>,
    edits: &mut Edits,
    region: &Region,
    rule: Rule,
) -> Vec<Place> {
    let ((left, right), mut places) = (region.columns, Vec::new());
    for Slice { span, columns } in region.slices(cx) {
        let before = if span.is_empty() { 0 } else { left - columns.0 };
        edits.replace(span, spaces(before + columns.1.saturating_sub(right)));
        if places.is_empty() || columns.1 >= left {
            places.push(Place::new(span.q0, before, rule));
        }
    }
    places
}
