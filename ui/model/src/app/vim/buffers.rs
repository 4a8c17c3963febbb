//! vim's view of the open files: their numbers, and the ones that each pane has shown.

use std::collections::BTreeSet;

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;

use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(super) struct Buffers {
    /// The path of each number, from 1. A file keeps its number when it is closed.
    numbered: Vec<String>,
    /// The files that are listed but not open, such as arguments that have not been visited.
    unopened: BTreeSet<String>,
    /// The files that are open but not listed, because only `:buffer` has gone to them.
    unlisted: BTreeSet<String>,
    /// The pane that last had the focus in a file. Columns count as one pane.
    pub(super) pane: Pane,
    other_panes: Vec<Pane>,
    /// The panes as they were when they left a file, the latest last.
    visits: Vec<Pane>,
    split_count: u64,
}

/// The state of one of vim's windows. Files are indexes of [`Buffers::numbered`].
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Pane {
    id: u64,
    window: Option<WindowId>,
    buffer: Option<BufferId>,
    file: Option<usize>,
    line: u64,
    /// The file that `#` stands for.
    alternate: Option<usize>,
    /// Its index in the argument list.
    pub(super) argument: usize,
}

impl Buffers {
    /// Follows the focus. A file that is renamed keeps its number, and its place in `arguments`.
    pub(super) fn update(&mut self, ws: &Workspace, arguments: &mut [String]) {
        let focused = ws.focused_body().and_then(|view| ws.text(view));
        let Some((id, buffer, shown)) = focused.filter(|it| it.1.kind() == BufferKind::File) else {
            return;
        };
        self.follow_panes(ws);
        let name = buffer.name();
        if self.pane.buffer != Some(id) {
            self.leave(self.pane);
            self.pane.buffer = Some(id);
            self.pane.alternate = self.pane.file;
            self.pane.file = self.number(name);
        } else if self.pane.file.is_none() {
            self.pane.file = self.number(name);
        } else if let Some(own) = self.pane.file.filter(|own| self.numbered[*own] != name)
            && let Some(other) = self.number(name)
        {
            for path in arguments
                .iter_mut()
                .filter(|path| **path == self.numbered[own])
            {
                name.clone_into(path);
            }
            if self.unlisted.remove(&self.numbered[own]) {
                self.unlisted.insert(name.into());
            }
            self.numbered.swap(own, other);
            self.pane.alternate = Some(other);
        }
        self.unopened.remove(name);
        self.pane.line = buffer.text().line_of(shown.dot.q0);
    }

    /// A window that appears beside the last one is a split. Any other new one has replaced it.
    fn follow_panes(&mut self, ws: &Workspace) {
        let is_shown = |pane: &Pane| {
            let shown = &ws.geometry.panes.shown;
            ws.has_panes() && pane.window.is_some_and(|window| shown.in_pane(window))
        };
        let window = ws.focused_window();
        if let Some(other) = self
            .other_panes
            .iter_mut()
            .find(|pane| pane.window == window)
        {
            std::mem::swap(&mut self.pane, other);
        } else if self.pane.window != window && is_shown(&self.pane) {
            self.other_panes.push(self.pane);
            self.split_count += 1;
            self.pane.id = self.split_count;
        }
        self.pane.window = window;
        while let Some(index) = self.other_panes.iter().position(|pane| !is_shown(pane)) {
            let closed = self.other_panes.remove(index);
            self.leave(closed);
        }
    }

    /// Notes the line that a pane returns to in its file.
    fn leave(&mut self, pane: Pane) {
        self.visits
            .retain(|old| (old.id, old.file) != (pane.id, pane.file));
        self.visits.push(pane);
    }

    /// Prepares for a command that goes to a file. `lists` is whether it adds it to the list.
    pub(super) fn before_opening(&mut self, ws: &Workspace, path: &str, lists: bool) {
        self.leave(self.pane);
        if lists {
            self.unlisted.remove(path);
        } else if self.listed(ws).iter().all(|(_, listed)| *listed != path) {
            self.unlisted.insert(path.into());
        }
    }

    /// Forgets the files that a new pane has shown only on the way to its first.
    pub(super) fn forget_visits(&mut self) {
        self.visits.retain(|visit| visit.id != self.pane.id);
    }

    /// Returns the line at which this pane, or else the latest, has left the current file. Without
    /// splits, the file's window knows it better.
    pub(super) fn last_line(&self, is_edit: bool) -> Option<u64> {
        let has_file = |pane: &&Pane| pane.file == self.pane.file;
        let visits = self.visits.iter().filter(has_file);
        match visits.max_by_key(|visit| visit.id == self.pane.id) {
            Some(Pane { window: None, .. }) => is_edit.then_some(0),
            Some(visit) => (self.split_count > 0).then_some(visit.line),
            None => self.other_panes.iter().find(has_file).map(|_| 0),
        }
    }

    /// Returns the file to show when the current one is closed: the last visited, or the next.
    pub(super) fn successor(&mut self, ws: &Workspace) -> Option<String> {
        let listed = Vec::from_iter(self.listed(ws).iter().map(|(number, _)| *number));
        let own = self.pane.file?;
        let visited = self
            .visits
            .iter()
            .rev()
            .filter_map(|visit| visit.window.and(visit.file));
        let mut files = visited
            .chain(own..self.numbered.len())
            .chain((0..own).rev());
        let file = files.find(|file| *file != own && listed.contains(&(*file as u64 + 1)))?;
        Some(self.numbered[file].clone())
    }

    pub(super) fn alternate(&self, ws: &Workspace, view: ViewId) -> Option<&str> {
        let own = view
            .window()
            .and_then(|window| ws.buffer(ViewId::Body(window)));
        let file = match own.map(Buffer::kind) {
            Some(BufferKind::File) => self.pane.alternate,
            _ => self.pane.file,
        };
        Some(&self.numbered[file?])
    }

    /// An empty path leaves the pane without one.
    pub(super) fn set_alternate(&mut self, path: &str) {
        self.pane.alternate = self.number(path);
    }

    /// As in vim, `:read` makes a file the alternate one, which `:edit` shows from its first line.
    pub(super) fn on_read(&mut self, path: &str) {
        self.set_alternate(path);
        self.leave(Pane {
            id: self.pane.id,
            file: self.pane.alternate,
            ..Pane::default()
        });
    }

    /// Lists files before they are opened.
    pub(super) fn add(&mut self, paths: &[String]) {
        for path in paths {
            self.number(path);
            self.unlisted.remove(path);
            self.unopened.insert(path.clone());
        }
    }

    /// Returns the number and path of each file that is open, or an argument.
    pub(super) fn listed(&mut self, ws: &Workspace) -> Vec<(u64, &str)> {
        let is_file = |it: &&Buffer| it.kind() == BufferKind::File && it.name().starts_with('/');
        let windows = ws.state().windows();
        let bodies = windows.filter_map(|(id, _)| ws.buffer(ViewId::Body(id)));
        let open: Vec<&str> = bodies.filter(is_file).map(Buffer::name).collect();
        for path in &open {
            self.number(path);
        }
        self.unopened
            .retain(|path| ws.state().buffer_named(path).is_none());
        self.unlisted.retain(|path| open.contains(&path.as_str()));
        let all = (1..).zip(self.numbered.iter().map(String::as_str));
        all.filter(|(_, path)| open.contains(path) || self.unopened.contains(*path))
            .filter(|(_, path)| !self.unlisted.contains(*path))
            .collect()
    }

    pub(super) fn path(&mut self, ws: &Workspace, number: u64) -> Option<&str> {
        self.listed(ws);
        let index = usize::try_from(number).ok()?.checked_sub(1)?;
        self.numbered.get(index).map(String::as_str)
    }

    /// Gives a file a number if it has none, and returns its index.
    pub(super) fn number(&mut self, path: &str) -> Option<usize> {
        let known = self.numbered.iter().rposition(|known| known == path);
        if known.is_some() || path.is_empty() {
            return known;
        }
        self.numbered.push(path.into());
        Some(self.numbered.len() - 1)
    }
}
