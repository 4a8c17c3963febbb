//! Takes the steps that undo a period. Nothing is destroyed unless a snapshot has it.
//!
//! A step that fails is reported, and the others are still taken.

use std::collections::BTreeSet;
use std::path::PathBuf;

use apex_replica::ids::BufferId;
use apex_replica::protocol::v2::extension::timeline::Remark;

use super::host::Host;
use super::rename;
use super::target::{Target, check_parents, create_parents};
use crate::error::{Conflict, HistoryError, Result};
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Kind};
use crate::names::path_of;
use crate::plan::archive::Archive;
use crate::plan::conflicts;
use crate::plan::differences::Difference;
use crate::plan::inverse::{Inverse, Layers};
use crate::plan::moves::{Move, PendingMoves};
use crate::plan::span::Span;
use crate::plan::steps::Steps;

pub(crate) struct Undo<'a> {
    pub(crate) host: &'a dyn Host,
    pub(crate) archive: &'a dyn Archive,
    pub(crate) span: &'a Span,
    /// A stored snapshot of the present, which preserves the contents that are overwritten.
    pub(crate) now: &'a Snapshot,
    pub(crate) is_forced: bool,
}

/// The results so far.
#[derive(Default)]
pub(crate) struct Progress {
    pub(crate) problems: Vec<Remark>,
    pub(crate) kept: Vec<Remark>,
    /// Every path that may have changed.
    pub(crate) touched: BTreeSet<String>,
    /// The buffers that have to read their files again.
    outdated: Vec<BufferId>,
}

impl Progress {
    fn note(&mut self, name: &str, result: Result<()>) {
        self.touched.insert(name.into());
        if let Err(error) = result {
            self.problems.push(error.to_remark(name));
        }
    }
}

impl Undo<'_> {
    /// Returns the files whose later changes are in the way. Changes nothing.
    pub(crate) fn conflicts(&self, steps: &Steps<'_>) -> Result<Vec<Remark>> {
        self.host.refresh()?;
        let check_file = |name: &str, change: &Difference<'_>| self.prepare(name, change).map(drop);
        let check_move = |step: &Move| {
            let [from, to] = [&step.from, &step.to].map(|name| self.path(name));
            self.host.check_rename(&from, &to)
        };
        Ok(conflicts::find(
            steps,
            &self.span.before,
            self.now,
            check_file,
            check_move,
        ))
    }

    pub(crate) fn run(&self, steps: &Steps<'_>) -> Result<Progress> {
        let mut progress = Progress {
            problems: steps.problems.clone(),
            kept: steps.kept.clone(),
            ..Progress::default()
        };

        self.host.refresh()?;
        for (name, change) in &steps.edits {
            let result = self.edit(name, change, &mut progress);
            progress.note(name, result);
        }
        for (name, entry) in &steps.removals {
            progress.note(name, self.remove(name, entry));
        }

        self.move_all(steps, &mut progress);
        // The moves have emptied more directories. An old one that has its name again stays.
        for (name, entry) in &steps.removals {
            let was_directory = self
                .span
                .before
                .entry(name)
                .is_some_and(Entry::is_directory);
            if entry.is_directory() && !was_directory {
                progress.note(name, self.remove(name, entry));
            }
        }

        // The moves have renamed buffers.
        self.host.refresh()?;
        for (name, change) in &steps.creations {
            let result = self.create(name, change, &mut progress);
            progress.note(name, result);
        }

        for (name, mode) in steps.modes.iter().rev() {
            let has_failed = progress
                .problems
                .iter()
                .any(|problem| problem.path == *name);
            if !has_failed && !self.is_link(name) {
                progress.note(name, self.set_mode(name, *mode));
            }
        }

        for buffer in &progress.outdated {
            // A refusal means that the user has typed, and is told of the file's change as usual.
            self.host.reload_buffer(*buffer).ok();
        }
        Ok(progress)
    }

    /// Returns a file and its goal, unless it needs no change.
    fn prepare(&self, name: &str, change: &Difference<'_>) -> Result<Option<(Target<'_>, Layers)>> {
        let ends = self.span.ends(self.now);
        let Some(inverse) = Inverse::of(self.archive, ends, change, &self.span.spared)? else {
            return Ok(None);
        };

        // A new file that something else has replaced is already gone.
        let path = self.path(name);
        let [old, new] = change.entries;
        if old.is_none() && (self.is_link(name) || self.host.is_directory(&path)) {
            return Ok(None);
        }

        let target = Target::read(self.host, path)?;
        let goal = target.present.goal(&inverse, self.is_forced)?;
        target
            .present
            .check_preserved(&goal, self.now.entry(name), new)?;
        Ok(Some((target, goal)))
    }

    fn edit(&self, name: &str, change: &Difference<'_>, progress: &mut Progress) -> Result<()> {
        let Some((target, goal)) = self.prepare(name, change)? else {
            return Ok(());
        };

        // If the buffer cannot follow, the file stays as it is.
        let update = target.buffer_update(&goal)?;
        target.write(&goal)?;
        if goal.disk.is_none() {
            self.host.note_deletion(&self.path(name));
        }

        match (&target.buffer, update) {
            (Some(buffer), Some(update)) => self.host.update_buffer(buffer, update)?,
            (Some(buffer), None) if goal.disk.is_some() => progress.outdated.push(buffer.id),
            (Some(_), None) => {}
            (None, _) => progress
                .kept
                .extend(self.closed_draft(name, change, &goal)?),
        }
        Ok(())
    }

    /// Says where to find earlier unsaved text that has no buffer to return to.
    fn closed_draft(
        &self,
        name: &str,
        change: &Difference<'_>,
        goal: &Layers,
    ) -> Result<Option<Remark>> {
        let [before, after] = self.span.ends(self.now);
        let Some(id) = before.unsaved.get(&change.names[0]) else {
            return Ok(None);
        };

        let is_in_file = Some(self.archive.version(*id)?) == goal.disk;
        let has_outlasted_period = after.unsaved.get(&change.names[1]) == Some(id);
        if is_in_file || has_outlasted_period {
            return Ok(None);
        }

        let why = format!("its unsaved text of that time is version {id} in its history");
        Ok(Some(Remark::new(name, why)))
    }

    fn create(&self, name: &str, change: &Difference<'_>, progress: &mut Progress) -> Result<()> {
        let host = self.host;
        let path = self.checked_path(name)?;

        match change.entries[0].map(|old| &old.kind) {
            Some(Kind::Directory(_)) => {
                if self.is_link(name) {
                    return Err(Conflict::NameTaken.into());
                }
                host.create_directories(&path)
                    .map_err(HistoryError::of_new_name)
            }
            Some(Kind::Link(target)) => {
                let target = path_of(target);
                if host.link_target(&path).as_ref() == Some(&target) {
                    return Ok(());
                }
                create_parents(host, &path)
                    .and_then(|()| host.create_link(&path, &target))
                    .map_err(HistoryError::of_new_name)
            }
            _ => {
                if host.is_directory(&path) {
                    return Err(Conflict::NameTaken.into());
                }
                self.edit(name, change, progress)
            }
        }
    }

    /// Removes a link, or a directory if it is empty.
    fn remove(&self, name: &str, entry: &Entry) -> Result<()> {
        let path = self.checked_path(name)?;
        if entry.is_directory() {
            self.host.remove_directory(&path).ok();
        } else if self.is_link(name) {
            if !self.is_forced {
                conflicts::check_link(name, entry, &self.span.before, self.now)?;
            }
            self.host.remove_file(&path)?;
        }
        Ok(())
    }

    fn set_mode(&self, name: &str, mode: u32) -> Result<()> {
        Ok(self.host.set_mode(&self.checked_path(name)?, mode)?)
    }

    fn move_all(&self, steps: &Steps<'_>, progress: &mut Progress) {
        let exists = |name: &str| self.host.exists(&self.path(name));
        let is_new_directory = |name: &str| {
            let mut removals = steps.removals.iter();
            removals.any(|(new, entry)| new == name && entry.is_directory())
        };

        let mut pending = PendingMoves::new(&steps.moves);
        while let Some(next) = pending.take_ready(exists, is_new_directory) {
            let result = rename::run(self.host, &next);
            if result.is_ok() {
                pending.follow(&next);
            }
            progress.touched.insert(next.from);
            progress.note(&next.to, result);
        }

        for blocked in pending.into_blocked() {
            progress.note(&blocked.to, Err(Conflict::NameTaken.into()));
        }
    }

    fn is_link(&self, name: &str) -> bool {
        self.host.link_target(&self.path(name)).is_some()
    }

    /// Returns a path that is safe to change, because it leads through no link.
    fn checked_path(&self, name: &str) -> Result<PathBuf> {
        let path = self.path(name);
        check_parents(self.host, &path)?;
        Ok(path)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.host.root().join(path_of(name))
    }
}
