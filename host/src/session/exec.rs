//! Drives the command engine while the daemon leads the layout.
//!
//! The engine's requests take the same path as a UI's. Their replies come back through a loopback
//! peer, which is not an attachment.

mod router;
mod tool_calls;

use std::collections::BTreeMap;

use apex_core::exec::{Effect, Engine, Env};
use apex_core::ids::{AttachmentId, ConnectionId, ExecId, Millis, RequestId, SERVER, ViewId};
use apex_core::model::buffer::View;
use apex_core::model::entry::MetaOp;
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::extension::exec::{Mode, Report, Submission};
use apex_core::protocol::v2::extension::{self, Request};
use apex_core::protocol::v2::{ClientMessage, ErrorCode, ErrorMessage, ServerMessage};
use apex_core::replica::authority::Asker;
use apex_core::replica::client::ClientEvent;
use tokio::sync::mpsc;

use self::router::{Command, Local, Router};
use super::{NO_REQUEST, Session};
use crate::seam::tools::CommandEvent;
use crate::seam::{Peer, ToolHostMessage};
use crate::storage::files;

/// The state of a session's script commands.
#[derive(Debug, Default)]
pub(super) struct Executor {
    router: Router,
    engine: Engine,
    /// Selections in terminals, which are not part of the session.
    views: BTreeMap<ViewId, View>,
    loopback: Option<ConnectionId>,
}

impl Executor {
    pub(super) fn add_hosted_tool(&mut self, name: &str, connection: ConnectionId) {
        self.router.tools.hosted.insert(name.into(), connection);
    }

    pub(super) fn next_deadline(&self, now: Millis) -> Option<Millis> {
        self.router.next_deadline(now)
    }
}

pub(super) fn submit(session: &mut Session, script: Asker, submission: Submission) {
    if session.authority.is_watcher(script.attachment) {
        let error = ErrorMessage::new(
            ErrorCode::Denied,
            "a watching UI cannot make changes; take over first",
        );
        return session.answer(script, Err(error));
    }
    enqueue(
        session,
        Command {
            script,
            submission,
            wants_report: true,
        },
    );
}

fn enqueue(session: &mut Session, command: Command) {
    let (script, now) = (command.script, session.now());
    if let Err(error) = session.executor.router.enqueue(command, now) {
        session.answer(script, Err(error));
    }
}

pub(super) fn subscribe(session: &mut Session, ui: Asker) {
    session.executor.router.subscribe(&session.authority, ui);
}

pub(super) fn finish(session: &mut Session, ui: Asker, id: u64, report: Report) {
    session.executor.router.finish(
        &mut session.authority,
        ui.attachment,
        id,
        report,
        &mut session.out,
    );
}

pub(super) fn tool_reported(
    session: &mut Session,
    tool: AttachmentId,
    id: ExecId,
    event: &CommandEvent,
) {
    session
        .executor
        .router
        .tools
        .report(&mut session.authority, tool, id, event, &mut session.out);
}

/// Routes the `window exec` or `window look` of an older CLI. Returns whether that consumed the
/// message.
pub(super) fn intercept(
    session: &mut Session,
    connection: ConnectionId,
    message: &ClientMessage,
) -> bool {
    let authority = &session.authority;
    let (request, window, text, mode) = match message {
        ClientMessage::MetaRequest {
            request,
            op: MetaOp::Exec(exec),
        } if !exec.is_look && exec.argument.is_empty() => {
            let ViewId::Body(window) = exec.view else {
                return false;
            };
            (*request, window, &exec.text, Mode::Execute)
        }
        // The authority accepts this proposal, but acts on it only through a UI.
        ClientMessage::Propose(proposal) => match &proposal.changes[..] {
            [Change::Look { window, text }] if authority.layout_leader() == Some(SERVER) => {
                (NO_REQUEST, *window, text, Mode::Look)
            }
            _ => return false,
        },
        _ => return false,
    };
    let sender = authority.attachment_of(connection);
    let Some(attachment) =
        sender.filter(|id| authority.node().is_command(*id) && !authority.is_watcher(*id))
    else {
        return false;
    };
    let script = Asker {
        connection: Some(connection),
        attachment,
        request,
    };
    enqueue(
        session,
        Command {
            script,
            submission: Submission {
                window,
                text: text.clone(),
                mode,
            },
            wants_report: false,
        },
    );
    mode == Mode::Execute
}

/// Starts and resumes the commands that the latest changes to the session allow.
pub(super) fn advance(session: &mut Session) {
    let now = session.now();
    for work in session
        .executor
        .router
        .advance(&mut session.authority, now, &mut session.out)
    {
        drive(session, |engine, env| match work {
            Local::Run(id, submission) => engine.submit(env, id, submission),
            Local::Cancel(id) => engine.withdraw(env, id),
        });
    }
    if !session.executor.engine.is_idle() {
        drive(session, Engine::poll);
    }
}

/// Passes a reply or a decision to the engine.
pub(super) fn handle(session: &mut Session, event: &ClientEvent) {
    drive(session, |engine, env| engine.handle(env, event));
}

fn drive(session: &mut Session, call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<Effect>) {
    let now = session.now();
    let Executor { engine, views, .. } = &mut session.executor;
    let state = session.authority.node().state();
    views.retain(|view, _| {
        state
            .buffer_of(*view)
            .is_some_and(|id| state.term(id.term()).is_some())
    });
    let mut env = Env::daemon(&mut session.authority, &mut session.out, now);
    env.views = Some(views);
    for effect in call(engine, env) {
        apply(session, effect);
    }
    session.settle();
}

fn apply(session: &mut Session, effect: Effect) {
    match effect {
        Effect::Send(message) => {
            let connection = loopback(session);
            session
                .authority
                .request_as_server(connection, message, &mut session.out);
        }
        Effect::Type { term, bytes, .. } => apply(
            session,
            Effect::Send(ClientMessage::TermInput {
                term,
                bytes: bytes.into(),
            }),
        ),
        Effect::Extension(id, request) => request_extension(session, id, request),
        Effect::Probe { probe, paths } => session.background.run(
            || files::existing(paths),
            move |session, found| drive(session, |engine, env| engine.probed(env, probe, found)),
        ),
        Effect::Job(job) => session.background.run(
            || job.run(),
            |session, result| drive(session, |engine, env| engine.job_done(env, result)),
        ),
        Effect::Select { view, at } => session.executor.views.entry(view).or_default().dot = at,
        // A UI that attaches later starts at this origin.
        Effect::Reveal { view, at } => scroll(session, view, at.q0),
        Effect::Done { id, report } => session.executor.router.finish(
            &mut session.authority,
            SERVER,
            id,
            report,
            &mut session.out,
        ),
        _ => {}
    }
}

fn request_extension(session: &mut Session, id: RequestId, request: Request) {
    let asker = Asker {
        connection: Some(loopback(session)),
        attachment: SERVER,
        request: id,
    };
    match request {
        Request::History(request) => super::history::request(session, asker, request),
        Request::Shell(request) => super::shell::handle(session, asker, request),
        Request::Diagnostics => {
            let answer = session.decorations.diagnostics(session.authority.node());
            session.answer(asker, answer);
        }
        request => ask_trust_store(session, id, request),
    }
}

/// Scrolls a view so that a position is within its first few lines.
fn scroll(session: &mut Session, view: ViewId, position: u64) {
    const CONTEXT_LINES: u64 = 3;
    let node = session.authority.node_mut();
    let Some(buffer) = node
        .state()
        .buffer_of(view)
        .and_then(|id| node.state().buffer(id))
    else {
        return;
    };
    let text = buffer.text();
    let origin = text.line_start(
        text.line_of(position.min(text.len()))
            .saturating_sub(CONTEXT_LINES),
    );
    // This fails for a terminal, which each UI scrolls for itself.
    let _ = node.set_origin(view, origin).is_ok();
}

/// Answers a trust request of the engine.
fn ask_trust_store(session: &mut Session, id: RequestId, request: Request) {
    let connection = loopback(session);
    let (peer, store) = (
        session.peers[&connection].asker.clone(),
        session.config.desk.trust.clone(),
    );
    tokio::spawn(async move {
        let answer = match store {
            Some(store) => store.answer(request).await,
            None => Err(extension::unsupported()),
        };
        peer.reply(id, answer);
    });
}

/// Returns the connection whose replies go to the engine, creating it on first use.
fn loopback(session: &mut Session) -> ConnectionId {
    if let Some(connection) = session
        .executor
        .loopback
        .filter(|id| session.peers.contains_key(id))
    {
        return connection;
    }
    let connection = session.config.desk.connections.next();
    let (sender, receiver) = mpsc::unbounded_channel();
    session.connect(connection, Peer::Tool(sender));
    session.executor.loopback = Some(connection);
    session.background.forward(receiver, |session, message| {
        if let ToolHostMessage::FromDaemon {
            message: ServerMessage::Reply { request, answer },
            ..
        } = message
        {
            handle(session, &ClientEvent::Reply { request, answer });
        }
    });
    connection
}
