//! The tool host's replica of one session. Replaying takes time, so it exists only
//! while the session has tools.

use std::sync::Arc;

use apex_daemon::channels::session_link::SessionLink;
use apex_daemon::channels::tool_host::{SessionRecords, SessionSnapshot};
use apex_daemon::tasks;
use apex_replica::ids::{ConnectionId, RequestId};
use apex_replica::protocol::ClientMessage;

use super::demand::{Demand, Watched};
use crate::runtime::replica::{Backlog, Chunk, Replica};
use crate::runtime::services::Directory;

pub(super) struct Mirror {
    pub(super) link: SessionLink,
    pub(super) services: Directory,
    pub(super) demand: Demand,
    /// Whether its tools are stopped because nobody uses the session.
    pub(super) is_suspended: bool,
    /// The number of the latest subscription. Snapshots for earlier ones are ignored.
    subscription: u64,
    /// The entries that all its replicas have applied.
    count: u64,
    state: State,
}

enum State {
    /// The session has no tools, or an entry did not apply.
    Unsubscribed,
    AwaitingSnapshot,
    Following(Box<Replica>),
}

impl Mirror {
    pub(super) fn new(link: SessionLink) -> Self {
        Self {
            link,
            services: Directory::default(),
            demand: Demand::default(),
            is_suspended: false,
            subscription: 0,
            count: 0,
            state: State::Unsubscribed,
        }
    }

    /// Starts a new tool's backlog, now or when the snapshot arrives.
    pub(super) fn subscribe(&mut self, backlog: &Backlog) {
        match &self.state {
            State::Following(replica) => backlog.begin(replica),
            _ => self.request_snapshot(),
        }
    }

    /// Looks for buffers in these languages, from now on.
    pub(super) fn await_languages(&mut self, languages: &Watched) {
        self.demand
            .offer(&(&languages.of_tools | &languages.of_offers));
        let is_tool_waiting = self.demand.awaits_any(&languages.of_tools);
        match &self.state {
            State::Following(replica) => self.demand.scan(replica.state()),
            _ if is_tool_waiting && !self.is_suspended => self.request_snapshot(),
            _ => {}
        }
    }

    fn request_snapshot(&mut self) {
        if matches!(self.state, State::Unsubscribed) {
            self.subscription += 1;
            self.state = State::AwaitingSnapshot;
            self.link.follow(Some(self.subscription));
        }
    }

    pub(super) fn unsubscribe(&mut self) {
        self.state = State::Unsubscribed;
        self.link.follow(None);
    }

    /// Replaces the replica and returns it, unless the snapshot is outdated.
    pub(super) fn reset(&mut self, snapshot: SessionSnapshot) -> Option<&Replica> {
        if snapshot.wish != self.subscription || matches!(self.state, State::Unsubscribed) {
            return None;
        }
        let mut replica = Replica::new(snapshot.snapshot, &snapshot.marks);
        replica.count_from(self.count);
        self.demand.scan(replica.state());
        self.state = State::Following(Box::new(replica));
        self.replica()
    }

    pub(super) fn replica(&self) -> Option<&Replica> {
        match &self.state {
            State::Following(replica) => Some(replica),
            _ => None,
        }
    }

    /// Applies records, and returns their events. Unsubscribes if one does not apply.
    pub(super) fn apply(&mut self, batches: &[SessionRecords]) -> Result<Vec<Arc<Chunk>>, String> {
        let State::Following(replica) = &mut self.state else {
            return Ok(Vec::new());
        };
        replica.accept(self.link.buffers.take());
        let chunks = replica.apply(batches.iter().flat_map(|batch| batch.records.iter()));
        match &chunks {
            Ok(chunks) => {
                self.count = replica.count();
                self.demand.follow(chunks);
            }
            Err(_) => self.unsubscribe(),
        }
        chunks.map_err(|error| error.to_string())
    }

    /// Answers a hash query on behalf of a tool.
    pub(super) fn send_hashes(&self, connection: ConnectionId, request: RequestId) {
        let Some(hashes) = self.replica().map(Replica::hashes) else {
            return;
        };
        let (link, reply) = (
            self.link.clone(),
            ClientMessage::HashMark { request, hashes },
        );
        tasks::spawn(async move {
            // The session may have been closed.
            let _ = link.send(connection, vec![reply]).await;
        });
    }
}
