//! Builds frames, reusing the unchanged parts of the previous one.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_replica::ids::{Version, ViewId};
use apex_replica::model::state::State;
use apex_replica::replica::node::Node;
use apex_replica::selection::Selections;
use apex_replica::sort::Gather;
use apex_replica::text::Span;

use super::{file_row, status_row};
use crate::app::presence;
use crate::app::workspace::Workspace;
use crate::layout::wrap::Decor;
use crate::view::grid::{Grid, Looks};
use crate::view::{Expected, Extras, Frame, Modal, Scene, Status, Sweep};

/// What the parts contribute to a frame.
#[derive(Debug)]
pub(crate) struct Layers<'a> {
    pub(crate) status: Status,
    pub(crate) matches: Option<(ViewId, &'a [Span])>,
    pub(crate) sweep: Option<Sweep>,
    pub(crate) echo: Option<Expected<'a>>,
    pub(crate) modal: Option<Modal>,
    pub(crate) menu_key: Option<String>,
    pub(crate) is_in_tool_mode: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Renderer {
    looks: Looks,
    /// The version at which the end of each view was last visible.
    seen: BTreeMap<ViewId, Version>,
    /// The last frame, without overlays.
    last: Option<Frame>,
}

impl Renderer {
    pub(crate) const fn last_frame(&self) -> Option<&Frame> {
        self.last.as_ref()
    }

    /// Paints the windows, from scratch unless `is_incremental`.
    pub(crate) fn paint(&self, ws: &Workspace, layers: &Layers<'_>, is_incremental: bool) -> Frame {
        let state = &ws
            .session
            .client
            .node()
            .map_or_else(State::new, Node::shown_state);
        let scene = Scene {
            state,
            screen: &ws.geometry.visible,
            local: ws.pending.views.local(),
            focus: ws.focus,
            sweep: layers.sweep,
            status: &layers.status,
            entry: None,
            looks: &self.looks,
            expected: layers.echo,
            seen: &self.seen,
            selections: None,
        };
        let mut status_row = Vec::new();
        if ws.geometry.options.has_status_row {
            let modal = layers.modal.as_ref();
            status_row =
                status_row::segments(ws, &layers.status, modal, layers.menu_key.as_deref());
        }
        let extras = Extras {
            status_row,
            options: ws.geometry.options.clone(),
            file_row: file_row::segments(ws, &layers.status),
            top: ws.geometry.top_view(),
            decorations: Some(&ws.decorations),
            matches: layers.matches,
            copying: ws.copying,
            decors: decors(ws, layers.is_in_tool_mode),
            lefts: ws.lefts.clone(),
            selections: multiple_selections(ws),
            marked_rows: marked_rows(ws),
            peers: presence::cursors(ws),
            modal: layers.modal.as_ref(),
        };
        Frame::paint(
            &scene,
            &extras,
            self.last.as_ref().filter(|_| is_incremental),
        )
    }

    /// Records a frame as shown, and returns its grid.
    pub(crate) fn present(&mut self, ws: &Workspace, frame: Frame) -> Rc<Grid> {
        let grid = frame.grid.clone();
        if let Some(state) = &ws.session.client.node().map(Node::shown_state) {
            self.seen.extend(frame.ends(state));
        }
        self.last = Some(frame);
        if self.looks.is_full() {
            self.looks = Looks::default();
        }
        grid
    }
}

fn marked_rows(ws: &Workspace) -> Option<(ViewId, Vec<u64>)> {
    let (view, node) = ws.marked_rows.view().zip(ws.session.client.node())?;
    Some((view, ws.marked_rows.rows(node, view)))
}

fn decors(ws: &Workspace, shows_labels: bool) -> BTreeMap<ViewId, Decor<'_>> {
    let views = ws.geometry.visible_bodies();
    let views = views.filter(|_| ws.session.client.node().is_some());
    let entry = |view| {
        let mut decor = ws.decor(view);
        decor.shows_labels = shows_labels;
        (view, decor)
    };
    views.map(entry).gather()
}

/// Returns the selections of the visible bodies and the focused view, where there are several.
fn multiple_selections(ws: &Workspace) -> BTreeMap<ViewId, Selections> {
    let views = ws.geometry.visible_bodies().chain(ws.focus);
    let views = views.filter(|_| ws.session.is_attached());
    let all = views.map(|view| (view, ws.selections(view)));
    all.filter(|(_, selections)| selections.len() > 1).gather()
}
