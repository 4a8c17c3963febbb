//! What the authority wants said and published: to whom it goes, and how.

use std::sync::Arc;

use apex_core::bytes::Bytes;
use apex_core::ids::{ConnectionId, Shard};
use apex_core::limits;
use apex_core::log::SharedRecord;
use apex_core::model::state::snapshot::Snapshot;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage, ServerMessage, Welcome};
use apex_core::protocol::wire;
use apex_core::replica::authority::Output;

use super::{PeerState, Session, merge};
use crate::seam::{Asker, Peer};

impl Session {
    /// Carries out what the authority wants done, until it wants nothing more.
    pub(super) fn deliver(&mut self) {
        while !self.out.is_empty() {
            for output in merge::merged(std::mem::take(&mut self.out)) {
                self.deliver_one(output);
            }
        }
    }

    fn deliver_one(&mut self, output: Output) {
        self.has_told |= !matches!(output, Output::Publish { .. });
        match output {
            Output::Send(connection, ServerMessage::Propose(proposal))
                if self.is_hosted_tool(connection) =>
            {
                let now = self.now();
                self.authority
                    .decide_for_tool(now, connection, &proposal, &mut self.out);
            }
            Output::Send(connection, message) => self.send(connection, message),
            Output::Publish { except, records } => self.publish(except, records),
            Output::Welcome(connection, welcome, snapshot) => {
                self.welcome(connection, welcome, snapshot);
            }
            Output::Marks { except, marks } => {
                tell(&self.followers(except), &ServerMessage::HashMarks(marks));
            }
            Output::Diverged(divergence) => self.keep_divergence(divergence),
            Output::Host(asker, request) => self.host(asker, request),
            Output::Decided(id, outcome) => self.decided(id, outcome),
            Output::Close(connection) => {
                self.file_errors.unsubscribe(connection);
                if let Some(peer) = self.peers.remove(&connection) {
                    match &peer.asker.peer {
                        Peer::Socket(outlet) => outlet.close(),
                        Peer::Tool(_) => peer.asker.close(ErrorMessage::new(
                            ErrorCode::NotFound,
                            "the client detached or reconnected on another connection",
                        )),
                    }
                }
            }
        }
    }

    fn is_hosted_tool(&self, connection: ConnectionId) -> bool {
        self.peers
            .get(&connection)
            .is_some_and(|peer| matches!(peer.asker.peer, Peer::Tool(_)))
            && self
                .authority
                .attachment_of(connection)
                .is_some_and(|id| self.authority.is_tool(id))
    }

    fn send(&mut self, connection: ConnectionId, message: ServerMessage) {
        if let ServerMessage::Reply { request, .. } = &message
            && let Some(asker) = self.questions.take(connection, *request)
        {
            return asker.send(message);
        }
        if let Some(peer) = self.peers.get_mut(&connection) {
            // Who goes on where it was needs no snapshot to understand entries.
            peer.is_welcomed |=
                matches!(&message, ServerMessage::Resumed(resumed) if resumed.apart.is_empty());
            peer.asker.send(message);
        }
    }

    fn welcome(&mut self, connection: ConnectionId, welcome: Welcome, snapshot: Option<Snapshot>) {
        let Some(peer) = self.peers.get_mut(&connection) else {
            return;
        };
        peer.is_welcomed = true;
        let (session, attachment) = (&welcome.label, welcome.attachment.raw());
        tracing::info!(session, attachment, "client attached");
        peer.asker.send(ServerMessage::Welcome(welcome));
        let snapshot = snapshot.into_iter();
        match &peer.asker.peer {
            Peer::Socket(outlet) => {
                outlet.resume_entries();
                snapshot.for_each(|snapshot| outlet.send_snapshot(snapshot));
            }
            Peer::Tool(_) => {
                let pieces = snapshot.flatten().map(ServerMessage::Snapshot);
                pieces.for_each(|piece| peer.asker.send(piece));
            }
        }
    }

    fn publish(&mut self, except: Option<ConnectionId>, records: Vec<SharedRecord>) {
        let followers = self.followers(except);
        let is_heard = !followers.is_empty() || self.feed.is_followed();
        if !followers.is_empty() {
            for entries in batches(&records) {
                tell(&followers, &ServerMessage::Entries(entries));
            }
        }
        self.authors.note(&records, self.now());
        self.gets
            .bases
            .note(&records, self.authority.node().state());
        self.decorations.advance(self.authority.node());
        self.feed.publish(records);
        self.has_told |= is_heard;
    }

    /// Returns the peers that follow and have their snapshot, but one.
    fn followers(&self, except: Option<ConnectionId>) -> Vec<&Asker> {
        let is_follower = |(connection, peer): &(&ConnectionId, &PeerState)| {
            peer.is_follower && peer.is_welcomed && except != Some(**connection)
        };
        let followers = self.peers.iter().filter(is_follower);
        followers.map(|(_, peer)| &peer.asker).collect()
    }
}

/// Tells followers what a snapshot may come in place of; it is encoded once.
fn tell(followers: &[&Asker], message: &ServerMessage) {
    let frame: Arc<[u8]> = wire::encode_server(message).into();
    for follower in followers {
        match &follower.peer {
            Peer::Socket(outlet) => outlet.send_entries(&frame),
            Peer::Tool(_) => follower.send(message.clone()),
        }
    }
}

/// Cuts records into what fits a frame, in order.
fn batches(records: &[SharedRecord]) -> Vec<Vec<(Shard, Bytes)>> {
    let mut batches = Vec::new();
    let mut batch = Vec::new();
    let mut len = 0;
    for record in records {
        let bytes = record.bytes.clone();
        if len + bytes.len() > limits::APPEND_LEN_MAX && !batch.is_empty() {
            batches.push(std::mem::take(&mut batch));
            len = 0;
        }
        len += bytes.len();
        batch.push((record.shard, bytes));
    }
    if !batch.is_empty() {
        batches.push(batch);
    }
    batches
}
