//! Turns differences into the steps that take them back, at the places where the files are now.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::stored::history::Remark;

use super::archive::Archive;
use super::differences::{self, Difference};
use super::goal::cannot_keep;
use super::moves::Move;
use super::overlap::Ownership;
use super::span::Span;
use crate::error::{Conflict, HistoryError};
use crate::model::paths::{PathSet, parents};
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Gap};

/// The fields are in the order in which the steps are taken.
#[derive(Default)]
pub(crate) struct Steps<'a> {
    /// Files to edit or remove.
    pub(crate) edits: Vec<(String, Difference<'a>)>,
    /// Links, and directories that may turn out to be empty.
    pub(crate) removals: Vec<(String, &'a Entry)>,
    pub(crate) moves: Vec<Move>,
    pub(crate) creations: Vec<(String, Difference<'a>)>,
    /// Of directories and of files without contents, by the name that they end up with.
    pub(crate) modes: Vec<(String, u32)>,
    pub(crate) problems: Vec<Remark>,
    pub(crate) kept: Vec<Remark>,
    /// The files that are taken back although another operation has changed them in the same time.
    pub(crate) shared: BTreeSet<String>,
}

impl<'a> Steps<'a> {
    /// Plans for a whole period, or for `only` some of its paths.
    pub(crate) fn plan(
        archive: &dyn Archive,
        span: &'a Span,
        only: &PathSet,
        now: &'a Snapshot,
    ) -> Self {
        let [_, after] = span.ends(now);
        let places = Whereabouts::new(after, now);

        let mut steps = Self::default();
        if only.is_empty() {
            steps.kept.clone_from(&span.overlap.remarks);
        }
        for mut change in span.differences(now, only) {
            if !steps.admit(span, &change, now) {
                continue;
            }

            let Some(new) = change.entries[1] else {
                steps.restore(places.of_name(&change.names[0]), change);
                continue;
            };
            let name = places.of_file(archive, &change.names[1], new);
            let present = now.entry(&name);

            // The newer snapshot may have had room for it.
            let is_copy =
                |entry: &Entry| entry.hash().is_some() && differences::is_same(new, entry);
            if new.hash().is_none() && present.is_some_and(is_copy) {
                change.entries[1] = present;
            }

            match change.entries[0] {
                None if span.keeps_new => {}
                None => steps.remove(name, change, present),
                Some(_) => steps.change(name, change, &places),
            }
        }

        steps.removals.reverse();
        steps.moves.sort_by(|a, b| a.to.cmp(&b.to));
        steps
    }

    /// Returns every path that a step may change.
    pub(crate) fn names(&self) -> PathSet {
        let files = self.edits.iter().chain(&self.creations);
        let names = files
            .map(|(name, _)| name)
            .chain(self.removals.iter().map(|(name, _)| name))
            .chain(self.moves.iter().flat_map(|step| [&step.from, &step.to]))
            .chain(self.modes.iter().map(|(name, _)| name));
        PathSet(names.cloned().collect())
    }

    /// Drops the steps for some files and directories, and notes that they are kept.
    pub(crate) fn spare(&mut self, names: &PathSet, why: &str) {
        let is_wanted = |name: &String| !names.covers(name);

        // The permissions of a file that moves are set under its old name.
        let unmoved = self.moves.extract_if(.., |step| !is_wanted(&step.from));
        let homes = PathSet(unmoved.map(|step| step.to).collect());
        self.modes
            .retain(|(name, _)| is_wanted(name) && !homes.covers(name));

        self.edits.retain(|(name, _)| is_wanted(name));
        self.removals.retain(|(name, _)| is_wanted(name));
        self.creations.retain(|(name, _)| is_wanted(name));
        self.shared.retain(is_wanted);
        self.problems.retain(|problem| is_wanted(&problem.path));
        self.kept.retain(|remark| is_wanted(&remark.path));
        self.kept
            .extend(names.0.iter().map(|name| Remark::new(name, why)));
    }

    /// Returns whether a change is the period's to take back, and otherwise notes why not.
    fn admit(&mut self, span: &Span, change: &Difference<'_>, now: &Snapshot) -> bool {
        let name = &change.names[1];

        // A program changes only files.
        if span.spared.is_of_shell() && !change.is_on_disk() {
            return false;
        }

        // Logs and the like grow during any command, which is no reason for its undo to fail.
        if span.spared.is_of_shell()
            && change.is_ignored()
            && change.entries[1].is_some()
            && !change.has_new_name()
        {
            if !change.is_listed_directory() {
                let gap = change.entries[1].and_then(Entry::gap);
                let why = gap.unwrap_or(&Gap::Ignored).to_string();
                self.kept.push(Remark::new(name, why));
            }
            return false;
        }

        match span.ownership(change, now) {
            Ownership::Own | Ownership::Others => true,
            Ownership::Shared => {
                self.kept
                    .retain(|remark| !change.names.contains(&remark.path));
                if span.includes_shared {
                    self.shared.insert(name.clone());
                } else {
                    let conflict = HistoryError::from(Conflict::Shared);
                    self.problems.push(conflict.to_remark(name));
                }
                span.includes_shared
            }
        }
    }

    /// Plans for something that is missing at the end of the period.
    fn restore(&mut self, name: String, change: Difference<'a>) {
        let Some(old) = change.entries[0] else {
            // It has only ever been a buffer.
            return self.edits.push((name, change));
        };
        if let Some(gap) = old.gap() {
            return self.problems.push(Remark::new(name, gap.to_string()));
        }

        if old.is_directory() {
            self.modes.extend(old.mode.map(|mode| (name.clone(), mode)));
        }
        self.creations.push((name, change));
    }

    /// Plans for something that has appeared during the period.
    fn remove(&mut self, name: String, change: Difference<'a>, present: Option<&Entry>) {
        let new = change.entries[1].expect("it is new");
        if new.tree().is_some() {
            return self.removals.push((name, new));
        }
        if new.hash().is_some() && !change.is_foreign {
            return self.edits.push((name, change));
        }
        if present.is_none() {
            return;
        }

        if let Some(gap) = new.gap() {
            self.kept.push(Remark::new(name, gap.to_string()));
        } else if change.is_foreign {
            self.kept.push(Remark::new(
                name,
                "it may have been moved here, not created",
            ));
        } else if new.is_ignored {
            self.kept.push(Remark::new(name, Gap::Ignored.to_string()));
        } else {
            self.removals.push((name, new));
        }
    }

    /// Plans for something that exists at both ends of the period.
    fn change(&mut self, name: String, change: Difference<'a>, places: &Whereabouts<'a>) {
        let [old, new] = change
            .entries
            .map(|entry| entry.expect("it has existed at both ends"));
        let is_as_before = |entry: &Entry| differences::is_same(old, entry);
        let present = places.now.entry(&name);
        let home = if change.has_new_name() {
            places.of_name(&change.names[0])
        } else {
            name.clone()
        };

        if change.has_moved && present.is_some() {
            self.moves.push(Move {
                from: name.clone(),
                to: home.clone(),
            });
        } else if change.has_moved && !places.now.entry(&home).is_some_and(is_as_before) {
            let why = format!("{name}, to which it was moved, is gone");
            self.problems.push(Remark::new(&home, why));
        }

        if old.hash().is_some() && new.hash().is_some() {
            let has_only_moved = change.has_new_name()
                && change.has_same_contents()
                && !change.has_new_mode()
                && !change.has_other_draft;
            if !has_only_moved {
                self.edits.push((name, change));
            }
            return;
        }

        if !change.has_same_contents() && !present.is_some_and(is_as_before) {
            let why = match old.gap() {
                Some(gap) => gap.to_string(),
                None => cannot_keep(new.gap().unwrap_or(&Gap::Pending)),
            };
            self.problems.push(Remark::new(&home, why));
        } else if change.has_other_draft && !change.has_new_name() {
            let why = "its unsaved text has changed, but the file is not stored; see its history";
            self.kept.push(Remark::new(&home, why));
        }

        if change.has_new_mode() && present.is_some_and(|entry| entry.mode == new.mode) {
            self.modes.extend(old.mode.map(|mode| (home, mode)));
        }
    }
}

/// Follows files from the end of a period to the present.
struct Whereabouts<'a> {
    now: &'a Snapshot,
    moves: BTreeMap<String, String>,
}

impl<'a> Whereabouts<'a> {
    fn new(after: &'a Snapshot, now: &'a Snapshot) -> Self {
        let mut moves = BTreeMap::new();
        for change in differences::between([after, now], true) {
            let [old, new] = change.names;
            // An editor that saves may move the old file aside.
            if old != new && now.entry(&old).is_none() {
                moves.insert(old, new);
            }
        }
        Self { now, moves }
    }

    fn of_name(&self, name: &str) -> String {
        for prefix in parents(name).chain([name]).rev() {
            if let Some(moved) = self.moves.get(prefix) {
                return [moved, &name[prefix.len()..]].concat();
            }
        }
        name.into()
    }

    /// Saving gives a file another inode, but its versions follow it.
    fn of_file(&self, archive: &dyn Archive, name: &str, entry: &Entry) -> String {
        let name = self.of_name(name);
        if self.now.entry(&name).is_some() {
            return name;
        }

        let renamed = entry.version().and_then(|id| archive.present_name(id));
        renamed
            .filter(|renamed| self.now.entry(renamed).is_some())
            .unwrap_or(name)
    }
}
