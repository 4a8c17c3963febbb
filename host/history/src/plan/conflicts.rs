//! Tells from the snapshots alone whether a later change is in the way of a step.

use std::collections::BTreeSet;

use super::steps::Steps;
use crate::error::{Conflict, Result};
use crate::model::paths::parents;
use crate::model::snapshot::Snapshot;
use crate::model::tree::{Entry, Kind};

/// The names that are free once the earlier steps have been taken.
pub(crate) struct Vacated<'a>(BTreeSet<&'a str>);

impl<'a> Vacated<'a> {
    pub(crate) fn by(steps: &'a Steps<'_>) -> Self {
        let new_files = steps
            .edits
            .iter()
            .filter(|(_, change)| change.entries[0].is_none());

        let mut names = BTreeSet::from_iter(new_files.map(|(name, _)| name.as_str()));
        names.extend(steps.removals.iter().map(|(name, _)| name.as_str()));
        names.extend(steps.moves.iter().map(|step| step.from.as_str()));
        Self(names)
    }

    pub(crate) fn covers(&self, name: &str) -> bool {
        parents(name)
            .chain([name])
            .any(|path| self.0.contains(path))
    }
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
