//! Lists the files that differ from a mark or a time, as versions that buffers can be given.

use apex_replica::protocol::timeline::Since;
use apex_replica::protocol::versions::{ProjectChanges, VersionRequest};
use apex_replica::stored::history::{FileChange, Remark};

use super::capture::Copies;
use super::project::Project;
use crate::clock::now_ms;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::VersionId;
use crate::model::snapshot::{Extent, Snapshot};
use crate::model::tree::Kind;
use crate::names::name_of;
use crate::plan::archive::{Archive as _, Revision};
use crate::plan::differences::{self, Difference};
use crate::plan::remarks::condense;
use crate::store::delta::Delta;

const NEEDS_SAVE: &str = "restore with --save, or take back the mark in the timeline";

pub(super) fn list(project: Project<'_>, moment: &str) -> Result<Since> {
    let timeline = project.timeline;
    let mark = timeline.mark(moment)?.filter(|mark| mark.is_whole);
    let whole = mark
        .as_ref()
        .and_then(|mark| Some((&mark.time, mark.snapshot.as_ref()?)));
    let Some((time, before)) = whole.filter(|(_, snapshot)| snapshot.extent == Extent::Whole)
    else {
        let root = name_of(&timeline.root);
        let request = VersionRequest::changes(root.clone(), moment.into());
        let why = "the mark has no snapshot any more, so only files with versions are covered";
        return Ok(Since {
            changes: timeline.ask(request)?.changes,
            has_snapshot: false,
            problems: Vec::from_iter(mark.map(|_| Remark::new(root, why))),
        });
    };

    let now = project.refresh(Copies::All)?.new;
    let mut files = Vec::new();
    let mut problems = Vec::new();
    for change in differences::between([before, &now], false) {
        let name = &change.names[0];
        match describe(project, [before, &now], &change) {
            Ok(file) => files.extend(file),
            Err(_) if change.entries[0].is_none() => {}
            Err(error) => problems.push(Remark::new(name, error.to_string())),
        }
        if change.has_new_mode() {
            problems.push(Remark::new(
                name,
                format!("its permissions have changed; {NEEDS_SAVE}"),
            ));
        }
    }

    // A file may have been both created and deleted since.
    for name in timeline.watched()? {
        if before.entry(&name).is_none()
            && now.entry(&name).is_none()
            && !now.unsaved.contains_key(&name)
        {
            let change = timeline.change_after(&name, before.last_version)?;
            files.extend(change.filter(|change| change.before.is_none() && change.deleted));
        }
    }

    files.sort_by(|a, b| a.path.cmp(&b.path));
    let absolute =
        |remark: Remark| Remark::new(name_of(&timeline.path(&remark.path)), remark.reason);
    Ok(Since {
        changes: ProjectChanges {
            root: name_of(&timeline.root),
            since: time.clone(),
            files,
        },
        has_snapshot: true,
        problems: condense(problems, [before, &now])
            .into_iter()
            .map(absolute)
            .collect(),
    })
}

fn describe(
    project: Project<'_>,
    ends: [&Snapshot; 2],
    change: &Difference<'_>,
) -> Result<Option<FileChange>> {
    let timeline = project.timeline;
    let name = change.names[0].as_str();
    if change
        .entries
        .iter()
        .flatten()
        .any(|entry| matches!(entry.kind, Kind::Link(_)))
    {
        return Err(HistoryError::Failed(format!(
            "it is a symbolic link; {NEEDS_SAVE}"
        )));
    }

    let unsaved = ends.map(|end| end.unsaved.get(name).copied());
    if change.is_listed_directory() || change.has_same_contents() && unsaved[0] == unsaved[1] {
        return Ok(None);
    }

    let read = |end: usize| match unsaved[end] {
        Some(id) => project.version(id).map(Some),
        None => project.entry(change.entries[end]),
    };
    let old = read(0)?;
    let new = read(1)?;
    if old == new {
        // Only the file beneath the same unsaved text has changed.
        let is_beneath = !change.has_same_contents() && unsaved[1].is_some();
        let beneath = HistoryError::Failed(format!(
            "it has changed beneath its unsaved text; {NEEDS_SAVE}"
        ));
        return if is_beneath { Err(beneath) } else { Ok(None) };
    }

    let version = |end: usize, bytes: &Option<Vec<u8>>| -> Result<Option<VersionId>> {
        let known = unsaved[end].or_else(|| change.entries[end]?.version());
        match known.map(|id| timeline.owner_of(id)).transpose()?.flatten() {
            Some(owner) if owner.name == name => Ok(known),
            _ => bytes
                .clone()
                .map(|bytes| timeline.adopt(name, bytes))
                .transpose(),
        }
    };
    let before = version(0, &old)?;
    let after = version(1, &new)?;

    let new = new.unwrap_or_default();
    let delta = Delta::between(&old.unwrap_or_default(), &new);
    let time_ms = match change.entries[1] {
        Some(file) if unsaved[1].is_none() => (file.stamp.modified_ns / 1_000_000).unsigned_abs(),
        _ => now_ms(),
    };
    Ok(Some(FileChange {
        path: name_of(&timeline.path(name)),
        before: before.map(VersionId::raw),
        after: after.or(before).map_or(0, VersionId::raw),
        time_ms,
        authors: authors(timeline.revisions([name; 2], ends)?),
        added: delta.added,
        removed: delta.removed,
        deleted: after.is_none(),
    }))
}

/// Returns each author once, in the order of their first versions.
fn authors(revisions: Vec<Revision>) -> Vec<String> {
    let mut authors = Vec::new();
    for Revision { author, .. } in revisions {
        if !authors.contains(&author) {
            authors.push(author);
        }
    }

    // Opening a file is not a change.
    if authors.first() == Some(&Author::Disk) {
        authors.remove(0);
    }
    if authors.is_empty() {
        authors.push(Author::Disk);
    }
    authors.into_iter().map(String::from).collect()
}
