//! Takes back a period, as an operation of its own.

use std::path::Path;

use apex_replica::protocol::v2::extension::timeline::{
    OnConflict, Operation, OperationKind, Remark, Reversal, TakenBack, UnclearChanges,
};
use apex_replica::text::name;

use super::project::Project;
use super::recording::{Begun, one_line};
use super::repository::{RepositoryChange, RepositoryUndo};
use super::{describe, period};
use crate::apply::undo::{Progress, Undo};
use crate::error::{Conflict, HistoryError, Result, list_names};
use crate::model::author::Author;
use crate::model::operation::GIT_UNDO;
use crate::model::paths::PathSet;
use crate::model::repository::GIT_NAME;
use crate::model::snapshot::Snapshot;
use crate::names::name_of;
use crate::plan::remarks::condense;
use crate::plan::span::Span;
use crate::plan::steps::Steps;
use crate::store::marks::Marked;

/// How far taking back has come.
enum Attempt {
    /// A trial has found no conflict, but perhaps something to ask the user about.
    Possible {
        warning: Option<String>,
    },
    Done(Progress),
}

pub(super) fn run(project: Project<'_>, reversal: &Reversal) -> Result<TakenBack> {
    let timeline = project.timeline;
    let mut span = period::load(timeline, &reversal.period)?;
    span.includes_shared = matches!(
        reversal.on_conflict,
        OnConflict::Overwrite | OnConflict::Confirmed
    );
    let only = PathSet::of(&reversal.paths);
    let mut new = project.new_record(OperationKind::Undo, reversal.plan.clone())?;

    let requester = &new.about.author;
    if only.is_empty()
        && let Some(tool) = delegate(&span, &timeline.root, requester, reversal.on_conflict)?
    {
        return Ok(tool);
    }
    if let [name] = &reversal.paths[..]
        && name != GIT_NAME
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

    let progress = match attempt(project, &span, reversal, &now, &mut record.about.summary) {
        Ok(Attempt::Done(progress)) => progress,
        Ok(Attempt::Possible { warning }) => {
            timeline.remove(record.id)?;
            return Ok(warning.map_or(TakenBack::Nothing, preview));
        }
        Err(error) => {
            timeline.remove(record.id)?;
            return match (error, reversal.on_conflict, span.first) {
                (HistoryError::Unclear(names), OnConflict::Ask, Some(id)) => {
                    Ok(TakenBack::Unclear(UnclearChanges {
                        root: name_of(&timeline.root),
                        operation: id.raw(),
                        names,
                    }))
                }
                (error, ..) => Err(error),
            };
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
        (Some(_), _) => "alone",
    };

    let first = span.first.expect("the span has records");
    let line = format!("{} {first} {manner} {}", owner.command, name_of(root));
    Ok(Some(TakenBack::Tool(tool.clone(), line)))
}

/// Returns an operation that has not happened, whose only remark is a warning about the repository.
fn preview(warning: String) -> TakenBack {
    TakenBack::Done(Box::new(Operation {
        kind: OperationKind::Undo,
        kept: vec![Remark::new(GIT_NAME, warning)],
        ..Operation::default()
    }))
}

/// Adds the commits that it removes to `summary`.
fn attempt(
    project: Project<'_>,
    span: &Span,
    reversal: &Reversal,
    now: &Snapshot,
    summary: &mut String,
) -> Result<Attempt> {
    let only = PathSet::of(&reversal.paths);
    let mut steps = Steps::plan(&project, span, &only, now);
    let undo = Undo {
        host: project.host,
        archive: &project,
        span,
        now,
        is_forced: reversal.on_conflict == OnConflict::Overwrite,
    };

    let mut git = GitPart::new(reversal);
    let repository = git.plan(project, span, now, &mut steps.unclear)?;

    if reversal.on_conflict == OnConflict::Ask {
        steps.unclear.append(&mut steps.shared);
    }
    if reversal.on_conflict.is_all_or_nothing() {
        if !steps.unclear.is_empty() {
            // The files in a directory say more than its name.
            let all = PathSet::of(&steps.unclear);
            steps.unclear.retain(|name| !all.enters(name));
            return Err(HistoryError::Unclear(steps.unclear));
        }
        let conflicts = undo.conflicts(&steps)?;
        if !conflicts.is_empty() {
            return Err(HistoryError::Conflicts(conflicts));
        }
    }
    if reversal.is_trial {
        let warning = repository.and_then(|repository| repository.warning);
        return Ok(Attempt::Possible { warning });
    }

    let repository = match repository {
        Some(repository) => git.tolerate(repository.restoration.begin().map(|()| repository))?,
        None => None,
    };
    let mut progress = undo.run(&steps)?;

    if let Some(repository) = repository {
        *summary = repository.commits.describe(summary);
        match repository.restoration.finish(&progress.problems) {
            Ok(kept) => progress.kept.extend(kept),
            Err(error) => git.problems.push(error.to_remark(GIT_NAME)),
        }
    }

    let unclear = HistoryError::from(Conflict::Unclear);
    progress
        .problems
        .extend(steps.unclear.iter().map(|name| unclear.to_remark(name)));
    progress.problems.append(&mut git.problems);
    Ok(Attempt::Done(progress))
}

/// Decides whether a failure to restore git's state stops the files too.
struct GitPart<'a> {
    reversal: &'a Reversal,
    /// The parts of git's state that are to be restored.
    names: Vec<String>,
    problems: Vec<Remark>,
}

impl<'a> GitPart<'a> {
    const fn new(reversal: &'a Reversal) -> Self {
        Self {
            reversal,
            names: Vec::new(),
            problems: Vec::new(),
        }
    }

    /// Adds its parts to `unclear` instead, if the operation may not have changed them.
    fn plan<'p>(
        &mut self,
        project: Project<'p>,
        span: &Span,
        now: &Snapshot,
        unclear: &mut Vec<String>,
    ) -> Result<Option<RepositoryUndo<'p>>> {
        let Reversal { plan, paths, .. } = self.reversal;
        // A requester that leaves a note has restored everything but the files.
        if !plan.note.is_empty() {
            return Ok(None);
        }

        let change = self.tolerate(RepositoryChange::of(project, span, now))?;
        let Some(change) = change
            .flatten()
            .and_then(|change| change.within(&PathSet::of(paths)))
        else {
            return Ok(None);
        };

        self.names = change.transition.names();
        let asks_about_shared =
            self.reversal.on_conflict == OnConflict::Ask && !change.shared.is_empty();
        let is_unclear = span.overlap.is_unclear || asks_about_shared;
        if is_unclear && !span.includes_shared && paths.is_empty() {
            unclear.append(&mut self.names);
            return Ok(None);
        }
        Ok(self
            .tolerate(change.prepare(span, self.reversal, now))?
            .flatten())
    }

    /// Returns none after a failure that only becomes a problem of the result.
    fn tolerate<T>(&mut self, result: Result<T>) -> Result<Option<T>> {
        let error = match result {
            Ok(value) => return Ok(Some(value)),
            Err(error) => error,
        };

        let wants_everything =
            self.reversal.on_conflict.is_all_or_nothing() || self.reversal.plan.command == GIT_UNDO;
        // Files can be restored in any project.
        if wants_everything && error != HistoryError::Untrusted {
            return Err(HistoryError::NotUndone(Box::new(error)));
        }

        let mut problem = error.to_remark(GIT_NAME);
        if !self.names.is_empty() {
            let names = list_names(&self.names);
            problem.reason = format!("{names} cannot return, because {error}");
        }
        self.problems.push(problem);
        Ok(None)
    }
}
