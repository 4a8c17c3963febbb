//! Takes back a period, as an operation of its own.

use std::path::Path;

use apex_core::protocol::v2::extension::timeline::{
    OnConflict, OperationKind, Remark, Reversal, TakenBack,
};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::text::name;

use super::contents::{Result, Store};
use super::recording::{Recorder, one_line};
use super::span::Span;
use super::steps::{self, Steps, Whereabouts};
use super::undo::{Progress, Undo};
use crate::storage::files::name_of;
use crate::storage::history::operations::{PathSet, Paths, Record};
use crate::storage::history::snapshot::Snapshot;
use crate::storage::history::tree::Entry;

/// The most files that an operation's record names.
const REMARK_COUNT_MAX: usize = 10_000;
/// The most conflicts that a refusal names.
const CONFLICT_COUNT_MAX: usize = 20;

pub(super) fn run(recorder: Recorder<'_>, reversal: &Reversal) -> Result<TakenBack> {
    let span = Span::of(recorder.timeline, &reversal.period)?;
    let only = PathSet::of(&reversal.paths);
    let mut record = recorder.draft(reversal.plan.clone())?;
    if only.is_empty()
        && let Some(tool) = delegate(
            &span,
            &recorder.timeline.root,
            &record,
            reversal.on_conflict,
        )?
    {
        return Ok(tool);
    }
    if record.about.summary.is_empty() {
        let part = name::list(&reversal.paths);
        let part = if only.is_empty() {
            part
        } else {
            format!("{part} in ")
        };
        record.about.summary = one_line(&format!("took back {part}{}", span.title));
    }
    if let ([name], Some(after)) = (&reversal.paths[..], &span.after)
        && span.differences(after, &only).is_empty()
    {
        let message = format!("{name} has no change in that time; list the changes again");
        return Err(ErrorMessage::new(ErrorCode::NotFound, message));
    }
    record.about.kind = OperationKind::Undo;
    record.paths = paths_of(&span, &only);
    // A refusal must not move the mark.
    let mark = std::mem::take(&mut record.about.mark);
    let now = recorder.begin(&mut record)?;
    let progress = match attempt(recorder, &span, reversal, &now) {
        Ok(Some(progress)) => progress,
        ended => {
            recorder.timeline.remove(record.id)?;
            return ended.map(|_| TakenBack::Nothing);
        }
    };
    if only.is_empty() && !span.keeps_new && !progress.problems.iter().any(|it| it.conflict) {
        record.about.undoes = span.records.iter().map(|it| it.id).collect();
    }
    let condense = |remarks| condense(remarks, [&span.before, &now]);
    record.about.problems = condense(progress.problems);
    record.about.kept = condense(progress.kept);
    record.paths.named = PathSet(progress.touched);
    record.paths.is_confined = true;
    let is_recorded = recorder.end(&mut record).map_err(|error| ErrorMessage {
        message: format!(
            "it was taken back, but that was not recorded: {}",
            error.message
        ),
        ..error
    })?;
    if !is_recorded {
        return Ok(TakenBack::Nothing);
    }
    if !mark.is_empty() {
        recorder.timeline.name(mark, now.id)?;
    }
    Ok(TakenBack::Done(Box::new(record.describe())))
}

/// Returns the command line of the tool that has changed more than files, unless that is asking.
fn delegate(
    span: &Span,
    root: &Path,
    own: &Record,
    on_conflict: OnConflict,
) -> Result<Option<TakenBack>> {
    let mut owners = span
        .records
        .iter()
        .map(|it| &it.about)
        .filter(|it| !it.command.is_empty());
    let Some(owner) = owners.next() else {
        return Ok(None);
    };
    if let Some(other) = owners.find(|it| it.author != owner.author) {
        let message = format!(
            "{} and {} have both changed more than files; take the operations back one at a time",
            owner.author, other.author
        );
        return Err(ErrorMessage::new(ErrorCode::Denied, message));
    }
    let Some(tool) = owner
        .author
        .strip_prefix("tool ")
        .filter(|_| owner.author != own.about.author)
    else {
        return Ok(None);
    };
    let manner = match on_conflict {
        _ if span.after.is_none() => "since",
        OnConflict::Overwrite => "force",
        _ => "alone",
    };
    let line = format!(
        "{} {} {manner} {}",
        owner.command,
        span.first,
        name_of(root)
    );
    Ok(Some(TakenBack::Tool(tool.into(), line)))
}

/// The snapshot before taking back has to hold whatever may be overwritten.
fn paths_of(span: &Span, only: &PathSet) -> Paths {
    let mut paths = Paths::default();
    let Some(after) = &span.after else {
        span.before.disk.visit("", &mut |directory, name, entry| {
            if entry.is_ignored && entry.hash().is_some() {
                paths.at_risk.0.insert(format!("{directory}{name}"));
            }
        });
        return paths;
    };
    paths.is_confined = true;
    for change in span.differences(after, only) {
        let is_stored = change
            .entries
            .iter()
            .flatten()
            .any(|it| Entry::hash(it).is_some());
        if is_stored {
            paths.at_risk.0.extend(change.names.clone());
        }
        if !change.is_listed_directory() || change.entries.contains(&None) {
            paths.named.0.extend(change.names);
        }
    }
    paths
}

/// Returns none after a trial.
fn attempt(
    recorder: Recorder<'_>,
    span: &Span,
    reversal: &Reversal,
    now: &Snapshot,
) -> Result<Option<Progress>> {
    let Recorder { timeline, session } = recorder;
    let after = span.after.as_ref().unwrap_or(now);
    let changes = span.differences(now, &PathSet::of(&reversal.paths));
    let steps = Steps::plan(
        timeline,
        changes,
        &Whereabouts::new(after, now),
        span.keeps_new,
    );
    let undo = Undo {
        store: Store::new(timeline),
        session,
        ends: [&span.before, after],
        now,
        spared: span.spared(),
        is_forced: reversal.on_conflict == OnConflict::Overwrite,
    };
    if reversal.on_conflict == OnConflict::Refuse {
        let conflicts = undo.conflicts(&steps)?;
        if !conflicts.is_empty() {
            let named = &conflicts[..conflicts.len().min(CONFLICT_COUNT_MAX)];
            let mut lines = Remark::lines(named, "is in the way");
            lines.extend(
                (conflicts.len() > named.len())
                    .then(|| format!("and {} more", conflicts.len() - named.len())),
            );
            let message = format!("nothing was taken back, because {}", lines.join("; "));
            return Err(ErrorMessage::new(ErrorCode::ChangedOnDisk, message));
        }
    }
    (!reversal.is_trial).then(|| undo.run(steps)).transpose()
}

pub(super) fn condense(remarks: Vec<Remark>, snapshots: [&Snapshot; 2]) -> Vec<Remark> {
    let summary = |path, all: Vec<Remark>| {
        Remark::new(path, format!("{} of its files are ignored", all.len()))
    };
    let mut all = steps::condense(remarks, snapshots, |it| &it.path, summary);
    if all.len() > REMARK_COUNT_MAX {
        let rest = all.split_off(REMARK_COUNT_MAX);
        all.push(Remark::new(format!("{} more", rest.len()), &rest[0].reason));
    }
    all
}
