//! Records a tool's creation, editing, renaming or deletion of a file as an operation.

use std::path::{Path, PathBuf};

use apex_replica::protocol::timeline::Plan;
use apex_replica::stored::history::OperationKind;

use super::project::Project;
use crate::error::Result;
use crate::model::ids::OperationId;
use crate::model::operation::Record;
use crate::model::paths::PathSet;
use crate::service::timeline::relative;

#[derive(Clone, Copy, Debug)]
pub enum FileAction<'a> {
    Create(&'a Path),
    Rename {
        from: &'a Path,
        to: &'a Path,
    },
    Delete(&'a Path),
    /// There is at least one file, and all are in one project.
    Edit(&'a [PathBuf]),
}

impl<'a> FileAction<'a> {
    /// Returns the path that decides to which project it belongs.
    #[must_use]
    pub fn path(self) -> &'a Path {
        match self {
            Self::Create(path) | Self::Rename { from: path, .. } | Self::Delete(path) => path,
            Self::Edit(paths) => &paths[0],
        }
    }

    /// Runs `perform` as an operation, unless it is part of one that the requester has begun. It is
    /// given that operation.
    pub fn record<T>(
        self,
        project: Project<'_>,
        perform: impl FnOnce(Option<OperationId>) -> T,
    ) -> T {
        if let Ok(Some(id)) = project.timeline.running_operation() {
            return perform(Some(id));
        }
        // The trash has a copy too, so a failure of the history stops nothing.
        let Ok(record) = self.begin(project) else {
            return perform(None);
        };

        let id = record.id;
        let result = perform(Some(id));
        if project.end(record).is_err() {
            project.timeline.remove(id).ok();
        }
        result
    }

    fn begin(self, project: Project<'_>) -> Result<Record> {
        let name = |path: &Path| relative(&project.timeline.root, path);
        let (verb, names) = match self {
            Self::Create(path) => ("create", vec![name(path)]),
            Self::Rename { from, to } => ("rename", vec![name(from), name(to)]),
            Self::Delete(path) => ("delete", vec![name(path)]),
            Self::Edit(paths) => ("edit", paths.iter().map(|path| name(path)).collect()),
        };
        let subject = match self {
            Self::Edit([_, _, ..]) => format!("{} files", names.len()),
            _ => names.join(" to "),
        };
        let plan = Plan {
            summary: format!("{verb} {subject}"),
            paths: names,
            is_confined: true,
            ..Plan::default()
        };

        let loses_text = matches!(self, Self::Delete(_) | Self::Edit(_));
        let mut new = project.new_record(OperationKind::Change, plan)?;
        new.paths.needs_copies = loses_text;
        // A directory may hold a whole build.
        if !loses_text || project.host.is_directory(self.path()) {
            new.paths.at_risk = PathSet::default();
        }
        Ok(project.begin(new)?.record)
    }
}
