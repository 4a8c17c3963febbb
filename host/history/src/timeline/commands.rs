//! Records the commands of shells as operations.
//!
//! A key never waits for a snapshot, so a command cannot begin with one. Instead a snapshot is kept
//! ready while the shell is idle, and a command gets its row when it has ended.

use std::time::Duration;

use apex_replica::protocol::v2::extension::timeline::OperationKind;

use super::period;
use super::project::Project;
use super::recording::{is_counted, one_line};
use super::repository::RepositoryChange;
use crate::clock::now_ms;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::ids::SnapshotId;
use crate::model::operation::{About, NewRecord, Stage};
use crate::model::paths::{PathSet, Paths};
use crate::model::snapshot::{Captured, Extent, Snapshot};
use crate::plan::inverse::Spared;
use crate::plan::span::Span;

/// A command that runs longer, as a server does, is not taken for the author of what has changed.
/// Its row says so, and the user is asked before it is taken back.
pub const OWNING_TIME_MAX: Duration = Duration::from_secs(10);
/// File times come from a clock that can be this far behind.
pub const CLOCK_TICK: Duration = Duration::from_millis(10);

/// A command line that has ended.
#[derive(Debug)]
pub struct ShellCommand {
    /// The names of its programs. Its arguments may hold secrets.
    pub programs: String,
    pub started_ms: u64,
    /// The time from its start to the snapshot after it.
    pub duration: Duration,
    /// The newest snapshot that was complete when it started.
    pub baseline: Option<SnapshotId>,
    /// Whether nothing had changed between that snapshot and its start.
    pub is_ready: bool,
    /// Whether a file is known to have changed since its start.
    pub has_touched_files: bool,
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
    Ok(refreshed(&project.refresh()?))
}

/// Returns the newest snapshot, if that covers the whole project.
pub fn baseline(project: Project<'_>) -> Result<Option<SnapshotId>> {
    let newest = project.timeline.newest_header()?;
    Ok(newest.as_ref().and_then(whole_id))
}

/// Adds a command's row, if it has changed the project.
pub fn record(project: Project<'_>, command: &ShellCommand) -> Result<Refreshed> {
    let captured = project.refresh()?;
    let result = refreshed(&captured);
    let Captured { previous, new } = captured;

    let is_long = command.duration > OWNING_TIME_MAX;
    let is_covered = project.has_unconfined_operation()?;
    let accounted = project.timeline.accounted()?;

    // The rows that were added while it ran have all the changes until then.
    let mut start = command.baseline;
    if is_long && accounted > start {
        if is_covered {
            return Ok(result);
        }
        start = accounted;
    }

    let before = match start {
        Some(id) if previous.id == start => Some((id, previous)),
        Some(id) => match project.timeline.snapshot(id) {
            Ok(snapshot) => Some((id, snapshot)),
            Err(HistoryError::NotFound(_)) => None,
            Err(error) => return Err(error),
        },
        None => None,
    };
    let Some((first, before)) = before.filter(|(_, snapshot)| snapshot.extent == Extent::Whole)
    else {
        report_unrecorded(project, command, &new)?;
        return Ok(result);
    };

    let span = Span {
        overlap: period::overlap(project.timeline, None, [&before, &new])?,
        spared: Spared::Users {
            operator: Some(Author::Shell),
        },
        before,
        ..Span::default()
    };
    let Some(file_count) = count_changes(project, &span, &new) else {
        if !command.is_ready && span.overlap.enclosed.is_empty() {
            report_unrecorded(project, command, &new)?;
        }
        return Ok(result);
    };

    if !is_covered {
        project.account_until(first, Some(&span.before))?;
    }

    let programs = &command.programs;
    let mut row = if is_long {
        unclear_row(command, &format!("changes while {programs} ran"))
    } else if command.is_ready {
        row(command, OperationKind::Change, programs)
    } else {
        let summary = format!("{programs}, for which the previous state was not ready");
        unclear_row(command, &summary)
    };
    row.about.file_count = file_count;
    let stage = Stage::Ended {
        before: first,
        after: result.newest,
    };
    project.timeline.add(row, stage)?;
    Ok(result)
}

/// Returns none unless something has changed that is neither ignored nor known to be another's.
fn count_changes(project: Project<'_>, span: &Span, after: &Snapshot) -> Option<u64> {
    let mut changes = span.differences(after, &PathSet::default());
    changes.retain(|change| {
        change.is_on_disk() && !change.is_ignored() && !span.is_users(&project, change, after)
    });

    // If git cannot say what has changed, taking the row back will say why.
    let has_changed_git = || !matches!(RepositoryChange::of(project, span, after), Ok(None));
    if changes.is_empty() && !has_changed_git() {
        return None;
    }
    Some(changes.iter().filter(|change| is_counted(change)).count() as u64)
}

/// Returns a row that may have changes which are not the command's.
fn unclear_row(command: &ShellCommand, summary: &str) -> NewRecord {
    row(command, OperationKind::Other, summary)
}

fn row(command: &ShellCommand, kind: OperationKind, summary: &str) -> NewRecord {
    NewRecord {
        time_ms: command.started_ms,
        about: About::new(kind, Author::Shell, one_line(summary)),
        paths: Paths::default(),
        note: String::new(),
    }
}

/// Adds a row without files if the command seems to have changed some, and no snapshot shows it.
fn report_unrecorded(project: Project<'_>, command: &ShellCommand, now: &Snapshot) -> Result<()> {
    let started_ms = command.started_ms.saturating_sub(millis(CLOCK_TICK));
    let mut has_touched_files = command.has_touched_files;
    now.disk.visit("", &mut |_, _, entry| {
        let modified_ms = entry.stamp.modified_ns / 1_000_000;
        has_touched_files |= !entry.is_ignored && modified_ms >= started_ms.cast_signed();
    });
    if !has_touched_files {
        return Ok(());
    }

    let programs = &command.programs;
    let summary = format!("{programs}, not recorded because the previous state was not ready");
    let row = unclear_row(command, &summary);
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
