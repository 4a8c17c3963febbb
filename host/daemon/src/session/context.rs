//! The part of a session that every service may use: the replicated state, the clock and the ways
//! to answer. A service queues its effects here, and the session's loop carries them out in order.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{BufferId, ConnectionId, Millis, NoticeId, ProposalId, SERVER};
use apex_replica::model::buffer::errors_name;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::proposal::{Change, Outcome};
use apex_replica::model::role::Role;
use apex_replica::model::state::State;
use apex_replica::protocol::cause::Cause;
use apex_replica::protocol::event::Event;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::replica::authority::{Asker, Authority, Output};
use apex_replica::replica::private;
use apex_replica::stored::warning::Warning;
use tokio::sync::{oneshot, watch};

use super::clients::Clients;
use crate::channels::reply::{Reply, Response};
use crate::channels::subscriptions::Subscriptions;
use crate::clock::Clock;
use crate::environment::{Environments, Umasks};

/// How prominently a notice is shown.
#[derive(Clone, Copy, Debug)]
pub(super) enum Level {
    Info = 1,
    Warning = 2,
    Error = 3,
}

/// What to do with the outcome of a proposal, if no service needs it.
#[derive(Debug)]
pub(super) enum Then {
    /// Logs a refusal of the thing that this names.
    Log(&'static str),
    /// Lets a command's reader continue. It also continues after a refusal, which is logged.
    Resume(oneshot::Sender<()>),
    Answer(Reply),
    /// Answers, and keeps these buffers loaded until then.
    Compare(Reply, Vec<BufferId>),
}

/// The state of the session, as the tool host was last told it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum InToolHost {
    Unknown,
    Used,
    Unused,
}

#[derive(Debug)]
pub(super) struct Context {
    pub(super) authority: Authority,
    /// The effects that the loop has not carried out yet.
    pub(super) out: Vec<Output>,
    /// The loop removes a connection's subscriptions when it closes.
    pub(super) subscriptions: Subscriptions,
    pub(super) clients: Clients,
    pub(super) clock: Clock,
    pub(super) environments: Environments,
    /// The buffers of comparisons, which are unloaded when they have no window.
    pub(super) compared: BTreeSet<BufferId>,
    pub(super) in_tool_host: InToolHost,
    /// The tools that are being compiled for their first use.
    pub(super) compiling: Vec<String>,
    /// Tells the tool host for which of them a script or a user is waiting.
    pub(super) awaited_tools: watch::Sender<BTreeSet<String>>,
    proposals: BTreeMap<ProposalId, Then>,
}

impl Context {
    pub(super) fn new(authority: Authority, clock: Clock) -> Self {
        Self {
            authority,
            out: Vec::new(),
            subscriptions: Subscriptions::default(),
            clients: Clients::default(),
            clock,
            environments: Environments::default(),
            compared: BTreeSet::new(),
            in_tool_host: InToolHost::Unknown,
            compiling: Vec::new(),
            awaited_tools: watch::Sender::default(),
            proposals: BTreeMap::new(),
        }
    }

    pub(super) fn now(&self) -> Millis {
        self.clock.now()
    }

    pub(super) const fn state(&self) -> &State {
        self.authority.node().state()
    }

    pub(super) fn label(&self) -> &str {
        &self.state().meta().label
    }

    /// Replies after the entries that have been published so far.
    pub(super) fn answer(&mut self, to: &Reply, answer: Response) {
        if let Some(connection) = to.connection() {
            self.authority
                .reply(connection, to.id, answer, &mut self.out);
        }
    }

    /// Replies with an error.
    pub(super) fn refuse(&mut self, to: &Reply, code: ErrorCode, message: impl Into<String>) {
        self.answer(to, Err(ErrorMessage::new(code, message)));
    }

    /// Replies once everything appended so far has been synced to the journal.
    pub(super) fn answer_when_durable(&mut self, to: &Reply, answer: Response) {
        let asker = Asker {
            connection: to.connection(),
            attachment: to.attachment,
            request: to.id,
        };
        self.authority
            .reply_when_durable(asker, answer, &mut self.out);
    }

    /// Sends an event after the entries that have been published so far.
    pub(super) fn emit(&mut self, to: &Reply, event: Event) {
        self.answer(to, event.into_answer());
    }

    /// Returns whether a requester is still attached through the connection that it used.
    pub(super) fn is_connected(&self, client: &Reply) -> bool {
        self.authority.connection_of(client.attachment) == client.connection()
    }

    /// Returns on whose behalf a requester acts.
    pub(super) fn role_of(&self, client: &Reply) -> Role {
        let attached = self.state().meta().attachments.get(&client.attachment);
        attached.map_or(Role::Editor, |it| Role::of(it.kind, &it.name))
    }

    /// Returns the umasks for the files that a requester creates.
    pub(super) fn umasks_of(&self, client: &Reply) -> Umasks {
        Umasks {
            environments: self.environments.clone(),
            ui: client.connection(),
        }
    }

    /// Returns the connection of the leading UI.
    pub(super) fn leading_connection(&self) -> Option<ConnectionId> {
        self.authority.connection_of(self.authority.leading_ui()?)
    }

    /// Has a tool compiled next, if it is waiting for that.
    pub(super) fn await_tool(&self, name: &str) {
        if self.compiling.iter().any(|tool| tool == name) {
            self.awaited_tools
                .send_if_modified(|tools| tools.insert(name.into()));
        }
    }

    /// Publishes the entries that the daemon has appended.
    pub(super) fn settle(&mut self) {
        self.authority.settle(self.clock.now(), &mut self.out);
    }

    pub(super) fn append_meta(&mut self, op: MetaOp) {
        if let Err(error) = self.authority.node_mut().append_meta(op) {
            let session = self.label();
            tracing::error!(session, "the metalog refused an entry: {error}");
        }
    }

    /// Shows a notice in every UI until it is cleared.
    pub(super) fn notify(&mut self, level: Level, text: String) -> NoticeId {
        let notice = self.authority.node_mut().new_notice();
        self.append_meta(MetaOp::Notify {
            notice,
            owner: SERVER,
            level: level as u8,
            text,
        });
        notice
    }

    /// Publishes the warnings that are not shown already.
    pub(super) fn warn(&mut self, warnings: Vec<String>) {
        for text in warnings {
            let mut shown = self.state().meta().notices.values();
            if shown.all(|it| it.text != text) {
                self.notify(Level::Warning, text);
            }
        }
        self.settle();
    }

    /// Replaces the daemon's warnings of one kind.
    pub(super) fn replace_warnings(&mut self, kind: Warning, new: Vec<String>) {
        for (id, old) in &self.state().meta().notices.clone() {
            if old.owner == SERVER && kind.matches(&old.text) && !new.contains(&old.text) {
                self.append_meta(MetaOp::NotifyClear(*id));
            }
        }
        self.warn(new);
    }

    /// Proposes changes as the daemon. The loop offers the outcome to each service's `decided`.
    pub(super) fn propose(&mut self, changes: Vec<Change>) -> ProposalId {
        self.authority
            .propose_as_server(self.clock.now(), changes, &mut self.out)
    }

    /// Proposes changes as the daemon, and handles the outcome here.
    pub(super) fn propose_then(&mut self, changes: Vec<Change>, then: Then) {
        let id = self.propose(changes);
        self.proposals.insert(id, then);
    }

    /// Like [`Self::propose_then`], for the output of a command.
    pub(super) fn propose_for(&mut self, cause: Option<Cause>, change: Change, then: Then) {
        self.authority.act_for(SERVER, cause);
        self.propose_then(vec![change], then);
        self.authority.act_for(SERVER, None);
    }

    /// Returns the buffers of each undecided proposal that opens or closes a comparison.
    pub(super) fn undecided_comparisons(&self) -> impl Iterator<Item = &[BufferId]> {
        self.proposals.values().filter_map(|then| match then {
            Then::Compare(_, buffers) => Some(buffers.as_slice()),
            _ => None,
        })
    }

    /// Returns the command of which a request is a part.
    pub(super) fn cause_of(&self, client: &Reply) -> Option<Cause> {
        self.authority.cause_of(client.attachment, client.id)
    }

    /// Appends a line to a directory's error window, or to its private counterpart.
    pub(super) fn report_error(&mut self, directory: &str, line: &str) {
        let name = if private::names_private_buffer(self.state(), line) {
            private::errors_name(directory)
        } else {
            errors_name(directory)
        };
        let text = format!("{line}\n");
        let change = Change::Append { name, text };
        self.propose_then(vec![change], Then::Log("an error message"));
    }

    /// Answers a requester with the outcome of the proposal that it asked for.
    pub(super) fn answer_outcome(&mut self, to: &Reply, outcome: &Outcome) {
        match outcome {
            Ok(_) => self.answer(to, Ok(Answer::Done)),
            Err(refusal) => self.refuse(to, ErrorCode::BadOp, refusal.to_string()),
        }
    }

    /// Handles the outcome of a proposal, if it came from [`Self::propose_then`].
    pub(super) fn decided(&mut self, id: ProposalId, outcome: &Outcome) {
        let what = match self.proposals.remove(&id) {
            None => return,
            Some(Then::Answer(reply) | Then::Compare(reply, _)) => {
                return self.answer_outcome(&reply, outcome);
            }
            Some(Then::Log(what)) => what,
            Some(Then::Resume(reader)) => {
                let _ = reader.send(());
                "a command's output"
            }
        };
        if let Err(refusal) = outcome {
            tracing::warn!(session = self.label(), "{what} was refused: {refusal}");
        }
    }
}

/// Lets tests drive a service without a session or a socket.
#[cfg(test)]
mod tests {
    use apex_replica::ids::{Incarnation, RequestId, Secret, SessionId};
    use apex_replica::model::entry::{ApplyLimits, AttachmentKind};
    use apex_replica::protocol::{ClientMessage, Hello, ServerMessage, SessionName, Takeover};
    use apex_replica::replica::authority::Genesis;
    use apex_replica::replica::windows;
    use uuid::Uuid;

    use super::*;
    use crate::channels::reply::Peer;
    use crate::mailbox::Mailbox;

    impl Context {
        /// Returns a session that the daemon leads, with one window on `/`.
        pub(in crate::session) fn for_test() -> Self {
            let mut authority = Authority::new(Genesis {
                session: SessionId(Uuid::nil()),
                incarnation: Incarnation(Uuid::nil()),
                label: "test".into(),
                limits: ApplyLimits {
                    undo_len: 1 << 20,
                    annotation_count: 100,
                    scrollback_count: 100,
                },
            });
            windows::init_session(authority.node_mut(), "/", "").unwrap();
            Self::new(authority, Clock::start())
        }

        /// Attaches a client on a connection, and returns the handle for a request of it.
        pub(in crate::session) fn attach(&mut self, number: u64, kind: AttachmentKind) -> Reply {
            let hello = ClientMessage::Hello(Hello {
                session: SessionName::Label("test".into()),
                kind,
                name: format!("client {number}"),
                takeover: Takeover::Steal,
                is_follower: false,
                resume: None,
            });
            let (connection, secret) = (ConnectionId::new(number), Secret(Uuid::new_v4()));
            self.authority
                .replicate(self.now(), (connection, secret), hello, &mut self.out);
            let peer = Peer::Local(Mailbox::new(|_| true));
            let mut reply = Reply::new(connection, peer, RequestId::new(number));
            reply.attachment = self.authority.attachment_of(connection).unwrap();
            reply
        }

        /// Removes and returns the replies that were queued for a request.
        pub(in crate::session) fn answers(&mut self, to: &Reply) -> Vec<Response> {
            let mut answers = Vec::new();
            self.out.retain(|output| match output {
                Output::Send(connection, ServerMessage::Reply { request, answer })
                    if Some(*connection) == to.connection() && *request == to.id =>
                {
                    answers.push(answer.clone());
                    false
                }
                _ => true,
            });
            answers
        }
    }
}
