//! Says where an upload goes and what a download takes. The page moves the bytes.

use std::iter::successors;

use apex_commands::exec::path::directory_of;
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::panel;
use apex_replica::model::records::OPENED_PATH;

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

/// Downloads the focused file, or that of the current row, as it is on the disk.
pub(crate) fn download(ws: &mut Workspace) -> Result {
    require_access(ws)?;
    let view = ws.focused_body().unwrap_or(ViewId::Top);
    let Some(place) = file_of(ws, view) else {
        return fail("nothing to download: this window has no file; choose `Put NAME` first");
    };
    if has_unsaved_changes(ws, &place) {
        return fail("not downloaded: the file has unsaved changes; save it first");
    }
    ws.effects
        .push(Effect::Browser(BrowserEffect::Download(place)));
    Ok(())
}

fn has_unsaved_changes(ws: &Workspace, place: &FilePlace) -> bool {
    let ids = ws.state().buffers().map(|(id, _)| id);
    let mut shown = ids.filter_map(|id| ws.node().shown(id));
    shown.any(|buffer| buffer.is_unsaved() && may_hold(buffer, place))
}

/// Returns whether a buffer has the file at a place, under either of its names.
fn may_hold(buffer: &Buffer, place: &FilePlace) -> bool {
    let mut names = [buffer.name()].into_iter().chain(OPENED_PATH.get(buffer));
    names.any(|name| may_lead_to(place, name))
}

/// Returns whether a place can be a path, given that a row may have marks after its file's name.
fn may_lead_to(place: &FilePlace, path: &str) -> bool {
    let Some(below) = path.strip_prefix(place.path.trim_end_matches('/')) else {
        return false;
    };
    let names_row = |(name, row): (&str, &String)| {
        row.strip_prefix(name).is_some_and(|marks| {
            marks.is_empty()
                || marks.starts_with([' ', '@'])
                    && marks.chars().count() <= FilePlace::MARK_COUNT_MAX
        })
    };

    let mut names = below.split('/');
    names.next() == Some("")
        && names.clone().count() == place.rows.len()
        && names.zip(&place.rows).all(names_row)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_lead_to_a_file_whatever_their_marks() {
        for (root, rows, expected) in [
            ("/p/src/a.c", &[][..], true),
            ("/p/", &["src", "a.c"], true),
            ("/p", &["src@ M", "a.c M"], true),
            ("/p", &["src"], false),
            ("/p", &["src", "a.cc"], false),
            ("/p", &["src", "a.c copy"], false),
            ("/p/s", &["a.c"], false),
        ] {
            let place = FilePlace {
                path: root.into(),
                rows: rows.iter().copied().map(String::from).collect(),
            };
            assert_eq!(may_lead_to(&place, "/p/src/a.c"), expected, "{place:?}");
        }
    }
}
