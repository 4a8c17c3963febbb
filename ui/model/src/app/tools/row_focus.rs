//! Keeps the focus in a list whose row was clicked, and only previews the row's file.
//!
//! 1. The row's command may show a file, often with a match selected. A key that went there would
//!    replace that match. Enter or a double click goes to the file.
//! 2. A file that a click has opened closes when a click opens the next one, unless the user has
//!    been in it. Looking through a list therefore leaves one tab.
//! 3. A row that is dropped on a pane is not previewed. Its file gets that pane, and the focus.

use std::collections::BTreeSet;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::entry::BufferKind;

use crate::app::intent::{Intent, built_in};
use crate::app::windows::panes;
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;

#[derive(Debug, Default)]
pub(crate) struct RowFocus {
    stage: Stage,
    /// The window that a click has opened, until the user goes there.
    preview: Option<WindowId>,
    /// The preview before it, until it has been closed.
    replaced: Option<WindowId>,
}

#[derive(Debug, Default)]
enum Stage {
    #[default]
    Free,
    /// The command of a row in a list is running.
    Clicked {
        list: ViewId,
        /// The files that were open at the click.
        open: BTreeSet<WindowId>,
    },
    /// It has shown this view, and the list has taken the focus back.
    Showed(ViewId),
    /// The command of a row is running, for the pane of this window.
    Dropped(WindowId),
}

impl RowFocus {
    pub(crate) fn on_click(&mut self, ws: &Workspace, list: ViewId) {
        if !ws.session.is_acme() {
            let open = ws.geometry.panes.catalog.documents.clone();
            self.stage = Stage::Clicked { list, open };
        }
    }

    pub(crate) fn on_drop(&mut self, pane: WindowId) {
        self.stage = Stage::Dropped(pane);
    }

    /// Goes to what the first click has shown, or lets its command do so.
    pub(crate) fn on_second_click(&mut self, ws: &mut Workspace) {
        if let Stage::Showed(view) = std::mem::take(&mut self.stage)
            && ws.text(view).is_some()
        {
            ws.set_focus(view);
        }
    }

    /// Call this when other input takes effect, which may move the focus itself.
    pub(crate) fn on_input(&mut self) {
        if self.is_clicked() {
            self.stage = Stage::Free;
        }
    }

    pub(crate) const fn is_clicked(&self) -> bool {
        matches!(self.stage, Stage::Clicked { .. } | Stage::Dropped(_))
    }

    /// Makes the preview an ordinary window once the user is in it.
    pub(super) fn settle(&mut self, ws: &Workspace) {
        if !self.is_clicked() && ws.focused_window() == self.preview {
            self.preview = None;
        }
    }

    /// Call this when the row's command has ended. Returns whether it has changed the screen.
    pub(crate) fn restore(&mut self, ws: &mut Workspace) -> bool {
        let (list, open) = match std::mem::take(&mut self.stage) {
            Stage::Clicked { list, open } => (list, open),
            Stage::Dropped(pane) => return finish_drop(ws, pane),
            Stage::Free | Stage::Showed(_) => return false,
        };

        // On a small screen, the file takes the list's place.
        let is_list_visible = ws.geometry.visible_bodies().any(|view| view == list);
        let shown = ws.command_view();
        let kind = ws.kind(shown);
        if !is_list_visible || !matches!(kind, WindowKind::File | WindowKind::Side) {
            return false;
        }

        let opened = shown.window().filter(|window| !open.contains(window));
        if opened.is_some() && kind == WindowKind::File && ws.has_panes() {
            self.replaced = std::mem::replace(&mut self.preview, opened);
        }
        self.stage = Stage::Showed(shown);
        ws.set_focus(list);
        true
    }

    /// Returns the command that closes the earlier preview, unless somebody may still want it.
    pub(crate) fn take_closing(&mut self, ws: &Workspace) -> Option<Intent> {
        let view = ViewId::Body(self.replaced.take()?);
        let buffer = ws.buffer(view)?;

        let is_untouched = buffer.kind() == BufferKind::File && !buffer.is_unsaved();
        let is_visible = ws.geometry.visible_bodies().any(|other| other == view);
        let is_alone = ws.peers.others.is_empty() && ws.session.is_leading();
        (is_untouched && is_alone && !is_visible).then(|| Intent::Run(built_in(view, "Del")))
    }
}

/// Moves a dropped row's file to its pane, if another pane was showing it already.
fn finish_drop(ws: &mut Workspace, pane: WindowId) -> bool {
    let shown = &ws.geometry.panes.shown;
    match ws.focused_window() {
        Some(window) if shown.in_pane(window) => panes::move_to_pane(ws, window, pane),
        _ => return false,
    }
    true
}
