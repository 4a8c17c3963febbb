//! Takes back a period, as an operation of its own.

use std::path::Path;

use apex_core::protocol::v2::extension::timeline::{
    OnConflict, OperationKind, Reversal, TakenBack,
};
use apex_core::text::name;

use super::project::Project;
use super::recording::{Begun, one_line};
use super::{describe, period};
use crate::apply::undo::{Progress, Undo};
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::paths::PathSet;
use crate::model::snapshot::Snapshot;
use crate::names::name_of;
use crate::plan::remarks::condense;
use crate::plan::span::Span;
use crate::plan::steps::Steps;
use crate::store::marks::Marked;

pub(super) fn run(project: Project<'_>, reversal: &Reversal) -> Result<TakenBack> {
    let timeline = project.timeline;
    let mut span = period::load(timeline, &reversal.period)?;
    span.includes_shared = reversal.on_conflict == OnConflict::Overwrite;
    let only = PathSet::of(&reversal.paths);
    let mut new = project.new_record(OperationKind::Undo, reversal.plan.clone())?;

    let requester = &new.about.author;
    if only.is_empty()
        && let Some(tool) = delegate(&span, &timeline.root, requester, reversal.on_conflict)?
    {
        return Ok(tool);
    }
    if let [name] = &reversal.paths[..]
        && let Some(after) = &span.after
        && span.differences(after, &only).is_empty()
    {
        let message = format!("{name} has no change in that time; list the changes again");
        return Err(HistoryError::NotFound(message));
    }

    if new.about.summary.is_empty() {
        new.about.summary = summary(&span, &reversal.paths);
    }
    new.paths = span.affected_paths(&only);
    // A refusal must not move the mark.
    let mark = std::mem::take(&mut new.about.mark);
    let Begun {
        mut record,
        snapshot: now,
    } = project.begin(new)?;

    let progress = match attempt(project, &span, reversal, &now) {
        Ok(Some(progress)) => progress,
        ended => {
            timeline.remove(record.id)?;
            return ended.map(|_| TakenBack::Nothing);
        }
    };

    let has_conflicts = progress.problems.iter().any(|problem| problem.conflict);
    if only.is_empty() && !span.keeps_new && !has_conflicts {
        record.about.undoes = span.records.iter().map(|undone| undone.id).collect();
    }
    record.about.problems = condense(progress.problems, [&span.before, &now]);
    record.about.kept = condense(progress.kept, [&span.before, &now]);
    record.paths.named = PathSet(progress.touched);
    record.paths.is_confined = true;

    let unrecorded = |error| HistoryError::Unrecorded(Box::new(error));
    let Some(record) = project.end(record).map_err(unrecorded)? else {
        return Ok(TakenBack::Nothing);
    };
    if !mark.is_empty() {
        timeline.set_mark(mark, Marked::Snapshot(now.id.expect("it is saved")))?;
    }
    Ok(TakenBack::Done(Box::new(describe::operation(record))))
}

fn summary(span: &Span, paths: &[String]) -> String {
    let title = &span.title;
    if paths.is_empty() {
        return one_line(&format!("took back {title}"));
    }
    one_line(&format!("took back {} in {title}", name::list(paths)))
}

/// Returns the command line of the tool that has changed more than files, unless that is asking.
fn delegate(
    span: &Span,
    root: &Path,
    requester: &Author,
    on_conflict: OnConflict,
) -> Result<Option<TakenBack>> {
    let operations = span.records.iter().map(|record| &record.about);
    let mut owners = operations.filter(|about| !about.command.is_empty());
    let Some(owner) = owners.next() else {
        return Ok(None);
    };
    if let Some(other) = owners.find(|other| other.author != owner.author) {
        return Err(HistoryError::Denied(format!(
            "{} and {} have both changed more than files; take the operations back one at a time",
            owner.author, other.author
        )));
    }

    let tool = match &owner.author {
        Author::Tool(tool) if owner.author != *requester => tool,
        _ => return Ok(None),
    };
    let manner = match (&span.after, on_conflict) {
        (None, _) => "since",
        (Some(_), OnConflict::Overwrite) => "force",
        (Some(_), OnConflict::Refuse | OnConflict::Skip) => "alone",
    };

    let first = span.first.expect("the span has records");
    let line = format!("{} {first} {manner} {}", owner.command, name_of(root));
    Ok(Some(TakenBack::Tool(tool.clone(), line)))
}

/// Returns none after a trial.
fn attempt(
    project: Project<'_>,
    span: &Span,
    reversal: &Reversal,
    now: &Snapshot,
) -> Result<Option<Progress>> {
    let steps = Steps::plan(&project, span, &PathSet::of(&reversal.paths), now);
    let undo = Undo {
        host: project.host,
        archive: &project,
        span,
        now,
        is_forced: reversal.on_conflict == OnConflict::Overwrite,
    };

    if reversal.on_conflict == OnConflict::Refuse {
        let conflicts = undo.conflicts(&steps)?;
        if !conflicts.is_empty() {
            return Err(HistoryError::Conflicts(conflicts));
        }
    }

    if reversal.is_trial {
        return Ok(None);
    }
    undo.run(&steps).map(Some)
}
