//! A painted screen, with the inputs that decide how much of it the next one can reuse.

use std::rc::Rc;

use apex_core::ids::{Version, ViewId};
use apex_core::model::decoration::Viewport;
use apex_core::model::state::State;
use apex_core::replica::node::decorations::Store;
use apex_core::text::Span;

use super::file_row::Segment;
use super::grid::Grid;
use super::metrics::Options;
use super::painter::Painter;
use super::panels;
use super::project::project;
use super::scene::{Entry, Extras, Scene, Status};
use super::text::Painted;
use crate::layout::Screen;

/// A grid, and what it was painted from.
#[derive(Debug)]
pub struct Frame {
    /// The grid.
    pub grid: Rc<Grid>,
    pub(crate) file_row: Vec<Segment>,
    pub(crate) status_row: Vec<Segment>,
    inputs: Inputs,
    painted: Vec<Painted>,
}

/// A change to any of these repaints every view.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    screen: Screen,
    status: Status,
    entry: Option<Entry>,
    options: Options,
    /// The root that the paths in tags are relative to.
    project: Option<String>,
    decorations: Option<u64>,
    shows_labels: bool,
    stale_panels: Vec<ViewId>,
    matches: Option<(ViewId, Vec<Span>)>,
    /// The mode of vim keys, which may cover a part of its tag.
    mode: Option<(ViewId, &'static str)>,
}

impl Frame {
    pub(crate) fn paint(scene: &Scene<'_>, extras: &Extras<'_>, last: Option<&Self>) -> Self {
        let inputs = Inputs {
            screen: scene.screen.clone(),
            status: scene.status.clone(),
            entry: scene.entry.cloned(),
            options: extras.options.clone(),
            project: project(scene.state).map(Into::into),
            decorations: extras.decorations.map(Store::revision),
            shows_labels: extras.decors.values().any(|it| it.shows_labels),
            stale_panels: panels::stale(scene),
            matches: extras.matches.map(|(view, spans)| (view, spans.to_vec())),
            mode: extras.modal.map(|modal| (modal.view, modal.name)),
        };
        // Clusters are numbered per grid, so a grid that has any is not reused.
        let last = last.filter(|last| {
            last.inputs == inputs
                && !last.grid.has_clusters()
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
            before: last.map_or(&[], |last| &last.painted),
            painted: Vec::with_capacity(16),
        };
        painter.paint();
        Self {
            grid: Rc::new(painter.grid),
            file_row: extras.file_row.clone().unwrap_or_default(),
            status_row: extras.status_row.clone(),
            inputs,
            painted: painter.painted,
        }
    }

    /// Returns the views whose last character is visible.
    pub fn ends<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (ViewId, Version)> + 'a {
        self.painted.iter().filter_map(|painted| {
            let buffer = state.buffer(painted.key.buffer)?;
            let is_end = painted.shown.q1 >= buffer.text().len();
            is_end.then(|| (painted.key.id, buffer.version()))
        })
    }

    /// Returns the visible text of each body.
    pub(crate) fn viewports(&self) -> impl Iterator<Item = Viewport> {
        self.painted
            .iter()
            .filter_map(|Painted { key, shown, .. }| match key.id {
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
