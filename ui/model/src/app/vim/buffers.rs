//! vim's view of the open files: their numbers, and the alternate file that `#` stands for.

use std::collections::BTreeSet;

use apex_core::ids::{BufferId, ViewId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::BufferKind;
use apex_core::small_map::SmallMap;

use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(super) struct Buffers {
    /// The path of each number, from 1. A file keeps its number when it is closed.
    numbered: Vec<String>,
    /// The files that are listed but not open, such as arguments that have not been visited.
    unopened: BTreeSet<String>,
    /// vim has one for each pane. Here it goes with the file in that pane.
    alternates: SmallMap<BufferId, String>,
    /// The file that had the focus last.
    current: Option<(BufferId, String)>,
    /// The buffers that were on the screen with it.
    visible: Vec<BufferId>,
    /// Whether a command is opening a file, which may be in another pane already.
    pub(super) is_opening: bool,
}

impl Buffers {
    /// Follows the focus. A file that is renamed keeps its number, and its place in `arguments`.
    pub(super) fn update(&mut self, ws: &Workspace, arguments: &mut [String]) {
        let focused = ws.focused_body().and_then(|view| ws.text(view));
        let Some((id, buffer, _)) = focused.filter(|it| it.1.kind() == BufferKind::File) else {
            return;
        };
        let has_changed_pane = self.visible.contains(&id) && !self.is_opening;
        let bodies = ws.geometry.visible_bodies();
        self.visible.clear();
        self.visible
            .extend(bodies.filter_map(|view| ws.state().buffer_of(view)));
        let name = buffer.name();
        if (self.current.as_ref()).is_some_and(|(known, path)| *known == id && path == name) {
            return;
        }
        if let Some((left, path)) = self.current.replace((id, name.into()))
            && (left == id || !has_changed_pane)
        {
            if left == id {
                let paths = self.numbered.iter_mut().chain(arguments);
                paths
                    .filter(|it| **it == path)
                    .for_each(|it| *it = name.into());
                // After `:saveas`, the old file is still there.
                self.unopened.extend(self.is_opening.then(|| path.clone()));
            } else if self.visible.contains(&left) {
                self.set_alternate(left, name);
            }
            self.set_alternate(id, &path);
        }
        self.alternates
            .retain(|id, _| ws.state().buffer(*id).is_some());
        self.unopened.remove(name);
        self.number(name);
        self.is_opening = false;
    }

    pub(super) fn forget_alternates(&mut self) {
        self.alternates.retain(|_, _| false);
    }

    pub(super) fn alternate(&self, ws: &Workspace, view: ViewId) -> Option<&str> {
        let body = view.window().map(ViewId::Body);
        let own = body.and_then(|body| ws.text(body));
        match own.filter(|it| it.1.kind() == BufferKind::File) {
            Some((id, ..)) => self.alternates.get(&id),
            None => self.current.as_ref().map(|(_, path)| path),
        }
        .map(String::as_str)
        .filter(|path| !path.is_empty())
    }

    pub(super) fn set_alternate(&mut self, of: BufferId, path: &str) {
        if !path.is_empty() {
            self.number(path);
            self.alternates.insert(of, path.into());
        }
    }

    /// Lists files before they are opened.
    pub(super) fn add(&mut self, paths: &[String]) {
        for path in paths {
            self.number(path);
            self.unopened.insert(path.clone());
        }
    }

    /// Returns the number and path of each file of this project that is open, or an argument.
    pub(super) fn listed(&mut self, ws: &Workspace) -> Vec<(u64, &str)> {
        let is_file = |it: &&Buffer| it.kind() == BufferKind::File && it.name().starts_with('/');
        let windows = ws.state().windows().filter(|(id, _)| !ws.is_elsewhere(*id));
        let bodies = windows.filter_map(|(id, _)| ws.buffer(ViewId::Body(id)));
        let open: Vec<&str> = bodies.filter(is_file).map(Buffer::name).collect();
        for path in &open {
            self.number(path);
        }
        self.unopened
            .retain(|path| ws.state().buffer_named(path).is_none());
        let all = (1..).zip(self.numbered.iter().map(String::as_str));
        all.filter(|(_, path)| open.contains(path) || self.unopened.contains(*path))
            .collect()
    }

    pub(super) fn path(&mut self, ws: &Workspace, number: u64) -> Option<&str> {
        self.listed(ws);
        let index = usize::try_from(number).ok()?.checked_sub(1)?;
        self.numbered.get(index).map(String::as_str)
    }

    fn number(&mut self, path: &str) {
        if !path.is_empty() && !self.numbered.iter().any(|known| known == path) {
            self.numbered.push(path.into());
        }
    }
}
