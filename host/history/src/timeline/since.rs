//! Lists the files that differ from a mark or a time, as versions that buffers can be given.

use std::collections::BTreeSet;

use apex_core::protocol::v2::extension::payload;
use apex_core::protocol::v2::extension::timeline::{Remark, Since};
use apex_core::protocol::v2::extension::versions::{FileChange, ProjectChanges, VersionRequest};

use super::capture::Copies;
use super::contents::{Result, Store};
use super::differences::{self, Difference};
use super::recording::Recorder;
use super::take_back::condense;
use super::target::failure;
use crate::storage::files::name_of;
use crate::storage::history::snapshot::{Extent, Snapshot};
use crate::storage::history::timeline::line_counts;
use crate::storage::history::tree::Kind;
use crate::storage::history::{DISK, now_ms};

const NEEDS_SAVE: &str = "restore with --save, or take back the mark in the timeline";

pub(super) fn list(recorder: Recorder<'_>, moment: &str) -> Result<Since> {
    let timeline = recorder.timeline;
    let mark = timeline.mark(moment)?.filter(|it| it.is_whole);
    let whole = mark
        .as_ref()
        .and_then(|it| Some((&it.time, it.snapshot.as_ref()?)));
    let Some((time, before)) = whole.filter(|(_, it)| it.extent == Extent::Whole) else {
        let root = name_of(&timeline.root);
        let request = VersionRequest::Changes {
            directory: root.clone(),
            since: moment.into(),
        };
        let why = "the mark has no snapshot any more, so only files with versions are covered";
        return Ok(Since {
            changes: payload::decode(&timeline.ask(request)?)?,
            has_snapshot: false,
            problems: Vec::from_iter(mark.map(|_| Remark::new(root, why))),
        });
    };
    let now = recorder.look(Copies::All)?;
    let store = Store::new(timeline);
    let (mut files, mut problems) = (Vec::new(), Vec::new());
    for change in differences::between([before, &now], false) {
        let name = &change.names[0];
        match describe(&store, [before, &now], &change) {
            Ok(file) => files.extend(file),
            Err(_) if change.entries[0].is_none() => {}
            Err(error) => problems.push(Remark::new(name, error.message)),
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
            files.extend(change.filter(|it| it.before.is_none() && it.deleted));
        }
    }
    files.sort_by(|a, b| a.path.cmp(&b.path));
    let absolute = |it: Remark| Remark::new(name_of(&timeline.path(&it.path)), it.reason);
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
    store: &Store<'_>,
    ends: [&Snapshot; 2],
    change: &Difference<'_>,
) -> Result<Option<FileChange>> {
    let (timeline, name) = (store.timeline, change.names[0].as_str());
    if change
        .entries
        .iter()
        .flatten()
        .any(|it| matches!(it.kind, Kind::Link(_)))
    {
        return Err(failure(format!("it is a symbolic link; {NEEDS_SAVE}")));
    }
    let unsaved = ends.map(|it| it.unsaved.get(name).copied());
    if change.is_listed_directory() || change.has_same_contents() && unsaved[0] == unsaved[1] {
        return Ok(None);
    }
    let read = |end: usize| match unsaved[end] {
        Some(id) => store.version(Some(id)),
        None => store.entry(change.entries[end]),
    };
    let (old, new) = (read(0)?, read(1)?);
    if old == new {
        // Only the file beneath the same unsaved text has changed.
        let is_beneath = !change.has_same_contents() && unsaved[1].is_some();
        let beneath = failure(format!(
            "it has changed beneath its unsaved text; {NEEDS_SAVE}"
        ));
        return if is_beneath { Err(beneath) } else { Ok(None) };
    }
    let version = |end: usize, bytes: &Option<Vec<u8>>| -> Result<Option<u64>> {
        let known = unsaved[end].or_else(|| change.entries[end]?.version());
        match known.map(|id| timeline.file_of(id)).transpose()?.flatten() {
            Some((owner, _)) if owner == name => Ok(known),
            _ => bytes.clone().map(|it| timeline.adopt(name, it)).transpose(),
        }
    };
    let (before, after) = (version(0, &old)?, version(1, &new)?);
    let (added, removed) = line_counts(&old.unwrap_or_default(), &new.unwrap_or_default());
    let mut seen = BTreeSet::new();
    let revisions = timeline.revisions([name; 2], ends)?.into_iter();
    let mut authors = Vec::from_iter(
        revisions
            .map(|it| it.author)
            .filter(|it| seen.insert(it.clone())),
    );
    // Opening a file is no change.
    if authors.len() > 1 && authors[0] == DISK {
        authors.remove(0);
    }
    authors.extend(authors.is_empty().then(|| DISK.into()));
    let modified_ms = change.entries[1].map(|it| it.stamp.modified_ns / 1_000_000);
    Ok(Some(FileChange {
        path: name_of(&timeline.path(name)),
        before,
        after: after.or(before).unwrap_or_default(),
        time_ms: modified_ms
            .filter(|_| unsaved[1].is_none())
            .map_or_else(now_ms, i64::unsigned_abs),
        authors,
        added,
        removed,
        deleted: after.is_none(),
    }))
}
