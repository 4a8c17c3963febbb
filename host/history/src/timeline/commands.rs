//! Records the commands of shells as operations.
//!
//! A key never waits for a snapshot, so a command cannot begin with one. Instead a snapshot is kept
//! ready while the shell is idle. A command is stored when it starts, and withdrawn if it has
//! changed nothing.

use std::time::Duration;

use apex_replica::stored::history::OperationKind;

use super::capture::Copies;
use super::period;
use super::project::Project;
use super::recording::{is_counted, one_line};
use super::repository::RepositoryChange;
use crate::clock::now_ms;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::{OperationId, SnapshotId};
use crate::model::operation::{About, Details, NewRecord, Record, Stage};
use crate::model::paths::{PathSet, parents};
use crate::model::snapshot::{Captured, Extent, Snapshot};
use crate::model::tree::Entry;
use crate::plan::arrivals;
use crate::plan::differences::Difference;
use crate::plan::span::Span;

/// File times come from a clock that can be this far behind.
pub const CLOCK_TICK: Duration = Duration::from_millis(10);

/// The programs of a command line. Its arguments may hold secrets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Programs {
    pub names: String,
    /// Whether none of them can move a file.
    pub cannot_move: bool,
}

/// A command line that has just been entered.
#[derive(Debug)]
pub struct NewCommand {
    pub programs: Programs,
    pub terminal: Option<u64>,
    pub started_ms: u64,
    /// The newest snapshot that was complete when it started.
    pub baseline: Option<SnapshotId>,
    /// Whether nothing had changed between that snapshot and its start.
    pub is_ready: bool,
}

#[derive(Debug)]
pub struct RunningCommand {
    programs: Programs,
    started_ms: u64,
    /// None if the project had no snapshot.
    row: Option<OperationId>,
    /// The row that it has added for the changes before it.
    earlier_row: Option<OperationId>,
}

impl RunningCommand {
    pub(super) fn of(record: &Record) -> Self {
        Self {
            programs: Programs {
                names: record.about.summary.clone(),
                cannot_move: record.details.cannot_move,
            },
            started_ms: record.time_ms,
            row: Some(record.id),
            earlier_row: None,
        }
    }
}

/// The result of bringing a project's newest snapshot up to date.
#[derive(Clone, Copy, Debug)]
pub struct Refreshed {
    /// The newest whole snapshot before that.
    pub previous: Option<SnapshotId>,
    /// The same one if nothing has changed.
    pub newest: SnapshotId,
}

/// Returns the time so long ago, in milliseconds since 1970.
#[must_use]
pub fn time_before(age: Duration) -> u64 {
    now_ms().saturating_sub(millis(age))
}

/// Takes a snapshot for the next command. It adds no row to the timeline.
pub fn prepare(project: Project<'_>) -> Result<Refreshed> {
    Ok(refreshed(&project.refresh(Copies::None)?))
}

/// Returns the newest snapshot, if that covers the whole project.
pub fn baseline(project: Project<'_>) -> Result<Option<SnapshotId>> {
    let newest = project.timeline.newest_header()?;
    Ok(newest.as_ref().and_then(whole_id))
}

/// Stores a command as a running operation, if there is a snapshot from before it.
pub fn start(project: Project<'_>, command: NewCommand) -> Result<RunningCommand> {
    let timeline = project.timeline;
    let mut running = RunningCommand {
        programs: command.programs,
        started_ms: command.started_ms,
        row: None,
        earlier_row: None,
    };
    let Some(before) = command.baseline else {
        return Ok(running);
    };

    let open = timeline.open_records()?;
    if !open.iter().any(|(other, _)| other.covers_project(now_ms())) {
        running.earlier_row = project.account_until(before)?;
    }

    let summary = one_line(&running.programs.names);
    let about = About::new(OperationKind::Change, Author::Shell, summary);
    let new = NewRecord {
        details: Details {
            was_unready: !command.is_ready,
            cannot_move: running.programs.cannot_move,
            terminal: command.terminal,
            saves: saves_after(project, before)?,
            ..Details::default()
        },
        ..NewRecord::new(command.started_ms, about)
    };
    running.row = Some(timeline.add(new, Stage::Running { before })?.id);
    Ok(running)
}

/// Returns the files that apex has saved since a snapshot, and that the next one would have had.
fn saves_after(project: Project<'_>, id: SnapshotId) -> Result<Vec<(String, Entry)>> {
    let Some(header) = project.timeline.header(id)? else {
        return Ok(Vec::new());
    };
    let mut saves = project.timeline.saves_since(header.started_ms)?;
    if saves.is_empty() {
        return Ok(saves);
    }

    let snapshot = project.timeline.snapshot(id)?;
    saves.retain(|(name, saved)| {
        let mut known = parents(name).chain([name.as_str()]);
        let is_ignored = known.any(|path| snapshot.entry(path).is_some_and(|it| it.is_ignored));
        !is_ignored && snapshot.entry(name).and_then(Entry::hash) != saved.hash()
    });
    Ok(saves)
}

/// Stores the programs of a command, once its line is known.
pub fn name(project: Project<'_>, command: &mut RunningCommand, programs: Programs) -> Result<()> {
    if command.programs == programs {
        return Ok(());
    }

    command.programs = programs;
    match row_of(project, command)? {
        Some(record) => project.timeline.update(record, None),
        None => Ok(()),
    }
}

/// Removes the row of a command that has changed nothing.
pub fn withdraw(project: Project<'_>, command: &RunningCommand) -> Result<()> {
    let remove = |id| project.timeline.remove_with(id, command.earlier_row);
    command.row.map_or(Ok(()), remove)
}

/// Ends a command's row, or withdraws it. `has_touched_files` says whether a file is known to have
/// changed since its start.
pub fn end(
    project: Project<'_>,
    command: &RunningCommand,
    has_touched_files: bool,
) -> Result<Refreshed> {
    let result = end_row(project, command, has_touched_files);
    if let (Err(_), Some(id)) = (&result, command.row) {
        // The next snapshot that succeeds ends it as interrupted.
        project.timeline.untrack(id);
    }
    result
}

fn end_row(
    project: Project<'_>,
    command: &RunningCommand,
    has_touched_files: bool,
) -> Result<Refreshed> {
    let timeline = project.timeline;
    let captured = project.refresh(Copies::None)?;
    let result = refreshed(&captured);
    let Captured { previous, new } = captured;
    let give_up = || {
        withdraw(project, command)?;
        report_unrecorded(project, command, has_touched_files, &new)?;
        Ok(result)
    };

    let Some(mut record) = row_of(project, command)? else {
        return give_up();
    };
    let first = record.stage.before().expect("it is running");
    let before = match previous.id == Some(first) {
        true => previous,
        false => match timeline.snapshot(first) {
            Err(HistoryError::NotFound(_)) => return give_up(),
            snapshot => snapshot?,
        },
    };

    // It may have reverted a file that was saved while it ran, which no snapshot shows.
    let mut saves = saves_after(project, first)?;
    saves.retain(|(name, _)| {
        let [old, new] = [&before, &new].map(|end| end.entry(name).map(Entry::hash));
        old == new
    });
    record.details.saves.extend(saves);

    let span = period::of_operation(timeline, record.clone(), before, &new)?;
    let Some(changes) = own_changes(project, &span, &new) else {
        if record.details.was_unready && span.overlap.enclosed.is_empty() {
            return give_up();
        }
        withdraw(project, command)?;
        return Ok(result);
    };

    let open = timeline.open_records()?;
    let is_company = |other: &Record| other.id != record.id && !other.paths.is_confined;
    record.details.had_company = open.iter().any(|(other, _)| is_company(other));
    record.details.arrivals = arrivals::find(&record, &changes);
    record.about.file_count = changes.iter().filter(|change| is_counted(change)).count() as u64;

    let programs = &command.programs.names;
    let unclear = if record.is_long_at(now_ms()) {
        Some(format!("changes while {programs} ran"))
    } else {
        let summary = format!("{programs}, for which the previous state was not ready");
        record.details.was_unready.then_some(summary)
    };
    if let Some(summary) = unclear {
        record.about.kind = OperationKind::Other;
        record.about.summary = one_line(&summary);
    }

    timeline.end_at(record, result.newest)?;
    Ok(result)
}

/// Returns a command's row with its programs, unless that has expired or was ended as interrupted.
fn row_of(project: Project<'_>, command: &RunningCommand) -> Result<Option<Record>> {
    let open = project.timeline.open_records()?.into_iter();
    let mut own = open.filter(|(record, _)| Some(record.id) == command.row);

    Ok(own.next().map(|(mut record, _)| {
        record.about.summary = one_line(&command.programs.names);
        record.details.cannot_move = command.programs.cannot_move;
        record
    }))
}

/// Returns none unless something has changed that is neither ignored nor known to be another's.
fn own_changes<'a>(
    project: Project<'_>,
    span: &'a Span,
    after: &'a Snapshot,
) -> Option<Vec<Difference<'a>>> {
    let mut changes = span.differences(after, &PathSet::default());
    changes.retain(|change| {
        change.is_on_disk() && !change.is_ignored() && !span.is_users(&project, change, after)
    });

    // If git cannot say what has changed, taking the row back will say why.
    let has_changed_git = || !matches!(RepositoryChange::of(project, span, after), Ok(None));
    (!changes.is_empty() || has_changed_git()).then_some(changes)
}

/// Adds a row without files if the command seems to have changed some, and no snapshot shows it.
fn report_unrecorded(
    project: Project<'_>,
    command: &RunningCommand,
    mut has_touched_files: bool,
    now: &Snapshot,
) -> Result<()> {
    let started_ms = command.started_ms.saturating_sub(millis(CLOCK_TICK));
    now.disk.visit("", &mut |_, _, entry| {
        let modified_ms = entry.stamp.modified_ns / 1_000_000;
        has_touched_files |= !entry.is_ignored && modified_ms >= started_ms.cast_signed();
    });
    if !has_touched_files {
        return Ok(());
    }

    let programs = &command.programs.names;
    let summary = format!("{programs}, not recorded because the previous state was not ready");
    let about = About::new(OperationKind::Other, Author::Shell, one_line(&summary));
    let row = NewRecord::new(command.started_ms, about);
    project.timeline.add(row, Stage::WithoutFiles).map(drop)
}

fn refreshed(Captured { previous, new }: &Captured) -> Refreshed {
    Refreshed {
        previous: whole_id(previous),
        newest: new.id.expect("it is saved"),
    }
}

fn whole_id(snapshot: &Snapshot) -> Option<SnapshotId> {
    match snapshot.extent {
        Extent::Whole => snapshot.id,
        Extent::Paths | Extent::Patched => None,
    }
}

fn millis(duration: Duration) -> u64 {
    duration.as_millis().try_into().unwrap_or(u64::MAX)
}
