//! Operators that replace characters in place.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::iter::successors;

use apex_replica::plan::Plan;
use apex_replica::text::Span;
use unicode_width::UnicodeWidthChar as _;

use super::edits::{Edits, Place, Regions, Rule, count_of, spaces};
use crate::clip::Shape;
use crate::context::Context;
use crate::vi::lines;
use crate::vi::region::{Region, Slice};

/// A change to the case of letters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Case {
    /// To upper case.
    Upper,
    /// To lower case.
    Lower,
    /// To the other case.
    Opposite,
}

/// Changes the case of the regions. The cursors go to their starts, or past them if `advances`.
#[must_use]
pub fn convert(cx: &Context<'_>, regions: &Regions, case: Case, advances: bool) -> Plan {
    regions.plan(cx, |edits, region| {
        let (mut base, mut offset) = (region.start(), 0);
        for span in region.spans(cx) {
            let (old, mut new) = (cx.text.slice(span), String::new());
            for c in old.chars() {
                match case {
                    Case::Opposite if c.is_lowercase() => new.extend(c.to_uppercase()),
                    Case::Upper => new.extend(c.to_uppercase()),
                    Case::Lower | Case::Opposite => new.extend(c.to_lowercase()),
                }
            }
            if span.q0 <= base {
                offset = if advances {
                    count_of(&new)
                } else {
                    base - span.q0
                };
                base = span.q0;
            }
            if new != old {
                edits.replace(span, new);
            }
        }
        Place::new(base, offset, Rule::OnCharacter)
    })
}

/// Replaces each character of the regions, but no line ending. The cursors go to the regions'
/// starts, or to their last characters if `advances`.
#[must_use]
pub fn overwrite(cx: &Context<'_>, regions: &Regions, new: char, advances: bool) -> Plan {
    let repeated = |count: u64| (0..count).map(|_| new).collect::<String>();
    regions.plan(cx, |edits, region| {
        if region.shape == Shape::Block {
            let (width, (left, right)) = (new.width().unwrap_or(1).max(1) as u64, region.columns);
            for Slice { span, columns } in region.slices(cx).filter(|it| !it.span.is_empty()) {
                let cells = columns.1.min(right) - left;
                let after = spaces(cells % width + columns.1.saturating_sub(right));
                let middle = repeated(cells / width);
                edits.replace(
                    span,
                    spaces(left - columns.0) + middle.as_str() + after.as_str(),
                );
            }
            return Place::at(region.start());
        }
        let (parts, mut count) = (parts_of_lines(cx, region), 0);
        for part in &parts {
            let starts = successors(Some(part.q0), |q| Some(lines::after_character(cx, *q)));
            count = starts.take_while(|q| *q < part.q1).count() as u64;
            edits.replace(*part, repeated(count));
        }
        let start = parts.first().map_or(region.start(), |part| part.q0);
        Place::new(
            start,
            if advances { count.max(1) - 1 } else { 0 },
            Rule::OnCharacter,
        )
    })
}

/// Returns the part of each line that is in a region, without line endings.
fn parts_of_lines(cx: &Context<'_>, region: &Region) -> Vec<Span> {
    let whole = region.lines().map(|line| lines::content(&cx.text, line));
    let clipped = |it: Span| Span::new(it.q0.max(region.span.q0), it.q1.min(region.span.q1));
    match region.shape {
        Shape::Characters => whole.map(clipped).collect(),
        Shape::Lines => whole.collect(),
        Shape::Block => region.spans(cx),
    }
}

/// Adds to the first number in each line of the regions, and `step` more to each later one. An
/// empty region stands for the number at or after it in its line. Returns `None` if there is none.
#[must_use]
pub fn add(cx: &Context<'_>, regions: &Regions, mut amount: i128, step: i128) -> Option<Plan> {
    let mut has_number = false;
    let mut change = |edits: &mut Edits, within: Span, from: u64| {
        let chars: Vec<char> = cx.text.chunks_of(within).flat_map(str::chars).collect();
        let (start, end, new) =
            changed_number(&chars, usize::try_from(from - within.q0).ok()?, amount)?;
        let at = Span::new(within.q0 + start as u64, within.q0 + end as u64);
        let place = Place::new(at.q0, count_of(&new), Rule::Before);
        edits.replace(at, new);
        (amount, has_number) = (amount.saturating_add(step), true);
        Some(place)
    };
    let plan = regions.plan(cx, |edits, region| {
        let start = region.start();
        if region.is_empty() {
            return change(edits, lines::around(&cx.text, start), start)
                .unwrap_or(Place::at(start));
        }
        for part in parts_of_lines(cx, region) {
            change(edits, part, part.q0);
        }
        Place::at(start)
    });
    has_number.then_some(plan)
}

/// Returns the range of the first number that ends after `from`, and its new text.
fn changed_number(chars: &[char], from: usize, amount: i128) -> Option<(usize, usize, String)> {
    let (mut start, mut end, mut radix) = (0, 0, 10);
    while end <= from {
        start = end + chars[end..].iter().position(char::is_ascii_digit)?;
        radix = match chars[start..] {
            ['0', 'x' | 'X', digit, ..] if digit.is_ascii_hexdigit() => 16,
            ['0', 'b' | 'B', '0' | '1', ..] => 2,
            _ => 10,
        };
        start += if radix == 10 { 0 } else { 2 };
        end = start
            + chars[start..]
                .iter()
                .take_while(|c| c.is_digit(radix))
                .count();
    }
    let digits: String = chars[start..end].iter().collect();
    let old = u64::from_str_radix(&digits, radix).ok()?;
    let is_negative = radix == 10 && chars[..start].ends_with(&['-']);
    let sum = amount.saturating_add(if is_negative {
        -i128::from(old)
    } else {
        old.into()
    });
    let (width, wrapped) = (digits.len(), sum & i128::from(u64::MAX));
    let new = match radix {
        16 if digits.contains(char::is_uppercase) => format!("{wrapped:0width$X}"),
        16 => format!("{wrapped:0width$x}"),
        2 => format!("{wrapped:0width$b}"),
        _ => {
            let width = if digits.starts_with('0') { width } else { 1 };
            format!(
                "{}{:0width$}",
                if sum < 0 { "-" } else { "" },
                sum.unsigned_abs()
            )
        }
    };
    Some((start - usize::from(is_negative), end, new))
}
