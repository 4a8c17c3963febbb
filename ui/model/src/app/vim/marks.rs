//! The marks. A capital letter names one in all files, and any other character one in each buffer.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{BufferId, ViewId};

use super::spot::Spot;
use crate::app::failure::{Result, miss};
use crate::app::windows::placeholders;
use crate::app::workspace::Workspace;

/// The place before the last jump.
pub(super) const PREVIOUS: char = '\'';
pub(super) const LAST_CHANGE: char = '.';
pub(super) const LAST_INSERT: char = '^';
/// The first and last characters of the last change or yank.
pub(super) const CHANGED: [char; 2] = ['[', ']'];
/// The first and last characters of the last selection.
pub(super) const SELECTED: [char; 2] = ['<', '>'];

#[derive(Debug, Default)]
pub(super) struct Marks {
    open: BTreeMap<(Option<BufferId>, char), Mark>,
    /// The letters in files that are closed, or that have not had the focus yet.
    pub(super) dormant: Vec<FileMark>,
}

#[derive(Debug)]
struct Mark {
    at: Spot,
    /// Set for a letter, which outlasts its buffer.
    file: Option<FileMark>,
}

#[derive(Clone, Debug)]
pub(super) struct FileMark {
    pub(super) name: char,
    pub(super) path: String,
    pub(super) position: u64,
    pub(super) is_private: bool,
}

impl Marks {
    pub(super) fn set(&mut self, ws: &Workspace, view: ViewId, name: char, q: u64) {
        let buffer = ws.buffer(view).filter(|_| name.is_ascii_alphabetic());
        let file = buffer.map(|it| FileMark {
            name,
            path: it.name().into(),
            position: q,
            is_private: it.is_private(),
        });
        if name.is_ascii_uppercase() {
            self.remove(ws, view, name);
        }
        let mark = Spot::new(ws, view, q).map(|at| Mark { at, file });
        self.open.extend(mark.map(|it| (key(ws, view, name), it)));
    }

    pub(super) fn remove(&mut self, ws: &Workspace, view: ViewId, name: char) {
        self.open.remove(&key(ws, view, name));
        self.dormant
            .retain(|it| it.name != name || !name.is_ascii_uppercase());
    }

    /// Returns a mark's position in a view's buffer.
    pub(super) fn get(&self, ws: &Workspace, view: ViewId, name: char) -> Result<u64> {
        match self.open.get(&key(ws, view, name)) {
            _ if self.elsewhere(ws, view, name).is_some() => {
                miss(format!("the mark {name} is in another file"))
            }
            Some(mark) if name.is_ascii_lowercase() && mark.at.has_lost_line(ws) => {
                miss(format!("the line of the mark {name} was deleted"))
            }
            Some(mark) => Ok(mark.at.get(ws)),
            None => miss(format!("the mark {name} is not set")),
        }
    }

    /// Returns the file and position of a mark that is not in a view's buffer.
    pub(super) fn elsewhere(
        &self,
        ws: &Workspace,
        view: ViewId,
        name: char,
    ) -> Option<(String, u64)> {
        name.is_ascii_uppercase().then_some(())?;
        let Some(Mark { at, file }) = self.open.get(&(None, name)) else {
            let mark = self.dormant.iter().find(|it| it.name == name)?;
            return Some((mark.path.clone(), mark.position));
        };
        let file = file
            .as_ref()
            .filter(|_| ws.state().buffer_of(view) != Some(at.buffer()))?;
        Some((file.path.clone(), at.get(ws)))
    }

    /// Returns the names of the marks that apply in a view.
    pub(super) fn names(&self, ws: &Workspace, view: ViewId) -> impl Iterator<Item = char> {
        let own = ws.state().buffer_of(view);
        let keys = self
            .open
            .keys()
            .filter(move |(buffer, _)| buffer.is_none() || *buffer == own);
        let capitals = self
            .dormant
            .iter()
            .map(|it| it.name)
            .filter(char::is_ascii_uppercase);
        keys.map(|(_, name)| *name).chain(capitals)
    }

    /// Returns the letters of all files, the open ones first.
    pub(super) fn letters(&self, ws: &Workspace) -> impl Iterator<Item = &FileMark> {
        let open = self.open.values().filter(|it| !it.at.has_lost_line(ws));
        open.filter_map(|it| it.file.as_ref()).chain(&self.dormant)
    }

    pub(super) fn buffers(&self) -> impl Iterator<Item = BufferId> {
        self.open.values().map(|mark| mark.at.buffer())
    }

    /// Follows the buffers that have changed or closed, and the opening of files.
    pub(super) fn update(&mut self, ws: &Workspace, changed: &BTreeSet<BufferId>) {
        for owner in changed.iter().copied().map(Some).chain([None]) {
            let all = (owner, char::MIN)..=(owner, char::MAX);
            let closed = self.open.extract_if(all, |_, mark| {
                changed.contains(&mark.at.buffer()) && !mark.update(ws)
            });
            let letters = closed.filter_map(|(_, mark)| mark.file);
            self.dormant
                .extend(letters.filter(|it| !it.path.is_empty()));
        }
        if !self.dormant.is_empty()
            && let Some(view) = ws.focused_body()
            && let Some(buffer) = ws.buffer(view)
            && !placeholders::is_reading(ws)
            && placeholders::awaited_in(ws, view).is_none()
        {
            let own: Vec<_> = self
                .dormant
                .extract_if(.., |it| it.path == buffer.name())
                .collect();
            for mark in own {
                self.set(ws, view, mark.name, mark.position.min(buffer.text().len()));
            }
        }
    }
}

impl Mark {
    /// Returns whether its buffer is still open.
    fn update(&mut self, ws: &Workspace) -> bool {
        let Some(buffer) = ws.state().buffer(self.at.buffer()) else {
            return false;
        };
        self.at.update(ws);
        if let Some(file) = &mut self.file {
            buffer.name().clone_into(&mut file.path);
            file.position = self.at.get(ws);
            file.is_private |= buffer.is_private();
        }
        true
    }
}

fn key(ws: &Workspace, view: ViewId, name: char) -> (Option<BufferId>, char) {
    let buffer = ws
        .state()
        .buffer_of(view)
        .filter(|_| !name.is_ascii_uppercase());
    (buffer, if name == '`' { PREVIOUS } else { name })
}
