//! Paints what surrounds a body's text: signs, line numbers, marks and end-of-line text.

use std::cmp::Reverse;

use apex_replica::model::decoration::{Item, Kind, Layer, Severity};
use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text};
use unicode_width::UnicodeWidthChar as _;

use super::glyphs;
use super::grid::{Content, Grid};
use crate::layout::Rect;
use crate::layout::folds::{line_at, line_count, placeholder, range_from};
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
    /// The index of its layer. Diagnostics have none, because those of all tools share one sign.
    layer: Option<usize>,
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

/// The open folds whose headers get a mark. A closed fold always has one.
#[derive(Clone, Copy)]
pub(super) enum OpenMarks {
    None,
    /// That of the line with this position, unless the line has signs.
    At(u64),
    All,
}

/// The sources of the fold marks, signs and end-of-line texts of some lines.
pub(super) struct Margins<'a> {
    pub(super) gutter: Rect,
    pub(super) text: &'a Text,
    pub(super) decor: Decor<'a>,
    pub(super) layers: &'a [&'a Layer],
    pub(super) shows_diagnostics: bool,
    pub(super) open_marks: OpenMarks,
}

/// The decorations of one line. The header of a closed fold also has the hidden lines' signs.
#[derive(Clone, Default)]
struct Notes<'a> {
    /// The foremost sign of each layer, and that of all diagnostics.
    signs: Vec<Styled<'a>>,
    /// The first of the most severe diagnostics that start in the line.
    diagnostic: Option<Styled<'a>>,
    texts: Vec<Styled<'a>>,
}

impl<'a> Margins<'a> {
    /// Paints each line's fold mark and signs, its fold's placeholder and its end-of-line texts.
    pub(super) fn paint(&self, grid: &mut Grid, lines: &[Line]) {
        for (line, notes) in lines.iter().zip(self.notes(lines)) {
            let fold_mark = self.fold_mark(line, !notes.signs.is_empty());
            self.paint_signs(grid, line.y, fold_mark, notes.signs);
            line.paint_end(
                grid,
                notes.diagnostic.into_iter().chain(notes.texts).collect(),
            );
        }
    }

    fn notes(&self, lines: &[Line]) -> Vec<Notes<'a>> {
        let mut notes = vec![Notes::default(); lines.len()];
        let Some((top, bottom)) = lines.first().zip(lines.last()) else {
            return notes;
        };
        let visible = Span::new(top.start, bottom.last.max(top.start));
        let index_of = |q| {
            lines
                .partition_point(|line| line.start <= q)
                .saturating_sub(1)
        };

        for (layer_index, layer) in self.layers.iter().enumerate() {
            for item in layer.touching(visible) {
                let Span { q0, q1 } = item.at;
                let last = match item.kind {
                    Kind::Sign | Kind::RankedSign(_) => q1.saturating_sub(1).max(q0),
                    Kind::Diagnostic(_) if self.shows_diagnostics => q0,
                    Kind::LineEnd => q0,
                    _ => continue,
                };
                if last < visible.q0 {
                    continue;
                }

                let (styled, first) = (Styled::new(layer_index, layer, item), index_of(q0));
                if item.kind != Kind::LineEnd {
                    for line in &mut notes[first..=index_of(last)] {
                        line.add_sign(styled);
                    }
                }
                let is_hidden = q0 >= lines[first].limit;
                if !is_hidden {
                    notes[first].add_text(styled);
                }
            }
        }
        notes
    }

    fn fold_mark(&self, line: &Line, has_signs: bool) -> Option<char> {
        if line.is_cut {
            return None;
        }
        let whole = match line.has_ended {
            true => Span::new(line.start, line.limit),
            false => line_at(self.text, line.start),
        };
        if self.decor.fold_after(whole.q1 - 1).is_some() {
            return Some('▸');
        }

        let is_wanted = match self.open_marks {
            OpenMarks::None => false,
            // Otherwise each step of the cursor would push the signs aside.
            OpenMarks::At(q) => (whole.q0..whole.q1).contains(&q) && !has_signs,
            OpenMarks::All => true,
        };
        (is_wanted && range_from(&self.decor.fold_layers(), whole).is_some()).then_some('▾')
    }

    /// Paints a fold's mark and then the signs, from the left. If they need more cells than the
    /// line's number leaves, they take its place.
    fn paint_signs(
        &self,
        grid: &mut Grid,
        y: u16,
        fold_mark: Option<char>,
        mut signs: Vec<Styled<'_>>,
    ) {
        // The last cell separates the gutter from the text, unless it is the only one.
        let width = self.gutter.width.saturating_sub(1).max(1);
        let cells = Rect::row(self.gutter.x, y, width.min(self.gutter.width));
        let room = usize::from(cells.width);
        let has_room_for_mark = room > usize::from(!signs.is_empty());
        let fold_mark = if has_room_for_mark { fold_mark } else { None };

        signs.order_by_key(|sign| Reverse(sign.priority()));
        signs.truncate(room - usize::from(fold_mark.is_some()));
        // The lowest signs, such as git's, mark runs of lines, which should form one column.
        signs.order_by_key(|sign| sign.priority() >= 0);

        let fold_mark = fold_mark.map(|mark| (mark, "ui.gutter.fold"));
        let signs = signs.into_iter().filter_map(Styled::sign);
        let mut rest = cells;
        let mut covers_number = false;
        for (shape, style) in fold_mark.into_iter().chain(signs) {
            covers_number |= is_digit(grid, rest.x, y);
            grid.set(rest.first_column(), shape, grid.looks.role(style));
            rest = rest.indented(1);
        }
        // Its remaining digits would read as another number.
        if covers_number {
            grid.fill(rest, Role::default());
        }
    }
}

fn is_digit(grid: &Grid, x: u16, y: u16) -> bool {
    let cell = grid.row(y).get(usize::from(x));
    cell.is_some_and(|cell| matches!(grid.content(*cell), Content::Char('0'..='9')))
}

impl<'a> Notes<'a> {
    fn add_sign(&mut self, sign: Styled<'a>) {
        let mut others = self.signs.iter_mut();
        match others.find(|other| other.layer == sign.layer) {
            Some(rival) if rival.priority() < sign.priority() => *rival = sign,
            Some(_) => {}
            None => self.signs.push(sign),
        }
    }

    fn add_text(&mut self, text: Styled<'a>) {
        let is_worst = |worst: Styled<'_>| worst.priority() < text.priority();
        match text.content.kind {
            Kind::Diagnostic(_) if self.diagnostic.is_none_or(is_worst) => {
                self.diagnostic = Some(text);
            }
            Kind::LineEnd => self.texts.push(text),
            _ => {}
        }
    }
}

impl Line {
    /// Paints the placeholder, and then as many texts as fit.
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
    fn new(layer_index: usize, layer: &'a Layer, item: &'a Item) -> Self {
        let mut content = Virtual::of(layer, item);
        let mut layer = Some(layer_index);
        if let Kind::Diagnostic(severity) = item.kind {
            (content.style, layer) = (severity.name(), None);
        }
        Self { content, layer }
    }

    const fn priority(self) -> i32 {
        match self.content.kind {
            Kind::RankedSign(priority) => priority,
            Kind::Diagnostic(severity) => 10 * (severity as i32 + 1),
            _ => 0,
        }
    }

    /// Returns its character in the gutter, and the style of that.
    fn sign(self) -> Option<(char, &'a str)> {
        let shape = match self.content.kind {
            Kind::Diagnostic(severity) => sign(severity),
            _ => self.content.text.chars().next()?,
        };
        let is_safe = shape.width() == Some(1) && !shape.is_control();
        Some((if is_safe { shape } else { '?' }, self.content.style))
    }
}
