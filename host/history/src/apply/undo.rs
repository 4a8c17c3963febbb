//! Takes the steps that undo a period. Nothing is destroyed unless a snapshot has it.
//!
//! A step that fails is reported, and the others are still taken.

use std::collections::BTreeSet;
use std::path::PathBuf;

use apex_replica::ids::BufferId;
use apex_replica::stored::history::Remark;

use super::host::{BufferUpdate, Host};
use super::rename;
use super::sources::Sources;
use super::target::{Rewrite, Target, check_parents, create_parents};
use super::writer;
use crate::error::{Conflict, HistoryError, Result};
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Kind};
use crate::names::path_of;
use crate::plan::archive::Archive;
use crate::plan::conflicts;
use crate::plan::differences::Difference;
use crate::plan::inverse::{Inverse, Layers};
use crate::plan::moves::PendingMoves;
use crate::plan::span::Span;
use crate::plan::steps::Steps;

pub(crate) struct Undo<'a> {
    pub(super) host: &'a dyn Host,
    archive: &'a dyn Archive,
    pub(super) sources: Sources<'a>,
    pub(super) span: &'a Span,
    /// A stored snapshot of the present, which preserves the contents that are overwritten.
    pub(super) now: &'a Snapshot,
    pub(super) is_forced: bool,
}

/// A file by its present name, with the change to take back.
type File<'a> = (String, Difference<'a>);

pub(super) struct FileStep {
    pub(super) rewrite: Rewrite,
    /// None if the file is closed and as the period has left it. It then gets its old contents.
    pub(super) merge: Option<Merge>,
}

pub(super) struct Merge {
    pub(super) target: Target,
    pub(super) goal: Layers,
    /// Whether only force has resolved a conflict.
    pub(super) overwrites: bool,
    update: Option<BufferUpdate>,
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
    done_count: usize,
    total_count: usize,
}

impl Progress {
    fn note(&mut self, name: &str, result: Result<()>) {
        self.touched.insert(name.into());
        if let Err(error) = result {
            self.problems.push(error.to_remark(name));
        }
    }
}

impl<'a> Undo<'a> {
    pub(crate) fn new(
        host: &'a dyn Host,
        archive: &'a dyn Archive,
        span: &'a Span,
        now: &'a Snapshot,
        is_forced: bool,
    ) -> Self {
        Self {
            host,
            archive,
            sources: Sources::new(archive),
            span,
            now,
            is_forced,
        }
    }

    pub(crate) fn run(&self, steps: &Steps<'_>) -> Result<Progress> {
        let mut progress = Progress {
            problems: steps.problems.clone(),
            kept: steps.kept.clone(),
            total_count: steps.edits.len() + steps.creations.len(),
            ..Progress::default()
        };

        self.write_all(&steps.edits, &mut progress, |name, change, open| {
            self.prepare(name, change, open)
        })?;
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

        self.write_all(&steps.creations, &mut progress, |name, change, open| {
            self.create(name, change, open)
        })?;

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

    /// Splits files into slices, and reads the old contents of each before returning it.
    pub(super) fn loaded<'f>(&self, files: &'f [File<'f>]) -> impl Iterator<Item = &'f [File<'f>]> {
        let len_of = |(_, change): &File<'_>| {
            let entries = change.entries.iter().flatten();
            entries.map(|entry| entry.stamp.len).sum()
        };
        writer::slices(files, len_of).inspect(|slice| {
            let old = slice.iter().filter_map(|(_, change)| change.entries[0]);
            self.sources.load(&Vec::from_iter(old));
        })
    }

    fn write_all(
        &self,
        files: &[File<'_>],
        progress: &mut Progress,
        prepare: impl Fn(&str, &Difference<'_>, &BTreeSet<PathBuf>) -> Result<Option<FileStep>>,
    ) -> Result<()> {
        for slice in self.loaded(files) {
            self.host
                .show_progress(progress.done_count, progress.total_count);
            // The user may have opened a file meanwhile, and a move may have renamed a buffer.
            self.host.refresh()?;
            let open = self.host.open_files()?;

            let (mut rewrites, mut sequels) = (Vec::new(), Vec::new());
            for (name, change) in slice {
                match prepare(name, change, &open) {
                    Ok(Some(FileStep { rewrite, merge })) => {
                        rewrites.push(rewrite);
                        sequels.push((name, change, merge));
                    }
                    result => progress.note(name, result.map(drop)),
                }
            }

            let results = writer::write(self.host, &rewrites);
            let deleted = rewrites.into_iter().zip(&results);
            let deleted = deleted.filter(|(it, result)| it.contents.is_none() && result.is_ok());
            self.host
                .note_changes(deleted.map(|(it, _)| it.path).collect());

            for ((name, change, merge), mut result) in sequels.into_iter().zip(results) {
                if let (Ok(()), Some(merge)) = (&result, merge) {
                    result = self.update_buffer(name, change, merge, progress);
                }
                progress.note(name, result);
            }
            progress.done_count += slice.len();
        }
        Ok(())
    }

    /// Returns none if a file needs no change. `open` has the paths of all buffers.
    pub(super) fn prepare(
        &self,
        name: &str,
        change: &Difference<'_>,
        open: &BTreeSet<PathBuf>,
    ) -> Result<Option<FileStep>> {
        let path = self.path(name);
        let [old, new] = change.entries;
        if !open.contains(&path) && self.is_as_left(name, change) {
            let rewrite = Rewrite {
                found: new.and_then(Entry::hash),
                contents: self.sources.read(old)?,
                mode: old.and_then(|old| old.mode.or_else(|| new?.mode)),
                path,
            };
            let merge = None;
            return Ok(Some(FileStep { rewrite, merge }));
        }

        let ends = self.span.ends(self.now);
        let Some(inverse) = Inverse::of(self.archive, ends, change, &self.span.spared)? else {
            return Ok(None);
        };

        // A new file that something else has replaced is already gone.
        if old.is_none() && (self.is_link(name) || self.host.is_directory(&path)) {
            return Ok(None);
        }

        let target = Target::read(self.host, path)?;
        let goal = target.present.goal(&inverse, self.is_forced)?;
        target
            .present
            .check_preserved(&goal, self.now.entry(name), new)?;

        let rewrite = target.rewrite(&goal);
        let merge = Some(Merge {
            overwrites: self.is_forced && target.present.goal(&inverse, false).is_err(),
            // If the buffer cannot follow, the file stays as it is.
            update: target.buffer_update(&goal)?,
            target,
            goal,
        });
        Ok(Some(FileStep { rewrite, merge }))
    }

    /// Returns whether only the period has changed a file, and only on disk.
    fn is_as_left(&self, name: &str, change: &Difference<'_>) -> bool {
        let [before, after] = self.span.ends(self.now);
        let has_other_changes = |name: &str| {
            let has_draft = |end: &Snapshot| end.unsaved.contains_key(name);
            self.span.edited.contains(name) || [before, after, self.now].into_iter().any(has_draft)
        };
        let mut entries = change.entries.iter().flatten();
        let is_stored = entries.all(|entry| entry.hash().is_some());
        let has_new_contents = !change.has_same_contents();

        let is_untouched = match (change.entries[1], self.now.entry(name)) {
            (Some(new), Some(present)) => new.hash() == present.hash() && new.mode == present.mode,
            (None, None) => !self.host.exists(&self.path(name)),
            _ => false,
        };
        let mut names = change.names().into_iter().chain([name]);
        is_stored && has_new_contents && is_untouched && !names.any(has_other_changes)
    }

    /// Lets a buffer follow its file, which has been written.
    fn update_buffer(
        &self,
        name: &str,
        change: &Difference<'_>,
        merge: Merge,
        progress: &mut Progress,
    ) -> Result<()> {
        let Merge {
            target,
            goal,
            update,
            ..
        } = merge;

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

    /// Creates a directory or a link. A file only gets its step.
    fn create(
        &self,
        name: &str,
        change: &Difference<'_>,
        open: &BTreeSet<PathBuf>,
    ) -> Result<Option<FileStep>> {
        let host = self.host;

        match change.entries[0].map(|old| &old.kind) {
            Some(Kind::Directory(_)) => {
                let path = self.checked_path(name)?;
                if self.is_link(name) {
                    return Err(Conflict::NameTaken.into());
                }
                host.create_directories(&path)
                    .map_err(HistoryError::of_new_name)?;
                Ok(None)
            }
            Some(Kind::Link(target)) => {
                let (path, target) = (self.checked_path(name)?, path_of(target));
                if host.link_target(&path).as_ref() != Some(&target) {
                    create_parents(host, &path)
                        .and_then(|()| host.create_link(&path, &target))
                        .map_err(HistoryError::of_new_name)?;
                }
                Ok(None)
            }
            _ if host.is_directory(&self.path(name)) => Err(Conflict::NameTaken.into()),
            _ => self.prepare(name, change, open),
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

    pub(super) fn is_link(&self, name: &str) -> bool {
        self.host.link_target(&self.path(name)).is_some()
    }

    /// Returns a path that is safe to change, because it leads through no link.
    fn checked_path(&self, name: &str) -> Result<PathBuf> {
        let path = self.path(name);
        check_parents(self.host, &path)?;
        Ok(path)
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.host.root().join(path_of(name))
    }
}
