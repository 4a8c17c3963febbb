//! Works out what a period has done to git's state, and whether that can be taken back.

use apex_replica::protocol::timeline::{OnConflict, Reversal};

use super::project::Project;
use crate::apply::git::commits::RemovedCommits;
use crate::apply::git::read;
use crate::apply::git::restore::Restoration;
use crate::apply::host::Git;
use crate::error::{HistoryError, Obstacle, Result};
use crate::model::ids::SnapshotId;
use crate::model::operation::{GIT_UNDO, Record, Stage};
use crate::model::paths::PathSet;
use crate::model::repository::{GIT_NAME, GitState};
use crate::model::snapshot::Snapshot;
use crate::plan::notes::{self, Noted};
use crate::plan::span::Span;
use crate::plan::transition::Transition;

/// A period's own changes to a repository. There is at least one.
pub(super) struct RepositoryChange<'a> {
    git: &'a dyn Git,
    pub(super) transition: Transition,
    /// The parts that other operations have changed as well.
    pub(super) shared: Vec<String>,
}

/// The way back from those changes.
pub(super) struct RepositoryUndo<'a> {
    pub(super) restoration: Restoration<'a>,
    pub(super) commits: RemovedCommits,
    /// For a requester that asks the user itself.
    pub(super) warning: Option<String>,
}

impl<'a> RepositoryChange<'a> {
    /// `now` ends an open period.
    pub(super) fn of(project: Project<'a>, span: &Span, now: &Snapshot) -> Result<Option<Self>> {
        let Some(git) = project.host.git() else {
            return Ok(None);
        };
        if !span.includes_repository() {
            return Ok(None);
        }

        let reader = TransitionReader { project, git, now };
        let is_continuous = span.after.is_none() || span.records.len() <= 1;
        let mut transition = match span.ends(now).map(|end| end.repository.as_ref()) {
            [Some(before), Some(after)] if is_continuous => read::transition(git, [before, after])?,
            _ => reader.of_records(span)?,
        };
        if transition.is_empty() {
            return Ok(None);
        }

        let shared = reader.remove_others(span, &mut transition)?;
        let change = Self {
            git,
            transition,
            shared,
        };
        Ok((!change.transition.is_empty()).then_some(change))
    }

    /// Narrows it to the entries of some files in the index, unless those have been committed.
    pub(super) fn within(mut self, only: &PathSet) -> Option<Self> {
        if only.is_empty() || only.covers(GIT_NAME) {
            return Some(self);
        }
        if self.transition.head.is_some() {
            return None;
        }

        let mut index = self.transition.index;
        index.retain(|path, _| only.covers(path));
        self.shared.retain(|name| index.contains_key(name));
        self.transition = Transition {
            index,
            ..Transition::default()
        };
        (!self.transition.is_empty()).then_some(self)
    }

    /// Returns whether the repository no longer has any of it.
    pub(super) fn is_reverted(&self) -> bool {
        let left = read::state(self.git)
            .and_then(|now| Restoration::prepare(self.git, self.transition.clone(), &now, false));
        left.is_ok_and(|left| left.transition.is_empty())
    }

    /// Returns none if nothing is left to take back. Changes nothing.
    pub(super) fn prepare(
        self,
        span: &Span,
        reversal: &Reversal,
        now: &Snapshot,
    ) -> Result<Option<RepositoryUndo<'a>>> {
        let Self { git, .. } = self;
        let is_forced = reversal.on_conflict == OnConflict::Overwrite;
        let state = match &now.repository {
            Some(state) => state,
            // This says why the snapshot lacks it.
            None => &read::state(git)?,
        };

        let restoration = Restoration::prepare(git, self.transition, state, is_forced)?;
        if restoration.transition.is_empty() {
            return Ok(None);
        }
        if !git.is_trusted() {
            return Err(HistoryError::Untrusted);
        }
        if !span.includes_shared
            && let Some(name) = self.shared.into_iter().next()
        {
            return Err(Obstacle::Shared(name).into());
        }

        let start = span.before.repository.as_ref();
        let start = start.and_then(|state| state.commit.as_deref());
        let commits = RemovedCommits::find(
            git,
            &restoration.transition,
            state,
            start,
            span.before.started_ms,
        )?;

        let can_ask = reversal.plan.command == GIT_UNDO;
        let warning = commits.pushed(git, can_ask)?;
        if let Some(warning) = warning.clone()
            && !can_ask
            && !is_forced
        {
            return Err(Obstacle::Pushed(warning).into());
        }

        Ok(Some(RepositoryUndo {
            restoration,
            commits,
            warning: if can_ask { warning } else { None },
        }))
    }
}

struct TransitionReader<'a> {
    project: Project<'a>,
    git: &'a dyn Git,
    now: &'a Snapshot,
}

impl TransitionReader<'_> {
    /// Joins the span's operations, without the time between them.
    fn of_records(&self, span: &Span) -> Result<Transition> {
        // Going back must not pass over a commit that no operation accounts for.
        let is_strict = span.after.is_none();

        let mut all = Transition::default();
        for listed in span
            .records
            .iter()
            .filter(|record| record.about.is_for_git_undo())
        {
            let record = self.project.timeline.record(listed.id)?;
            all.then(self.of_record(&record)?, is_strict)?;
        }
        Ok(all)
    }

    fn of_record(&self, record: &Record) -> Result<Transition> {
        if let Stage::Ended { before, after } = record.stage
            && let Some(transition) = self.between([before, after])?
        {
            return Ok(transition);
        }

        let mut all = Transition::default();
        for noted in notes::read(record)? {
            let next = match (noted, &self.now.repository) {
                (Noted::States(ends), _) => read::transition(self.git, ends.each_ref())?,
                (Noted::Begun(before), Some(now)) => {
                    // The note has no other refs than branches, so the others would look new.
                    let now = GitState::only_branches(now.clone());
                    read::transition(self.git, [&before, &now])?
                }
                (Noted::Begun(_), None) => continue,
                (Noted::Index(index), _) => Transition {
                    index,
                    ..Transition::default()
                },
            };
            all.then(next, false)?;
        }
        Ok(all)
    }

    /// Returns none unless both snapshots know git's state.
    fn between(&self, ends: [SnapshotId; 2]) -> Result<Option<Transition>> {
        let timeline = self.project.timeline;
        match (timeline.repository(ends[0])?, timeline.repository(ends[1])?) {
            (Some(before), Some(after)) => read::transition(self.git, [&before, &after]).map(Some),
            _ => Ok(None),
        }
    }

    /// Leaves the changes of other operations out. Returns the names of the parts for which that
    /// is not possible.
    fn remove_others(&self, span: &Span, transition: &mut Transition) -> Result<Vec<String>> {
        let mut shared = Vec::new();

        let mut others = Transition::default();
        for record in &span.overlap.enclosed {
            if let Err(Obstacle::MovedOn(name)) = others.then(self.of_record(record)?, true) {
                shared.push(name);
            }
        }
        if shared.is_empty() {
            shared = transition.remove(&others);
        }

        let names = transition.names();
        for ends in &span.overlap.unclear_times {
            let unclear = self.between(*ends)?.unwrap_or_default().names();
            shared.extend(unclear.into_iter().filter(|name| names.contains(name)));
        }
        Ok(shared)
    }
}
