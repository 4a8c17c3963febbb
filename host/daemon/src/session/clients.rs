//! A session's connections: sends them the authority's messages, entries and snapshots.

use std::collections::BTreeMap;
use std::sync::Arc;

use apex_replica::bytes::Bytes;
use apex_replica::ids::{ConnectionId, Millis, RequestId, Shard};
use apex_replica::limits;
use apex_replica::log::SharedRecord;
use apex_replica::model::state::State;
use apex_replica::model::state::snapshot::Snapshot;
use apex_replica::protocol::feed::FeedRequest;
use apex_replica::protocol::{
    AttachmentFigures, ErrorCode, ErrorMessage, ServerMessage, SessionInfo, Welcome, wire,
};
use apex_replica::replica::authority::{Authority, Output};
use apex_replica::replica::feed::Feed;
use apex_replica::small_map::SmallMap;
use apex_replica::timeouts::Deadline;

use crate::channels::reply::{Peer, Reply};
use crate::channels::send_queue::SendQueue;
use crate::config::HASH_QUERY_MS;

#[derive(Debug)]
struct Client {
    peer: Peer,
    /// Whether its `Hello` asked for entries.
    is_follower: bool,
    /// Whether it has a state to which entries apply.
    is_welcomed: bool,
    /// Whether it is a UI or a script that may need the tools.
    is_user: bool,
    /// Set for a remote UI.
    feed: Option<Feed>,
}

impl Client {
    const fn is_following(&self) -> bool {
        self.is_follower && self.is_welcomed
    }
}

#[derive(Debug, Default)]
pub(super) struct Clients {
    connected: SmallMap<ConnectionId, Client>,
    /// Requests that wait for another client's answer, and their deadlines. Their senders need not
    /// be connected to this session.
    relayed: BTreeMap<(ConnectionId, RequestId), (Reply, Millis)>,
}

impl Clients {
    pub(super) fn connect(&mut self, connection: ConnectionId, peer: Peer) {
        let client = Client {
            peer,
            is_follower: false,
            is_welcomed: false,
            is_user: false,
            feed: None,
        };
        self.connected.insert(connection, client);
    }

    /// Notes that a client outside the daemon may need the tools.
    pub(super) fn mark_as_user(&mut self, connection: ConnectionId) {
        if let Some(client) = self.connected.get_mut(&connection) {
            client.is_user = true;
        }
    }

    pub(super) fn has_user(&self) -> bool {
        self.connected.values().any(|client| client.is_user)
    }

    pub(super) fn peer(&self, connection: ConnectionId) -> Option<&Peer> {
        self.connected.get(&connection).map(|client| &client.peer)
    }

    pub(super) fn queue(&self, connection: ConnectionId) -> Option<&SendQueue> {
        self.peer(connection)?.socket()
    }

    /// Notes a `Hello`. Returns false if the client has already been welcomed.
    pub(super) fn hello(&mut self, connection: ConnectionId, is_follower: bool) -> bool {
        let client = self.connected.get_mut(&connection);
        let new = client.filter(|client| !client.is_welcomed);
        new.map(|client| client.is_follower = is_follower).is_some()
    }

    pub(super) fn remove(&mut self, connection: ConnectionId) -> Option<Peer> {
        self.connected.remove(&connection).map(|client| client.peer)
    }

    /// Closes a connection whose attachment has left it.
    pub(super) fn close(&mut self, connection: ConnectionId) {
        match self.remove(connection) {
            Some(Peer::Socket(queue)) => queue.close(),
            Some(local) => local.close(ErrorMessage::new(
                ErrorCode::NotFound,
                "the client detached or reconnected on another connection",
            )),
            None => {}
        }
    }

    /// Closes every connection but one.
    pub(super) fn close_all(&mut self, except: Option<ConnectionId>, reason: &ErrorMessage) {
        for (_, client) in self.connected.remove_if(|id, _| Some(*id) != except) {
            client.peer.close(reason.clone());
        }
    }

    pub(super) fn send(&mut self, connection: ConnectionId, message: ServerMessage) {
        if let ServerMessage::Reply { request, answer } = &message
            && let Some((reply, _)) = self.relayed.remove(&(connection, *request))
        {
            return reply.send(answer.clone());
        }
        if let Some(client) = self.connected.get_mut(&connection) {
            // A client that resumes where it left off needs no snapshot.
            if matches!(&message, ServerMessage::Resumed(resumed) if resumed.apart.is_empty()) {
                client.is_welcomed = true;
                if let Some(feed) = &mut client.feed {
                    feed.note_resumed();
                }
            }
            client.peer.send(message);
        }
    }

    pub(super) fn welcome(
        &mut self,
        to: ConnectionId,
        mut welcome: Welcome,
        mut state: Option<Snapshot>,
    ) {
        let Some(client) = self.connected.get_mut(&to) else {
            return;
        };
        client.is_welcomed = true;
        let (session, attachment) = (&welcome.label, welcome.attachment.raw());
        tracing::info!(session, attachment, "client attached");
        if let Some((feed, snapshot)) = client.feed.as_mut().zip(state.as_mut()) {
            client.peer.send(feed.reduce(&mut welcome, snapshot));
        }
        client.peer.send(ServerMessage::Welcome(welcome));
        if let Some(queue) = client.peer.socket() {
            queue.resume_entries();
            state.into_iter().for_each(|it| queue.send_snapshot(it));
        } else {
            let pieces = state.into_iter().flatten().map(ServerMessage::Snapshot);
            pieces.for_each(|piece| client.peer.send(piece));
        }
    }

    /// Sends entries to the followers. Returns whether there are any.
    pub(super) fn publish(
        &mut self,
        state: &State,
        except: Option<ConnectionId>,
        records: &[SharedRecord],
    ) -> bool {
        let mut unfiltered = Vec::new();
        for (id, client) in self.connected.iter_mut() {
            if !client.is_following() || Some(*id) == except {
                continue;
            }
            let Some((feed, queue)) = client.feed.as_mut().zip(client.peer.socket()) else {
                unfiltered.push(&client.peer);
                continue;
            };
            match feed.filter(state, records) {
                Some(entries) => send_entries(&[&client.peer], entries),
                None => queue.drop_entries(),
            }
        }
        if !unfiltered.is_empty() {
            send_entries(
                &unfiltered,
                records.iter().map(|it| (it.shard, it.bytes.clone())),
            );
        }
        self.followers(except).next().is_some()
    }

    /// Sends the followers a message that a full queue may drop.
    pub(super) fn broadcast(&self, except: Option<ConnectionId>, message: &ServerMessage) {
        send_droppable(&Vec::from_iter(self.followers(except)), message);
    }

    pub(super) fn request_feed(&mut self, now: Millis, from: ConnectionId, request: FeedRequest) {
        if let Some(client) = self.connected.get_mut(&from) {
            client.feed.get_or_insert_default().request(now, request);
        }
    }

    /// Sends remote UIs the bulk data that their links have room for. Returns whether it did.
    pub(super) fn advance_feeds(
        &mut self,
        now: Millis,
        authority: &mut Authority,
        out: &mut Vec<Output>,
    ) -> bool {
        let mut has_sent = false;
        for (id, client) in self.connected.iter_mut() {
            if client.is_following()
                && let Some(feed) = &mut client.feed
            {
                for message in feed.advance(now, authority.node()) {
                    send_droppable(&[&client.peer], &message);
                    has_sent = true;
                }
                authority.set_deferred(now, *id, &feed.deferred(), out);
            }
        }
        has_sent
    }

    pub(super) fn followers(&self, except: Option<ConnectionId>) -> impl Iterator<Item = &Peer> {
        self.connected.iter().filter_map(move |(id, client)| {
            (client.is_following() && Some(*id) != except).then_some(&client.peer)
        })
    }

    /// Routes the authority's reply to a request, or fails the request if it does not come in time.
    pub(super) fn relay(&mut self, connection: ConnectionId, reply: Reply, now: Millis) {
        let deadline = now.after(Deadline::Answer.scale(HASH_QUERY_MS));
        self.relayed
            .insert((connection, reply.id), (reply, deadline));
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        let feeds = self
            .connected
            .values()
            .filter_map(|it| it.feed.as_ref()?.next_deadline());
        let relayed = self.relayed.values().map(|(_, deadline)| *deadline);
        relayed.chain(feeds).min()
    }

    pub(super) fn tick(&mut self, now: Millis) {
        for (_, (reply, _)) in self.relayed.extract_if(.., |_, (_, at)| *at <= now) {
            let message = "the client did not answer in time; try again";
            reply.send(Err(ErrorMessage::new(ErrorCode::Retry, message)));
        }
    }

    pub(super) fn statistics(
        &self,
        authority: &Authority,
        info: &SessionInfo,
    ) -> Vec<AttachmentFigures> {
        let describe = |(id, kind, name, is_leading)| {
            let queue = authority.connection_of(id).and_then(|it| self.queue(it));
            AttachmentFigures {
                id,
                kind,
                name,
                is_leading,
                queue: queue.map(SendQueue::figures),
            }
        };
        info.attachments.iter().cloned().map(describe).collect()
    }
}

/// Sends a message that a snapshot would replace, so a full queue may drop it.
fn send_droppable(peers: &[&Peer], message: &ServerMessage) {
    let frame: Arc<[u8]> = wire::encode_server(message).into();
    for peer in peers {
        match peer.socket() {
            Some(queue) => queue.send_entries(&frame),
            None => peer.send(message.clone()),
        }
    }
}

fn send_entries(peers: &[&Peer], entries: impl IntoIterator<Item = (Shard, Bytes)>) {
    for entries in frames(entries) {
        send_droppable(peers, &ServerMessage::Entries(entries));
    }
}

/// Splits entries into lists that each fit in a frame.
pub(super) fn frames(
    entries: impl IntoIterator<Item = (Shard, Bytes)>,
) -> Vec<Vec<(Shard, Bytes)>> {
    let (mut frames, mut len) = (Vec::<Vec<_>>::new(), 0);
    for entry in entries {
        len += entry.1.len();
        match frames.last_mut() {
            Some(frame) if len <= limits::APPEND_LEN_MAX => frame.push(entry),
            _ => {
                len = entry.1.len();
                frames.push(vec![entry]);
            }
        }
    }
    frames
}
