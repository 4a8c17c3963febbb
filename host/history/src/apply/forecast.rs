//! Says what the steps of an undo will do, before any is taken.

use std::collections::BTreeSet;
use std::path::PathBuf;

use apex_replica::protocol::timeline::{Action, PlannedStep};

use super::undo::{FileStep, Undo};
use crate::error::{Conflict, HistoryError, Result};
use crate::model::paths::PathSet;
use crate::model::tree::Entry;
use crate::plan::conflicts::{self, Vacated};
use crate::plan::differences::{self, Difference};
use crate::plan::steps::Steps;

/// The action and the detail of a step, unless it changes nothing.
type Effect = Result<Option<(Action, String)>>;

const RESTORE: Effect = Ok(Some((Action::Restore, String::new())));
const DELETE: Effect = Ok(Some((Action::Delete, String::new())));

impl Undo<'_> {
    /// A directory is named only if it is empty. Otherwise its files stand for it.
    pub(crate) fn forecast(&self, steps: &Steps<'_>) -> Result<Vec<PlannedStep>> {
        self.host.refresh()?;
        let open = self.host.open_files()?;
        let vacated = Vacated::by(steps);

        let mut planned = Vec::new();
        let mut add = |name: &str, effect: Effect| {
            planned.extend(effect.transpose().map(|effect| {
                let (action, detail) = effect.unwrap_or_else(|error| failure(&error));
                PlannedStep::new(action, name, detail)
            }));
        };

        for (name, change) in self.loaded(&steps.edits).flatten() {
            add(name, self.file_effect(name, change, &open));
        }
        for (name, change) in self.loaded(&steps.creations).flatten() {
            add(name, self.creation_effect(name, change, &open, &vacated));
        }
        for (name, entry) in &steps.removals {
            add(name, self.removal_effect(name, entry));
        }

        let moving = PathSet::of(steps.moves.iter().map(|step| &step.from));
        for step in &steps.moves {
            let is_taken = !vacated.covers(&step.to) && self.now.entry(&step.to).is_some();
            let check = if is_taken {
                Err(Conflict::NameTaken.into())
            } else if moving.0.contains(&step.to) {
                // A buffer that moves away itself is in nobody's way.
                Ok(())
            } else {
                self.host
                    .check_rename(&self.path(&step.from), &self.path(&step.to))
            };
            match check {
                Err(error @ HistoryError::Conflict(_)) => add(&step.to, Err(error)),
                _ => add(
                    &step.from,
                    Ok(Some((Action::Move, format!("back to {}", step.to)))),
                ),
            }
        }

        for (name, mode) in &steps.modes {
            let present = self.now.entry(name);
            if present.is_some_and(|entry| entry.mode != Some(*mode)) {
                add(name, Ok(Some((Action::Restore, "its permissions".into()))));
            }
        }
        Ok(planned)
    }

    fn file_effect(&self, name: &str, change: &Difference<'_>, open: &BTreeSet<PathBuf>) -> Effect {
        let Some(FileStep { rewrite, merge }) = self.prepare(name, change, open)? else {
            return Ok(None);
        };

        let detail = match merge {
            Some(merge) if merge.goal == merge.target.present.layers => return Ok(None),
            Some(merge) if merge.overwrites => "its later changes are overwritten",
            _ => "",
        };
        let is_deleted = rewrite.found.is_some() && rewrite.contents.is_none();
        let action = if is_deleted {
            Action::Delete
        } else {
            Action::Restore
        };
        Ok(Some((action, detail.into())))
    }

    fn creation_effect(
        &self,
        name: &str,
        change: &Difference<'_>,
        open: &BTreeSet<PathBuf>,
        vacated: &Vacated<'_>,
    ) -> Effect {
        let old = change.entries[0].expect("it has existed");
        let is_vacated = vacated.covers(name);
        let present = self.now.entry(name).filter(|_| !is_vacated);

        match present {
            Some(present) if old.hash().is_some() && present.hash().is_some() => {
                self.file_effect(name, change, open)
            }
            Some(present) if differences::is_same(old, present) => Ok(None),
            Some(_) => Err(Conflict::NameTaken.into()),
            None if has_entries(old) => Ok(None),
            None if old.hash().is_none() => RESTORE,
            None if is_vacated => self.sources.read(Some(old)).and(RESTORE),
            None => self.file_effect(name, change, open),
        }
    }

    fn removal_effect(&self, name: &str, entry: &Entry) -> Effect {
        let Some(present) = self.now.entry(name) else {
            return Ok(None);
        };

        if entry.is_directory() {
            let is_empty = present.is_directory() && !has_entries(present);
            return if is_empty { DELETE } else { Ok(None) };
        }
        if !self.is_link(name) {
            return Ok(None);
        }
        if !self.is_forced {
            conflicts::check_link(name, entry, &self.span.before, self.now)?;
        }
        DELETE
    }
}

fn failure(error: &HistoryError) -> (Action, String) {
    let action = match error {
        HistoryError::Conflict(_) => Action::Conflict,
        _ => Action::Lost,
    };
    (action, error.to_string())
}

fn has_entries(entry: &Entry) -> bool {
    entry.tree().is_some_and(|tree| !tree.entries.is_empty())
}
