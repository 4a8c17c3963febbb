//! Paints what surrounds a body's text: signs, line numbers, marks and end-of-line text.

use std::cmp::Reverse;

use apex_replica::model::decoration::{Item, Kind, Layer, Severity};
use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text};
use unicode_width::UnicodeWidthChar as _;

use super::glyphs;
use super::grid::Grid;
use crate::layout::Rect;
use crate::layout::folds::{line_at, line_count, mark_offset, placeholder, range_from};
use crate::layout::wrap::{Decor, DecoratedRow, Virtual};
use crate::theme::Role;

/// The blank cells before end-of-line text.
const GAP_WIDTH: u16 = 2;
/// End-of-line text is left out if fewer cells than this remain.
const TEXT_WIDTH_MIN: u16 = 4;

/// The visible part of a line.
#[derive(Clone, Copy)]
pub(super) struct Line {
    /// The position of its first visible character.
    pub(super) start: u64,
    /// The first position after it. The lines of a closed fold come next.
    limit: u64,
    /// The last position of those lines, or else its own.
    last: u64,
    hidden_count: u64,
    /// Whether it starts above the window.
    is_cut: bool,
    /// Whether its last row is visible.
    has_ended: bool,
    /// Its first screen row.
    y: u16,
    /// The cells after the text in its last row.
    pub(super) rest: Rect,
    /// The role of those cells.
    role: Role,
}

/// A decoration's text and style.
#[derive(Clone, Copy)]
struct Styled<'a> {
    content: Virtual<'a>,
    severity: Option<Severity>,
}

/// Adds a painted row to the last line, or starts a new one with it.
pub(super) fn add_row(
    lines: &mut Vec<Line>,
    text: &Text,
    row: &DecoratedRow<'_>,
    rest: Rect,
    role: Role,
) {
    let is_cut = lines.is_empty() && row.start > 0 && text.char_at(row.start - 1) != Some('\n');
    let earlier = lines.pop_if(|line| !line.has_ended);
    lines.push(Line {
        start: earlier.map_or(row.start, |line| line.start),
        limit: row.limit(),
        last: row
            .hidden
            .map_or(row.limit().saturating_sub(1), |fold| fold.q1),
        hidden_count: row.hidden.map_or(0, |fold| line_count(text, fold)),
        is_cut: earlier.map_or(is_cut, |line| line.is_cut),
        has_ended: row.ends_line,
        y: earlier.map_or(rest.y, |line| line.y),
        rest,
        role,
    });
}

pub(crate) const fn sign(severity: Severity) -> char {
    match severity {
        Severity::Error => '●',
        Severity::Warning => '▲',
        Severity::Information | Severity::Hint => '·',
    }
}

/// Paints wrap marks, and numbers from `first` if the gutter has room for them. With `is_relative`,
/// the other lines show their distance from the `current` one.
pub(super) fn numbers(
    grid: &mut Grid,
    gutter: Rect,
    lines: &[Line],
    first: u64,
    current: Option<u64>,
    is_relative: bool,
) {
    let (plain, bright) = (
        grid.looks.role("ui.gutter"),
        grid.looks.role("ui.gutter.current"),
    );
    let last_x = gutter.x + gutter.width.saturating_sub(2);
    let mut next = first;
    for line in lines {
        let mut number = next;
        next += 1 + line.hidden_count;
        for y in line.y + u16::from(!line.is_cut)..=line.rest.y {
            grid.set(Rect::cell(last_x, y), '↪', plain);
        }
        let role = if current == Some(number) {
            bright
        } else {
            plain
        };
        if let Some(current) = current.filter(|current| is_relative && *current != number) {
            number = number.abs_diff(current);
        }
        let mut x = last_x;
        while number > 0 && x > gutter.x && !line.is_cut {
            grid.set(
                Rect::cell(x, line.y),
                char::from(b'0' + (number % 10) as u8),
                role,
            );
            (number, x) = (number / 10, x - 1);
        }
    }
}

/// Marks the headers of folds in the gutter. A sign may cover the mark.
pub(super) fn fold_marks(
    grid: &mut Grid,
    gutter: Rect,
    lines: &[Line],
    text: &Text,
    decor: Decor<'_>,
) {
    let layers = decor.fold_layers();
    if layers.is_empty() && decor.hidden.is_empty() {
        return;
    }
    let role = grid.looks.role("ui.gutter.fold");
    let x = gutter.right() - mark_offset(text).min(gutter.width);
    for line in lines.iter().filter(|line| !line.is_cut) {
        let whole = match line.has_ended {
            true => Span::new(line.start, line.limit),
            false => line_at(text, line.start),
        };
        let mark = match decor.fold_after(whole.q1 - 1) {
            Some(_) => '▸',
            None if range_from(&layers, whole).is_some() => '▾',
            None => continue,
        };
        grid.set(Rect::cell(x, line.y), mark, role);
    }
}

/// Paints each line's foremost sign, the placeholder of its fold and its end-of-line texts. The
/// header of a closed fold also shows the signs of the hidden lines.
pub(super) fn decorations(grid: &mut Grid, gutter: Rect, lines: &[Line], layers: &[&Layer]) {
    let Some((top, bottom)) = lines.first().zip(lines.last()) else {
        return;
    };
    let visible = Span::new(top.start, bottom.last.max(top.start));
    let index_of = |q| {
        lines
            .partition_point(|line| line.start <= q)
            .saturating_sub(1)
    };
    let (mut signs, mut texts) = (vec![None; lines.len()], vec![Vec::new(); lines.len()]);
    for layer in layers {
        for item in layer.touching(visible) {
            let last = match item.kind {
                Kind::Sign | Kind::RankedSign(_) => item.at.q1.saturating_sub(1).max(item.at.q0),
                Kind::LineEnd | Kind::Diagnostic(_) => item.at.q0,
                _ => continue,
            };
            if last < visible.q0 {
                continue;
            }
            let (styled, first) = (Styled::new(layer, item), index_of(item.at.q0));
            if item.kind != Kind::LineEnd {
                for slot in &mut signs[first..=index_of(last)] {
                    styled.offer(slot);
                }
            }
            if !matches!(item.kind, Kind::Sign | Kind::RankedSign(_))
                && item.at.q0 < lines[first].limit
            {
                texts[first].push(styled);
            }
        }
    }
    for ((line, sign), texts) in lines.iter().zip(signs).zip(texts) {
        if let Some(sign) = sign.filter(|_| gutter.width > 0) {
            sign.paint_sign(grid, Rect::cell(gutter.x, line.y));
        }
        line.paint_end(grid, texts);
    }
}

impl Line {
    /// Paints the placeholder, and then as many texts as fit, the most severe first.
    fn paint_end(&self, grid: &mut Grid, mut texts: Vec<Styled<'_>>) {
        let mut rest = self.rest;
        if self.hidden_count > 0 {
            // The cells of a selected line break are already marked.
            let below = grid.row(rest.y).get(usize::from(rest.x + 1));
            let below = below.map_or(self.role, |cell| cell.role);
            let role = glyphs::virtual_role(grid, below, "ui.virtual.fold");
            let label = placeholder(self.hidden_count);
            rest = rest.indented(1 + glyphs::note(grid, rest.indented(1), &label, role));
        }
        texts.order_by_key(|text| Reverse(text.severity));
        texts.dedup_by_key(|text| text.content.text);
        for Styled { content, .. } in texts {
            let at = rest.indented(GAP_WIDTH);
            if at.width < TEXT_WIDTH_MIN {
                return;
            }
            if !content.text.is_empty() {
                let role = glyphs::virtual_role(grid, self.role, content.style);
                rest = at.indented(glyphs::note(grid, at, content.text, role));
            }
        }
    }
}

impl<'a> Styled<'a> {
    fn new(layer: &'a Layer, item: &'a Item) -> Self {
        let (mut content, mut severity) = (Virtual::of(layer, item), None);
        if let Kind::Diagnostic(own) = item.kind {
            (content.style, severity) = (own.name(), Some(own));
        }
        Self { content, severity }
    }

    const fn priority(self) -> i32 {
        match self.content.kind {
            Kind::RankedSign(priority) => priority,
            Kind::Diagnostic(severity) => 10 * (severity as i32 + 1),
            _ => 0,
        }
    }

    fn offer(self, slot: &mut Option<Self>) {
        if slot.is_none_or(|other| other.priority() < self.priority()) {
            *slot = Some(self);
        }
    }

    fn paint_sign(self, grid: &mut Grid, at: Rect) {
        if let Some(c) = self.severity.map(sign).or(self.content.text.chars().next()) {
            let is_safe = c.width() == Some(1) && !c.is_control();
            grid.set(
                at,
                if is_safe { c } else { '?' },
                grid.looks.role(self.content.style),
            );
        }
    }
}
