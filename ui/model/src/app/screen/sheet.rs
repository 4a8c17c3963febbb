//! Collects the parts of a frame that a page draws as elements.

use std::ops::Range;

use apex_replica::protocol::highlight::StyledSpan;

use crate::app::workspace::Workspace;
use crate::browser::parts::{Button, Controls, Part, Span};
use crate::layout::Rect;
use crate::theme::Role;
use crate::view::floating;
use crate::view::grid::Grid;

/// The rows that a list has before the page has said how many it shows.
const FIRST_ROW_COUNT: usize = 48;
/// The rows on each side of the visible ones, which scrolling may reach before the next frame.
const SPARE_ROW_COUNT: usize = 24;

pub(crate) struct Sheet<'a> {
    /// The frame's cells.
    pub(crate) grid: &'a Grid,
    number: &'a mut dyn FnMut(Role) -> usize,
    pub(crate) parts: Controls,
}

impl<'a> Sheet<'a> {
    pub(crate) fn new(grid: &'a Grid, number: &'a mut dyn FnMut(Role) -> usize) -> Self {
        let parts = Vec::new();
        Self {
            grid,
            number,
            parts,
        }
    }

    pub(crate) fn add(&mut self, name: impl Into<String>, part: Part) {
        self.parts.push((name.into(), part));
    }

    /// Adds a row of buttons, unless there are none.
    pub(crate) fn add_bar(
        &mut self,
        name: impl Into<String>,
        area: Option<Rect>,
        label: &'static str,
        buttons: Vec<Button>,
    ) {
        if !buttons.is_empty() {
            let bar = Part::Bar {
                area: area.map(Into::into),
                label,
                are_tabs: false,
                buttons,
            };
            self.add(name, bar);
        }
    }

    /// Stacks styles of the theme, from the bottom up.
    pub(crate) fn role(&self, names: &[&str]) -> Role {
        let over = |below, name: &&str| self.grid.looks.over(below, name);
        names.iter().fold(Role::default(), over)
    }

    pub(crate) fn style(&mut self, role: Role) -> usize {
        (self.number)(role)
    }

    /// Styles a text. `matches` are grapheme clusters to highlight, and `styles` are sorted.
    pub(crate) fn spans(
        &mut self,
        text: &str,
        role: Role,
        matches: &[u32],
        styles: &[StyledSpan],
    ) -> Vec<Span> {
        let runs = floating::runs(&self.grid.looks, text, role, matches, styles).into_iter();
        runs.map(|(text, role)| Span(text, self.style(role)))
            .collect()
    }
}

/// Returns the rows of a list to describe, in order: those near the visible ones, and the current.
pub(crate) fn wanted_rows(
    ws: &Workspace,
    list: &str,
    count: usize,
    current: Option<usize>,
) -> [Range<usize>; 3] {
    let shown = ws.geometry.shown_rows.get(list).cloned();
    let shown = shown.unwrap_or(0..FIRST_ROW_COUNT);
    // The list may have become shorter than the page knows.
    let first = shown.start.min(count.saturating_sub(shown.len()));
    let end = first.saturating_add(shown.len() + SPARE_ROW_COUNT);
    let near = first.saturating_sub(SPARE_ROW_COUNT)..end.min(count);
    let alone = |row: Option<usize>| row.map_or(0..0, |row| row..row + 1);
    [
        alone(current.filter(|row| *row < near.start)),
        near.clone(),
        alone(current.filter(|row| *row >= near.end)),
    ]
}
