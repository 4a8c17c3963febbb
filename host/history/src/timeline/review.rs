//! Lists and shows the changes of a period.

use std::collections::BTreeMap;

use apex_core::model::state::State;
use apex_core::protocol::v2::extension::timeline::{ChangedFile, ChangedTexts};
use apex_core::protocol::v2::extension::versions::Contents;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::contents::{Result, Store};
use super::differences::Difference;
use super::inverse::Inverse;
use super::span::Span;
use super::steps;
use super::target::Target;
use crate::storage::files::path_of;
use crate::storage::history::operations::PathSet;
use crate::storage::history::snapshot::Snapshot;
use crate::storage::history::tree::{Entry, Kind};

pub(super) struct Review<'a> {
    pub(super) store: Store<'a>,
    pub(super) span: &'a Span,
    pub(super) after: &'a Snapshot,
}

impl Review<'_> {
    /// A file that has moved is deleted in one place and new in the other.
    pub(super) fn files(&self, state: &State) -> Vec<ChangedFile> {
        let mut rows = BTreeMap::new();
        for change in self.span.differences(self.after, &PathSet::default()) {
            if change.is_listed_directory()
                && change
                    .entries
                    .iter()
                    .flatten()
                    .all(|it| it.tree().is_some())
            {
                continue;
            }
            let Some(result) = self.is_reverted(state, &change).transpose() else {
                continue;
            };
            for name in change.names {
                let old: Option<ChangedFile> = rows.remove(&name);
                let row = ChangedFile {
                    status: self.status(&name).into(),
                    reverted: result == Ok(true) && old.as_ref().is_none_or(|it| it.reverted),
                    problem: result
                        .clone()
                        .err()
                        .map(|it| it.message)
                        .or(old.and_then(|it| it.problem)),
                    path: name.clone(),
                };
                rows.insert(name, row);
            }
        }
        let summary = |path: String, all: Vec<ChangedFile>| ChangedFile {
            status: all
                .iter()
                .map(|it| it.status.as_str())
                .reduce(|a, b| if a == b { a } else { "changed" })
                .unwrap_or_default()
                .into(),
            reverted: all.iter().all(|it| it.reverted),
            problem: all.into_iter().find_map(|it| it.problem),
            path,
        };
        steps::condense(
            rows.into_values().collect(),
            self.ends(),
            |it| &it.path,
            summary,
        )
    }

    pub(super) fn texts(&self, name: &str) -> Result<ChangedTexts> {
        self.store.timeline.check_readable(name)?;
        let change = Difference::at(name, self.ends().map(|it| it.entry(name)));
        let message = "it has no change between these snapshots; list the changes again";
        let inverse = Inverse::of(&self.store, self.ends(), &change, self.span.spared())?;
        let inverse = inverse.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))?;
        let version = change.entries.into_iter().find_map(|it| it?.version());
        let encoding = version.and_then(|id| self.store.timeline.contents(id).ok()?.encoding);
        let decode = |bytes: &Option<Vec<u8>>| {
            let contents = Contents {
                bytes: bytes.clone().unwrap_or_default().into(),
                encoding: encoding.clone(),
            };
            contents.text()
        };
        let patch = inverse.main_patch();
        Ok(ChangedTexts {
            before: decode(&patch.to),
            after: decode(&patch.from),
        })
    }

    const fn ends(&self) -> [&Snapshot; 2] {
        [&self.span.before, self.after]
    }

    fn status(&self, name: &str) -> &'static str {
        let has = |it: &Snapshot| {
            it.unsaved.contains_key(name) || it.entry(name).is_some_and(|it| it.tree().is_none())
        };
        match self.ends().map(has) {
            [false, _] => "new",
            [_, false] => "deleted",
            _ => "changed",
        }
    }

    /// Returns none if only the user has changed the file. The error says why it is not stored.
    fn is_reverted(&self, state: &State, change: &Difference<'_>) -> Result<Option<bool>> {
        let [old, new] = change
            .names
            .each_ref()
            .map(|it| self.store.timeline.path(it));
        if old != new && change.has_same_contents() {
            return Ok(Some(
                old.symlink_metadata().is_ok() && new.symlink_metadata().is_err(),
            ));
        }
        match change.entries.map(|it| it.map(|it: &Entry| &it.kind)) {
            [Some(Kind::Link(target)), _] => {
                Ok(Some(old.read_link().is_ok_and(|it| it == path_of(target))))
            }
            [_, Some(Kind::Link(target))] => {
                Ok(Some(!new.read_link().is_ok_and(|it| it == path_of(target))))
            }
            _ => {
                let inverse = Inverse::of(&self.store, self.ends(), change, self.span.spared())?;
                let is_reverted = |it| {
                    old.is_dir() && change.entries[0].is_none()
                        || Target::read(state, old).is_ok_and(|now| now.is_reverted(&it))
                };
                Ok(inverse.map(is_reverted))
            }
        }
    }
}
