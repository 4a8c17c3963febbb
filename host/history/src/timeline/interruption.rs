//! Deals with the operations that the previous daemon has left running, and finishes their jobs.

use apex_replica::protocol::timeline::{Action, Approval, Plan, PlannedStep, Reversal, TakenBack};
use apex_replica::stored::history::{LineEdit, OperationKind, Remark};

use super::commands::RunningCommand;
use super::planning::LEFT_OUT;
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

const UNKNOWN_EDITS: &str = "the history may not keep its lines; replace in it again";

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

    match job.filter(|_| record.details.is_interrupted) {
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
            let answer = take_back::run(project, &original, Some(&Resumption { spared }))?;

            let is_complete = matches!(&answer, TakenBack::Done(done, _)
                if done.problems.is_empty() && reversal.spared.is_empty());
            if is_complete {
                project.timeline.set_job(id, None)?;
            }
            Ok(answer)
        }
        Some(Job::EditLines(edits)) => finish_edits(project, &record, edits, reversal),
        None => {
            let message = format!("operation {id} has left nothing to finish");
            Err(HistoryError::NotFound(message))
        }
    }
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
    let steps = edits.iter().map(|(name, edits)| match edits.is_empty() {
        true => PlannedStep::new(Action::Keep, name, UNKNOWN_EDITS),
        false => PlannedStep::new(Action::Edit, name, ""),
    });
    let plan = preview::of(format!("Finish {title}"), steps.collect(), None);
    if reversal.is_trial {
        return Ok(TakenBack::Planned(plan));
    }
    if matches!(reversal.approval, Approval::Of(digest) if digest != plan.digest) {
        return Ok(TakenBack::Unapproved(plan));
    }
    let unknown = Vec::from_iter(edits.extract_if(.., |(_, edits)| edits.is_empty()));
    let mut rest = Vec::from_iter(edits.extract_if(.., |(name, _)| reversal.spared.contains(name)));

    let extent = if rest.is_empty() && unknown.is_empty() {
        ""
    } else {
        " (in part)"
    };
    let new = Plan {
        summary: format!("finished {title}{extent}"),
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

    let about = &mut record.about;
    about.kept = Vec::from_iter(rest.iter().map(|(name, _)| Remark::new(name, LEFT_OUT)));
    about.problems = Vec::from_iter(
        unknown
            .iter()
            .map(|(name, _)| Remark::new(name, UNKNOWN_EDITS)),
    );
    for (file, result) in edits.into_iter().zip(results) {
        if let Err(error) = result {
            about.problems.push(error.to_remark(&file.0));
            rest.push(file);
        }
    }
    timeline.set_job(
        interrupted.id,
        (!rest.is_empty()).then_some(Job::EditLines(rest)),
    )?;

    Ok(match project.end(record)? {
        Some(record) => TakenBack::Done(Box::new(describe::operation(record)), plan),
        None => TakenBack::Nothing,
    })
}

/// Returns whether a file has got its edits between two snapshots.
fn is_edited(project: Project<'_>, ends: [&Snapshot; 2], name: &str, edits: &[LineEdit]) -> bool {
    let [old, new] = ends.map(|end| end.entry(name));
    if edits.is_empty() {
        // An edited file is a new one under the old name.
        return old.map(|it| it.stamp.inode) != new.map(|it| it.stamp.inode);
    }

    let [old_hash, new_hash] = [old, new].map(|entry| entry.and_then(Entry::hash));
    if old_hash == new_hash {
        return false;
    }

    let contents = project.entry(old).ok().flatten();
    let edited = contents.and_then(|contents| lines::edit(&contents, edits).ok());
    edited.is_some_and(|edited| Some(hash(edited.as_bytes())) == new_hash)
}
