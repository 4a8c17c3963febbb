//! The list of `:grep`, `:vimgrep` or `:make`, and the places to which its lines have moved since.
//!
//! As in vim, a location follows its line but keeps its column, and one whose line is deleted keeps
//! its number. Only the moves are stored, so an edit costs the same however long the list is.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use apex_replica::ids::{BufferId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::replica::anchor::Revision;
use apex_replica::text::Text;
use apex_replica::text::edit::Splice;

use crate::app::workspace::Workspace;
use crate::app::workspace::moved_lines;

#[derive(Debug)]
pub(super) struct Quickfix {
    pub(super) window: WindowId,
    /// Whether its columns count. Those of `:grep` only stand for the start of the line's text.
    pub(super) has_columns: bool,
    /// The files that have been open, by the paths that they had first.
    files: BTreeMap<String, File>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ListKind {
    #[default]
    Quickfix,
    /// The list of `:lvimgrep` and the other commands that start with `l`. All panes share it.
    Location,
}

#[derive(Debug)]
struct File {
    revision: Revision,
    text: Text,
    moves: Vec<LineMove>,
}

#[derive(Clone, Debug)]
pub(super) enum LineMove {
    /// A line gets another number, and takes all later ones along.
    Shift { from: u64, to: u64 },
    /// Some lines are taken out, and put in again so that the first has the number `to`.
    Block { lines: Range<u64>, to: u64 },
}

impl Quickfix {
    pub(super) fn new(ws: &Workspace, window: WindowId, has_columns: bool) -> Self {
        let mut list = Self {
            window,
            has_columns,
            files: BTreeMap::new(),
        };
        list.update(ws, &ws.state().buffers().map(|(id, _)| id).collect());
        list
    }

    /// Follows the buffers that have been changed or opened.
    pub(super) fn update(&mut self, ws: &Workspace, changed: &BTreeSet<BufferId>) {
        for &id in changed {
            let buffer = ws.node().shown(id);
            let Some(buffer) = buffer.filter(|buffer| buffer.kind() == BufferKind::File) else {
                continue;
            };
            if let Some(file) = self.file(id) {
                let edit =
                    moved_lines::edit_since(ws.node(), file.revision, &file.text, buffer.text());
                file.follow(&edit);
                file.catch_up(ws, id);
            } else if self.path_now(ws, buffer.name()) == buffer.name() {
                let closed = self.files.remove(buffer.name());
                let file = File {
                    revision: ws.node().revision(id),
                    text: buffer.text().clone(),
                    moves: closed.map(|file| file.moves).unwrap_or_default(),
                };
                self.files.insert(buffer.name().into(), file);
            }
        }
    }

    /// Notes the moves of the edit just made, if its splices do not show them.
    pub(super) fn on_edit(
        &mut self,
        ws: &Workspace,
        id: BufferId,
        moves: impl IntoIterator<Item = LineMove>,
    ) {
        if let Some(file) = self.file(id) {
            file.moves.extend(moves);
            file.catch_up(ws, id);
        }
    }

    /// Returns the path of a listed file, which `:saveas` may have changed.
    pub(super) fn path_now<'a>(&self, ws: &'a Workspace, listed: &'a str) -> &'a str {
        let file = self.files.get(listed);
        let buffer = file.and_then(|file| ws.state().buffer(file.revision.buffer()));
        buffer.map_or(listed, Buffer::name)
    }

    pub(super) fn line_now(&mut self, id: BufferId, listed: u64) -> u64 {
        let moves = self.file(id).into_iter().flat_map(|file| &file.moves);
        moves.fold(listed, |line, change| change.apply(line))
    }

    fn file(&mut self, id: BufferId) -> Option<&mut File> {
        self.files
            .values_mut()
            .find(|file| file.revision.buffer() == id)
    }
}

impl File {
    fn follow(&mut self, edit: &[Splice]) {
        let old = &self.text;
        let starts_line = |q| old.line_content(q).q0 == q;
        let mut added = 0;
        let mut removed = 0;
        // Text at the very end moves no line. It may be the rest of a file that is being read.
        for Splice { at, text, .. } in edit.iter().filter(|splice| splice.at.q0 < old.len()) {
            let ends_line = text.ends_with('\n') || text.is_empty() && starts_line(at.q0);
            let first_kept = old.line_of(at.q1) + u64::from(!(ends_line && starts_line(at.q1)));
            let from = first_kept + added - removed;
            added += text.matches('\n').count() as u64;
            removed += old.line_of(at.q1) - old.line_of(at.q0);
            let to = first_kept + added - removed;
            if from != to {
                self.moves.push(LineMove::Shift { from, to });
            }
        }
    }

    fn catch_up(&mut self, ws: &Workspace, id: BufferId) {
        if let Some(buffer) = ws.node().shown(id) {
            self.revision = ws.node().revision(id);
            self.text = buffer.text().clone();
        }
    }
}

impl LineMove {
    fn apply(&self, line: u64) -> u64 {
        match self {
            Self::Shift { from, to } => line.checked_sub(*from).map_or(line, |rest| to + rest),
            Self::Block { lines, to } if lines.contains(&line) => to + line - lines.start,
            Self::Block { lines, to } => {
                let count = lines.end - lines.start;
                let without = if line < lines.start {
                    line
                } else {
                    line - count
                };
                if without < *to {
                    without
                } else {
                    without + count
                }
            }
        }
    }
}
