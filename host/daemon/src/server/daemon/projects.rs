//! The part of the daemon's task that gives each project its session.

use std::collections::BTreeMap;

use apex_replica::ids::SessionId;
use apex_replica::protocol::projects::{ChosenSession, MAIN_SESSION, SessionUsage};
use apex_replica::protocol::request::TypedDaemonRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage, SessionName};
use apex_replica::text::name;

use super::{Daemon, Finished};
use crate::channels::reply::Reply;
use crate::channels::session::{Input, SessionGone, SessionHandle};
use crate::choice::{Located, Root};
use crate::separation::{self, Offshoot, Part};
use crate::session::{self, Origin};
use crate::storage::projects;
use crate::tasks;

impl Daemon {
    /// Returns `main`, if it exists and no project has taken it.
    pub(super) fn free_main(&self) -> Option<SessionHandle> {
        let main = self.main().ok()?;
        (!self.roots.contains_key(&main.id)).then_some(main)
    }

    fn main(&self) -> Result<SessionHandle, ErrorMessage> {
        self.sessions.find(&SessionName::Label(MAIN_SESSION.into()))
    }

    /// Chooses a session. `tenants` are the projects that a free `main` has windows of.
    pub(super) fn choose(
        &mut self,
        located: &Located,
        mut tenants: Vec<String>,
    ) -> Result<ChosenSession, ErrorMessage> {
        tenants.retain(|root| self.owner(root).is_none());
        if let Some(main) = self.free_main()
            && !tenants.is_empty()
        {
            self.assign(main.id, tenants);
        }

        let hosts = self.hosts_of_folders();
        let known = self.roots.values().flatten().chain(hosts.keys());
        let known = Vec::from_iter(known.map(String::as_str));
        let attended = self.neighbours.attended().into_iter();
        let attended = attended.filter_map(|id| self.roots.get(&id)).flatten();
        let attended = Vec::from_iter(attended.map(String::as_str));
        let mut decision = located.decide(&known, &attended);
        if let Some(host) = decision
            .as_ref()
            .and_then(|chosen| hosts.get(&chosen.root.real))
            && located.query.usage != SessionUsage::OpenFolder
        {
            decision = Some(located.in_project(host, &known));
        }
        let session = match &decision {
            Some(decision) => self.session_for(&decision.root, located.query.usage)?,
            None => None,
        };

        let mut directory = located.query.directory.clone();
        let root = match decision.zip(session) {
            Some((decision, _)) if decision.is_of_directory => None,
            Some((decision, _)) => {
                if located.is_in_project() {
                    directory.clone_from(&decision.root.spelled);
                }
                Some(decision.root.spelled)
            }
            None => {
                let main = self.sessions.labelled(MAIN_SESSION);
                main.and_then(|main| self.roots.get(&main)?.first().cloned())
            }
        };

        let label = session.map_or(MAIN_SESSION, |id| self.sessions.label(id));
        let mut others = self.automatic_labels();
        others.retain(|other| other != label);
        Ok(ChosenSession {
            label: label.into(),
            root,
            directory,
            others,
        })
    }

    /// Returns the project of each added folder that has no session of its own.
    fn hosts_of_folders(&self) -> BTreeMap<String, String> {
        let occupancies = self.handle.occupancies.borrow();
        let running = occupancies
            .iter()
            .map(|(id, report)| (*id, &report.folders));
        let dormant = self.sessions.dormant();
        let dormant = dormant.map(|summary| (summary.id, &summary.folders));

        let mut hosts = BTreeMap::new();
        for (session, folders) in running.chain(dormant) {
            let Some(host) = self.roots.get(&session).and_then(|roots| roots.first()) else {
                continue;
            };
            let guests = folders.iter().filter(|root| self.owner(root).is_none());
            hosts.extend(guests.map(|root| (root.clone(), host.clone())));
        }
        hosts
    }

    /// Returns the labels of `main` and of the projects' sessions.
    fn automatic_labels(&self) -> Vec<String> {
        let main = self.free_main().map(|main| main.id);
        let all = main.into_iter().chain(self.roots.keys().copied());
        let mut labels = Vec::from_iter(all.map(|id| self.sessions.label(id).to_owned()));
        labels.sort_by_key(|label| (label != MAIN_SESSION, label.clone()));
        labels
    }

    fn owner(&self, root: &str) -> Option<SessionId> {
        let mut all = self.roots.iter();
        all.find_map(|(id, roots)| roots.iter().any(|own| own == root).then_some(*id))
    }

    /// Returns a project's session. Only a client that opens something makes a missing one.
    fn session_for(
        &mut self,
        root: &Root,
        usage: SessionUsage,
    ) -> Result<Option<SessionId>, ErrorMessage> {
        if let Some(owner) = self.owner(&root.real) {
            return Ok(Some(owner));
        }

        // `--project` and `apex import` make sessions with this label too.
        let by_label = self.sessions.labelled(&root.label());
        let by_label = by_label.filter(|id| !self.roots.contains_key(id));
        let session = match by_label {
            Some(session) => session,
            None if usage == SessionUsage::Existing => return Ok(None),
            None => match self.free_main() {
                Some(main) => main.id,
                None => self.create_for(root)?,
            },
        };
        self.assign(session, vec![root.real.clone()]);
        Ok(Some(session))
    }

    fn create_for(&mut self, root: &Root) -> Result<SessionId, ErrorMessage> {
        self.gate.check_session(self.sessions.count())?;
        let label = match self.sessions.has_label(MAIN_SESSION) {
            true => self.sessions.unused_label(&root.label()),
            false => MAIN_SESSION.into(),
        };

        let mut authority = session::new_authority(label.clone());
        if label != MAIN_SESSION {
            authority.offset_ids();
        }
        let config = session::Config {
            directory: root.spelled.clone(),
            ..self.session_config()
        };
        Ok(self.start_with(authority, Origin::New, label, config).id)
    }

    /// Makes a session that of some projects, or of none.
    pub(super) fn assign(&mut self, session: SessionId, roots: Vec<String>) {
        if let Ok(handle) = self.sessions.find(&SessionName::Id(session)) {
            handle.post(Input::Assign(roots.clone()));
        }
        self.are_roots_stored = false;
        if roots.is_empty() {
            self.roots.remove(&session);
        } else {
            self.roots.insert(session, roots);
        }
    }

    /// Writes the table of projects, if it has changed.
    pub(super) async fn store_roots(&mut self) {
        if !std::mem::replace(&mut self.are_roots_stored, true) {
            let path = self.config.paths.projects();
            let roots = self.roots.clone();
            drop(tasks::run_blocking(move || projects::write(&path, roots)).await);
        }
    }

    /// Starts to copy the projects of `main`, except its first.
    pub(super) fn begin_separation(&mut self, reply: Reply) -> Result<(), ErrorMessage> {
        let main = self.main()?;
        let roots = self.roots.get(&main.id).cloned().unwrap_or_default();
        if roots.len() < 2 || self.is_separating {
            let message = "there is nothing to separate; each project has its own session";
            return Err(ErrorMessage::new(ErrorCode::BadOp, message));
        }
        self.gate
            .check_session(self.sessions.count() + roots.len() - 2)?;

        self.is_separating = true;
        let checkpoint = main.ask(Input::Checkpoint);
        let now = self.clock.now();
        let copying = async move {
            let checkpoint = checkpoint.await.or(Err(SessionGone))?;
            let copy_all = move || {
                let copy = |root: &String| separation::copy(&checkpoint, root, &roots, now);
                roots[1..].iter().map(copy).collect::<Result<Vec<_>, _>>()
            };
            let copied = tasks::run_blocking(copy_all).await;
            copied.map_err(not_separated)?.map_err(not_separated)
        };
        self.tasks
            .spawn(async { Finished::Copied(reply, copying.await) });
        Ok(())
    }

    /// Starts the sessions of the copies, and waits for their journals.
    pub(super) fn start_offshoots(&mut self, reply: Reply, parts: Result<Vec<Part>, ErrorMessage>) {
        let parts = match parts {
            Ok(parts) => parts,
            Err(error) => {
                self.is_separating = false;
                return reply.send(Err(error));
            }
        };

        let mut offshoots = Vec::new();
        let mut journals = Vec::new();
        for mut part in parts {
            part.authority.offset_ids();
            let label = self.sessions.unused_label(&Root::known(&part.root).label());
            let config = session::Config {
                defers_tools: true,
                ..self.session_config()
            };
            let origin = Origin::Imported(label.clone());
            let handle = self.start_with(*part.authority, origin, label, config);
            journals.push(handle.ask(Input::VerifyJournal));
            offshoots.push(Offshoot {
                root: part.root,
                session: handle.id,
                windows: part.windows,
            });
        }
        self.tasks.spawn(async move {
            let mut is_stored = true;
            for journal in journals {
                is_stored &= journal.await.is_ok();
            }
            Finished::Separated(reply, offshoots, is_stored)
        });
    }

    /// Gives the projects their sessions if all of those are on the disk, and else deletes them.
    pub(super) fn end_separation(&mut self, reply: &Reply, all: Vec<Offshoot>, is_stored: bool) {
        self.is_separating = false;
        let main = match self.main() {
            Ok(main) if is_stored => main,
            _ => {
                for offshoot in all {
                    self.delete(offshoot.session, &Reply::NOBODY, Err(SessionGone.into()));
                }
                return reply.send(Err(not_separated("the new sessions cannot be written")));
            }
        };

        let mut remaining = self.roots.get(&main.id).cloned().unwrap_or_default();
        let moved = Vec::from_iter(all.iter().map(|offshoot| offshoot.root.clone()));
        remaining.retain(|root| !moved.contains(root));
        self.assign(main.id, remaining);
        for offshoot in all {
            main.post(Input::Surrender(offshoot.windows));
            self.assign(offshoot.session, vec![offshoot.root]);
        }

        let report = format!(
            "made a session for {}; terminals and earlier history stay in {MAIN_SESSION}",
            name::list(&moved)
        );
        reply.send(TypedDaemonRequest::separate_projects().encode(&report));
    }
}

fn not_separated(cause: impl std::fmt::Display) -> ErrorMessage {
    let message = format!("cannot separate the projects: {cause}; nothing was changed");
    ErrorMessage::new(ErrorCode::System, message)
}
