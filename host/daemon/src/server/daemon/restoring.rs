//! The part of the daemon's task that starts sessions from their journals.

use std::path::PathBuf;

use apex_replica::protocol::SessionName;
use apex_replica::protocol::projects::MAIN_SESSION;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::sort::Sort;

use super::Daemon;
use crate::channels::daemon::Input;
use crate::channels::session as queue;
use crate::session::{self, Origin};
use crate::storage::journal::quarantine::Quarantine;
use crate::storage::journal::restore::{Restored, restore};
use crate::storage::summary::Summary;
use crate::storage::{self, journal};
use crate::tasks;

impl Daemon {
    /// Restores the stored sessions, except those of projects that can wait until they are needed.
    pub(super) async fn find_sessions(&mut self) {
        self.roots = storage::projects::read(&self.config.paths.projects());
        let mut due = Vec::new();
        let mut waiting = Vec::new();
        for dir in journal::list(&self.config.paths.sessions()) {
            match Summary::read(&dir) {
                Some(summary)
                    if summary.label != MAIN_SESSION && self.roots.contains_key(&summary.id) =>
                {
                    waiting.push((dir, summary));
                }
                _ => due.push(dir),
            }
        }

        for (dir, summary) in waiting {
            // A copy of a journal, such as one from a backup, needs another label.
            if self.sessions.has_label(&summary.label) {
                due.push(dir);
            } else {
                self.sessions.add_dormant(summary);
            }
        }
        self.restore(due).await;
        self.forget_lost_roots();
    }

    /// Restores the session that an input is about, if it is dormant.
    pub(super) async fn wake_addressee(&mut self, input: &Input) {
        let dormant = addressee(input).and_then(|name| self.sessions.find_dormant(&name));
        if let Some(session) = dormant {
            let dir = self.config.paths.sessions().join(session.to_string());
            self.restore(vec![dir]).await;
            self.sessions.abandon_dormant(session);
            self.forget_lost_roots();
        }
    }

    /// Frees the projects whose sessions are gone.
    pub(super) fn forget_lost_roots(&mut self) {
        self.roots.retain(|id, _| self.sessions.exists(*id));
    }

    /// Restores the sessions in these journal directories.
    pub(super) async fn restore(&mut self, dirs: Vec<PathBuf>) {
        let spawn = |dir: &PathBuf| {
            let (dir, quarantine, now) = (dir.clone(), self.quarantine(), self.clock.now());
            tasks::run_blocking(move || restore(&dir, &quarantine, now))
        };
        let tasks: Vec<_> = dirs.iter().map(spawn).collect();
        let mut sessions: Vec<Restored> = Vec::new();
        for (dir, task) in dirs.into_iter().zip(tasks) {
            match task.await {
                Ok(Ok(restored)) => sessions.extend(restored),
                Ok(Err(error)) => self.note_unreadable(dir, &error.to_string()),
                Err(_) => self.note_unreadable(dir, "internal error"),
            }
        }
        // A session that lost a rename must not take the label of an intact one.
        sessions.order_by_key(|restored| restored.is_incomplete);
        // Sessions start only now, so that each one shows the warnings about all of them.
        for mut restored in sessions {
            let id = restored.authority.session();
            let old = restored.authority.node().state().meta().label.clone();
            let was_dormant = self.sessions.exists(id);
            let label = match was_dormant {
                true => self.sessions.label(id).to_owned(),
                false => self.sessions.unused_label(&old),
            };

            let is_assigned = self.roots.contains_key(&id);
            if is_assigned && label != MAIN_SESSION {
                restored.authority.offset_ids();
            }
            let config = session::Config {
                is_assigned,
                defers_tools: is_assigned && label != MAIN_SESSION,
                ..self.session_config()
            };
            let origin = Origin::Restored(restored.next_number, Box::new(restored.journal));
            let session = self.start_with(restored.authority, origin, label.clone(), config);
            if label != old {
                session.post(queue::Input::Rename(label));
            }
        }
    }

    fn note_unreadable(&mut self, dir: PathBuf, cause: &str) {
        let warning = format!(
            "cannot restore the session in {}: {cause}; it is left as it is, so fix the cause and \
             restart apexd",
            dir.display()
        );
        tracing::error!("{warning}");
        self.unreadable.insert(dir, warning);
    }

    fn quarantine(&self) -> Quarantine {
        Quarantine::beside(&self.config.paths.sessions())
    }

    /// Returns the warnings about damaged state that the user has not removed yet.
    pub(super) fn warnings(&self) -> Vec<String> {
        let mut warnings = self.quarantine().warnings();
        let unreadable = self.unreadable.iter().filter(|(dir, _)| dir.exists());
        warnings.extend(unreadable.map(|(_, warning)| warning.clone()));
        warnings
    }
}

/// Returns the session that an input needs to be running.
fn addressee(input: &Input) -> Option<SessionName> {
    match input {
        Input::Find(name, ..) => Some(name.clone()),
        Input::Request(
            _,
            DaemonRequest::RenameSession(label, _) | DaemonRequest::DeleteSession(label),
        ) => Some(SessionName::Label(label.clone())),
        _ => None,
    }
}
