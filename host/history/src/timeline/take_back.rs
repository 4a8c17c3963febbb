//! Takes back a period, as an operation of its own, once its plan has the approval that it needs.

use std::path::Path;

use apex_replica::protocol::timeline::{
    Action, Approval, OnConflict, Operation, PlannedStep, Preview, Reversal, TakenBack,
};
use apex_replica::stored::history::{OperationKind, Remark};
use apex_replica::text::name;

use super::planning::Planned;
use super::project::Project;
use super::recording::{Begun, one_line};
use super::{describe, period};
use crate::apply::undo::Progress;
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::operation::{GIT_UNDO, Job, Record};
use crate::model::paths::PathSet;
use crate::model::repository::GIT_NAME;
use crate::model::snapshot::Snapshot;
use crate::names::name_of;
use crate::plan::remarks::condense;
use crate::plan::span::Span;
use crate::store::marks::Marked;

/// The most lines of a plan that the tool for git is given.
const GIT_LINE_COUNT_MAX: usize = 60;

/// A take-back that was interrupted, and is now done again.
pub(super) struct Resumption {
    /// The files that the user had left out.
    pub(super) spared: Vec<String>,
}

/// The tool that takes an operation back, with its command line.
struct Delegate {
    tool: String,
    line: String,
    is_git: bool,
}

struct Request<'a> {
    project: Project<'a>,
    reversal: &'a Reversal,
    resumption: Option<&'a Resumption>,
    span: Span,
    delegate: Option<Delegate>,
}

/// How far taking back has come.
enum Attempt {
    /// Nothing has been changed.
    Answered(TakenBack),
    Done(Progress, Preview),
}

pub(super) fn run(
    project: Project<'_>,
    reversal: &Reversal,
    resumption: Option<&Resumption>,
) -> Result<TakenBack> {
    let timeline = project.timeline;
    let mut span = period::load(timeline, &reversal.period)?;
    // A requester that skips what is in the way, and asks nobody, skips those files too.
    span.includes_shared = is_approved(reversal) || reversal.on_conflict == OnConflict::Refuse;
    if resumption.is_some() && span.after.is_none() {
        span.doubt = Some("files may have been changed since the interruption");
    }

    let only = PathSet::of(&reversal.paths);
    let mut new = project.new_record(OperationKind::Undo, reversal.plan.clone())?;
    let requester = &new.about.author;
    let mut delegate = None;
    if only.is_empty() && reversal.spared.is_empty() && resumption.is_none() {
        delegate = self::delegate(&span, &timeline.root, requester, reversal.on_conflict)?;
    }
    if let (Some(delegate), Author::Tool(_)) = (&delegate, requester) {
        return Ok(delegate.answer(Preview::default()));
    }

    if let [name] = &reversal.paths[..]
        && name != GIT_NAME
        && let Some(after) = &span.after
        && span.differences(after, &only).is_empty()
    {
        let message = format!("{name} has no change in that time; list the changes again");
        return Err(HistoryError::NotFound(message));
    }

    new.paths = span.affected_paths(&only);
    let request = Request {
        project,
        reversal,
        resumption,
        span,
        delegate,
    };
    if new.about.summary.is_empty() {
        new.about.summary = one_line(&format!("took back {}", request.subject()));
    }
    // A refusal must not move the mark.
    let mark = std::mem::take(&mut new.about.mark);
    let Begun {
        mut record,
        snapshot: now,
    } = project.begin(new)?;

    let attempt = request.attempt(&mut record, &now);
    let (progress, plan) = match attempt {
        Ok(Attempt::Done(progress, plan)) => (progress, plan),
        Ok(Attempt::Answered(answer)) => return timeline.remove(record.id).and(Ok(answer)),
        Err(error) => return timeline.remove(record.id).and(Err(error)),
    };
    request.describe(&mut record, progress, &now);

    let unrecorded = |error| HistoryError::Unrecorded(Box::new(error));
    let Some(record) = project.end(record).map_err(unrecorded)? else {
        return Ok(TakenBack::Nothing);
    };
    if !mark.is_empty() {
        timeline.set_mark(mark, Marked::Snapshot(now.id.expect("it is saved")))?;
    }
    Ok(TakenBack::Done(Box::new(describe::operation(record)), plan))
}

impl Request<'_> {
    fn subject(&self) -> String {
        let title = &self.span.title;
        match &self.reversal.paths[..] {
            [] => title.clone(),
            paths => format!("{} in {title}", name::list(paths)),
        }
    }

    /// Returns the files that the user has left out, now or before an interruption.
    fn spared(&self) -> Vec<String> {
        let earlier = self.resumption.map_or(&[][..], |it| &it.spared);
        [earlier, &self.reversal.spared].concat()
    }

    fn attempt(&self, record: &mut Record, now: &Snapshot) -> Result<Attempt> {
        let Self {
            project, reversal, ..
        } = self;
        let title = format!("Take back {}", self.subject());
        let other_tool = self.delegate.as_ref().filter(|it| !it.is_git);
        let other_tool = other_tool.map(|it| it.tool.as_str());
        let made = Planned::new(project, &self.span, reversal, now).and_then(|mut planned| {
            planned.spare(self.resumption.map_or(&[][..], |it| &it.spared));
            Ok((planned.preview(title.clone(), other_tool)?, planned))
        });

        // The tool for git may get further, with all steps of a rebase or after asking about a
        // pushed commit. It then shows its own plan. By force it would go ahead without one.
        let is_forced = reversal.on_conflict == OnConflict::Overwrite;
        let is_clear =
            |plan: &Preview| plan.has_changes() && (is_forced || !plan.has(Action::Conflict));
        if let Some(delegate) = self.delegate.as_ref().filter(|it| it.is_git)
            && !made.as_ref().is_ok_and(|(plan, _)| is_clear(plan))
        {
            let plan = made.map(|(plan, _)| plan).unwrap_or_default();
            return Ok(Attempt::Answered(delegate.answer(plan)));
        }

        let (mut plan, mut planned) = made?;
        if let Some(answer) = self.hold_back(&plan, &planned)? {
            return Ok(Attempt::Answered(answer));
        }
        if !reversal.spared.is_empty() {
            planned.spare(&reversal.spared);
            plan = planned.preview(title, None)?;
        }

        record.paths.named.0.extend(planned.names().0);
        record.paths.is_confined = true;
        let job = Job::TakeBack {
            period: reversal.period.clone(),
            paths: reversal.paths.clone(),
            spared: self.spared(),
        };
        project.timeline.update(record.clone(), Some(job))?;

        Ok(Attempt::Done(planned.run(&mut record.about.summary)?, plan))
    }

    /// Returns the answer, if the plan is not to be carried out here and now.
    fn hold_back(&self, plan: &Preview, planned: &Planned<'_>) -> Result<Option<TakenBack>> {
        let reversal = self.reversal;

        let is_delegated = self.delegate.is_some();
        if reversal.on_conflict == OnConflict::Refuse && plan.has(Action::Conflict) && !is_delegated
        {
            let conflicts = plan.steps.iter().filter(|it| it.action == Action::Conflict);
            let conflicts = conflicts.map(|step| Remark::new(&step.path, &step.detail));
            return Err(HistoryError::Conflicts(conflicts.collect()));
        }

        // A user who names each file has said whose change it is.
        let is_named = |step: &PlannedStep| {
            step.action == Action::Git
                || !step.action.is_change()
                || reversal.paths.contains(&step.path)
        };
        let is_all_named =
            !reversal.paths.is_empty() && !planned.has_shared() && plan.steps.iter().all(is_named);
        let needs_approval = plan.doubt.is_some() && plan.has_changes() && !is_all_named;
        let is_another = matches!(reversal.approval, Approval::Of(digest) if digest != plan.digest);
        if is_another || needs_approval && !is_approved(reversal) {
            return Ok(Some(TakenBack::Unapproved(plan.clone())));
        }

        Ok(match &self.delegate {
            _ if reversal.is_trial && reversal.plan.command == GIT_UNDO => {
                Some(for_git_undo(plan, planned.warning()))
            }
            _ if reversal.is_trial => Some(TakenBack::Planned(plan.clone())),
            delegate => delegate.as_ref().map(|it| it.answer(plan.clone())),
        })
    }

    /// Notes the results in the take-back's own row.
    fn describe(&self, record: &mut Record, progress: Progress, now: &Snapshot) {
        let Self { span, reversal, .. } = self;
        let about = &mut record.about;

        let has_left_out = !self.spared().is_empty();
        if has_left_out {
            about.summary += " (in part)";
        }
        let has_conflicts = progress.problems.iter().any(|problem| problem.conflict);
        if reversal.paths.is_empty() && !span.keeps_new && !has_conflicts && !has_left_out {
            about.undoes = span.records.iter().map(|undone| undone.id).collect();
        }

        about.problems = condense(progress.problems, [&span.before, now]);
        about.kept = condense(progress.kept, [&span.before, now]);
        record.paths.named = PathSet(progress.touched);
    }
}

impl Delegate {
    fn answer(&self, plan: Preview) -> TakenBack {
        TakenBack::Tool(self.tool.clone(), self.line.clone(), plan)
    }
}

/// The tool for git asks the user itself, after a trial.
fn is_approved(reversal: &Reversal) -> bool {
    reversal.approval != Approval::Unasked
        || reversal.on_conflict == OnConflict::Overwrite
        || reversal.plan.command == GIT_UNDO
}

/// Returns a trial's result as an operation that has not happened. Its summary is the doubt, its
/// problems are the lines of the plan, and it keeps the warning about a pushed commit.
fn for_git_undo(plan: &Preview, warning: Option<&str>) -> TakenBack {
    if !plan.has_changes() {
        return TakenBack::Nothing;
    }

    let lines = plan.lines(GIT_LINE_COUNT_MAX).into_iter();
    let operation = Operation {
        kind: OperationKind::Undo,
        summary: plan.doubt.clone().unwrap_or_default(),
        problems: lines.map(|line| Remark::new("", line)).collect(),
        kept: Vec::from_iter(warning.map(|warning| Remark::new(GIT_NAME, warning))),
        ..Operation::default()
    };
    TakenBack::Done(Box::new(operation), Preview::default())
}

/// Returns the tool that has changed more than files, unless that is the requester.
fn delegate(
    span: &Span,
    root: &Path,
    requester: &Author,
    on_conflict: OnConflict,
) -> Result<Option<Delegate>> {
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
    Ok(Some(Delegate {
        tool: tool.clone(),
        line,
        is_git: owner.is_for_git_undo(),
    }))
}
