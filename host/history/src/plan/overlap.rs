//! Finds the changes that other operations have made during an operation, so that they stay.
//!
//! Each of those has its own snapshots. A path belongs to them alone if it is the same at both ends
//! of every gap between them. Otherwise nobody can tell whose change is whose. Nor can anybody
//! tell for the time in which two operations ran of which neither encloses the other.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::stored::history::Remark;

use super::differences::{self, Difference};
use crate::model::ids::SnapshotId;
use crate::model::operation::Record;
use crate::model::snapshot::Snapshot;
use crate::model::tree::Entry;

/// The most files of one operation that a remark names.
const NAMED_COUNT_MAX: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ownership {
    Own,
    Others,
    Shared,
}

#[derive(Default)]
pub(crate) struct Overlap {
    claims: BTreeMap<String, Claim>,
    /// The files of the operations that did not say which ones they change. The enclosing operation
    /// may have written one of them at the same moment, so the user is told.
    pub(crate) remarks: Vec<Remark>,
    /// The operations inside it whose changes to git's state are their own, oldest first.
    pub(crate) enclosed: Vec<Record>,
    /// The times in which git's state may have been changed by this operation or by another.
    pub(crate) unclear_times: Vec<[SnapshotId; 2]>,
    /// The paths that have changed in such a time.
    unclear_names: BTreeSet<String>,
}

/// A path that other operations have changed.
struct Claim {
    /// The path as the last of them left it.
    left: Option<Entry>,
    /// Whether it has also changed before that, outside them.
    is_shared: bool,
}

impl Overlap {
    /// Adds the next operation, with its two snapshots. `start` is the enclosing one's first.
    pub(crate) fn add(&mut self, start: &Snapshot, inner: &Record, ends: [&Snapshot; 2]) {
        let names = changed_names(inner, ends);
        if inner.owns_repository() {
            self.enclosed.push(inner.clone());
        }

        if !inner.paths.is_confined && !names.is_empty() {
            let reason = format!("it changed during \"{}\"", inner.about.summary);
            self.remarks.extend(
                names
                    .iter()
                    .take(NAMED_COUNT_MAX)
                    .map(|name| Remark::new(name, &reason)),
            );
            if names.len() > NAMED_COUNT_MAX {
                self.remarks.push(Remark::new(
                    format!("{} more", names.len() - NAMED_COUNT_MAX),
                    reason,
                ));
            }
        }

        for name in names {
            let [found, left] = ends.map(|end| end.entry(&name));
            let is_shared = match self.claims.get(&name) {
                Some(earlier) => earlier.is_shared || !is_same(earlier.left.as_ref(), found),
                None => !is_same(start.entry(&name), found),
            };
            self.claims.insert(
                name,
                Claim {
                    left: left.cloned(),
                    is_shared,
                },
            );
        }
    }

    /// Adds a time in which another operation has run that may or may not have made the changes.
    pub(crate) fn add_unclear(&mut self, other: &Record, ends: [&Snapshot; 2]) {
        self.unclear_names.extend(changed_names(other, ends));
        if other.owns_repository()
            && let [Some(first), Some(last)] = ends.map(|end| end.id)
        {
            self.unclear_times.push([first, last]);
        }
    }

    /// Judges a difference of the enclosing operation, whose last snapshot is `end`.
    pub(crate) fn ownership(&self, change: &Difference<'_>, end: &Snapshot) -> Ownership {
        match change.names().map(|name| self.ownership_of(name, end)) {
            [Ownership::Own, Ownership::Own] => Ownership::Own,
            [Ownership::Others, Ownership::Others] if !change.has_other_draft => Ownership::Others,
            _ => Ownership::Shared,
        }
    }

    fn ownership_of(&self, name: &str, end: &Snapshot) -> Ownership {
        if self.unclear_names.contains(name) {
            return Ownership::Shared;
        }
        let Some(claim) = self.claims.get(name) else {
            return Ownership::Own;
        };
        if claim.is_shared || !is_same(claim.left.as_ref(), end.entry(name)) {
            return Ownership::Shared;
        }
        Ownership::Others
    }
}

/// Leaves out unsaved text, because its versions have their authors.
fn changed_names(operation: &Record, ends: [&Snapshot; 2]) -> BTreeSet<String> {
    let mut changes = differences::between(ends, true);
    changes.retain(|change| change.is_on_disk() && change.is_within(&operation.paths));
    changes
        .into_iter()
        .flat_map(|change| change.names)
        .collect()
}

fn is_same(old: Option<&Entry>, new: Option<&Entry>) -> bool {
    let difference = Difference::at("", [old, new]);
    difference.has_same_contents() && !difference.has_new_mode()
}
