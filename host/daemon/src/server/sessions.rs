//! The daemon's table of sessions, and the clients that subscribe to it.

use apex_replica::ids::{Millis, SessionId};
use apex_replica::limits;
use apex_replica::model::registry::{Registry, RegistryOp};
use apex_replica::protocol::event::{Event, Topic};
use apex_replica::protocol::{
    ErrorCode, ErrorMessage, Latencies, SessionFigures, SessionInfo, SessionName,
};
use apex_replica::small_map::SmallMap;
use apex_replica::sort::Sort;
use apex_replica::timeouts::Deadline;
use tokio::time::timeout_at;

use crate::channels::reply::{Peer, Reply};
use crate::channels::session::{Input, SessionHandle, Status};
use crate::channels::subscriptions::Subscriptions;
use crate::clock::Clock;
use crate::config::INFO_WAIT_MS;
use crate::storage::summary::Summary;

#[derive(Debug, Default)]
pub(super) struct Sessions {
    /// The labels, as a log that subscribers follow.
    registry: Registry,
    /// Each session's handle, and when it started.
    running: SmallMap<SessionId, (SessionHandle, Millis)>,
    /// The sessions of projects that have not been needed since the daemon started.
    dormant: SmallMap<SessionId, Summary>,
    subscriptions: Subscriptions,
}

/// A session that has been removed from the table.
pub(super) struct Removed {
    pub(super) handle: SessionHandle,
    pub(super) label: String,
    pub(super) started_at: Millis,
}

impl Sessions {
    pub(super) fn count(&self) -> usize {
        self.running.len() + self.dormant.len()
    }

    pub(super) fn dormant(&self) -> impl Iterator<Item = &Summary> {
        self.dormant.values()
    }

    pub(super) fn labelled(&self, label: &str) -> Option<SessionId> {
        self.registry.labelled(label)
    }

    pub(super) fn exists(&self, session: SessionId) -> bool {
        self.registry.label(session).is_some()
    }

    /// Returns the session with this name, if it has to be restored before it can be used.
    pub(super) fn find_dormant(&self, name: &SessionName) -> Option<SessionId> {
        let id = match name {
            SessionName::Id(id) => *id,
            SessionName::Label(label) => self.labelled(label)?,
        };
        self.dormant.contains_key(&id).then_some(id)
    }

    pub(super) fn add_dormant(&mut self, summary: Summary) {
        let session = summary.id;
        let label = summary.label.clone();
        self.dormant.insert(session, summary);
        self.record(RegistryOp::SessionNew { session, label });
    }

    /// Removes a session that is still dormant after an attempt to restore it.
    pub(super) fn abandon_dormant(&mut self, session: SessionId) {
        if self.dormant.remove(&session).is_some() {
            self.record(RegistryOp::SessionDel(session));
        }
    }

    pub(super) fn handles(&self) -> impl Iterator<Item = &SessionHandle> {
        self.running.values().map(|(handle, _)| handle)
    }

    pub(super) fn label(&self, session: SessionId) -> &str {
        self.registry.label(session).unwrap_or_default()
    }

    pub(super) fn find(&self, name: &SessionName) -> Result<SessionHandle, ErrorMessage> {
        let (id, name) = match name {
            SessionName::Id(id) => (Some(*id), id.to_string()),
            SessionName::Label(label) => (self.registry.labelled(label), label.clone()),
        };
        let found = id.and_then(|id| self.running.get(&id));
        found.map(|(handle, _)| handle.clone()).ok_or_else(|| {
            let message =
                format!("no session {name}; `apex ls` lists them, `apex new {name}` creates it");
            ErrorMessage::new(ErrorCode::NotFound, message)
        })
    }

    pub(super) fn has_label(&self, label: &str) -> bool {
        self.registry.labelled(label).is_some()
    }

    /// Checks that a label is valid and unused.
    pub(super) fn check_label(&self, label: &str) -> Result<(), ErrorMessage> {
        if label.is_empty()
            || label.len() > limits::NAME_LEN_MAX
            || label.contains(char::is_control)
        {
            let message = "invalid session label: use one non-empty line of text";
            return Err(ErrorMessage::new(ErrorCode::BadOp, message));
        }
        if self.has_label(label) {
            let message = format!("session {label} already exists; choose another label");
            return Err(ErrorMessage::new(ErrorCode::Exists, message));
        }
        Ok(())
    }

    /// Returns a label, with a number appended if it is in use.
    pub(super) fn unused_label(&self, label: &str) -> String {
        let numbered = (2..).map(|number| format!("{label} {number}"));
        let mut labels = std::iter::once(label.to_owned()).chain(numbered);
        let unused = labels.find(|label| !self.has_label(label));
        unused.expect("the numbers do not end")
    }

    pub(super) fn add(&mut self, handle: SessionHandle, label: String, now: Millis) {
        let session = handle.id;
        tracing::info!(session = label, id = %session, "session started");
        self.running.insert(session, (handle, now));
        if self.dormant.remove(&session).is_none() {
            self.record(RegistryOp::SessionNew { session, label });
        }
    }

    pub(super) fn rename(&mut self, old: String, label: String) -> Result<(), ErrorMessage> {
        let handle = self.find(&SessionName::Label(old))?;
        self.check_label(&label)?;
        handle.post(Input::Rename(label.clone()));
        let session = handle.id;
        self.record(RegistryOp::SessionRename { session, label });
        Ok(())
    }

    /// Removes a session, which frees its label at once.
    pub(super) fn remove(&mut self, session: SessionId) -> Option<Removed> {
        let (handle, started_at) = self.running.remove(&session)?;
        let label = self.label(session).to_owned();
        self.record(RegistryOp::SessionDel(session));
        Some(Removed {
            handle,
            label,
            started_at,
        })
    }

    /// Asks every session for its status. The result, in order of label, omits those that do not
    /// answer in time.
    pub(super) fn statuses(&self, clock: Clock) -> impl Future<Output = Vec<Status>> + use<> {
        let answers: Vec<_> = self.handles().map(|it| it.ask(Input::Status)).collect();
        let deadline = clock.instant_of(clock.now().after(Deadline::Answer.scale(INFO_WAIT_MS)));
        let mut statuses = Vec::from_iter(self.dormant().map(status_of_dormant));
        async move {
            for answer in answers {
                statuses.extend(timeout_at(deadline, answer).await.into_iter().flatten());
            }
            statuses.order_by(|a, b| a.info.label.cmp(&b.info.label));
            statuses
        }
    }

    /// Tells the subscribers about those sessions of projects that they do not know as such.
    pub(super) fn announce_assigned(&mut self, all: impl Iterator<Item = SessionId>) {
        for session in all {
            if self.exists(session) && !self.registry.is_assigned(session) {
                self.record(RegistryOp::SessionAssigned(session));
            }
        }
    }

    pub(super) fn subscribe(&mut self, reply: Reply) {
        self.prune();
        reply.send_event(Event::Sessions(self.registry.clone()));
        self.subscriptions.add(Topic::Sessions, reply);
    }

    fn record(&mut self, op: RegistryOp) {
        self.prune();
        match self.registry.append(op) {
            Ok(entry) => {
                for subscriber in self.subscriptions.to(Topic::Sessions) {
                    subscriber.send_event(Event::SessionChanged(entry.clone()));
                }
            }
            Err(error) => tracing::error!("cannot update the session registry: {error}"),
        }
    }

    /// Drops the subscribers that have gone, and disconnects those that have stopped reading.
    fn prune(&mut self) {
        let stalled = self.subscriptions.remove(|_, reply| {
            let queue = reply.peer().and_then(Peer::socket);
            queue.is_some_and(|queue| queue.is_closed() || !queue.has_room())
        });
        for peer in stalled.iter().filter_map(|(_, reply)| reply.peer()) {
            let message = "the client fell behind on session list updates; request the list again";
            peer.close(ErrorMessage::new(ErrorCode::Limit, message));
        }
    }
}

fn status_of_dormant(summary: &Summary) -> Status {
    Status {
        info: SessionInfo {
            id: summary.id,
            label: summary.label.clone(),
            attachments: Vec::new(),
            windows: summary.window_count,
            modified: summary.modified.clone(),
            project: None,
            recency: 0,
        },
        statistics: SessionFigures {
            id: summary.id,
            label: summary.label.clone(),
            attachments: Vec::new(),
            commands: 0,
            journal_len: summary.journal_len,
            written: Latencies::default(),
            synced: Latencies::default(),
        },
        active_at: Millis::default(),
    }
}
