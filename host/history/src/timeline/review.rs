//! Lists and shows the changes of a period.

use std::collections::BTreeMap;

use apex_replica::protocol::timeline::{ChangedFile, ChangedTexts};
use apex_replica::protocol::versions::Contents;
use apex_replica::stored::history::Period;

use super::capture::Copies;
use super::period;
use super::project::Project;
use super::repository::RepositoryChange;
use crate::apply::target::Target;
use crate::error::{HistoryError, Result};
use crate::model::paths::PathSet;
use crate::model::repository::GIT_NAME;
use crate::model::snapshot::Snapshot;
use crate::model::tree::Kind;
use crate::names::path_of;
use crate::plan::archive::FileBytes;
use crate::plan::differences::Difference;
use crate::plan::inverse::Inverse;
use crate::plan::remarks::group_ignored;
use crate::plan::span::Span;

pub(super) struct Review<'a> {
    project: Project<'a>,
    span: Span,
    after: Snapshot,
}

impl<'a> Review<'a> {
    /// Takes a snapshot if the period lasts until now.
    pub(super) fn of(project: Project<'a>, period: &Period) -> Result<Self> {
        let mut span = period::load(project.timeline, period)?;
        let after = match span.after.take() {
            Some(after) => after,
            None => project.refresh(Copies::None)?.new,
        };
        Ok(Self {
            project,
            span,
            after,
        })
    }

    /// A file that has moved is deleted in one place and new in the other.
    pub(super) fn files(&self) -> Result<Vec<ChangedFile>> {
        self.project.host.refresh()?;

        let mut rows = BTreeMap::new();
        for change in self.span.differences(&self.after, &PathSet::default()) {
            let mut entries = change.entries.iter().flatten();
            if change.is_listed_directory() && entries.all(|entry| entry.tree().is_some()) {
                continue;
            }
            let Some(is_reverted) = self.is_reverted(&change).transpose() else {
                continue;
            };

            for path in change.names {
                let row = rows.entry(path.clone()).or_insert_with(|| ChangedFile {
                    status: self.status(&path).into(),
                    reverted: true,
                    problem: None,
                    path,
                });
                row.reverted &= is_reverted == Ok(true);
                if let Err(error) = &is_reverted {
                    row.problem = Some(error.to_string());
                }
            }
        }

        let rows = rows.into_values().collect();
        let mut rows = group_ignored(rows, self.ends(), |row| &row.path, summarize);
        rows.extend(self.repository_row());
        Ok(rows)
    }

    /// Returns one row for all the changes to git's state.
    fn repository_row(&self) -> Option<ChangedFile> {
        let change = RepositoryChange::of(self.project, &self.span, &self.after).transpose()?;
        Some(ChangedFile {
            path: GIT_NAME.into(),
            status: "changed".into(),
            reverted: change.as_ref().is_ok_and(RepositoryChange::is_reverted),
            problem: change.err().map(|error| error.to_string()),
        })
    }

    pub(super) fn texts(&self, name: &str) -> Result<ChangedTexts> {
        if name == GIT_NAME
            && let Some(change) = RepositoryChange::of(self.project, &self.span, &self.after)?
        {
            return Ok(ChangedTexts {
                before: change.transition.describe(0),
                after: change.transition.describe(1),
            });
        }

        let timeline = self.project.timeline;
        timeline.check_readable(name)?;

        let change = Difference::at(name, self.ends().map(|end| end.entry(name)));
        let Some(inverse) = self.inverse(&change)? else {
            let message = "it has no change between these snapshots; list the changes again";
            return Err(HistoryError::NotFound(message.into()));
        };

        let version = change
            .entries
            .into_iter()
            .find_map(|entry| entry?.version());
        let encoding = version.and_then(|id| timeline.contents(id).ok()?.encoding);
        let decode = |bytes: &FileBytes| {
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
        [&self.span.before, &self.after]
    }

    fn inverse(&self, change: &Difference<'_>) -> Result<Option<Inverse>> {
        Inverse::of(&self.project, self.ends(), change, &self.span.spared)
    }

    fn status(&self, name: &str) -> &'static str {
        let has_file = |end: &Snapshot| {
            end.unsaved.contains_key(name)
                || end.entry(name).is_some_and(|entry| entry.tree().is_none())
        };
        match self.ends().map(has_file) {
            [false, _] => "new",
            [_, false] => "deleted",
            _ => "changed",
        }
    }

    /// Returns none if only the user has changed the file. The error says why it is not stored.
    fn is_reverted(&self, change: &Difference<'_>) -> Result<Option<bool>> {
        let Project { timeline, host } = self.project;
        let [old, new] = change.names().map(|name| timeline.path(name));
        if old != new && change.has_same_contents() {
            return Ok(Some(host.exists(&old) && !host.exists(&new)));
        }

        Ok(match change.entries.map(|entry| Some(&entry?.kind)) {
            [Some(Kind::Link(target)), _] => Some(host.link_target(&old) == Some(path_of(target))),
            [_, Some(Kind::Link(target))] => Some(host.link_target(&new) != Some(path_of(target))),
            [before, _] => self.inverse(change)?.map(|inverse| {
                let is_replaced = before.is_none() && host.is_directory(&old);
                is_replaced
                    || Target::read(host, old).is_ok_and(|file| file.present.is_reverted(&inverse))
            }),
        })
    }
}

/// Returns one row for the files of a directory.
fn summarize(path: String, files: Vec<ChangedFile>) -> ChangedFile {
    let statuses = files.iter().map(|file| file.status.as_str());
    let status = statuses.reduce(|a, b| if a == b { a } else { "changed" });

    ChangedFile {
        status: status.unwrap_or_default().into(),
        reverted: files.iter().all(|file| file.reverted),
        problem: files.into_iter().find_map(|file| file.problem),
        path,
    }
}
