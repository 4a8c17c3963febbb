//! Deals with the operations that the previous daemon has left running, and finishes their jobs.

use apex_replica::protocol::request::LineEdit;
use apex_replica::protocol::v2::extension::timeline::{
    Action, Approval, OperationKind, Plan, PlannedStep, Reversal, TakenBack,
};

use super::commands::RunningCommand;
use super::project::Project;
use super::take_back::{self, Resumption};
use super::{describe, line_edits, preview};
use crate::error::{HistoryError, Result};
use crate::model::hash::hash;
use crate::model::ids::OperationId;
use crate::model::operation::{Job, Record, Stage};
use crate::model::snapshot::Snapshot;
use crate::model::tree::Entry;
use crate::plan::archive::Archive as _;
use crate::plan::lines;

/// Returns the commands whose terminals are alive, by terminal, and ends the other operations. One
/// that a tool has begun for the whole project is left to the next snapshot, because the tool may
/// want to continue it.
pub fn recover(
    project: Project<'_>,
    is_alive: impl Fn(u64) -> bool,
) -> Result<Vec<(u64, RunningCommand)>> {
    let Project { timeline, host } = project;
    let mut open = Vec::from_iter(timeline.open_records()?.into_iter().map(|(it, _)| it));

    let mut commands = Vec::new();
    for record in open.extract_if(.., |it| it.details.terminal.is_some_and(&is_alive)) {
        timeline.track(&record)?;
        let terminal = record.details.terminal.expect("it is alive");
        commands.push((terminal, RunningCommand::of(&record)));
    }

    for mut record in open {
        let named = record.paths.named.0.iter();
        host.remove_leftovers(&Vec::from_iter(named.map(|name| timeline.path(name))));

        let is_daemons = record.is_running_command() || record.about.kind == OperationKind::Undo;
        if is_daemons || record.paths.is_confined {
            record.interrupt();
            project.end(record)?;
        }
    }
    Ok(commands)
}

/// Does the rest of an operation's job, as an operation of its own.
pub(super) fn finish(
    project: Project<'_>,
    id: OperationId,
    reversal: &Reversal,
) -> Result<TakenBack> {
    let record = project.timeline.record(id)?;
    let job = project.timeline.job(id)?;

    let answer = match job.filter(|_| record.details.is_interrupted) {
        Some(Job::TakeBack {
            period,
            paths,
            spared,
        }) => {
            let original = Reversal {
                period,
                paths,
                ..reversal.clone()
            };
            take_back::run(project, &original, Some(&Resumption { spared }))?
        }
        Some(Job::EditLines(edits)) => finish_edits(project, &record, edits, reversal)?,
        None => {
            let message = format!("operation {id} has left nothing to finish");
            return Err(HistoryError::NotFound(message));
        }
    };

    let is_complete = matches!(&answer, TakenBack::Done(done, _)
        if done.problems.is_empty() && reversal.spared.is_empty());
    if is_complete {
        project.timeline.drop_job(id)?;
    }
    Ok(answer)
}

fn finish_edits(
    project: Project<'_>,
    interrupted: &Record,
    mut edits: Vec<(String, Vec<LineEdit>)>,
    reversal: &Reversal,
) -> Result<TakenBack> {
    let timeline = project.timeline;
    let Stage::Ended { before, after } = interrupted.stage else {
        return Ok(TakenBack::Nothing);
    };
    let ends = [timeline.snapshot(before)?, timeline.snapshot(after)?];
    edits.retain(|(name, edits)| !is_edited(project, ends.each_ref(), name, edits));

    let title = format!("\"{}\"", interrupted.about.summary);
    let steps = edits.iter();
    let steps = steps.map(|(name, _)| PlannedStep::new(Action::Edit, name, ""));
    let plan = preview::of(format!("Finish {title}"), steps.collect(), None);
    if reversal.is_trial {
        return Ok(TakenBack::Planned(plan));
    }
    if matches!(reversal.approval, Approval::Of(digest) if digest != plan.digest) {
        return Ok(TakenBack::Unapproved(plan));
    }
    edits.retain(|(name, _)| !reversal.spared.contains(name));

    let new = Plan {
        summary: format!("finished {title}"),
        paths: edits.iter().map(|(name, _)| name.clone()).collect(),
        is_confined: true,
        ..Plan::default()
    };
    let begun = project.begin(project.new_record(OperationKind::Change, new)?)?;
    let mut record = begun.record;
    timeline.update(record.clone(), Some(Job::EditLines(edits.clone())))?;

    let files = edits.iter();
    let files = Vec::from_iter(files.map(|(name, edits)| (timeline.path(name), edits.clone())));
    let results = line_edits::write(project, &files, Some(&begun.snapshot));
    let failures = edits.iter().zip(results);
    let failures = failures.filter_map(|((name, _), result)| Some(result.err()?.to_remark(name)));
    record.about.problems = failures.collect();

    Ok(match project.end(record)? {
        Some(record) => TakenBack::Done(Box::new(describe::operation(record)), plan),
        None => TakenBack::Nothing,
    })
}

/// Returns whether a file has got its edits between two snapshots.
fn is_edited(project: Project<'_>, ends: [&Snapshot; 2], name: &str, edits: &[LineEdit]) -> bool {
    let [old, new] = ends.map(|end| end.entry(name));
    let [old_hash, new_hash] = [old, new].map(|entry| entry.and_then(Entry::hash));
    if old_hash == new_hash {
        return false;
    }

    let contents = project.entry(old).ok().flatten();
    let edited = contents.and_then(|contents| lines::edit(&contents, edits).ok());
    edited.is_some_and(|edited| Some(hash(edited.as_bytes())) == new_hash)
}
