//! Says where an upload goes and what a download takes. The page moves the bytes.

use std::iter::successors;

use apex_commands::exec::path::directory_of;
use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel;

use crate::app::events::Effect;
use crate::app::failure::{Result, fail};
use crate::app::tools::rows;
use crate::app::workspace::Workspace;
use crate::browser::{BrowserEffect, FilePlace};
use crate::input::control::{Control, Place};

/// Asks for files to put beside the focused one.
pub(crate) fn upload(ws: &mut Workspace) -> Result {
    require_access(ws)?;
    let view = ws.focused_body().unwrap_or(ViewId::Top);
    let place = current_row(ws, view).unwrap_or_else(|| at_path(ws.directory(view)));
    ws.effects
        .push(Effect::Browser(BrowserEffect::Upload(place, None)));
    Ok(())
}

/// Sends dropped files to the directory of a row or a tab, or else of the window at a cell.
pub(crate) fn drop_at(
    ws: &mut Workspace,
    (x, y): (u16, u16),
    control: Option<&Control>,
    serial: u32,
) -> Result {
    require_access(ws)?;
    let at_cell = ws
        .geometry
        .visible
        .windows()
        .find(|it| it.area.contains(x, y));
    let window = match control {
        Some(Control::Tab(window)) => Some(*window),
        Some(Control::Place(place) | Control::Run(Some(place), _)) => Some(place.window()),
        _ => at_cell.map(|it| it.id),
    };
    let view = window.map_or(ws.command_view(), ViewId::Body);
    let pointed = match control {
        Some(
            Control::Place(Place::Row(_, version, start))
            | Control::Run(Some(Place::Row(_, version, start)), _),
        ) => in_row(ws, view, rows::find(ws, view, *version, *start)?),
        _ => None,
    };
    let place = pointed.unwrap_or_else(|| at_path(ws.directory(view)));
    ws.effects
        .push(Effect::Browser(BrowserEffect::Upload(place, Some(serial))));
    Ok(())
}

/// Downloads the focused file as it is on the disk.
pub(crate) fn download(ws: &mut Workspace) -> Result {
    require_access(ws)?;
    let view = ws.focused_body().unwrap_or(ViewId::Top);
    let Some(place) = file_of(ws, view) else {
        return fail("nothing to download: this window has no file; save it with Put NAME");
    };
    if ws.text(view).is_some_and(|(_, it, _)| it.is_unsaved()) {
        return fail("not downloaded: the file has unsaved changes; save it first");
    }
    ws.effects
        .push(Effect::Browser(BrowserEffect::Download(place)));
    Ok(())
}

pub(super) fn file_of(ws: &Workspace, view: ViewId) -> Option<FilePlace> {
    let buffer = ws.buffer(view)?;
    if buffer.kind() == BufferKind::File && buffer.name().starts_with('/') {
        return Some(at_path(buffer.name().into()));
    }
    current_row(ws, view)
}

fn require_access(ws: &Workspace) -> Result {
    ws.require_browser()?;
    if !ws.session.is_attached() {
        return fail("the session is still loading; try again");
    }
    if ws.session.is_viewer() {
        return fail("a viewer cannot upload or download");
    }
    ws.require_connection()
}

const fn at_path(path: String) -> FilePlace {
    FilePlace {
        path,
        rows: Vec::new(),
    }
}

fn current_row(ws: &Workspace, view: ViewId) -> Option<FilePlace> {
    let row = panel::row_at(ws.buffer(view)?.text(), ws.dot(view).q0)?;
    in_row(ws, view, row)
}

/// Returns the file in a panel's row. A panel lists files if its root is named like its directory.
pub(super) fn in_row(ws: &Workspace, view: ViewId, row: u64) -> Option<FilePlace> {
    ws.state().dock_of(view)?;
    let buffer = ws.buffer(view)?;
    let text = buffer.text();
    let label = |row| text.slice(rows::own_text(text, row));
    let first = (row < panel::row_count(text)).then_some(row);
    let mut rows: Vec<_> = successors(first, |it| panel::parent(text, *it))
        .map(label)
        .collect();
    let root = rows.pop()?;
    rows.reverse();
    let path = directory_of(buffer.name()).to_owned();
    let lists_files = path.trim_end_matches('/').rsplit('/').next() == Some(root.as_str());
    lists_files.then_some(FilePlace { path, rows })
}
