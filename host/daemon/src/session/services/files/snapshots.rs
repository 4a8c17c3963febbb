//! Serves tools' requests for snapshots. Everything here blocks.

mod inverse;
mod reverting;

use std::collections::BTreeSet;
use std::path::Path;

use apex_core::model::entry::BufferKind;
use apex_core::model::proposal::Change;
use apex_core::model::state::State;
use apex_core::protocol::v2::extension::payload;
use apex_core::protocol::v2::extension::snapshots::{
    ChangedFile, Interval, SnapshotRequest, SnapshotSummary,
};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};

use self::inverse::{Inverse, Result};
use self::reverting::Target;
use super::lookup;
use crate::project::survey::survey;
use crate::storage::files::{name_of, paths};
use crate::storage::history::manifest::{Manifest, OnDisk};
use crate::storage::history::snapshots::{Sighted, Snapshots};

const NAMED_COUNT_MAX: usize = 1000;

#[derive(Debug)]
pub(super) enum Served {
    Answer(Answer),
    /// The outcome of this change is the answer.
    Propose(Box<Change>),
}

pub(super) fn serve(
    state: &State,
    store: &Snapshots,
    backups: &Path,
    request: SnapshotRequest,
) -> Result<Served> {
    let answer = match request {
        SnapshotRequest::Take(name) => payload::encode(&take(state, store, &name)?),
        SnapshotRequest::List => payload::encode(&store.names()?),
        SnapshotRequest::Changes(interval) => {
            payload::encode(&changes(state, store, &ends(store, &interval)?))
        }
        SnapshotRequest::Texts(interval, path) => {
            payload::encode(&inverse(store, &ends(store, &interval)?, &path)?.texts())
        }
        SnapshotRequest::Revert {
            interval,
            path,
            is_forced,
        } => {
            let ends = ends(store, &interval)?;
            let inverse = inverse(store, &ends, &path)?;
            let target = Target::read(state, store, &path)?;
            let change = target.revert(&inverse, is_forced, backups)?;
            target.remove_new_directories(&ends[0]);
            match change {
                Some(change) => return Ok(Served::Propose(Box::new(change))),
                None => Ok(Answer::Done),
            }
        }
    };
    answer.map(Served::Answer)
}

fn take(state: &State, store: &Snapshots, name: &str) -> Result<SnapshotSummary> {
    let mut found = survey(&store.root).map_err(|error| {
        let message = format!("cannot list {}: {error}", store.root.display());
        ErrorMessage::new(ErrorCode::System, message)
    })?;
    for (_, buffer) in lookup::on_disk(state) {
        let is_unsaved = buffer.kind() == BufferKind::File && buffer.is_modified();
        if is_unsaved
            && let path = paths::canonical(buffer.name())
            && let Ok(name) = path.strip_prefix(&store.root)
            && !path.exists()
        {
            found.push((name_of(name), Sighted::Missing));
        }
    }
    let mut summary = SnapshotSummary::default();
    for (path, entry) in store.take(name, found)?.entries {
        summary.stored_count += u64::from(entry.version().or(entry.unsaved).is_some());
        if let OnDisk::Skipped(why) = entry.disk {
            summary.skipped_count += 1;
            summary.skipped.push((path, why));
        }
    }
    summary.skipped.truncate(NAMED_COUNT_MAX);
    Ok(summary)
}

fn ends(store: &Snapshots, interval: &Interval) -> Result<[Manifest; 2]> {
    let first = store.manifest(&interval.first)?;
    Ok([first, store.manifest(&interval.last)?])
}

fn inverse(store: &Snapshots, ends: &[Manifest; 2], name: &str) -> Result<Inverse> {
    let message = "it has no change between these snapshots; list the changes again";
    Inverse::of(store, ends, name)?.ok_or_else(|| ErrorMessage::new(ErrorCode::NotFound, message))
}

fn changes(state: &State, store: &Snapshots, ends: &[Manifest; 2]) -> Vec<ChangedFile> {
    let names = BTreeSet::from_iter(ends.iter().flat_map(|it| it.entries.keys()));
    let describe = |name: &String| {
        let inverse = Inverse::of(store, ends, name).transpose()?;
        let status = match ends.each_ref().map(|it| it.entry(name).exists()) {
            [false, _] => "new",
            [_, false] => "deleted",
            _ => "changed",
        };
        let is_reverted = |inverse: &Inverse| {
            Target::read(state, store, name).is_ok_and(|it| it.is_reverted(inverse))
        };
        Some(ChangedFile {
            path: name.clone(),
            status: status.into(),
            reverted: inverse.as_ref().is_ok_and(is_reverted),
            problem: inverse.err().map(|it| it.message),
        })
    };
    names.into_iter().filter_map(describe).collect()
}
