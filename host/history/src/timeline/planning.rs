//! Works out everything that taking back a period will do, to the files and to git's state.

use apex_replica::protocol::timeline::{Action, OnConflict, PlannedStep, Preview, Reversal};
use apex_replica::stored::history::Remark;

use super::preview;
use super::project::Project;
use super::repository::{RepositoryChange, RepositoryUndo};
use crate::apply::undo::{Progress, Undo};
use crate::error::{HistoryError, Result, list_names};
use crate::model::operation::GIT_UNDO;
use crate::model::paths::{PathSet, parents};
use crate::model::repository::GIT_NAME;
use crate::model::snapshot::Snapshot;
use crate::plan::remarks::condense;
use crate::plan::span::Span;
use crate::plan::steps::Steps;

pub(super) const LEFT_OUT: &str = "it was left out";
const SWITCHED: &str =
    "it has moved to another commit; for a submodule, run `git submodule update`";
const SHARED: &str = "another operation has changed some of the same in that time";
const SHARED_FILE: &str = "another operation has changed it too";

/// The steps of a take-back, of which none has been taken.
pub(super) struct Planned<'a> {
    span: &'a Span,
    now: &'a Snapshot,
    undo: Undo<'a>,
    steps: Steps<'a>,
    git: GitPart<'a>,
    repository: Option<RepositoryUndo<'a>>,
    left_out: Vec<Remark>,
}

impl<'a> Planned<'a> {
    pub(super) fn new(
        project: &'a Project<'a>,
        span: &'a Span,
        reversal: &'a Reversal,
        now: &'a Snapshot,
    ) -> Result<Self> {
        let only = PathSet::of(&reversal.paths);
        let mut steps = Steps::plan(project, span, &only, now);
        if only.is_empty() {
            let switched = switched_work_trees(*project, span, now, &steps.names());
            steps.spare(&switched, SWITCHED);
        }

        let mut git = GitPart {
            reversal,
            names: Vec::new(),
            is_shared: false,
            problems: Vec::new(),
        };
        let is_forced = reversal.on_conflict == OnConflict::Overwrite;
        Ok(Self {
            span,
            now,
            undo: Undo::new(project.host, project, span, now, is_forced),
            steps,
            repository: git.plan(*project, span, now)?,
            git,
            left_out: Vec::new(),
        })
    }

    /// Drops the steps for files that the user has left out.
    pub(super) fn spare(&mut self, names: &[String]) {
        let remarks = names.iter().map(|name| Remark::new(name, LEFT_OUT));
        self.left_out.extend(remarks);

        let names = PathSet::of(names);
        self.steps.spare(&names, LEFT_OUT);
        if names.covers(GIT_NAME) {
            self.repository = None;
            self.git.problems.clear();
        }
    }

    /// Returns every path that may change.
    pub(super) fn names(&self) -> PathSet {
        self.steps.names()
    }

    /// Returns whether it takes back something that another operation has changed in the same time.
    pub(super) fn has_shared(&self) -> bool {
        !self.steps.shared.is_empty() || self.git.is_shared && self.repository.is_some()
    }

    /// Returns the warning for a requester that asks about pushed commits itself.
    pub(super) fn warning(&self) -> Option<&str> {
        self.repository.as_ref()?.warning.as_deref()
    }

    /// `tool` takes back more than the files.
    pub(super) fn preview(&self, title: String, tool: Option<&str>) -> Result<Preview> {
        let mut all = self.undo.forecast(&self.steps)?;
        for step in &mut all {
            if step.detail.is_empty() && self.steps.shared.contains(&step.path) {
                step.detail = SHARED_FILE.into();
            }
        }

        if let Some(repository) = &self.repository {
            let refs = repository.restoration.transition.undoing();
            let lines = refs.into_iter().chain(repository.commits.lines());
            all.extend(lines.map(|line| PlannedStep::new(Action::Git, GIT_NAME, line)));
        }

        let rest = tool.map(|tool| format!("whatever else {tool} has changed"));
        all.extend(rest.map(|rest| PlannedStep::new(Action::Restore, rest, "")));

        let ends = [&self.span.before, self.now];
        let problems = condense(self.steps.problems.clone(), ends).into_iter();
        let problems = problems.chain(self.git.problems.iter().cloned());
        all.extend(problems.map(preview::of_problem));
        let kept = condense(self.steps.kept.clone(), ends);
        all.extend(kept.into_iter().map(preview::of_kept));

        let doubt = self.span.doubt.or(self.has_shared().then_some(SHARED));
        Ok(preview::of(title, all, doubt))
    }

    /// Takes the steps. Adds the commits that it removes to `summary`.
    pub(super) fn run(mut self, summary: &mut String) -> Result<Progress> {
        let repository = match self.repository {
            Some(repository) => {
                let begun = repository.restoration.begin();
                self.git.tolerate(begun.map(|()| repository))?
            }
            None => None,
        };
        let mut progress = self.undo.run(&self.steps)?;

        if let Some(repository) = repository {
            *summary = repository.commits.describe(summary);

            // A stash may have the only copy of a file that has not come back.
            let missing = [&progress.problems[..], &self.left_out].concat();
            match repository.restoration.finish(&missing) {
                Ok(mut kept) => {
                    kept.retain(|new| progress.kept.iter().all(|known| known.path != new.path));
                    progress.kept.append(&mut kept);
                }
                Err(error) => self.git.problems.push(error.to_remark(GIT_NAME)),
            }
        }

        progress.problems.append(&mut self.git.problems);
        Ok(progress)
    }
}

/// Returns the submodules and other work trees above some paths that have moved to another commit
/// in the period. Restoring their files alone would leave them with changes that nobody has made.
fn switched_work_trees(
    project: Project<'_>,
    span: &Span,
    now: &Snapshot,
    names: &PathSet,
) -> PathSet {
    let times = span.ends(now).map(|end| end.started_ms);
    let directories = names.0.iter().flat_map(|name| parents(name));

    let mut found = PathSet::of(directories);
    found.0.retain(|directory| {
        let is_work_tree = now.entry(&format!("{directory}/{GIT_NAME}")).is_some();
        let path = || project.timeline.path(directory);
        is_work_tree && project.host.has_switched(&path(), times)
    });
    found
}

/// Decides whether a failure to restore git's state stops the files too.
struct GitPart<'a> {
    reversal: &'a Reversal,
    /// The parts of git's state that are to be restored.
    names: Vec<String>,
    /// Whether another operation has changed one of them in the same time.
    is_shared: bool,
    problems: Vec<Remark>,
}

impl GitPart<'_> {
    fn plan<'p>(
        &mut self,
        project: Project<'p>,
        span: &Span,
        now: &Snapshot,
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
        self.is_shared = !change.shared.is_empty();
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

        let wants_everything = self.reversal.on_conflict == OnConflict::Refuse
            || self.reversal.plan.command == GIT_UNDO;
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
