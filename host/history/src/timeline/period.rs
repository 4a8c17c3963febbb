//! Loads the snapshots and the operations of the period that a request names.

use apex_replica::stored::history::{OperationKind, Period};

use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::{OperationId, SnapshotId};
use crate::model::operation::{Record, Stage};
use crate::model::paths::PathSet;
use crate::model::snapshot::{Extent, Snapshot};
use crate::plan::differences;
use crate::plan::inverse::Spared;
use crate::plan::overlap::Overlap;
use crate::plan::span::Span;
use crate::service::Timeline;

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
        Period::Unfinished(_) => Err(HistoryError::Denied("that has not happened yet".into())),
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
    let mut span = Span {
        before,
        first: own.map(|record| record.id),
        title: own.map_or(first, |record| &record.about.summary).into(),
        arrivals: arrivals(&records),
        ..Span::default()
    };
    if own.is_some() {
        span.overlap = overlap(timeline, own, [&span.before, &after])?;
    }
    spare_users(timeline, &mut span, own.map(|own| own.about.author.clone()))?;
    span.after = Some(after);
    Ok(Span { records, ..span })
}

fn since(timeline: &Timeline, first: &Record) -> Result<Span> {
    let mut before = snapshot_or_empty(timeline, first.stage.before())?;
    move_to_start(&mut before, first);
    if before.extent != Extent::Whole {
        let why = "the whole project was not recorded at that time; choose another operation";
        return Err(HistoryError::Denied(why.into()));
    }

    let mut records = timeline.records()?;
    // Before format 5 a command got its id when it ended, after those that began while it ran.
    let is_later = |record: &Record| record.id >= first.id || record.stage.before() >= before.id;
    records.retain(|record| is_later(record) && record.about.kind != OperationKind::Mark);
    records.retain(|record| !record.is_running_command());
    records.reverse();
    check_ended(&records)?;

    Ok(Span {
        before,
        arrivals: arrivals(&records),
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
    let before = load(stages().find_map(Stage::before))?;
    let after = load(stages().rev().find_map(Stage::after))?;
    if let [only] = &records[..] {
        let span = of_operation(timeline, only.clone(), before, &after)?;
        let after = Some(after);
        return Ok(Span { after, ..span });
    }

    let mut span = Span {
        before,
        after: Some(after),
        first: Some(records[0].id),
        title: format!("\"{}\"", records[0].about.summary),
        arrivals: arrivals(&records),
        ..Span::default()
    };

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

/// Returns the span of one operation, which is left open although `after` is its last snapshot.
pub(super) fn of_operation(
    timeline: &Timeline,
    record: Record,
    mut before: Snapshot,
    after: &Snapshot,
) -> Result<Span> {
    move_to_start(&mut before, &record);
    let about = &record.about;
    let mut span = Span {
        before,
        first: Some(record.id),
        title: format!("\"{}\"", about.summary),
        paths: record.paths.clone(),
        arrivals: record.details.arrivals.clone(),
        doubt: doubt(&record, after),
        ..Span::default()
    };

    if about.kind != OperationKind::Undo {
        span.overlap = overlap(timeline, Some(&record), [&span.before, after])?;
    }
    if about.kind == OperationKind::Change || about.is_unclear_command() {
        spare_users(timeline, &mut span, Some(about.author.clone()))?;
    }
    span.records.push(record);
    Ok(span)
}

/// Says why the changes in an operation's time may not be its own.
fn doubt(record: &Record, after: &Snapshot) -> Option<&'static str> {
    if record.details.is_interrupted {
        Some("it was interrupted, and counts all changes until apex noticed that")
    } else if record.about.author != Author::Shell {
        None
    } else if !record.is_brief_at(after.started_ms) {
        Some("the command ran for over two seconds")
    } else if record.details.had_company {
        Some("another command or operation was running at the same time")
    } else if record.about.is_unclear_command() {
        Some("the project had changed shortly before the command")
    } else {
        None
    }
}

/// Brings the snapshot that was kept ready for a command up to the command's start.
fn move_to_start(before: &mut Snapshot, record: &Record) {
    if record.about.author != Author::Shell {
        return;
    }

    for (name, saved) in &record.details.saves {
        before.unsaved.remove(name);
        before.disk.set(name, saved.clone());
    }
    before.started_ms = before.started_ms.max(record.time_ms);
}

fn spare_users(timeline: &Timeline, span: &mut Span, operator: Option<Author>) -> Result<()> {
    span.spared = Spared::Users { operator };
    let is_spared = |author: &Author| !span.spared.takes_back(author);
    span.edited = timeline.edited_after(span.before.last_version, is_spared)?;
    Ok(())
}

fn arrivals(records: &[Record]) -> PathSet {
    PathSet::of(records.iter().flat_map(|record| &record.details.arrivals.0))
}

/// Collects the other operations that have run between two snapshots, which are those of `own`.
fn overlap(timeline: &Timeline, own: Option<&Record>, ends: [&Snapshot; 2]) -> Result<Overlap> {
    let mut overlap = Overlap::default();
    let [Some(start), Some(end)] = ends.map(|end| end.id) else {
        return Ok(overlap);
    };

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
