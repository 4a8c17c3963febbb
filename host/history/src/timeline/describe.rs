//! Converts records and snapshots to the forms in which clients see them.

use std::collections::BTreeSet;

use apex_replica::protocol::timeline::{Operation, SnapshotSummary};
use jiff::tz::TimeZone;

use super::recording::Begun;
use crate::clock::{local_time, now_ms};
use crate::model::ids::OperationId;
use crate::model::operation::Record;

/// The most skipped files that a summary names.
const NAMED_COUNT_MAX: usize = 1000;

/// The records are newest first. An undo that was itself taken back undoes nothing.
pub(super) fn operations(records: Vec<Record>) -> Vec<Operation> {
    let mut undone = BTreeSet::new();
    let mut operations = Vec::new();

    // Most commands end at once without having changed anything.
    let now = now_ms();
    let is_listed = |record: &Record| !record.is_running_command() || !record.is_brief_at(now);
    for record in records.into_iter().filter(is_listed) {
        let is_undone = undone.contains(&record.id);
        if !is_undone {
            undone.extend(record.about.undoes.iter().copied());
        }
        operations.push(Operation {
            undone: is_undone,
            ..operation(record)
        });
    }
    operations
}

pub(super) fn operation(record: Record) -> Operation {
    let about = record.about;
    Operation {
        id: record.id.raw(),
        time_ms: record.time_ms,
        time: local_time(record.time_ms, &TimeZone::system()),
        author: about.author.into(),
        summary: about.summary,
        kind: about.kind,
        file_count: about.file_count,
        running: record.stage.is_running(),
        undone: false,
        undoes: about.undoes.into_iter().map(OperationId::raw).collect(),
        command: about.command,
        problems: about.problems,
        kept: about.kept,
    }
}

/// Names the files at risk that cannot be restored. A mark covers all that are not ignored.
pub(super) fn snapshot(Begun { record, snapshot }: &Begun) -> SnapshotSummary {
    let mut summary = SnapshotSummary {
        id: record.id.raw(),
        ..SnapshotSummary::default()
    };
    let at_risk = &record.paths.at_risk;

    snapshot.disk.visit("", &mut |directory, name, entry| {
        summary.stored_count += u64::from(entry.hash().is_some());
        let Some(gap) = entry.gap() else {
            return;
        };

        let path = format!("{directory}{name}");
        let is_marked = !record.about.mark.is_empty() && !entry.is_ignored;
        if is_marked || at_risk.covers(&path) {
            summary.skipped_count += 1;
            if summary.skipped.len() < NAMED_COUNT_MAX {
                summary.skipped.push((path, gap.to_string()));
            }
        }
    });
    summary
}
