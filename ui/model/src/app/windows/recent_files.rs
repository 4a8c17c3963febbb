//! The files that the user has worked on in this session, including those that are closed.

use apex_core::ids::{ViewId, WindowId};
use apex_core::model::entry::BufferKind;
use apex_core::model::records::RECENT_FILES;
use apex_core::protocol::v2::extension::overlay::{Item, Location};
use apex_core::replica::private::is_private_name;
use apex_core::sort::Sort;

use crate::app::part::Part;
use crate::app::workspace::Workspace;

const COUNT_MAX: usize = 50;

#[derive(Debug, Default)]
pub(crate) struct RecentFiles {
    /// The latest first. `None` until the session's list has been read.
    paths: Option<Vec<String>>,
    window: Option<WindowId>,
}

impl RecentFiles {
    /// Returns the rows of the picker, with the current file last.
    pub(crate) fn items(&self, ws: &Workspace) -> Vec<Item> {
        let current = ws.last_window.and_then(|window| public_path(ws, window));
        let mut paths: Vec<_> = self.paths.iter().flatten().collect();
        paths.order_by_key(|path| Some(*path) == current.as_ref());
        let item = |path: &String| Item {
            label: ws.relative(path),
            detail: String::new(),
            location: Some(Location {
                path: path.clone(),
                line: 0,
                column: 0,
            }),
        };
        paths.into_iter().map(item).collect()
    }
}

impl Part for RecentFiles {
    /// Notes the focused file. The list is stored only when a file joins it, to keep the log short.
    fn settle(&mut self, ws: &mut Workspace) {
        let paths = self.paths.get_or_insert_with(|| stored(ws).collect());
        if std::mem::replace(&mut self.window, ws.last_window) == ws.last_window {
            return;
        }
        let Some(path) = ws.last_window.and_then(|window| public_path(ws, window)) else {
            return;
        };
        let is_new = !paths.contains(&path);
        paths.retain(|other| *other != path);
        paths.insert(0, path);
        paths.truncate(COUNT_MAX);
        if is_new {
            ws.store_in_top_row(&RECENT_FILES, Some(&paths.join("\n")));
        }
    }
}

/// Returns the recent files in a directory, relative to it: the open ones in the order of their
/// use, then the closed ones, then the current one.
pub(crate) fn below(ws: &Workspace, directory: &str) -> Vec<String> {
    let current = ws.last_window.and_then(|window| public_path(ws, window));
    let windows = ws.recent.all().iter().take(COUNT_MAX);
    let open = windows.filter_map(|window| public_path(ws, *window));
    let mut paths: Vec<_> = open.chain(stored(ws)).collect();
    paths.order_by_key(|path| Some(path) == current.as_ref());
    let prefix = format!("{}/", directory.trim_end_matches('/'));
    let relative = paths.iter().filter_map(|path| path.strip_prefix(&prefix));
    relative.map(String::from).collect()
}

fn stored(ws: &Workspace) -> impl Iterator<Item = String> {
    let stored = ws.text(ViewId::Top).and_then(|top| RECENT_FILES.get(top.1));
    let lines = stored.unwrap_or_default().lines();
    lines.take(COUNT_MAX).map(String::from)
}

fn public_path(ws: &Workspace, window: WindowId) -> Option<String> {
    let buffer = ws.buffer(ViewId::Body(window))?;
    let name = buffer.name();
    let is_file = buffer.kind() == BufferKind::File && name.starts_with('/');
    let is_private = buffer.is_private() || is_private_name(ws.state(), name);
    (is_file && !is_private && !name.contains(['\n', '\r'])).then(|| name.into())
}
