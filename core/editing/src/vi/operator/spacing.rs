//! Operators that change the blanks between text: shifting, indenting and joining lines.

use apex_replica::plan::Plan;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::Property;
use apex_replica::text::Span;
use ecow::EcoString;

use super::edits::{Place, Regions, Rule, spaces};
use crate::cells;
use crate::clip::Shape;
use crate::context::Context;
use crate::conversion::Literals;
use crate::prefix::Prefixes;
use crate::reindent::existing::Reindenter;
use crate::vi::lines;

/// The most levels of indentation that one shift adds or removes.
const LEVEL_COUNT_MAX: i64 = 1000;

/// In a longer text, `=` reads only the surroundings of its lines for strings.
const WHOLLY_READ_LEN_MAX: u64 = 4_000_000;

/// Shifts the lines right by some levels of indentation, or left if that is negative. A block moves
/// only the text from its left edge on.
#[must_use]
pub fn shift(cx: &Context<'_>, regions: &Regions, levels: i64) -> Plan {
    let text = &cx.text;
    let distance = levels.clamp(-LEVEL_COUNT_MAX, LEVEL_COUNT_MAX) * i64::from(cx.indent_width());
    regions.plan(cx, |edits, region| {
        let is_block = region.shape == Shape::Block;
        for line in region.lines() {
            let start = lines::at_column(cx, line, if is_block { region.columns.0 } else { 0 });
            let old = Span::new(start, cells::skip_blanks(text, start));
            let (from, to) = (lines::column(cx, old.q0), lines::column(cx, old.q1));
            let new = blanks(cx, from, to.saturating_add_signed(distance).max(from));
            if start < lines::content(text, line).q1 && new != text.slice(old) {
                edits.replace(old, new);
            }
        }
        match is_block {
            true => Place::at(region.start()),
            false => Place::new(
                lines::content(text, region.first).q0,
                0,
                Rule::FirstNonBlank,
            ),
        }
    })
}

/// Indents the lines by their language's rules. Returns `None` if they have none.
#[must_use]
pub fn reindent(cx: &Context<'_>, regions: &Regions) -> Option<Plan> {
    let start = |line| lines::content(&cx.text, line).q0;
    let all = Span::new(start(regions.first()?.first), start(regions.last()?.last));
    let selected = cx.clone().with_selections(all.into());
    let mut reindenter = Reindenter::new(&selected)?;

    // The reindenter knows most strings itself, even in a text that is unfinished.
    let literals = (cx.text.len() <= WHOLLY_READ_LEN_MAX).then(|| Literals::of(cx));
    let literals = literals.and_then(Result::ok).unwrap_or_default();
    // Lines within a fence were chosen as code.
    let is_code = |q| cx.settings.has(Property::Fences) || !literals.continue_at(q);

    Some(regions.plan(cx, |edits, region| {
        for q in region.lines().map(start) {
            if let Some(margin) = reindenter.indent(q)
                && is_code(q)
            {
                let new: EcoString = margin.into_iter().map(char::from).collect();
                edits.replace(cells::margin(&cx.text, q), new);
            }
        }
        Place::new(start(region.first), 0, Rule::FirstNonBlank)
    }))
}

/// Returns the tabs and spaces that fill some columns in the buffer's style.
fn blanks(cx: &Context<'_>, from: u64, to: u64) -> EcoString {
    let stop = u64::from(indent::tab_stop(&cx.settings));
    if cx.indent() != Indent::Tab || from / stop == to / stop {
        return spaces(to - from);
    }
    (from / stop..to / stop)
        .map(|_| '\t')
        .collect::<EcoString>()
        + spaces(to % stop).as_str()
}

/// Joins the lines of each region, or its only line and the next. If `is_spaced`, a space takes the
/// place of each line ending and the indentation after it. Returns `None` on the last line.
#[must_use]
pub fn join(cx: &Context<'_>, regions: &Regions, is_spaced: bool) -> Option<Plan> {
    let (text, last) = (&cx.text, lines::last(&cx.text));
    let prefixes = Prefixes::new(cx);
    let plan = regions.plan(cx, |edits, region| {
        let mut place = Place::at(region.start());
        let mut left = lines::content(text, region.first);
        let mut has_text = !left.is_empty();
        for line in region.first + 1..=region.last.max(region.first + 1).min(last) {
            let mut right = lines::content(text, line);
            if is_spaced {
                right.q0 = prefixes.joined_from(right.q0);
            }
            let ends_blank =
                !left.is_empty() && text.char_at(left.q1 - 1).is_some_and(cells::is_blank);
            let is_closed = right.is_empty() || text.char_at(right.q0) == Some(')');
            let gap = if is_spaced && has_text && !ends_blank && !is_closed {
                " "
            } else {
                ""
            };
            edits.replace(Span::new(left.q1, right.q0), gap);
            place = Place::at(left.q1);
            (has_text, left) = (has_text || !right.is_empty(), right);
        }
        place
    });
    (!plan.splices.is_empty()).then_some(plan)
}
