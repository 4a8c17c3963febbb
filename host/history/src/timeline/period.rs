//! Loads the snapshots and the operations of the period that a request names.

use apex_replica::protocol::v2::extension::timeline::{OperationKind, Period};

use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::{OperationId, SnapshotId};
use crate::model::operation::{Record, Stage};
use crate::model::snapshot::{Extent, Snapshot};
use crate::plan::differences;
use crate::plan::inverse::Spared;
use crate::plan::overlap::Overlap;
use crate::plan::span::Span;
use crate::service::Timeline;

/// Beside an operation that may change any file, a command that runs longer than this is not taken
/// for the author of what has changed, so the user is asked.
const BRIEF_COMMAND_MS: u64 = 2000;

pub(super) fn load(timeline: &Timeline, period: &Period) -> Result<Span> {
    let record = |id: &u64| timeline.record(OperationId::new(*id));

    match period {
        Period::Marks(first, last) => between_marks(timeline, first, last),
        Period::SinceMark(name) => Ok(Span {
            before: marked(timeline, name)?,
            title: format!("the files since {name}"),
            keeps_new: true,
            ..Span::default()
        }),
        Period::Since(id) => since(timeline, &record(id)?),
        Period::Operations(ids) => {
            let mut records = ids.iter().map(record).collect::<Result<Vec<_>>>()?;
            records.sort_by_key(|record| record.id);
            match &records[..] {
                [] => Err(HistoryError::Denied("no operation was named".into())),
                [only] if only.about.kind == OperationKind::Mark => since(timeline, only),
                _ => during(timeline, records),
            }
        }
    }
}

fn between_marks(timeline: &Timeline, first: &str, last: &str) -> Result<Span> {
    let before = marked(timeline, first)?;
    let after = marked(timeline, last)?;

    let ids = before.id.zip(after.id);
    let stage = ids.map(|(before, after)| Stage::Ended { before, after });
    let mut records = timeline.records()?;
    records.retain(|record| Some(record.stage) == stage && record.about.author != Author::Shell);

    let own = records.first();
    Ok(Span {
        overlap: match own {
            Some(record) => overlap(timeline, Some(record), [&before, &after])?,
            None => Overlap::default(),
        },
        first: own.map(|record| record.id),
        title: own.map_or(first, |record| &record.about.summary).into(),
        spared: Spared::Users {
            operator: own.map(|record| record.about.author.clone()),
        },
        before,
        after: Some(after),
        records,
        ..Span::default()
    })
}

fn since(timeline: &Timeline, first: &Record) -> Result<Span> {
    let before = snapshot_or_empty(timeline, first.stage.before())?;
    if before.extent != Extent::Whole {
        let why = "the whole project was not recorded at that time; choose another operation";
        return Err(HistoryError::Denied(why.into()));
    }

    let mut records = timeline.records()?;
    // A command gets its id when it ends, after the operations that began while it ran.
    let is_later = |record: &Record| record.id >= first.id || record.stage.before() >= before.id;
    records.retain(|record| is_later(record) && record.about.kind != OperationKind::Mark);
    records.reverse();
    check_ended(&records)?;

    Ok(Span {
        before,
        records,
        first: Some(first.id),
        title: format!("everything since \"{}\"", first.about.summary),
        ..Span::default()
    })
}

fn during(timeline: &Timeline, records: Vec<Record>) -> Result<Span> {
    check_ended(&records)?;

    let load = |id| snapshot_or_empty(timeline, id);
    let stages = || records.iter().map(|record| record.stage);
    let mut span = Span {
        before: load(stages().find_map(Stage::before))?,
        after: Some(load(stages().rev().find_map(Stage::after))?),
        first: Some(records[0].id),
        title: format!("\"{}\"", records[0].about.summary),
        ..Span::default()
    };

    if let [only] = &records[..] {
        span.paths = only.paths.clone();
        if let Some(after) = &span.after
            && only.about.kind != OperationKind::Undo
        {
            span.overlap = overlap(timeline, Some(only), [&span.before, after])?;
        }
        if only.about.kind == OperationKind::Change || only.about.is_unclear_command() {
            span.spared = Spared::Users {
                operator: Some(only.about.author.clone()),
            };
        }
        return Ok(Span { records, ..span });
    }

    // Files that have changed only between the operations are not part of them.
    span.paths.is_confined = true;
    for record in &records {
        let before = load(record.stage.before())?;
        let after = load(record.stage.after())?;
        for change in differences::between([&before, &after], true) {
            if change.is_within(&record.paths) && !change.is_listed_directory() {
                span.paths.named.0.extend(change.names);
            }
        }
    }
    Ok(Span { records, ..span })
}

/// Collects the other operations that have run between two snapshots, which are those of `own`.
pub(super) fn overlap(
    timeline: &Timeline,
    own: Option<&Record>,
    ends: [&Snapshot; 2],
) -> Result<Overlap> {
    let mut overlap = Overlap::default();
    let [Some(start), Some(end)] = ends.map(|end| end.id) else {
        return Ok(overlap);
    };

    let command = own.filter(|own| own.about.author == Author::Shell);
    let is_slow = command.is_some_and(|own| ends[1].started_ms > own.time_ms + BRIEF_COMMAND_MS);
    overlap.is_unclear = command.is_some_and(|own| own.about.is_unclear_command());

    for listed in timeline.records()?.into_iter().rev() {
        let about = &listed.about;
        let is_deliberate = matches!(about.kind, OperationKind::Change | OperationKind::Undo)
            || about.is_unclear_command();
        // An agent's own requests to the daemon are part of its turn.
        if !is_deliberate || about.author.is_agent() || own.is_some_and(|own| own.id == listed.id) {
            continue;
        }

        let Some(first) = listed.stage.before() else {
            let id = Some(listed.id);
            if about.is_for_git_undo()
                && ends[0].last_operation < id
                && id <= ends[1].last_operation
            {
                overlap.enclosed.push(timeline.record(listed.id)?);
            }
            continue;
        };
        let last = listed.stage.after();
        if first >= end || last.is_some_and(|last| last <= start) {
            continue;
        }

        let other = timeline.record(listed.id)?;
        let is_inside = first >= start && last.is_some_and(|last| last <= end);
        let is_around = first <= start && last.is_none_or(|last| last >= end);
        if is_around && !is_inside {
            let is_rival = is_slow && !other.paths.is_confined || about.is_unclear_command();
            overlap.is_unclear |= command.is_some() && is_rival;
            continue;
        }

        let first = timeline.snapshot(first.max(start))?;
        let last = timeline.snapshot(last.map_or(end, |last| last.min(end)))?;
        if is_inside && !about.is_unclear_command() {
            overlap.add(ends[0], &other, [&first, &last]);
        } else {
            overlap.add_unclear(&other, [&first, &last]);
        }
    }
    Ok(overlap)
}

fn snapshot_or_empty(timeline: &Timeline, id: Option<SnapshotId>) -> Result<Snapshot> {
    id.map_or(Ok(Snapshot::default()), |id| timeline.snapshot(id))
}

fn marked(timeline: &Timeline, name: &str) -> Result<Snapshot> {
    let message = format!("the history has no snapshot {name:?}; it may have expired");
    let found = timeline.mark(name)?.and_then(|mark| mark.snapshot);
    found.ok_or(HistoryError::NotFound(message))
}

fn check_ended(records: &[Record]) -> Result<()> {
    let Some(running) = records.iter().find(|record| record.stage.is_running()) else {
        return Ok(());
    };
    let why = format!("\"{}\" has not ended; wait for it", running.about.summary);
    Err(HistoryError::Denied(why))
}
