//! Paints only the lines of a body that look different from those of the last frame.
//!
//! A *strip* is the rows of one line, with their gutter. If the last frame has a strip with the
//! same description, its cells stay where they are or are copied to their new place.

use std::ops::Range;

use apex_replica::text::Span;

use super::grid::Grid;
use super::lines::{self, Line};
use super::preferences::Preferences;
use super::text::{Painted, TextView};
use crate::layout::Rect;
use crate::layout::wrap::{Shape, Top, Wrap};
use crate::theme::Surface;

/// The parts of a view in a grid that the next frame can use.
#[derive(Clone, Debug, Default)]
pub(super) struct Strips {
    setting: Option<Setting>,
    all: Vec<Strip>,
    /// The first of the rows below the text that have nothing else either.
    blank_y: u16,
}

#[derive(Clone, Debug)]
struct Strip {
    description: Vec<u8>,
    rows: Range<u16>,
}

/// Everything that all lines of a view depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Setting {
    gutter: Rect,
    area: Rect,
    surface: Surface,
    preferences: Preferences,
    flow: (Shape, Wrap, bool, u64),
    shows_diagnostics: bool,
    decor: [bool; 5],
}

impl Setting {
    fn of(view: &TextView<'_>) -> Self {
        let (key, flow, decor) = (&view.key, view.flow, view.flow.decor);
        Self {
            gutter: key.gutter,
            area: key.area,
            surface: key.surface,
            preferences: view.preferences(),
            flow: (flow.shape, flow.wrap, flow.keeps_indent, flow.left),
            shows_diagnostics: view.shows_diagnostics(),
            decor: [
                decor.has_inlays,
                decor.has_lines,
                decor.shows_labels,
                decor.active.is_some(),
                decor.fold_layers().is_empty(),
            ],
        }
    }
}

impl Strips {
    /// Records that something was painted over these rows.
    pub(super) fn forget(&mut self, rows: Range<u16>) {
        if !rows.is_empty() {
            let is_apart = |it: &Strip| it.rows.end <= rows.start || rows.end <= it.rows.start;
            self.all.retain(is_apart);
            self.blank_y = self.blank_y.max(rows.end);
        }
    }

    /// Returns the rows of a line. They are most likely those that start at or after row `y`.
    fn find(&self, line: &Line, y: u16) -> Option<Range<u16>> {
        let description = line.description.as_ref()?;
        let near = self.all.partition_point(|it| it.rows.start < y);
        let mut all = self.all[near..].iter().chain(&self.all[..near]);
        let found = all.find(|it| it.description == *description)?;
        Some(found.rows.clone())
    }

    fn keep(&mut self, line: &mut Line, rows: Range<u16>) {
        if let Some(description) = line.description.take() {
            self.all.push(Strip { description, rows });
        }
    }
}

/// Paints a body into a copy of the grid in `last`, which has those strips of it.
pub(super) fn paint(
    view: &TextView<'_>,
    grid: &mut Grid,
    last: Option<(&Grid, &Strips)>,
) -> (Painted, Strips) {
    let (key, text) = (view.key, view.buffer.text());
    let mut strips = Strips {
        setting: Some(Setting::of(view)),
        all: Vec::with_capacity(key.area.height.into()),
        blank_y: 0,
    };
    let last = last.filter(|(_, old)| old.setting == strips.setting);
    let find = |line: &Line, y| last?.1.find(line, y);
    let (top, layers) = (view.flow.top(text, key.view.origin), view.layers());
    let mut lines = lines::describe(view, top, &layers);
    let mut rest = &mut lines[..];
    let mut painted = view.unpainted(top.start);
    let (mut y, bottom) = (key.area.y, key.area.bottom());
    while y < bottom && !rest.is_empty() {
        let fits = |rows: &Range<u16>| rows.end - rows.start <= bottom - y;
        if let Some(((old, _), rows)) = last.zip(find(&rest[0], y).filter(fits)) {
            let height = rows.end - rows.start;
            if rows.start != y {
                grid.copy(view.across(y..y + height), old, rows.start);
            }
            strips.keep(&mut rest[0], y..y + height);
            painted.shown = Span::new(top.start, rest[0].at.q1);
            (y, rest) = (y + height, &mut rest[1..]);
            continue;
        }
        let mut later = rest.iter().zip(y..).skip(1);
        let until = later.find_map(|(line, y)| find(line, y).map(|_| line.at.q0));
        let start = rest[0].at.q0;
        let skip = if y == key.area.y { top.skip } else { 0 };
        let from = Top { start, skip };
        let starts = view.paint_rows(grid, (from, until), y, &layers, &mut painted);
        let mut starts = &starts[..];
        while !starts.is_empty() && !rest.is_empty() {
            let count = starts.partition_point(|q| *q < rest[0].at.q1);
            let end = y + u16::try_from(count).expect("a view has few rows");
            if (y + 1..=bottom).contains(&end) {
                strips.keep(&mut rest[0], y..end);
            }
            (y, starts, rest) = (end.min(bottom), &starts[count..], &mut rest[1..]);
        }
    }
    view.paint_blank(grid, y..last.map_or(bottom, |it| it.1.blank_y.min(bottom)));
    strips.blank_y = y;
    strips.forget(view.paint_pins(grid, top));
    (painted, strips)
}
