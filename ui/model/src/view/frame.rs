//! A painted screen, with the inputs that decide how much of it the next one can reuse.

use std::rc::Rc;

use apex_replica::ids::{Version, ViewId};
use apex_replica::model::decoration::Viewport;
use apex_replica::model::state::State;
use apex_replica::text::Span;

use super::file_row::Segment;
use super::grid::Grid;
use super::metrics::Options;
use super::painter::Painter;
use super::panels;
use super::project::project;
use super::scene::{Entry, Extras, Scene, Status};
use super::strips::Strips;
use super::text::Painted;
use crate::layout::Screen;

/// The clusters that a reused grid may gather beyond twice those of its first frame.
const SPARE_CLUSTER_COUNT: usize = 256;

/// A grid, and what it was painted from.
#[derive(Debug)]
pub struct Frame {
    /// The grid.
    pub grid: Rc<Grid>,
    pub(crate) file_row: Vec<Segment>,
    pub(crate) status_row: Vec<Segment>,
    /// A change to these needs a new grid.
    layout: (Screen, Options),
    cluster_count_max: usize,
    inputs: Inputs,
    painted: Vec<(Painted, Rc<Strips>)>,
}

/// After a change to any of these, every view is checked line by line.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    status: Status,
    entry: Option<Entry>,
    /// The root that the paths in tags are relative to.
    project: Option<String>,
    shows_labels: bool,
    stale_panels: Vec<ViewId>,
    matches: Option<(ViewId, Vec<Span>)>,
    /// The mode of vim keys, which may cover a part of its tag.
    mode: Option<(ViewId, &'static str)>,
}

impl Frame {
    pub(crate) fn paint(scene: &Scene<'_>, extras: &Extras<'_>, last: Option<&Self>) -> Self {
        let inputs = Inputs {
            status: scene.status.clone(),
            entry: scene.entry.cloned(),
            project: project(scene.state).map(Into::into),
            shows_labels: extras.decors.values().any(|it| it.shows_labels),
            stale_panels: panels::stale(scene),
            matches: extras.matches.map(|(view, spans)| (view, spans.to_vec())),
            mode: extras.modal.map(|modal| (modal.view, modal.name)),
        };
        let layout = (scene.screen.clone(), extras.options.clone());
        let last = last.filter(|last| {
            last.layout == layout
                && last.grid.cluster_count() <= last.cluster_count_max
                && last.grid.looks.is_same_table(scene.looks)
        });
        let mut grid = last.map_or_else(
            || Grid::new(scene.screen.size),
            |last| Grid::clone(&last.grid),
        );
        (grid.cursor, grid.cursor_shape) = (None, 0);
        grid.looks = scene.looks.clone();
        grid.has_status_row = extras.options.has_status_row;
        let mut painter = Painter {
            grid,
            scene,
            extras,
            last_grid: last.map(|last| &*last.grid),
            before: last.map_or(&[], |last| &last.painted),
            has_same_inputs: last.is_some_and(|last| last.inputs == inputs),
            painted: Vec::with_capacity(16),
        };
        painter.paint();
        let first_count_max = 2 * painter.grid.cluster_count() + SPARE_CLUSTER_COUNT;
        Self {
            layout,
            cluster_count_max: last.map_or(first_count_max, |last| last.cluster_count_max),
            grid: Rc::new(painter.grid),
            file_row: extras.file_row.clone().unwrap_or_default(),
            status_row: extras.status_row.clone(),
            inputs,
            painted: painter.painted,
        }
    }

    /// Returns the views whose last character is visible.
    pub fn ends<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (ViewId, Version)> + 'a {
        self.painted.iter().filter_map(|(painted, _)| {
            let buffer = state.buffer(painted.key.buffer)?;
            let is_end = painted.shown.q1 >= buffer.text().len();
            is_end.then(|| (painted.key.id, buffer.version()))
        })
    }

    /// Returns the visible text of each body.
    pub(crate) fn viewports(&self) -> impl Iterator<Item = Viewport> {
        self.painted
            .iter()
            .filter_map(|(Painted { key, shown, .. }, _)| match key.id {
                ViewId::Body(window) => Some(Viewport {
                    window,
                    buffer: key.buffer,
                    version: key.version,
                    at: *shown,
                }),
                _ => None,
            })
    }
}
