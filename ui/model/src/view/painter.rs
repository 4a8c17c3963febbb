//! Paints the windows and the rows around them, skipping views that have not changed.

use std::rc::Rc;

use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::replica::node::decorations::Store;

use super::expected::Expected;
use super::floating::field::FieldView;
use super::grid::Grid;
use super::metrics::text_of;
use super::scene::{Extras, Scene, is_dirty, selections_of, status_width, view_of};
use super::strips::{self, Strips};
use super::text::{Key, Painted, TextView};
use super::{file_row, floating, indicators, overlays, panels};
use crate::layout::{ColumnArea, Rect, WindowArea};
use crate::theme::{Role, Surface};

/// Starts the title of a pane, and so divides it from the title on its left.
const PANE_EDGE: &str = "▎";

pub(super) struct Painter<'a> {
    pub(super) grid: Grid,
    pub(super) scene: &'a Scene<'a>,
    pub(super) extras: &'a Extras<'a>,
    /// The grid that `grid` is a copy of, and the views that it shows.
    pub(super) last_grid: Option<&'a Grid>,
    pub(super) before: &'a [(Painted, Rc<Strips>)],
    pub(super) has_same_inputs: bool,
    pub(super) painted: Vec<(Painted, Rc<Strips>)>,
}

impl Painter<'_> {
    pub(super) fn paint(&mut self) {
        for column in &self.scene.screen.columns {
            self.column(column);
        }
        let area = self.scene.screen.top;
        self.grid
            .fill(area.first_column(), Role::plain(Surface::Tag));
        if let Some(entry) = self.scene.entry {
            let field = FieldView::fixed(&entry.text, entry.at);
            overlays::prompt(&mut self.grid, &[("", field)], 0, &entry.hint);
            self.grid.cursor_shape = 0;
            return;
        }
        let status = self.scene.status;
        if let Some(row) = &self.extras.file_row {
            file_row::paint(&mut self.grid, area, row, Role::plain(Surface::Tag));
        } else {
            self.text(self.extras.top.unwrap_or(ViewId::Top), area, Surface::Tag);
        }
        if self.extras.options.has_status_row {
            let row = self.grid.message_row(0);
            let plain = Role::plain(Surface::Tag);
            file_row::paint(&mut self.grid, row, &self.extras.status_row, plain);
        } else if !status.text.is_empty() {
            let surface = if status.is_alarm {
                Surface::Alarm
            } else {
                Surface::Status
            };
            let text = format!(" {} ", status.text);
            let width = u16::try_from(status_width(status)).unwrap_or(u16::MAX);
            let left = area.width.saturating_sub(width);
            self.grid
                .words(area.indented(left), &text, Role::plain(surface));
        }
    }

    fn column(&mut self, column: &ColumnArea) {
        let has_trim = self.extras.options.has_trim;
        let handle = if has_trim { "≡" } else { "▓" };
        self.grid.words(
            column.tag.first_column(),
            handle,
            Role::plain(Surface::Handle),
        );
        let tag = self.text(ViewId::Column(column.id), column.tag, Surface::Tag);
        if let Some(tag) = tag.filter(|_| has_trim) {
            indicators::column(&mut self.grid, self.scene.state, column, tag.free);
        }
        for window in column
            .windows
            .iter()
            .filter(|window| window.area.height > 0)
        {
            self.window(window);
        }
    }

    fn window(&mut self, window: &WindowArea) {
        let (scene, view) = (self.scene, ViewId::Body(window.id));
        let buffer = text_of(scene.state, view).map(|(_, buffer)| buffer);
        let has_focus = scene.focus.and_then(ViewId::window) == Some(window.id);
        let role = Role::plain(if has_focus {
            Surface::TagFocused
        } else {
            Surface::Tag
        });
        let is_unsaved = buffer.is_some_and(is_dirty);
        let (handle, handle_role) = match (self.extras.options.has_status_row, is_unsaved) {
            (true, true) => (
                file_row::UNSAVED,
                self.grid.looks.over(role, "ui.path.file"),
            ),
            (true, false) if has_focus => (PANE_EDGE, self.grid.looks.over(role, "ui.path")),
            (true, false) => (PANE_EDGE, role),
            (false, true) => ("■", Role::plain(Surface::HandleModified)),
            (false, false) => ("□", Role::plain(Surface::Handle)),
        };
        self.grid.fill(window.tag.first_column(), role);
        self.grid
            .words(window.tag.first_column(), handle, handle_role);
        if let Some(status) = panels::console_status(scene, self.extras, window.id) {
            let row = window.tag.after_first_column();
            self.grid.fill(row, role);
            let free = floating::write(&mut self.grid, row, &status, role, &[]);
            indicators::window(&mut self.grid, scene, self.extras, window.id, free, role);
        } else if let Some(free) = self.tag(window, role) {
            indicators::window(&mut self.grid, scene, self.extras, window.id, free, role);
        }
        let bar = window.body.first_column();
        let Some((body, buffer)) = self.text(view, window.body, Surface::Body).zip(buffer) else {
            return self.grid.fill(bar, Role::default());
        };
        if self.extras.options.has_controls {
            return;
        }
        let len = buffer.text().len();
        let has_thumb = body.shown.len() < len || !self.extras.options.has_trim;
        indicators::scroll_bar(&mut self.grid, bar, has_thumb.then_some(body.shown), len);
        let has_grown = scene
            .seen
            .get(&view)
            .is_some_and(|seen| *seen != buffer.version());
        let is_output = buffer.kind() == BufferKind::Scratch && scene.state.dock_of(view).is_none();
        if is_output && has_grown && body.shown.q1 < len {
            let last = bar.lowered(bar.height - 1);
            self.grid
                .words(last, "▼", Role::plain(Surface::HandleModified));
        }
    }

    /// Paints a window's tag, after any title. Returns the cells that are left.
    fn tag(&mut self, window: &WindowArea, role: Role) -> Option<Rect> {
        let view = ViewId::Tag(window.id);
        let options = &self.extras.options;
        let Some(title) = options.title(view) else {
            return Some(self.text(view, window.tag, role.surface)?.free);
        };
        let row = window.tag.after_first_column();
        let width = options.gutter(self.scene.state, view, row.width);
        let commands = (width < row.width).then(|| self.text(view, window.tag, role.surface));
        let tabs = file_row::fit_tabs(&title.tabs, width);
        let rest = file_row::paint(&mut self.grid, Rect { width, ..row }, &tabs, role);
        Some(commands.flatten().map_or(rest, |painted| painted.free))
    }

    /// Paints a view. `area` includes its box or scroll bar.
    fn text(&mut self, id: ViewId, area: Rect, surface: Surface) -> Option<Painted> {
        let (scene, extras, area) = (self.scene, self.extras, area.after_first_column());
        let state = scene.state;
        let found = text_of(state, id);
        let Some((buffer_id, buffer)) = found.filter(|_| area.height > 0) else {
            self.grid.fill(area, Role::plain(surface));
            return None;
        };
        let expected = scene.expected.and_then(|typed| typed.of(buffer_id));
        let width = extras.options.gutter(state, id, area.width);
        let selections = selections_of(scene, extras, id);
        let decor = extras.decors.get(&id).copied().unwrap_or_default();
        let decorations = extras.decorations.filter(|_| matches!(id, ViewId::Body(_)));
        let key = Key {
            id,
            buffer: buffer_id,
            version: buffer.version(),
            seq: state.applied(state.shard_of(buffer_id)),
            gutter: Rect { width, ..area },
            area: area.indented(width),
            surface,
            view: view_of(scene, buffer, id),
            left: extras.lefts.get(&id).copied().unwrap_or(0),
            skip: decor.skip,
            decorations: decorations.map(Store::revision),
            folds: decor.revision,
            preferences: extras.options.preferences_in(state, id),
            tab: extras.options.shape(state, buffer_id, buffer, area).tab,
            has_focus: scene.focus == Some(id),
            is_copying: self.extras.copying == Some(id),
            caret: extras.modal_in(id).map(|modal| modal.caret),
            sweep: scene.sweep.filter(|sweep| sweep.view == id),
            has_several: selections.is_some()
                || !extras.marked_rows_in(id).is_empty()
                || extras.peers.iter().any(|it| it.buffer == buffer_id),
            expected: expected.map(Expected::extent),
        };
        let (mut painted, mut strips) = match self.reusable(&key) {
            Some((painted, strips)) => (Painted { key, ..*painted }, strips.clone()),
            None => {
                let flow = extras.options.flow(state, id, key.area)?;
                let (painted, strips) = self.repaint(&TextView {
                    scene,
                    extras,
                    buffer,
                    flow: flow.scrolled_to(key.left).decorated(decor),
                    selections: selections.as_deref().unwrap_or_default(),
                    key,
                });
                (painted, Rc::new(strips))
            }
        };
        if let Some((typed, y)) = expected.zip(painted.program_y) {
            painted.cursor = typed
                .show(&mut self.grid, (key.area, surface), y)
                .or(painted.cursor);
            Rc::make_mut(&mut strips).forget(typed.rows(y));
        }
        if painted.cursor.is_some() {
            (self.grid.cursor, self.grid.cursor_shape) = (painted.cursor, painted.cursor_shape);
        }
        self.painted.push((painted, strips));
        Some(painted)
    }

    /// Paints a view that may have changed. Tags and comparisons are painted whole.
    fn repaint(&mut self, view: &TextView<'_>) -> (Painted, Strips) {
        let key = &view.key;
        if !matches!(key.id, ViewId::Body(_)) || view.flow.decor.compared.is_some() {
            return (view.paint(&mut self.grid), Strips::default());
        }
        let before = self.before.iter().find(|it| it.0.key.id == key.id);
        let last = self.last_grid.zip(before.map(|it| &*it.1));
        let (mut painted, mut strips) = strips::paint(view, &mut self.grid, last);
        if self.scene.state.dock(key.buffer).is_some() {
            strips.forget(panels::paint(
                &mut self.grid,
                self.scene,
                key,
                view.buffer.text(),
                self.extras.marked_rows_in(key.id),
            ));
            painted.cursor = None;
        }
        (painted, strips)
    }

    /// Returns a view of the last frame if it lacks at most some predicted echo.
    fn reusable(&self, key: &Key) -> Option<&(Painted, Rc<Strips>)> {
        let found @ (before, _) = self.before.iter().find(|it| it.0.key.id == key.id)?;
        let is_same = Key {
            expected: key.expected,
            ..before.key
        } == *key;
        let continues = match key.expected {
            Some(extent) => extent.goes_on(before.key.expected),
            None => before.key.expected.is_none(),
        };
        (self.has_same_inputs && is_same && continues && !key.has_several).then_some(found)
    }
}
