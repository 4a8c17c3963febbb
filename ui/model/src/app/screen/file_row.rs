//! The top row of `layout = "panes"`: the project and the open files.

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::buffer::is_errors_name;
use unicode_width::UnicodeWidthStr as _;

use crate::app::terminal::attention;
use crate::app::tools;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::{Tab, last_component};
use crate::app::workspace::geometry::names;
use crate::app::workspace::geometry::names::session_title;
use crate::app::workspace::kind::WindowKind;
use crate::view::file_row::{Part, Segment, UNSAVED, fit, shortened};
use crate::view::{self, Status};

const LABEL_WIDTH_MAX: usize = 28;
const PROJECT_WIDTH_MAX: usize = 20;
const SERVER_WIDTH_MAX: usize = 24;
/// The room for tabs in a page, where they scroll.
const SCROLLED_WIDTH: usize = 400;

/// Returns the row, unless a tag takes its place. Only the files that fit are looked at.
pub(crate) fn segments(ws: &Workspace, status: &Status) -> Option<Vec<Segment>> {
    if ws.geometry.top_view().is_some() || !ws.session.is_attached() {
        return None;
    }
    let project = Segment::new(Part::Project, format!(" {} ", project(ws)));
    let compared = comparisons(ws);
    let widths = compared.iter().chain([&project]).map(|it| it.text.width());
    let mut room = usize::from(ws.geometry.size.width).saturating_sub(widths.sum());
    let mut start = vec![project];
    if ws.geometry.options.has_controls {
        room = room.max(SCROLLED_WIDTH);
    }
    if !ws.geometry.options.has_status_row {
        room = room.saturating_sub(view::status_width(status));
        for (tool, text) in tools::segments::shown(ws) {
            if let Some(rest) = room.checked_sub(text.width()) {
                room = rest;
                start.push(Segment::new(Part::Tool(tool), text));
            }
        }
    }
    let catalog = &ws.geometry.panes.catalog;
    let split = catalog
        .tabs
        .partition_point(|it| !catalog.outputs.contains(&it.window));
    let outputs: Vec<_> = (split..catalog.tabs.len())
        .filter(|index| is_listed(ws, catalog.tabs[*index].window))
        .collect();
    let tab =
        |index: usize| &catalog.tabs[index.checked_sub(split).map_or(index, |it| outputs[it])];
    let buffer = |window| listed_buffer(ws, window);
    let current = ws.focused_window().and_then(buffer);
    let active = ws.geometry.panes.active().and_then(buffer);
    let position = |buffer: Option<BufferId>| match catalog.position(buffer?)? {
        index if index < split => Some(index),
        index => Some(split + outputs.binary_search(&index).ok()?),
    };
    let anchor = position(current).or_else(|| position(active)).unwrap_or(0);
    let visible: Vec<_> = ws.geometry.visible_windows().map(buffer).collect();
    let segment = |index: usize| {
        let window = tab(index).window;
        let own = buffer(window);
        let part = Part::Window {
            window,
            is_focused: own == current,
            is_visible: visible.contains(&own),
        };
        let text = format!(" {}{} ", label(ws, tab(index)), mark(ws, window));
        Segment::new(part, text)
    };
    let mut row = fit(split + outputs.len(), anchor, room, &segment);
    for (window, mark) in attention::marks(ws) {
        if let Some(index) = position(buffer(window)) {
            mark_hidden(&mut row, tab(index).window, index < anchor, mark);
        }
    }
    Some([start, row, compared].concat())
}

/// Returns the buffer whose tab stands for a window. A comparison has a tab of its own.
fn listed_buffer(ws: &Workspace, window: WindowId) -> Option<BufferId> {
    ws.state()
        .buffer_of(ViewId::Body(window))
        .filter(|_| !ws.state().is_side(window))
}

fn comparisons(ws: &Workspace) -> Vec<Segment> {
    let segments = ws.comparisons.all().iter().map(|open| {
        let window = open.window();
        let part = Part::Window {
            window,
            is_focused: ws.focused_window() == Some(window),
            is_visible: ws.geometry.visible.window(window).is_some(),
        };
        let name = last_component(&open.record.description.name);
        let title = names::of_name(name).filter(|_title| ws.geometry.options.has_status_row);
        let name = shortened(title.as_deref().unwrap_or(name), LABEL_WIDTH_MAX);
        Segment::new(part, format!(" {name} "))
    });
    segments.collect()
}

/// Returns whether the row names an output window. Where the panel has tabs, only one that needs
/// the user's attention.
fn is_listed(ws: &Workspace, window: WindowId) -> bool {
    if ws.geometry.options.has_status_row {
        return !mark(ws, window).is_empty();
    }
    ws.geometry.panes.shown.panel == Some(window)
        || !mark(ws, window).is_empty()
        || ws.kind(ViewId::Body(window)) == WindowKind::Terminal
        || ws
            .buffer(ViewId::Body(window))
            .is_some_and(|it| is_errors_name(it.name()))
}

/// Puts the mark of a window that does not fit beside the number on its side.
fn mark_hidden(row: &mut [Segment], marked: WindowId, is_before: bool, mark: &str) {
    let is_it = |it: &Segment| matches!(it.part, Part::Window { window, .. } if window == marked);
    if row.iter().any(is_it) {
        return;
    }
    let end = if is_before {
        row.first_mut()
    } else {
        row.last_mut()
    };
    if let Some(more) = end {
        more.text = more.text.replace(' ', mark);
    }
}

/// Returns the name of the project, and of its machine.
fn project(ws: &Workspace) -> String {
    let name = session_title(&ws.state().meta().label, ws.project());
    let name = shortened(&name, PROJECT_WIDTH_MAX);
    match server(ws) {
        Some(server) => format!("{name} {server}"),
        None => name,
    }
}

/// Names the machine of a session that is reached over ssh.
pub(crate) fn server(ws: &Workspace) -> Option<String> {
    let name = shortened(ws.server.as_ref()?, SERVER_WIDTH_MAX);
    Some(format!("on {name}"))
}

/// Returns a terminal's title, or a buffer's name with its directory if another has the same.
fn label(ws: &Workspace, tab: &Tab) -> String {
    if let Some(title) = attention::title(ws, tab.window) {
        return title;
    }
    if let Some(title) = names::title(ws.state(), tab.window)
        && ws.geometry.options.has_status_row
    {
        return shortened(&title, LABEL_WIDTH_MAX);
    }
    let buffer = ws.state().buffer_of(ViewId::Body(tab.window));
    let path = ws.relative(buffer.map_or("", |id| ws.state().shown_name(id)));
    let name = last_component(&path);
    let directory = last_component(&path[..path.len() - name.len()]);
    match name {
        "" => "(unnamed)".into(),
        _ if ws.geometry.panes.catalog.is_ambiguous(tab) => {
            shortened(&format!("{directory}{name}"), LABEL_WIDTH_MAX)
        }
        _ => shortened(name, LABEL_WIDTH_MAX),
    }
}

fn mark(ws: &Workspace, window: WindowId) -> &'static str {
    match ws.text(ViewId::Body(window)) {
        Some((_, buffer, _)) if buffer.is_unsaved() => UNSAVED,
        _ => attention::mark(ws, window).unwrap_or_default(),
    }
}

/// Focuses a tab's window, or a visible one on the same buffer.
pub(crate) fn show(ws: &mut Workspace, window: WindowId) {
    let buffer = listed_buffer(ws, window);
    let is_same = |id: &WindowId| buffer.is_some() && listed_buffer(ws, *id) == buffer;
    let shown = ws.geometry.visible_windows().find(is_same);
    let field = ws.state().console_windows(window).map(|[_, field]| field);
    let view = ViewId::Body(field.or(shown).unwrap_or(window));
    if ws.text(view).is_some() {
        ws.set_focus(view);
    }
}
