//! The projects in which commands are recorded, each with the snapshot that is kept ready.
//!
//! Only the worker's jobs use this, one at a time, and everything here blocks.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_history::error::Result;
use apex_history::timeline::commands::{
    self, CLOCK_TICK, NewCommand, Programs, Refreshed, RunningCommand,
};
use apex_history::timeline::{self, Project};
use apex_replica::ids::{ProcessId, TermId};
use tokio::time::Instant;

use super::super::history_host::{KnownChanges, with_root};
use super::super::worker::Session;
use super::failures::Failures;
use crate::project::changes::{ChangeWatch, Quiet};

/// The most projects that are watched.
const PROJECT_COUNT_MAX: usize = 8;

/// Tells the session that a project has changed. It must not block.
pub(super) type Wake = Arc<dyn Fn(PathBuf) + Send + Sync>;

/// Where a command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::session) enum Runner {
    Terminal(TermId),
    Process(ProcessId),
}

pub(super) struct WatchedProjects {
    wake: Wake,
    /// The one that was used last comes last.
    watched: Vec<Watched>,
    failures: Failures,
    running: BTreeMap<Runner, Running>,
}

struct Running {
    root: PathBuf,
    /// None if it has started before this daemon.
    started_at: Option<Instant>,
    command: RunningCommand,
}

struct Watched {
    root: PathBuf,
    changes: ChangeWatch,
    /// When the first pass ended, so that the whole project has been watched since.
    armed_at: Option<Instant>,
    last_pass: Option<LastPass>,
}

#[derive(Clone, Copy)]
struct LastPass {
    snapshots: Refreshed,
    /// The time between the two snapshots.
    quiet: Quiet,
    ended_at: Instant,
}

impl std::fmt::Debug for WatchedProjects {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "WatchedProjects({})", self.watched.len())
    }
}

impl WatchedProjects {
    pub(super) fn new(wake: Wake) -> Self {
        Self {
            wake,
            watched: Vec::new(),
            failures: Failures::default(),
            running: BTreeMap::new(),
        }
    }

    pub(super) fn clear(&mut self) {
        self.watched.clear();
        self.failures = Failures::default();
    }

    pub(super) fn changes_of(&self, root: &Path) -> KnownChanges<'_> {
        match self.watched.iter().find(|project| project.root == root) {
            Some(project) => KnownChanges::Watch(&project.changes),
            None => KnownChanges::None,
        }
    }

    /// Makes the snapshot for the next command ready.
    pub(super) fn prepare(&mut self, session: &Session, root: &Path) -> Result<()> {
        let Some(index) = self.find_or_watch(root) else {
            return Ok(());
        };
        let project = &self.watched[index];

        project.changes.catch_up();
        if project.changes.quiet().lasted_until(Instant::now())
            && with_root(session, root.into(), KnownChanges::None, commands::baseline)?.is_some()
        {
            return Ok(());
        }
        self.take_snapshot(session, index, commands::prepare)
    }

    /// Takes over the commands of the terminals that are alive, and ends the other operations that
    /// the previous daemon has left running.
    pub(super) fn recover(&mut self, session: &Session, alive: &[TermId]) -> Result<()> {
        let mut result = Ok(());
        for root in session.history.roots_with_operations() {
            let is_alive = |terminal| alive.contains(&TermId::new(terminal));
            let found = with_root(session, root.clone(), KnownChanges::None, |project| {
                timeline::recover(project, is_alive)
            });

            result = result.and(found.map(|commands| {
                for (terminal, command) in commands {
                    let running = Running {
                        root: root.clone(),
                        started_at: None,
                        command,
                    };
                    let runner = Runner::Terminal(TermId::new(terminal));
                    self.running.insert(runner, running);
                }
            }));
        }
        result
    }

    /// Stores a command that has started, with the snapshot that it will be compared with.
    pub(super) fn start(
        &mut self,
        session: &Session,
        runner: Runner,
        root: PathBuf,
        started_at: Instant,
        programs: Programs,
    ) -> Result<()> {
        let Some(index) = self.find_or_watch(&root) else {
            return Ok(());
        };
        let project = &self.watched[index];

        let mut is_ready = project.changes.quiet().lasted_until(started_at);
        let snapshot = match project.last_pass.filter(|pass| pass.ended_at > started_at) {
            // That snapshot may have a part of the command's work, so the one before is safer.
            Some(LastPass {
                snapshots, quiet, ..
            }) => {
                let is_unchanged = snapshots.previous == Some(snapshots.newest);
                is_ready &= is_unchanged || quiet.lasted_until(started_at);
                snapshots.previous.or(Some(snapshots.newest))
            }
            None => with_root(
                session,
                root.clone(),
                KnownChanges::None,
                commands::baseline,
            )?,
        };

        let new = NewCommand {
            programs,
            terminal: match runner {
                Runner::Terminal(term) => Some(term.raw()),
                Runner::Process(_) => None,
            },
            started_ms: commands::time_before(started_at.elapsed()),
            baseline: snapshot,
            is_ready: is_ready && snapshot.is_some(),
        };
        let command = with_root(session, root.clone(), KnownChanges::None, |project| {
            commands::start(project, new)
        })?;

        let running = Running {
            root,
            started_at: Some(started_at),
            command,
        };
        self.running.insert(runner, running);
        Ok(())
    }

    /// Stores the programs of a running command, if there is one and they are news.
    pub(super) fn name(
        &mut self,
        session: &Session,
        runner: Runner,
        programs: Programs,
    ) -> Result<()> {
        let Some(Running { root, command, .. }) = self.running.get_mut(&runner) else {
            return Ok(());
        };
        with_root(session, root.clone(), KnownChanges::None, |project| {
            commands::name(project, command, programs)
        })
    }

    /// Ends a command's row, if it has changed the project and `is_recorded`.
    pub(super) fn end(
        &mut self,
        session: &Session,
        runner: Runner,
        is_recorded: bool,
    ) -> Result<()> {
        let Some(running) = self.running.remove(&runner) else {
            return Ok(());
        };
        let Running {
            root,
            started_at,
            command,
        } = &running;
        let withdraw = || {
            with_root(session, root.clone(), KnownChanges::None, |project| {
                commands::withdraw(project, command)
            })
        };

        let Some(index) = is_recorded.then(|| self.find_or_watch(root)).flatten() else {
            return withdraw();
        };
        let Watched {
            changes, armed_at, ..
        } = &self.watched[index];

        changes.catch_up();
        let mut has_touched_files = false;
        if let Some(started_at) = *started_at {
            let was_watched = armed_at.is_some_and(|armed_at| armed_at <= started_at);
            if was_watched && !changes.has_changed_since(started_at) {
                return withdraw();
            }

            // No snapshot has the time of the root itself, which the removal of an entry changes.
            let modified = root.metadata().and_then(|root| root.modified());
            let root_age = modified.ok().and_then(|time| time.elapsed().ok());
            has_touched_files = changes.have_files_changed_since(started_at)
                || root_age.is_some_and(|root_age| root_age <= started_at.elapsed() + CLOCK_TICK);
        }

        self.take_snapshot(session, index, |project| {
            commands::end(project, command, has_touched_files)
        })
    }

    /// Runs a job on one of the watched projects. Only its changed directories are read.
    fn take_snapshot(
        &mut self,
        session: &Session,
        index: usize,
        job: impl FnOnce(Project<'_>) -> Result<Refreshed>,
    ) -> Result<()> {
        let project = &mut self.watched[index];
        let pass = project.changes.begin_pass();
        let quiet = pass.quiet();

        match with_root(
            session,
            project.root.clone(),
            KnownChanges::Pass(&pass),
            job,
        ) {
            Ok(snapshots) => {
                let ended_at = Instant::now();
                project.armed_at.get_or_insert(ended_at);
                project.last_pass = Some(LastPass {
                    snapshots,
                    quiet,
                    ended_at,
                });
                self.failures.clear(&project.root);
                Ok(())
            }
            // The pass has taken the changes, so its watch is dropped.
            Err(error) => {
                let root = self.watched.remove(index).root;
                let is_news = self.failures.add(root, &error);
                if is_news { Err(error) } else { Ok(()) }
            }
        }
    }

    /// Returns a project's index, unless it is too large.
    fn find_or_watch(&mut self, root: &Path) -> Option<usize> {
        if self.failures.is_too_large(root) {
            return None;
        }

        let project = match self.watched.iter().position(|project| project.root == root) {
            Some(index) => self.watched.remove(index),
            None => Watched::new(root, self.wake.clone()),
        };
        if self.watched.len() == PROJECT_COUNT_MAX {
            self.watched.remove(0);
        }
        self.watched.push(project);
        Some(self.watched.len() - 1)
    }
}

impl Watched {
    fn new(root: &Path, wake: Wake) -> Self {
        let key = root.to_owned();
        Self {
            root: root.into(),
            changes: ChangeWatch::new(root.into(), move || wake(key.clone())),
            armed_at: None,
            last_pass: None,
        }
    }
}
