//! Changes lines of files that are not open, as a job that can be finished after a crash.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use apex_replica::stored::history::LineEdit;

use super::file_action::FileAction;
use super::project::Project;
use crate::apply::target::Rewrite;
use crate::apply::writer;
use crate::error::{HistoryError, Result};
use crate::model::hash::hash;
use crate::model::ids::OperationId;
use crate::model::operation::Job;
use crate::model::snapshot::Snapshot;
use crate::model::tree::Entry;
use crate::plan::lines;
use crate::service::timeline::relative;

/// The largest file whose lines are edited.
const EDITED_LEN_MAX: u64 = 64 << 20;

/// A file without symbolic links, and its edits.
pub type FileEdits = (PathBuf, Vec<LineEdit>);

/// Edits some files of a project as an operation, or as a part of the requester's. Returns a result
/// for each.
pub fn edit_lines(project: Project<'_>, files: &[FileEdits]) -> Vec<Result<()>> {
    let paths = Vec::from_iter(files.iter().map(|(path, _)| path.clone()));

    FileAction::Edit(&paths).record(project, |operation| {
        // The history may be off, and one file is changed in one step.
        let operation = operation.filter(|_| files.len() > 1);
        let before = operation.and_then(|id| store_job(project, id, files).ok());

        let results = write(project, files, before.as_ref());
        if let Some(id) = operation {
            project.timeline.set_job(id, None).ok();
        }
        results
    })
}

/// Returns the operation's first snapshot.
fn store_job(project: Project<'_>, id: OperationId, files: &[FileEdits]) -> Result<Snapshot> {
    let timeline = project.timeline;
    let record = timeline.record(id)?;
    let before = timeline.snapshot(record.stage.before().expect("it is running"))?;

    // The job must have no line of a file that the history may not keep.
    let edits = files.iter().map(|(path, lines)| {
        let name = relative(&timeline.root, path);
        let is_kept = before.entry(&name).and_then(Entry::hash).is_some();
        (name, if is_kept { lines.clone() } else { Vec::new() })
    });
    let edits = edits.collect();

    timeline.update(record, Some(Job::EditLines(edits)))?;
    Ok(before)
}

/// A snapshot of the files tells how many fit in a slice.
pub(super) fn write(
    project: Project<'_>,
    files: &[FileEdits],
    known: Option<&Snapshot>,
) -> Vec<Result<()>> {
    let Project { timeline, host } = project;
    let len_of = |(path, _): &FileEdits| {
        let entry = known.and_then(|known| known.entry(&relative(&timeline.root, path)));
        entry.map_or(EDITED_LEN_MAX / 64, |entry| entry.stamp.len)
    };

    let mut results = Vec::new();
    for slice in writer::slices(files, len_of).flat_map(distinct_runs) {
        host.show_progress(results.len(), files.len());
        let open = host.refresh().and_then(|()| host.open_files());

        let (mut rewrites, mut indexes) = (Vec::new(), Vec::new());
        for (path, edits) in slice {
            let open = open.as_ref().map_err(Clone::clone);
            let rewrite = open.and_then(|open| prepare(project, path, edits, open));
            let index = results.len();
            results.push(rewrite.map(|rewrite| {
                rewrites.push(rewrite);
                indexes.push(index);
            }));
        }

        for (index, result) in indexes.into_iter().zip(writer::write(host, &rewrites)) {
            results[index] = result;
        }
        host.note_changes(rewrites.into_iter().map(|it| it.path).collect());
    }
    results
}

/// Splits a slice where a file comes again, because its second edits must see the first.
fn distinct_runs(files: &[FileEdits]) -> impl Iterator<Item = &[FileEdits]> {
    let mut seen = BTreeSet::new();
    files.chunk_by(move |(last, _), (next, _)| {
        seen.insert(last.clone());
        let is_repeated = seen.contains(next);
        if is_repeated {
            seen.clear();
        }
        !is_repeated
    })
}

fn prepare(
    project: Project<'_>,
    path: &Path,
    edits: &[LineEdit],
    open: &BTreeSet<PathBuf>,
) -> Result<Rewrite> {
    if open.contains(path) {
        return Err(HistoryError::Denied("it is open; edit it there".into()));
    }

    let old = match project.host.read(path, EDITED_LEN_MAX) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            return Err(HistoryError::NotFound(error.to_string()));
        }
        result => result?,
    };
    Ok(Rewrite {
        path: path.into(),
        found: Some(hash(&old)),
        contents: Some(lines::edit(&old, edits)?.into_bytes()),
        mode: None,
    })
}
