//! Finds the later changes that are in the way of some steps, before any is taken.

use std::collections::BTreeSet;

use apex_replica::protocol::v2::extension::timeline::Remark;

use super::differences::{self, Difference};
use super::moves::Move;
use super::steps::Steps;
use crate::error::{Conflict, HistoryError, Result};
use crate::model::paths::parents;
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Kind};

/// `check_file` fails if a change cannot be taken out of a file's present contents, and
/// `check_move` if a file's unsaved text cannot follow it.
pub(crate) fn find(
    steps: &Steps<'_>,
    before: &Snapshot,
    now: &Snapshot,
    check_file: impl Fn(&str, &Difference<'_>) -> Result<()>,
    check_move: impl Fn(&Move) -> Result<()>,
) -> Vec<Remark> {
    let vacated = vacated_names(steps);
    let occupant = |name: &str| {
        let is_vacated = parents(name)
            .chain([name])
            .any(|path| vacated.contains(path));
        if is_vacated { None } else { now.entry(name) }
    };

    let mut conflicts = steps.problems.clone();
    conflicts.retain(|problem| problem.conflict);
    let mut note = |name: &str, result: Result<()>| {
        // Any other failure is reported by its step, and stops no other step.
        if let Err(error @ HistoryError::Conflict(_)) = result {
            conflicts.push(error.to_remark(name));
        }
    };

    for (name, change) in &steps.edits {
        note(name, check_file(name, change));
    }
    for (name, change) in &steps.creations {
        let Some(present) = occupant(name) else {
            continue;
        };
        let result = match change.entries[0] {
            Some(old) if differences::is_same(old, present) => Ok(()),
            Some(old) if old.hash().is_some() && present.hash().is_some() => {
                check_file(name, change)
            }
            _ => Err(Conflict::NameTaken.into()),
        };
        note(name, result);
    }

    // A buffer that moves away itself is in nobody's way.
    let moving = BTreeSet::from_iter(steps.moves.iter().map(|step| step.from.as_str()));
    for step in &steps.moves {
        if occupant(&step.to).is_some() {
            note(&step.to, Err(Conflict::NameTaken.into()));
        } else if !moving.contains(step.to.as_str()) {
            note(&step.to, check_move(step));
        }
    }
    for (name, entry) in &steps.removals {
        if !entry.is_directory() {
            note(name, check_link(name, entry, before, now));
        }
    }
    conflicts
}

/// Fails if a link that the period has created was given a new target later.
pub(crate) fn check_link(
    name: &str,
    link: &Entry,
    before: &Snapshot,
    now: &Snapshot,
) -> Result<()> {
    let Some(present @ Kind::Link(_)) = now.entry(name).map(|entry| &entry.kind) else {
        return Ok(());
    };

    let is_as_before = before.entry(name).is_some_and(|old| old.kind == *present);
    if *present == link.kind || is_as_before {
        return Ok(());
    }
    Err(Conflict::LinkChanged.into())
}

fn vacated_names<'a>(steps: &'a Steps<'_>) -> BTreeSet<&'a str> {
    let new_files = steps
        .edits
        .iter()
        .filter(|(_, change)| change.entries[0].is_none());

    let mut names = BTreeSet::from_iter(new_files.map(|(name, _)| name.as_str()));
    names.extend(steps.removals.iter().map(|(name, _)| name.as_str()));
    names.extend(steps.moves.iter().map(|step| step.from.as_str()));
    names
}
