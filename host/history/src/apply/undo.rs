//! Takes the steps that undo a period. Nothing is destroyed unless a snapshot has it.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{PermissionsExt as _, symlink};

use apex_core::ids::BufferId;
use apex_core::model::format::charset_of;
use apex_core::model::proposal::Change;
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::timeline::Remark;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::contents::{Result, Store};
use super::differences::{self, Difference};
use super::inverse::{Inverse, Layers, Spared};
use super::steps::Steps;
use super::target::{Target, check_parents, failure};
use crate::channels::session::Move;
use crate::session::services::files::worker::Session;
use crate::session::services::files::{lookup, rebasing};
use crate::storage::files::path_of;
use crate::storage::history::hash;
use crate::storage::history::snapshot::Snapshot;
use crate::storage::history::tree::{Entry, Kind};

pub(super) struct Undo<'a> {
    pub(super) store: Store<'a>,
    pub(super) session: &'a Session,
    pub(super) ends: [&'a Snapshot; 2],
    pub(super) now: &'a Snapshot,
    pub(super) spared: Spared<'a>,
    pub(super) is_forced: bool,
}

/// The results so far.
#[derive(Default)]
pub(super) struct Progress {
    pub(super) problems: Vec<Remark>,
    pub(super) kept: Vec<Remark>,
    /// Every path that may have changed.
    pub(super) touched: BTreeSet<String>,
    /// The buffers that have to read their files again.
    outdated: Vec<BufferId>,
}

impl Progress {
    fn note(&mut self, name: &str, result: Result<()>) {
        self.touched.insert(name.into());
        self.problems
            .extend(result.err().map(|error| remark(name, error)));
    }
}

impl Undo<'_> {
    /// Returns the files whose later changes are in the way. Changes nothing.
    pub(super) fn conflicts(&self, steps: &Steps<'_>) -> Result<Vec<Remark>> {
        let state = self.session.state()?;
        let mut found = Vec::new();
        for (name, change) in &steps.edits {
            found.extend(
                self.prepare(&state, name, change)
                    .err()
                    .map(|it| remark(name, it)),
            );
        }
        let removed = steps
            .edits
            .iter()
            .filter(|it| it.1.entries[0].is_none())
            .map(|it| &it.0);
        let leaving = steps
            .removals
            .iter()
            .map(|it| &it.0)
            .chain(steps.moves.iter().map(|it| &it[0]));
        let vacated = BTreeSet::from_iter(removed.chain(leaving).map(String::as_str));
        let is_taken = |name: &str| {
            let mut ends = name.match_indices('/').map(|it| it.0).chain([name.len()]);
            self.now
                .entry(name)
                .filter(|_| !ends.any(|end| vacated.contains(&name[..end])))
        };
        for (name, change) in &steps.creations {
            let result = match (change.entries[0], is_taken(name)) {
                (Some(old), Some(now)) if differences::is_same(old, now) => Ok(()),
                (Some(old), Some(now)) if old.hash().is_some() && now.hash().is_some() => {
                    self.prepare(&state, name, change).map(drop)
                }
                (_, Some(_)) => Err(in_the_way()),
                (_, None) => Ok(()),
            };
            found.extend(result.err().map(|it| remark(name, it)));
        }
        let blocked = steps.moves.iter().filter(|[_, to]| is_taken(to).is_some());
        found.extend(blocked.map(|[_, to]| remark(to, in_the_way())));
        for (name, link) in steps.removals.iter().filter(|it| !it.1.is_directory()) {
            found.extend(self.check_link(name, link).err().map(|it| remark(name, it)));
        }
        found.retain(|it| it.conflict);
        Ok(found)
    }

    pub(super) fn run(&self, steps: Steps<'_>) -> Result<Progress> {
        let mut progress = Progress {
            problems: steps.problems,
            kept: steps.kept,
            ..Progress::default()
        };
        let state = self.session.state()?;
        for (name, change) in &steps.edits {
            let result = self.edit(&state, name, change, &mut progress);
            progress.note(name, result);
        }
        for (name, entry) in &steps.removals {
            progress.note(name, self.remove(name, entry));
        }
        self.move_all(steps.moves, &mut progress);
        for (name, entry) in steps.removals.iter().filter(|it| it.1.is_directory()) {
            // One that has taken its place again stays.
            if self.ends[0]
                .entry(name)
                .is_none_or(|old| !old.is_directory())
            {
                progress.note(name, self.remove(name, entry));
            }
        }
        let state = self.session.state()?;
        for (name, change) in &steps.creations {
            let result = self.create(&state, name, change, &mut progress);
            progress.note(name, result);
        }
        for (name, mode) in steps.modes.iter().rev() {
            let path = self.store.timeline.path(name);
            let set = || fs::set_permissions(&path, Permissions::from_mode(*mode));
            if !path.is_symlink() && !progress.problems.iter().any(|it| it.path == *name) {
                progress.note(
                    name,
                    check_parents(&path).and_then(|()| set()).map_err(failure),
                );
            }
        }
        for buffer in &progress.outdated {
            // A refusal means that the user has typed, and is told of the file's change as usual.
            self.session.propose(vec![Change::GetIfClean(*buffer)]).ok();
        }
        Ok(progress)
    }

    /// Returns a file and what it should become, unless it needs no change.
    fn prepare<'a>(
        &self,
        state: &'a State,
        name: &str,
        change: &Difference<'_>,
    ) -> Result<Option<(Target<'a>, Layers)>> {
        let Some(inverse) = Inverse::of(&self.store, self.ends, change, self.spared)? else {
            return Ok(None);
        };
        let path = self.store.timeline.path(name);
        if change.entries[0].is_none() && (path.is_symlink() || path.is_dir()) {
            return Ok(None);
        }
        let target = Target::read(state, path)?;
        let goal = target.goal(&inverse, self.is_forced)?;
        if let Some(bytes) = target
            .now
            .disk
            .as_ref()
            .filter(|_| goal.disk != target.now.disk)
        {
            let copies = [self.now.entry(name), change.entries[1]];
            if !copies
                .iter()
                .flatten()
                .any(|it| it.hash() == Some(hash(bytes)))
            {
                return Err(match copies[0].and_then(Entry::gap) {
                    Some(gap) => failure(format!(
                        "its present contents cannot be kept, because {gap}"
                    )),
                    None => failure("it has just changed again; try once more"),
                });
            }
        }
        Ok(Some((target, goal)))
    }

    fn edit(
        &self,
        state: &State,
        name: &str,
        change: &Difference<'_>,
        progress: &mut Progress,
    ) -> Result<()> {
        let Some((target, goal)) = self.prepare(state, name, change)? else {
            return Ok(());
        };
        let changes = target.changes_of_buffer(&goal)?;
        target
            .write(&goal, &self.session.backups)
            .map_err(failure)?;
        let timeline = self.store.timeline;
        if goal.disk.is_none() {
            timeline
                .history()
                .changed(&timeline.path(name), timeline.requester);
        }
        match (target.buffer, self.ends[0].unsaved.get(&change.names[0])) {
            (Some((id, _)), _) if goal.unsaved.is_none() && goal.disk.is_some() => {
                progress.outdated.push(id);
            }
            (None, Some(id))
                if self.store.version(Some(*id))? != goal.disk
                    && self.ends[1].unsaved.get(&change.names[1]) != Some(id) =>
            {
                let why = format!("its unsaved text of that time is version {id} in its history");
                progress.kept.push(Remark::new(name, why));
            }
            _ => {}
        }
        let base = changes.iter().find_map(|it| match it {
            Change::Saved { saved, .. } => Some(saved.digest),
            _ => None,
        });
        rebasing::propose(self.session, changes)?;
        if let Some(((id, buffer), digest)) = target.buffer.zip(base) {
            let text = charset_of(buffer).decode(&goal.disk.unwrap_or_default());
            self.session
                .rebased(id, digest, text.unwrap_or_default().as_str().into());
        }
        Ok(())
    }

    fn create(
        &self,
        state: &State,
        name: &str,
        change: &Difference<'_>,
        progress: &mut Progress,
    ) -> Result<()> {
        let path = self.store.timeline.path(name);
        check_parents(&path).map_err(failure)?;
        let result = match change.entries[0].map(|it| &it.kind) {
            Some(Kind::Directory(_)) if path.is_symlink() => return Err(in_the_way()),
            Some(Kind::Directory(_)) => fs::create_dir_all(&path),
            Some(Kind::Link(target))
                if fs::read_link(&path).is_ok_and(|it| it == path_of(target)) =>
            {
                Ok(())
            }
            Some(Kind::Link(target)) => path
                .parent()
                .map_or(Ok(()), fs::create_dir_all)
                .and_then(|()| symlink(path_of(target), &path)),
            _ if path.is_dir() => return Err(in_the_way()),
            _ => return self.edit(state, name, change, progress),
        };
        result.map_err(describe)
    }

    fn check_link(&self, name: &str, link: &Entry) -> Result<()> {
        match self.now.entry(name) {
            Some(now)
                if matches!(now.kind, Kind::Link(_))
                    && now.kind != link.kind
                    && !self.is_forced =>
            {
                let is_old = self.ends[0]
                    .entry(name)
                    .is_some_and(|it| it.kind == now.kind);
                let later = ErrorMessage::new(ErrorCode::ChangedOnDisk, "it now leads elsewhere");
                is_old.then_some(()).ok_or(later)
            }
            _ => Ok(()),
        }
    }

    /// Removes a link, or a directory if it is empty.
    fn remove(&self, name: &str, entry: &Entry) -> Result<()> {
        let path = self.store.timeline.path(name);
        check_parents(&path).map_err(failure)?;
        if entry.is_directory() {
            fs::remove_dir(path).ok();
        } else if path.is_symlink() {
            self.check_link(name, entry)?;
            fs::remove_file(path).map_err(failure)?;
        }
        Ok(())
    }

    /// One move can make way for another, or carry its file along.
    fn move_all(&self, mut moves: Vec<[String; 2]>, progress: &mut Progress) {
        let path = |name: &str| self.store.timeline.path(name);
        let is_inside =
            |name: &str, top: &str| name.strip_prefix(top).is_some_and(|it| it.starts_with('/'));
        loop {
            moves.retain(|[from, to]| from != to);
            let is_ready = |[from, to]: &[String; 2]| {
                let awaits = |[other_from, other_to]: &[String; 2]| {
                    is_inside(to, other_to) || is_inside(to, other_from) && other_from != from
                };
                path(to).symlink_metadata().is_err() && !moves.iter().any(awaits)
            };
            let Some(index) = moves.iter().position(is_ready) else {
                break;
            };
            let [from, to] = moves.remove(index);
            let result = self.rename(Move {
                from: path(&from),
                to: path(&to),
            });
            if result.is_ok() {
                for [name, _] in moves.iter_mut().filter(|it| is_inside(&it[0], &from)) {
                    name.replace_range(..from.len(), &to);
                }
            }
            progress.touched.insert(from);
            progress.note(&to, result);
        }
        for [_, to] in moves {
            progress.note(&to, Err(in_the_way()));
        }
    }

    fn rename(&self, moved: Move) -> Result<()> {
        let state = self.session.state()?;
        let mut names = rebasing::new_names(&state, &moved);
        // A buffer may have stayed at the old name.
        names.retain(|(_, name)| lookup::named(&state, name).is_none());
        let rename = || {
            check_parents(&moved.from)?;
            check_parents(&moved.to)?;
            moved.to.parent().map_or(Ok(()), fs::create_dir_all)?;
            apex_sys::file::rename_new(&moved.from, &moved.to)
        };
        rename().map_err(describe)?;
        crate::storage::disk::sync_dir(&moved.to);
        self.store.timeline.history().moved(&moved.from, &moved.to);
        self.session.announce(moved);
        rebasing::rename(self.session, names)
    }
}

fn in_the_way() -> ErrorMessage {
    ErrorMessage::new(ErrorCode::ChangedOnDisk, "something else has its name now")
}

fn describe(error: io::Error) -> ErrorMessage {
    match error.kind() {
        io::ErrorKind::AlreadyExists => in_the_way(),
        _ => failure(error),
    }
}

fn remark(name: &str, error: ErrorMessage) -> Remark {
    Remark {
        conflict: error.code == ErrorCode::ChangedOnDisk,
        ..Remark::new(name, error.message)
    }
}
