//! The protocol client and its outgoing messages.

use std::collections::BTreeSet;

use apex_replica::ids::{AttachmentId, BufferId, Millis, RequestId, SERVER, Shard, TermId};
use apex_replica::model::entry::MetaOp;
use apex_replica::model::records::{RETURNED_AS, SUCCESSOR};
use apex_replica::protocol::request::{Request, TerminalRequest};
use apex_replica::protocol::typed::{AnswerCodec, Payload, Typed};
use apex_replica::protocol::{Answer, Asking, ClientMessage, Hello, Takeover};
use apex_replica::replica::client::Client;
use apex_replica::replica::node::Node;
use apex_replica::replica::sharing;
use apex_replica::replica::viewer::READ_ONLY;

use super::delivery::{Delivery, Outgoing};
use crate::progress::Progress;

pub(crate) const TAKE_OVER_HINT: &str = "; press F2 to take over";

/// A request that has been sent, and whose answers are of type `T`.
#[derive(Debug)]
pub(crate) struct Asked<T> {
    pub(crate) id: RequestId,
    pub(crate) codec: AnswerCodec<T>,
}

impl<T: Payload> Asked<T> {
    /// Returns the value in an answer, unless it is for another request or cannot be decoded.
    pub(crate) fn decode(&self, request: RequestId, answer: &Answer) -> Option<T> {
        if request != self.id {
            return None;
        }
        self.codec.decode(answer).ok()
    }
}

#[derive(Debug)]
pub(crate) struct Session {
    pub(crate) client: Client,
    pub(crate) outbox: Vec<ClientMessage>,
    /// Sent after the outbox.
    pub(crate) requests: Vec<(RequestId, Request)>,
    /// Requests whose reply matters only if it is an error, which is then shown.
    pub(crate) checked: BTreeSet<RequestId>,
    /// The latest of those whose success is shown too, with its message.
    pub(crate) confirmation: Option<(RequestId, String)>,
    /// One of them that later input waits for, such as a setting.
    pub(crate) awaited: Option<RequestId>,
    /// The leases that the next input needs, including the lead.
    pub(crate) wanted: Vec<Shard>,
    pub(crate) delivery: Delivery,
    /// Whether the UI attached with `--watch`, or is a viewer.
    pub(crate) is_watcher: bool,
    /// All that this UI has had. It gets another after a long disconnection.
    pub(crate) attachments: BTreeSet<AttachmentId>,
    pub(crate) progress: Progress,
}

impl Session {
    pub(crate) fn new(hello: Hello) -> Self {
        Self {
            is_watcher: hello.takeover == Takeover::Watch,
            client: Client::new(hello),
            progress: Progress::default(),
            outbox: Vec::new(),
            requests: Vec::new(),
            delivery: Delivery::default(),
            checked: BTreeSet::new(),
            confirmation: None,
            awaited: None,
            wanted: Vec::new(),
            attachments: BTreeSet::new(),
        }
    }

    /// Tells the other UIs which expired attachments were this UI's, so that Undo keeps its edits.
    pub(crate) fn claim_attachments(&mut self) {
        let present = self.node().attachment();
        self.attachments.insert(present);
        for earlier in self.attachments.clone() {
            let record = RETURNED_AS.at(earlier);
            let is_known = record.get(self.node().state().meta()) == Some(present);
            if earlier != present && !is_known && self.client.can_lead() {
                let op = record.set(present).into();
                self.change_meta(op);
            }
        }
    }

    /// Returns whether the first snapshot has arrived.
    pub(crate) const fn is_attached(&self) -> bool {
        self.client.node().is_some()
    }

    pub(crate) fn is_leading(&self) -> bool {
        self.client.is_leading()
    }

    /// Makes input wait for the lead and another lease, if they can be had by asking.
    pub(crate) fn want_lead(&mut self, lease: Option<Shard>) {
        self.wanted.clear();
        if self.client.awaits_lead(lease.as_slice()) {
            self.wanted.push(Shard::Layout);
            self.wanted.extend(lease);
        }
    }

    pub(crate) const fn awaits_lead(&self) -> bool {
        !self.wanted.is_empty()
    }

    pub(crate) fn awaits_reply(&self) -> bool {
        self.awaited.is_some_and(|id| self.checked.contains(&id))
    }

    /// Returns whether this UI shares the session with another.
    pub(crate) fn has_company(&self) -> bool {
        self.client.node().is_some_and(|node| {
            let state = node.state();
            let own = node.attachment();
            // A UI that was killed stays attached for its grace period.
            let is_replaced = |ui| SUCCESSOR.at(ui).get(state.meta()) == Some(own);
            sharing::uis(state).any(|ui| ui != own && !is_replaced(ui)) && self.client.can_lead()
        })
    }

    /// Returns whether the daemon has admitted this UI only as a viewer.
    pub(crate) fn is_viewer(&self) -> bool {
        (self.client.welcome()).is_some_and(|welcome| welcome.attachment.is_viewer())
    }

    pub(crate) fn is_offline(&self) -> bool {
        self.client.is_disconnected()
    }

    /// Returns whether this UI may change the session, and the daemon would hear of it now.
    pub(crate) fn is_live(&self) -> bool {
        self.client.can_lead() && !self.is_offline()
    }

    pub(crate) const fn node(&self) -> &Node {
        self.client.node().expect("the session is attached")
    }

    pub(crate) const fn node_mut(&mut self) -> &mut Node {
        self.client.node_mut().expect("the session is attached")
    }

    /// Returns whether the session uses acme's keys and layout.
    pub(crate) fn is_acme(&self) -> bool {
        self.client
            .node()
            .is_some_and(|node| apex_replica::model::preset::is_acme(node.state()))
    }

    pub(crate) fn setting(&self, key: &str) -> Option<&str> {
        self.client
            .node()?
            .state()
            .meta()
            .settings
            .get(key)
            .map(String::as_str)
    }

    /// Returns whether a switch that is off by default is on.
    pub(crate) fn is_on(&self, key: &str) -> bool {
        self.setting(key)
            .and_then(apex_replica::model::switch::truth)
            == Some(true)
    }

    /// Queues a message after the entries appended so far. Does nothing while offline.
    pub(crate) fn send(&mut self, message: ClientMessage) {
        if !self.is_offline() {
            self.client.flush(&mut self.outbox);
            self.outbox.push(message);
        }
    }

    /// Queues a request in the outbox, so that later messages follow it.
    pub(crate) fn request(&mut self, message: impl Asking) -> RequestId {
        let id = self.client.next_request();
        self.send(message.into_message(id));
        id
    }

    /// Asks the daemon to append an op to the metalog.
    pub(crate) fn change_meta(&mut self, op: MetaOp) -> RequestId {
        self.request(op)
    }

    /// Queues a request behind the outbox, and returns the id of its replies.
    pub(crate) fn ask(&mut self, request: impl Into<Request>) -> RequestId {
        let id = self.client.next_request();
        self.requests.push((id, request.into()));
        id
    }

    pub(crate) fn ask_typed<T>(&mut self, typed: Typed<impl Into<Request>, T>) -> Asked<T> {
        Asked {
            id: self.ask(typed.request),
            codec: typed.codec,
        }
    }

    /// Queues a request that has no reply.
    pub(crate) fn tell(&mut self, request: impl Into<Request>) {
        self.requests.push((RequestId::default(), request.into()));
    }

    /// Sends input to a terminal, now or after the next reconnect.
    pub(crate) fn type_into(&mut self, term: TermId, bytes: &[u8], now: Millis) {
        self.delivery.push(&mut self.client, term, bytes);
        self.deliver_input(now);
    }

    pub(crate) fn deliver_input(&mut self, now: Millis) {
        let mut out = Outgoing {
            client: &mut self.client,
            requests: &mut self.requests,
        };
        self.delivery.flush(&mut out, now);
    }

    /// Takes the terminal input that nothing else has to precede.
    pub(crate) fn take_terminal_input(&mut self) -> Vec<(RequestId, Request)> {
        let input = self.requests.iter().take_while(|(_, request)| {
            self.outbox.is_empty()
                && matches!(request, Request::Terminal(TerminalRequest::Input(_)))
        });
        let count = input.count();
        self.requests.drain(..count).collect()
    }

    pub(crate) fn leader_of(&self, buffer: BufferId) -> AttachmentId {
        self.node()
            .log()
            .lease(Shard::Buffer(buffer))
            .map_or(SERVER, |lease| lease.holder)
    }

    pub(crate) fn name_of(&self, attachment: AttachmentId) -> String {
        if attachment == SERVER {
            return "the daemon".into();
        }
        let attached = self.node().state().meta().attachments.get(&attachment);
        match attached {
            Some(attached) => format!("{attachment} ({})", attached.name),
            None => attachment.to_string(),
        }
    }

    pub(crate) fn watching_message(&self) -> String {
        if self.is_viewer() {
            return READ_ONLY.into();
        }
        self.watching() + TAKE_OVER_HINT
    }

    /// Says who leads instead of this UI.
    pub(crate) fn watching(&self) -> String {
        format!("watching, led by {}", self.name_of(self.client.leader()))
    }
}
