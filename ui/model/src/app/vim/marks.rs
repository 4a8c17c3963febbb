//! The marks. A capital letter names one in all files, and any other character one in each buffer.

use std::collections::BTreeMap;

use apex_core::ids::{BufferId, ViewId};
use apex_core::model::buffer::Buffer;

use super::spot::Spot;
use crate::app::failure::{Result, miss};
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
pub(super) struct Marks(BTreeMap<(Option<BufferId>, char), Mark>);

#[derive(Debug)]
struct Mark {
    at: Spot,
    /// The file of a capital letter, which outlasts its buffer.
    path: Option<String>,
}

impl Marks {
    pub(super) fn set(&mut self, ws: &Workspace, view: ViewId, name: char, q: u64) {
        let at = Spot::new(ws, view, q);
        let file = ws.text(view).filter(|_| name.is_ascii_uppercase());
        let path = file.map(|(_, buffer, _)| buffer.name().into());
        self.0
            .extend(at.map(|at| (key(ws, view, name), Mark { at, path })));
    }

    /// Returns a mark's position in a view's buffer.
    pub(super) fn get(&self, ws: &Workspace, view: ViewId, name: char) -> Result<u64> {
        match self.0.get(&key(ws, view, name)) {
            _ if self.elsewhere(ws, view, name).is_some() => {
                miss(format!("the mark {name} is in another file"))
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
        let Mark { at, path } = self.0.get(&(None, name))?;
        let (id, own, _) = ws.text(view)?;
        let path = ws
            .node()
            .shown(at.buffer())
            .map(Buffer::name)
            .or(path.as_deref())?;
        (id != at.buffer() || own.name() != path).then(|| (path.into(), at.get(ws)))
    }

    /// Returns the names of the marks that apply in a view.
    pub(super) fn names(&self, ws: &Workspace, view: ViewId) -> impl Iterator<Item = char> {
        let own = ws.state().buffer_of(view);
        let keys = self
            .0
            .keys()
            .filter(move |(buffer, _)| buffer.is_none() || *buffer == own);
        keys.map(|(_, name)| *name)
    }

    /// Follows the changes to all buffers, and forgets the marks of closed ones.
    pub(super) fn update(&mut self, ws: &Workspace) {
        self.0.retain(|_, mark| {
            mark.at.update(ws);
            ws.state().buffer(mark.at.buffer()).is_some() || mark.path.is_some()
        });
    }
}

fn key(ws: &Workspace, view: ViewId, name: char) -> (Option<BufferId>, char) {
    let buffer = ws
        .state()
        .buffer_of(view)
        .filter(|_| !name.is_ascii_uppercase());
    (buffer, if name == '`' { PREVIOUS } else { name })
}
