//! The files that the user has worked on in this session, including those that are closed.

use std::collections::BTreeMap;

use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::place::Place;
use apex_replica::model::records::RECENT_PATHS;
use apex_replica::model::state::Bookmark;
use apex_replica::protocol::overlay::{Item, Location};
use apex_replica::replica::private::is_private_name;
use apex_replica::sort::Sort;

use super::places;
use crate::app::part::Part;
use crate::app::workspace::Workspace;

const COUNT_MAX: usize = 50;

#[derive(Debug, Default)]
pub(crate) struct RecentFiles {
    /// The latest first. This order is the UI's own.
    paths: Vec<String>,
    /// The session's list, as it was last read.
    seen: Vec<String>,
    /// Its stored text, which is cheaper to compare after every key.
    seen_text: String,
    window: Option<WindowId>,
    /// The open windows that the user has been in.
    visited: BTreeMap<WindowId, Visited>,
    /// Spares every key a look at all of those.
    bookmark: Bookmark,
}

#[derive(Debug)]
struct Visited {
    path: String,
    /// `None` until the file has loaded.
    place: Option<Place>,
}

impl RecentFiles {
    /// Returns the rows of the picker, with the current file last.
    pub(crate) fn items(&self, ws: &Workspace) -> Vec<Item> {
        let current = ws.last_window.and_then(|window| public_path(ws, window));
        let mut paths: Vec<_> = self.paths.iter().collect();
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

    /// Takes over the changes to the session's list, as when the daemon has moved a closed file.
    fn follow_session(&mut self, ws: &Workspace) {
        let top = ws.buffer(ViewId::Top);
        let text = top.and_then(|top| RECENT_PATHS.as_text().get(top));
        let text = text.unwrap_or_default();
        if text == self.seen_text {
            return;
        }

        let stored = stored(ws);
        self.paths
            .retain(|path| stored.contains(path) || !self.seen.contains(path));
        for (index, path) in stored.iter().take(COUNT_MAX).enumerate() {
            if !self.paths.contains(path) {
                self.paths.insert(index.min(self.paths.len()), path.clone());
            }
        }
        self.seen = stored;
        self.seen_text = text.into();
    }

    /// Gives the files that were renamed their new names, and stores the places of closed ones.
    fn follow_windows(&mut self, ws: &mut Workspace) {
        let is_leaving = ws.exit.is_some() && ws.session.is_live();
        let known = self.visited.keys().copied();
        let windows = if is_leaving {
            known.collect()
        } else {
            ws.state().changed_windows(&mut self.bookmark, known)
        };

        for window in windows {
            if let Some(visited) = self.visited.get_mut(&window)
                && !visited.follow(ws, window, &mut self.paths, is_leaving)
            {
                self.visited.remove(&window);
            }
        }
    }

    /// Notes the focused file. The list is stored only when a file joins it, to keep the log short.
    fn note_file(&mut self, ws: &mut Workspace, window: WindowId) {
        let Some(path) = public_path(ws, window) else {
            return;
        };
        let paths = &mut self.paths;
        let is_new = !paths.contains(&path);
        paths.retain(|other| *other != path);
        paths.insert(0, path.clone());
        paths.truncate(COUNT_MAX);
        if is_new {
            store(ws, paths);
        }

        let visited = Visited { path, place: None };
        self.visited.entry(window).or_insert(visited);
    }

    fn note_place(&mut self, ws: &mut Workspace, window: WindowId) -> Option<()> {
        let visited = self.visited.get_mut(&window)?;
        if visited.place.is_none() && !ws.session.is_acme() {
            places::read(ws, window)?;
            places::restore_folds(ws, window, &visited.path);
        }
        visited.place = Some(places::read(ws, window)?);
        Some(())
    }
}

impl Visited {
    /// Returns whether the window is still open on a file that may be listed.
    fn follow(
        &mut self,
        ws: &mut Workspace,
        window: WindowId,
        paths: &mut Vec<String>,
        is_leaving: bool,
    ) -> bool {
        let name = ws.buffer(ViewId::Body(window)).map(Buffer::name);
        let is_open = name.is_some();
        if name.is_some_and(|name| name != self.path) {
            let Some(path) = public_path(ws, window) else {
                return false;
            };
            let old = std::mem::replace(&mut self.path, path);
            rename(ws, paths, &old, &self.path);
        }

        if (!is_open || is_leaving)
            && let Some(place) = &self.place
        {
            places::store(ws, &self.path, place, paths);
        }
        is_open
    }
}

impl Part for RecentFiles {
    fn settle(&mut self, ws: &mut Workspace) {
        self.follow_session(ws);
        self.follow_windows(ws);

        let has_moved = std::mem::replace(&mut self.window, ws.last_window) != ws.last_window;
        let Some(window) = ws.last_window else {
            return;
        };
        // A new file joins the list when it gets a name.
        if has_moved || !self.visited.contains_key(&window) {
            self.note_file(ws, window);
        }
        self.note_place(ws, window);
    }
}

fn rename(ws: &mut Workspace, paths: &mut Vec<String>, old: &str, new: &str) {
    if let Some(index) = paths.iter().position(|path| path == old) {
        paths[index] = new.into();

        let mut is_first = true;
        paths.retain(|path| path != new || std::mem::take(&mut is_first));
        store(ws, paths);
    }
}

fn store(ws: &mut Workspace, paths: &[String]) {
    let paths = paths.iter().map(String::as_str).collect();
    ws.store_in_top_row(&RECENT_PATHS, Some(paths));
}

/// Returns the recent files in a directory, relative to it: the open ones in the order of their
/// use, then the closed ones, then the current one.
pub(crate) fn below(ws: &Workspace, directory: &str) -> Vec<String> {
    let current = ws.last_window.and_then(|window| public_path(ws, window));
    let windows = ws.recent.all().iter().take(COUNT_MAX);
    let open = windows.filter_map(|window| public_path(ws, *window));
    let closed = stored(ws).into_iter().take(COUNT_MAX);
    let mut paths: Vec<_> = open.chain(closed).collect();
    paths.order_by_key(|path| Some(path) == current.as_ref());
    let prefix = format!("{}/", directory.trim_end_matches('/'));
    let relative = paths.iter().filter_map(|path| path.strip_prefix(&prefix));
    relative.map(String::from).collect()
}

fn stored(ws: &Workspace) -> Vec<String> {
    let paths = ws.buffer(ViewId::Top).and_then(|top| RECENT_PATHS.get(top));
    paths.into_iter().flatten().map(String::from).collect()
}

fn public_path(ws: &Workspace, window: WindowId) -> Option<String> {
    let buffer = ws.buffer(ViewId::Body(window))?;
    let name = buffer.name();
    let is_file = buffer.kind() == BufferKind::File && name.starts_with('/');
    let is_private = buffer.is_private() || is_private_name(ws.state(), name);
    (is_file && !is_private && !name.contains(['\n', '\r'])).then(|| name.into())
}
