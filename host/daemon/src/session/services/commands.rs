//! The command service: runs the editor commands of scripts and tools in the leading UI, or in the
//! daemon's own engine while the daemon leads.
//!
//! The engine makes the same requests as a UI's, on a connection that has no attachment.

mod router;
mod tool_calls;

use std::collections::BTreeMap;

use apex_commands::exec::{Effect, Engine, Env};
use apex_replica::ids::{ConnectionId, Millis, ProposalId, SERVER, ViewId};
use apex_replica::model::buffer::View;
use apex_replica::model::proposal::Outcome;
use apex_replica::protocol::request::{CommandRequest, Request, TerminalRequest};
use apex_replica::protocol::{ClientMessage, ErrorMessage, ServerMessage};
use apex_replica::replica::buffers;
use apex_replica::replica::client::ClientEvent;

use self::router::{Local, Router};
use crate::channels::reply::{Delivery, Peer, Reply};
use crate::mailbox::Mailbox;
use crate::session::context::Context;
use crate::storage::files;

/// Resumes the engine with a reply, or with the result of work on another thread.
pub(in crate::session) struct Event(Resume);

type Resume = Box<dyn FnOnce(&mut Engine, Env<'_>) -> Vec<Effect> + Send>;

impl Event {
    fn new(resume: impl FnOnce(&mut Engine, Env<'_>) -> Vec<Effect> + Send + 'static) -> Self {
        Self(Box::new(resume))
    }
}

#[derive(Debug)]
pub(in crate::session) struct Commands {
    mailbox: Mailbox<Event>,
    router: Router,
    engine: Engine,
    /// Selections in terminals, which are not part of the replicated state.
    views: BTreeMap<ViewId, View>,
    /// The engine's connection.
    pub(in crate::session) connection: ConnectionId,
    /// The engine's requests to other services.
    requests: Vec<(Reply, Request)>,
}

impl Commands {
    pub(in crate::session) fn new(mailbox: Mailbox<Event>, connection: ConnectionId) -> Self {
        Self {
            mailbox,
            router: Router::default(),
            engine: Engine::default(),
            views: BTreeMap::new(),
            connection,
            requests: Vec::new(),
        }
    }

    /// Returns the engine's end of its connection.
    pub(in crate::session) fn peer(&self) -> Peer {
        let mailbox = self.mailbox.clone();
        Peer::Local(Mailbox::new(move |delivery| match delivery {
            Delivery::Message(ServerMessage::Reply { request, answer }) => {
                let reply = ClientEvent::Reply { request, answer };
                mailbox.post(Event::new(move |engine, env| engine.handle(env, &reply)))
            }
            _ => true,
        }))
    }

    pub(in crate::session) fn add_hosted_tool(&mut self, name: &str, connection: ConnectionId) {
        self.router.tools.hosted.insert(name.into(), connection);
    }

    /// Answers the scripts that wait for a tool, whose proposals may be waiting for the journal.
    pub(in crate::session) fn fail_tool_calls(&mut self, ctx: &mut Context, error: &ErrorMessage) {
        for call in std::mem::take(&mut self.router.tools.calls).into_values() {
            ctx.answer(&call.script, Err(error.clone()));
        }
    }

    pub(in crate::session) fn next_deadline(&self, now: Millis) -> Option<Millis> {
        self.router.next_deadline(now)
    }

    pub(in crate::session) fn take_requests(&mut self) -> Vec<(Reply, Request)> {
        std::mem::take(&mut self.requests)
    }

    pub(in crate::session) fn request(
        &mut self,
        ctx: &mut Context,
        reply: Reply,
        request: CommandRequest,
    ) {
        let (from, router) = (reply.attachment, &mut self.router);
        match request {
            CommandRequest::Run(submission) => router.enqueue(ctx, reply, submission),
            CommandRequest::Finished(id, report) => router.finish(ctx, from, id, report),
            CommandRequest::ToolServes(command) => ctx.authority.serve(from, command),
            report => router.on_tool_report(ctx, &reply, report),
        }
    }

    /// Starts and resumes the commands that the latest changes to the session allow.
    pub(in crate::session) fn advance(&mut self, ctx: &mut Context) {
        for work in self.router.advance(ctx) {
            self.drive(ctx, |engine, env| match work {
                Local::Run(id, submission) => engine.submit(env, id, submission),
                Local::Cancel(id) => engine.withdraw(env, id),
            });
        }
        if !self.engine.is_idle() {
            self.drive(ctx, Engine::poll);
        }
    }

    pub(in crate::session) fn event(&mut self, ctx: &mut Context, Event(resume): Event) {
        self.drive(ctx, resume);
    }

    pub(in crate::session) fn decided(
        &mut self,
        ctx: &mut Context,
        id: ProposalId,
        outcome: Outcome,
    ) {
        if !self.engine.is_idle() {
            let event = ClientEvent::Decided { id, outcome };
            self.drive(ctx, |engine, env| engine.handle(env, &event));
        }
    }

    fn drive(&mut self, ctx: &mut Context, call: impl FnOnce(&mut Engine, Env<'_>) -> Vec<Effect>) {
        let (state, now) = (ctx.state(), ctx.now());
        self.views.retain(|view, _| {
            let buffer = state.buffer_of(*view);
            buffer.is_some_and(|id| state.term(id.term()).is_some())
        });
        let mut env = Env::daemon(&mut ctx.authority, &mut ctx.out, now);
        env.views = Some(&self.views);
        for effect in call(&mut self.engine, env) {
            self.apply(ctx, effect);
        }
        ctx.settle();
    }

    fn apply(&mut self, ctx: &mut Context, effect: Effect) {
        match effect {
            Effect::Send(message) => self.send(ctx, message),
            Effect::Type { term, bytes, .. } => {
                let bytes = bytes.into();
                let input = ClientMessage::tell(TerminalRequest::Type(term, bytes));
                self.send(ctx, input);
            }
            Effect::Probe { probe, paths } => self.mailbox.post_result(move || {
                let found = files::existing(paths);
                Event::new(move |engine, env| engine.probed(env, probe, found))
            }),
            Effect::Job(job) => self.mailbox.post_result(|| {
                let result = job.run();
                Event::new(|engine, env| engine.job_done(env, result))
            }),
            Effect::Select { view, at } => self.views.entry(view).or_default().dot = at,
            // A UI that attaches later starts at this origin.
            Effect::Reveal { view, at } => scroll(ctx, view, at.q0),
            Effect::Done { id, report } => self.router.finish(ctx, SERVER, id, report),
            _ => {}
        }
    }

    fn send(&mut self, ctx: &mut Context, message: ClientMessage) {
        let (connection, peer) = (self.connection, self.peer());
        match message {
            ClientMessage::Request(id, request) => self
                .requests
                .push((Reply::new(connection, peer, id), request)),
            message => ctx
                .authority
                .replicate_as_server(connection, message, &mut ctx.out),
        }
    }
}

/// Scrolls a view so that a position is within its first few lines.
fn scroll(ctx: &mut Context, view: ViewId, position: u64) {
    const CONTEXT_LINES: u64 = 3;
    let state = ctx.state();
    let Some(buffer) = state.buffer_of(view).and_then(|id| state.buffer(id)) else {
        return;
    };
    let text = buffer.text();
    let line = text.line_of(position.min(text.len()));
    let origin = text.line_start(line.saturating_sub(CONTEXT_LINES));
    // This fails for a terminal, which each UI scrolls for itself.
    let _ = buffers::set_origin(ctx.authority.node_mut(), view, origin).is_ok();
}

#[cfg(test)]
mod tests {
    use apex_replica::model::card::ToolCard;
    use apex_replica::model::entry::AttachmentKind;
    use apex_replica::model::records::TOOL_CARD;
    use apex_replica::model::tool::{Launch, Standing};
    use apex_replica::protocol::ErrorCode;
    use apex_replica::protocol::event::Topic;
    use apex_replica::protocol::exec::{Mode, Packet, Submission};

    use super::*;

    #[test]
    fn a_command_goes_to_the_leading_ui_once_and_is_interrupted_if_that_exits() {
        let mut ctx = Context::for_test();
        let mut commands = Commands::new(Mailbox::new(|_| true), ConnectionId::new(9));
        let (ui, script) = (
            ctx.attach(1, AttachmentKind::Ui),
            ctx.attach(2, AttachmentKind::Tool),
        );
        ctx.subscriptions.add(Topic::Commands, ui.clone());
        let (window, _) = ctx.state().windows().next().unwrap();
        let (text, mode) = ("New".to_owned(), Mode::Execute);
        let submission = Submission { window, text, mode };
        commands.request(
            &mut ctx,
            script.clone(),
            CommandRequest::Run(submission.clone()),
        );
        commands.advance(&mut ctx);
        // The UI first has to show that it is not frozen.
        let now = ctx.now();
        ctx.authority
            .note_activity(now, ui.attachment, None, &mut ctx.out);
        commands.advance(&mut ctx);
        commands.advance(&mut ctx);
        assert_eq!(
            ctx.answers(&ui),
            [Ok(Packet::Run(1, submission).to_answer())]
        );

        let now = ctx.now();
        ctx.authority
            .disconnect(now, ConnectionId::new(1), &mut ctx.out);
        commands.advance(&mut ctx);
        let answers = ctx.answers(&script);
        assert!(matches!(&answers[..], [Err(error)] if error.code == ErrorCode::Retry));
    }

    #[test]
    fn the_tool_host_learns_for_which_tool_a_command_waits() {
        let mut ctx = Context::for_test();
        let standing = Standing::Enabled {
            launch: Launch::NONE,
            is_new: true,
        };
        for (tool, word) in [("lint", "Lint"), ("notes", "Note")] {
            let mut card = ToolCard::default();
            card.profile.standing = Some(standing);
            card.words.push(word);
            ctx.append_meta(TOOL_CARD.at(tool).set(card).into());
            ctx.compiling.push(tool.into());
        }

        let mut commands = Commands::new(Mailbox::new(|_| true), ConnectionId::new(9));
        let script = ctx.attach(1, AttachmentKind::Tool);
        let (window, _) = ctx.state().windows().next().unwrap();
        let submission = Submission {
            window,
            text: "Note".into(),
            mode: Mode::Execute,
        };
        commands.request(&mut ctx, script, CommandRequest::Run(submission));
        commands.advance(&mut ctx);
        ctx.await_tool("compiled");
        assert_eq!(*ctx.awaited_tools.borrow(), ["notes".to_owned()].into());
    }
}
