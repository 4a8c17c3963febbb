//! The two snapshots of a period, and the differences that belong to it.

use std::collections::BTreeSet;

use super::archive::Archive;
use super::differences::{self, Difference};
use super::inverse::{Inverse, Spared};
use super::overlap::{Overlap, Ownership};
use crate::model::ids::OperationId;
use crate::model::operation::Record;
use crate::model::paths::{PathSet, Paths};
use crate::model::snapshot::Snapshot;

#[derive(Default)]
pub(crate) struct Span {
    pub(crate) before: Snapshot,
    /// None if it lasts until now.
    pub(crate) after: Option<Snapshot>,
    /// The operations in it, oldest first.
    pub(crate) records: Vec<Record>,
    /// The operation that stands for it in a command. There is one if it has records.
    pub(crate) first: Option<OperationId>,
    pub(crate) title: String,
    pub(crate) paths: Paths,
    pub(crate) spared: Spared,
    /// The files that may have changes to spare, by their present names.
    pub(crate) edited: BTreeSet<String>,
    /// The new files that may have been moved here.
    pub(crate) arrivals: PathSet,
    pub(crate) overlap: Overlap,
    /// Why any of the changes may be someone else's.
    pub(crate) doubt: Option<&'static str>,
    /// Whether files that other operations have changed as well are taken back.
    pub(crate) includes_shared: bool,
    /// Whether it is taken back without deleting or moving anything.
    pub(crate) keeps_new: bool,
}

impl Span {
    /// Returns both snapshots. `now` ends an open period.
    pub(crate) fn ends<'a>(&'a self, now: &'a Snapshot) -> [&'a Snapshot; 2] {
        [&self.before, self.after.as_ref().unwrap_or(now)]
    }

    pub(crate) fn ownership(&self, change: &Difference<'_>, now: &Snapshot) -> Ownership {
        let [_, after] = self.ends(now);
        self.overlap.ownership(change, after)
    }

    /// Returns whether git's state is the history's to restore. A tool that has its own command
    /// for taking back an operation restores everything but the files.
    pub(crate) fn includes_repository(&self) -> bool {
        let is_tools =
            |record: &Record| !record.about.command.is_empty() && !record.about.is_for_git_undo();
        if self.keeps_new || self.records.iter().any(is_tools) {
            return false;
        }
        match (&self.after, &self.records[..]) {
            (Some(_), [only]) => only.owns_repository(),
            _ => true,
        }
    }

    /// Returns whether a file has only been edited by the user, so that it stays as it is.
    pub(crate) fn is_users(
        &self,
        archive: &dyn Archive,
        change: &Difference<'_>,
        now: &Snapshot,
    ) -> bool {
        let ends = self.ends(now);
        let mut entries = change.entries.iter().flatten();
        if change.has_new_name() || entries.any(|entry| entry.hash().is_none()) {
            return false;
        }

        // This spares most files the reading of their contents.
        if !self.edited.contains(&change.names[1]) {
            return false;
        }
        matches!(Inverse::of(archive, ends, change, &self.spared), Ok(None))
    }

    /// Returns the differences, or those that concern some paths.
    pub(crate) fn differences<'a>(
        &'a self,
        now: &'a Snapshot,
        only: &PathSet,
    ) -> Vec<Difference<'a>> {
        let mut all = differences::between(self.ends(now), !self.keeps_new);
        all.retain(|change| {
            change.is_within(&self.paths) && self.ownership(change, now) != Ownership::Others
        });
        for change in &mut all {
            let is_new = change.entries[0].is_none();
            change.is_foreign |= is_new && self.arrivals.covers(&change.names[1]);
        }
        if only.is_empty() {
            return all;
        }

        let mut chosen = Vec::new();
        for mut change in all {
            if change.names.iter().any(|name| only.covers(name)) {
                change.has_moved |= change.has_new_name();
                chosen.push(change);
                continue;
            }

            // A directory above a chosen file is created or removed, but never moved.
            let [old, new] = change.entries;
            let is_above =
                change.is_listed_directory() && change.names.iter().any(|name| only.enters(name));
            let has_stayed = old.is_some() && new.is_some() && !change.has_new_name();
            if is_above && !has_stayed {
                chosen.extend(old.map(|_| Difference::at(&change.names[0], [old, None])));
                chosen.extend(new.map(|_| Difference::at(&change.names[1], [None, new])));
            }
        }
        chosen
    }

    /// Returns the paths that taking it back may overwrite, which a snapshot has to hold first.
    pub(crate) fn affected_paths(&self, only: &PathSet) -> Paths {
        let mut paths = Paths::default();
        let Some(after) = &self.after else {
            self.before.disk.visit("", &mut |directory, name, entry| {
                if entry.is_ignored && entry.hash().is_some() {
                    paths.at_risk.0.insert(format!("{directory}{name}"));
                }
            });
            return paths;
        };

        paths.is_confined = true;
        for change in self.differences(after, only) {
            let mut entries = change.entries.iter().flatten();
            if entries.any(|entry| entry.hash().is_some()) {
                paths.at_risk.0.extend(change.names.clone());
            }
            if !change.is_listed_directory() || change.entries.contains(&None) {
                paths.named.0.extend(change.names);
            }
        }
        paths
    }
}
