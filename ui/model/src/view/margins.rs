//! Paints what surrounds a body's text: signs, line numbers, wrap marks and end-of-line text.

use apex_core::model::decoration::{Item, Kind, Layer, Severity};
use apex_core::text::Span;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::grid::Grid;
use crate::layout::Rect;
use crate::layout::wrap::spelled;

/// The blank cells before end-of-line text.
const GAP_WIDTH: u16 = 2;
/// End-of-line text is left out if fewer cells than this remain.
const TEXT_WIDTH_MIN: u16 = 4;

/// The visible part of a line.
#[derive(Clone, Copy)]
pub(super) struct Line {
    /// The position of its first visible character.
    pub(super) start: u64,
    /// Whether it starts above the window.
    pub(super) is_cut: bool,
    /// Its first screen row.
    pub(super) y: u16,
    /// The cells after the text in its last row.
    pub(super) rest: Rect,
}

/// A decoration and the name of its style.
#[derive(Clone, Copy)]
struct Styled<'a> {
    item: &'a Item,
    style: &'a str,
    severity: Option<Severity>,
}

pub(super) const fn sign(severity: Severity) -> char {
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
    for (line, mut number) in lines.iter().zip(first..) {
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

/// Paints the most severe sign and end-of-line text of each line. `visible` includes its end.
pub(super) fn decorations(
    grid: &mut Grid,
    gutter: Rect,
    lines: &[Line],
    layers: &[&Layer],
    visible: Span,
) {
    let index_of = |q| {
        lines
            .partition_point(|line| line.start <= q)
            .saturating_sub(1)
    };
    let (mut signs, mut texts) = (vec![None; lines.len()], vec![None; lines.len()]);
    for layer in layers {
        for item in layer
            .touching(visible)
            .filter(|item| item.kind != Kind::Style)
        {
            let styled = Styled::new(layer, item);
            let first = index_of(item.at.q0);
            let last = match item.kind {
                Kind::Sign => item.at.q1.saturating_sub(1).max(item.at.q0),
                _ => item.at.q0,
            };
            if last < visible.q0 {
                continue;
            }
            if item.kind != Kind::LineEnd {
                for slot in &mut signs[first..=index_of(last)] {
                    styled.offer(slot);
                }
            }
            if item.kind != Kind::Sign {
                styled.offer(&mut texts[first]);
            }
        }
    }
    for ((line, sign), text) in lines.iter().zip(signs).zip(texts) {
        if let Some(sign) = sign.filter(|_| gutter.width > 0) {
            sign.paint_sign(grid, Rect::cell(gutter.x, line.y));
        }
        if let Some(text) = text {
            text.paint_text(grid, line.rest.indented(GAP_WIDTH));
        }
    }
}

impl<'a> Styled<'a> {
    fn new(layer: &'a Layer, item: &'a Item) -> Self {
        let (style, severity) = match item.kind {
            Kind::Diagnostic(severity) => (severity.name(), Some(severity)),
            _ => (
                layer.styles().get(item.style).map_or("", String::as_str),
                None,
            ),
        };
        Self {
            item,
            style,
            severity,
        }
    }

    fn offer(self, slot: &mut Option<Self>) {
        if slot.is_none_or(|other| other.severity < self.severity) {
            *slot = Some(self);
        }
    }

    fn paint_sign(self, grid: &mut Grid, at: Rect) {
        if let Some(c) = self.severity.map(sign).or(self.item.text.chars().next()) {
            let is_safe = c.width() == Some(1) && !c.is_control();
            grid.set(
                at,
                if is_safe { c } else { '?' },
                grid.looks.role(self.style),
            );
        }
    }

    fn paint_text(self, grid: &mut Grid, mut at: Rect) {
        if at.width < TEXT_WIDTH_MIN {
            return;
        }
        let role = grid.looks.over(grid.looks.role("ui.virtual"), self.style);
        let line = self.item.text.lines().next().unwrap_or_default();
        let text = spelled(
            &line
                .chars()
                .take(usize::from(at.width) + 1)
                .collect::<String>(),
        );
        if text.width() > usize::from(at.width) {
            at.width -= 1;
            grid.set(Rect::cell(at.right(), at.y), '…', role);
        }
        grid.words(at, &text, role);
    }
}
