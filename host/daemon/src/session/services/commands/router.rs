//! Routes the commands of scripts to the UI that caused them or else to the leader, at most once.
//!
//! A command waits until the leader is settled and its tool has started, and is then handed over
//! exactly once. If its result cannot be known, the script is told that it was interrupted. It is
//! never sent again.

use std::collections::{BTreeMap, VecDeque};

use apex_commands::exec::readiness::after_removal;
use apex_commands::exec::route::{self, Route};
use apex_commands::exec::{is_tool_command, sets_variables};
use apex_replica::ids::{AttachmentId, ExecId, Millis, SERVER, ViewId};
use apex_replica::limits;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{AttachmentKind, Exec, MetaOp};
use apex_replica::model::role::Role;
use apex_replica::model::state::State;
use apex_replica::protocol::cause::{Cause, Subject};
use apex_replica::protocol::event::{Event, Topic};
use apex_replica::protocol::exec::{Mode, Report, Submission};
use apex_replica::protocol::request::CommandRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::timeouts::Deadline;

use super::tool_calls::{Attempts, Call, ToolCalls};
use crate::channels::reply::{Reply, Response};
use crate::session::context::Context;

/// How long a displaced UI may take to report a result, in milliseconds.
const DISPLACED_MS: u64 = 2_000;
/// How long a tool that is compiled may take to start, in milliseconds.
const TOOL_START_MS: u64 = 60_000;

/// A command and the script that sent it.
#[derive(Debug)]
struct Command {
    script: Reply,
    submission: Submission,
    cause: Option<Cause>,
    /// When to stop waiting for a leader or a tool.
    deadline: Millis,
    awaited: Awaited,
    /// The tool that it has last waited for.
    tool: Option<String>,
    /// It is known once the command's own tool has started.
    attempts: Option<Attempts>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Awaited {
    Leader,
    Compiler,
    Tool,
}

impl Command {
    fn new(ctx: &Context, script: Reply, submission: Submission) -> Self {
        Self {
            cause: ctx.cause_of(&script),
            script,
            submission,
            deadline: deadline(ctx),
            awaited: Awaited::Leader,
            tool: None,
            attempts: None,
        }
    }

    /// Returns whether its tool may still start. Compiling has no deadline.
    fn awaits_tool(&mut self, ctx: &Context) -> bool {
        let starting = |submission: &Submission| match route_of(ctx.state(), submission) {
            Route::Wait(tool) => Some(tool),
            _ => None,
        };
        if self.attempts.is_none() && starting(&self.submission).is_none() {
            self.attempts = Some(Attempts::begin(ctx.state(), &mut self.submission));
        }

        let late = starting(&self.submission);
        if let Some(late) = late {
            self.tool = Some(late.into());
        }

        let awaited = match late {
            None => Awaited::Leader,
            Some(late) if ctx.compiling.iter().any(|tool| tool == late) => Awaited::Compiler,
            Some(_) => Awaited::Tool,
        };
        if awaited == Awaited::Compiler
            && let Some(tool) = &self.tool
        {
            ctx.await_tool(tool);
        }

        if std::mem::replace(&mut self.awaited, awaited) != awaited || awaited == Awaited::Compiler
        {
            self.deadline = match awaited {
                Awaited::Leader => deadline(ctx),
                _ => ctx.now().after(Deadline::Leader.scale(TOOL_START_MS)),
            };
        }
        awaited != Awaited::Leader && ctx.now() < self.deadline
    }
}

fn route_of<'a>(state: &'a State, submission: &Submission) -> Route<'a> {
    match submission.mode {
        Mode::Execute | Mode::Wait => {
            route::resolve(state, &submission.text, ViewId::Body(submission.window))
        }
        _ => Route::BuiltIn,
    }
}

fn deadline(ctx: &Context) -> Millis {
    let wait = Deadline::Leader.scale(limits::PROPOSAL_WAIT_MS);
    ctx.now().after(wait)
}

#[derive(Debug)]
struct Running {
    script: Reply,
    /// The subscription of the UI that runs it; none for the daemon.
    ui: Option<Reply>,
    /// When to stop waiting for a UI that has lost the lead.
    deadline: Option<Millis>,
}

/// Work for the daemon's own engine.
#[derive(Debug)]
pub(super) enum Local {
    Run(u64, Submission),
    Cancel(u64),
}

enum Runner {
    Daemon,
    Ui(Reply),
}

#[derive(Debug, Default)]
pub(super) struct Router {
    queue: VecDeque<Command>,
    running: BTreeMap<u64, Running>,
    /// The sharing UI that was asked for a sign of life on behalf of the queued commands.
    pinged: Option<AttachmentId>,
    last_id: u64,
    pub(super) tools: ToolCalls,
}

impl Router {
    pub(super) fn enqueue(&mut self, ctx: &mut Context, script: Reply, submission: Submission) {
        let count = self.queue.len() + self.running.len() + self.tools.calls.len();
        if count >= limits::PROPOSAL_QUEUE_COUNT_MAX {
            let message = "too many commands are running; try again later";
            return ctx.refuse(&script, ErrorCode::Limit, message);
        }
        self.queue.push_back(Command::new(ctx, script, submission));
    }

    pub(super) fn on_tool_report(
        &mut self,
        ctx: &mut Context,
        tool: &Reply,
        request: CommandRequest,
    ) {
        let Some(fallback) = self.tools.report(ctx, tool, request) else {
            return;
        };
        // Its tool may still be starting.
        self.queue.push_front(Command {
            attempts: Some(fallback.attempts),
            ..Command::new(ctx, fallback.script, fallback.submission)
        });
    }

    fn call_tool(
        &mut self,
        ctx: &mut Context,
        call: Call,
        cause: Option<Cause>,
    ) -> Result<(), ErrorMessage> {
        // A tool shows its results to a UI that calls it, but this one has asked for a report.
        let caller = ctx.state().meta().attachments.get(&call.script.attachment);
        let asked_by = match caller.map(|caller| caller.kind) {
            Some(AttachmentKind::Ui) => call.tool,
            _ => call.script.attachment,
        };
        let id = log(ctx.authority.node_mut(), asked_by, &call.submission)?;
        ctx.authority.note_command(id, cause);
        self.tools.calls.insert(id, call);
        ctx.settle();
        Ok(())
    }

    pub(super) fn next_deadline(&self, now: Millis) -> Option<Millis> {
        // A command behind another has to wait even after its deadline.
        let first = self.queue.front().map(|command| command.deadline);
        let later = self
            .queue
            .iter()
            .map(|it| it.deadline)
            .filter(|at| *at > now);
        let queued = first.into_iter().chain(later);
        self.running
            .values()
            .filter_map(|running| running.deadline)
            .chain(queued)
            .min()
    }

    /// Passes on the result that `from` reports for a command.
    pub(super) fn finish(
        &mut self,
        ctx: &mut Context,
        from: AttachmentId,
        id: u64,
        report: Report,
    ) {
        let is_runner = |_: &u64, running: &mut Running| {
            running.ui.as_ref().map_or(SERVER, |ui| ui.attachment) == from
        };
        if let Some((_, running)) = self.running.extract_if(id..=id, is_runner).next() {
            // The last entries of a displaced UI may have been rejected.
            let is_uncertain = running.deadline.is_some() && report.error.is_none();
            let answer = if is_uncertain {
                Err(interrupted())
            } else {
                finished(report)
            };
            ctx.answer_when_durable(&running.script, answer);
        }
    }

    /// Starts the commands that can start, and ends those whose script or UI is gone.
    pub(super) fn advance(&mut self, ctx: &mut Context) -> Vec<Local> {
        self.tools.sweep(ctx);
        let mut local = self.sweep(ctx);
        let mut waiting: VecDeque<Command> = VecDeque::new();
        while let Some(mut command) = self.queue.pop_front() {
            let script = command.script.clone();
            if !ctx.is_connected(&script) {
                continue;
            }
            // A slow tool delays only the scripts that need it.
            let is_behind = waiting
                .iter()
                .any(|it| it.script.attachment == script.attachment);
            if is_behind || command.awaits_tool(ctx) {
                waiting.push_back(command);
                continue;
            }
            let started = match self.runner(ctx, command.cause) {
                Some(runner) => self.start(ctx, command, runner),
                None if ctx.now() < command.deadline => {
                    self.queue.push_front(command);
                    break;
                }
                None => Err(ErrorMessage::new(
                    ErrorCode::Retry,
                    "not run: the leading UI is disconnected; take over with `apex`",
                )),
            };
            match started {
                Ok(work) => local.extend(work),
                Err(error) => ctx.answer(&script, Err(error)),
            }
        }
        self.pinged.take_if(|_| self.queue.is_empty());
        waiting.append(&mut self.queue);
        self.queue = waiting;
        local
    }

    fn sweep(&mut self, ctx: &mut Context) -> Vec<Local> {
        let mut local = Vec::new();
        self.running.retain(|id, running| {
            if !ctx.is_connected(&running.script) {
                match &running.ui {
                    Some(ui) => ctx.emit(ui, Event::CancelCommand(*id)),
                    None => local.push(Local::Cancel(*id)),
                }
                return false;
            }
            let Some(ui) = &running.ui else { return true };
            let now = ctx.now();
            if !ctx.authority.can_lead(ui.attachment) {
                running
                    .deadline
                    .get_or_insert(now.after(Deadline::Leader.scale(DISPLACED_MS)));
            }
            let is_lost = !ctx.is_connected(ui) || running.deadline.is_some_and(|at| at <= now);
            if is_lost {
                ctx.answer(&running.script, Err(interrupted()));
            }
            !is_lost
        });
        local
    }

    /// Returns whether a sharing UI has yet to show that it is alive. A command cannot be taken
    /// back from a frozen one.
    fn is_in_doubt(&mut self, ctx: &mut Context, ui: AttachmentId) -> bool {
        if ctx.authority.shares(ui) && self.pinged.replace(ui) != Some(ui) {
            ctx.authority.ping(ctx.clock.now(), ui, &mut ctx.out);
        }
        ctx.authority.is_pinged(ui)
    }

    fn runner(&mut self, ctx: &mut Context, cause: Option<Cause>) -> Option<Runner> {
        let leader = ctx.authority.layout_leader()?;
        if leader == SERVER {
            return Some(Runner::Daemon);
        }
        // The UI that started the script asks for the lead itself.
        let asker = cause.map(|it| it.ui);
        let leader = asker
            .filter(|ui| ctx.authority.can_lead(*ui))
            .unwrap_or(leader);
        if self.is_in_doubt(ctx, leader) {
            return None;
        }
        // A UI subscribes as soon as it has attached.
        let connection = ctx.authority.connection_of(leader)?;
        let mut subscribers = ctx.subscriptions.to(Topic::Commands);
        let ui = subscribers.find(|ui| ui.connection() == Some(connection))?;
        Some(Runner::Ui(ui.clone()))
    }

    fn start(
        &mut self,
        ctx: &mut Context,
        command: Command,
        runner: Runner,
    ) -> Result<Option<Local>, ErrorMessage> {
        let (script, submission) = (command.script, command.submission);
        let (state, mode) = (ctx.state(), submission.mode);
        let is_private = state.is_private_view(ViewId::Body(submission.window));
        let is_confidential = state.is_confidential_view(ViewId::Body(submission.window));
        let is_executed = matches!(mode, Mode::Execute | Mode::Wait);
        let is_for_tool = is_executed && is_tool_command(state, &submission.text);
        if !is_for_tool && !submission.text.is_empty() && ctx.role_of(&script) == Role::Agent {
            // It would run with the user's rights, which include the file history.
            let message = "an agent can run only the commands of tools";
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }
        let removal = || after_removal(state.meta(), command.tool.as_ref()?, &submission.text);
        if let Some(error) = route_of(state, &submission).error().or_else(removal) {
            return Err(ErrorMessage::new(ErrorCode::Retry, error));
        }
        if is_for_tool && is_private {
            let message = "tools cannot access a private buffer";
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }
        if is_for_tool && let Some(tool) = self.tools.provider(ctx, &submission) {
            let call = Call {
                script,
                tool,
                submission,
                attempts: command.attempts.unwrap_or_default(),
            };
            return self.call_tool(ctx, call, command.cause).map(|()| None);
        }
        if is_for_tool {
            start_in_external_tool(ctx, &script, &submission)?;
            ctx.answer_when_durable(&script, finished(Report::default()));
            return Ok(None);
        }

        // An empty command only waits for a UI's decision on the focus, so it is not an event.
        let is_empty = submission.text.is_empty();
        let ui = match runner {
            Runner::Daemon => None,
            Runner::Ui(ui) => Some(ui),
        };
        if is_executed && !is_confidential && !is_empty && !sets_variables(&submission.text) {
            // For `apex window events`. Naming the runner as its author keeps UIs from running it.
            let author = ui.as_ref().map_or(SERVER, |ui| ui.attachment);
            log(ctx.authority.node_mut(), author, &submission)?;
        }
        ctx.settle();
        self.last_id += 1;
        let running = Running {
            script,
            ui: ui.clone(),
            deadline: None,
        };
        self.running.insert(self.last_id, running);
        let Some(ui) = ui else {
            return Ok(Some(Local::Run(self.last_id, submission)));
        };
        if let Some(cause) = command.cause {
            ctx.authority
                .announce(ui.attachment, cause, Subject::Next, &mut ctx.out);
        }
        ctx.emit(&ui, Event::RunCommand(self.last_id, submission));
        Ok(None)
    }
}

/// Hands a command to a tool outside the daemon, which reports no result.
fn start_in_external_tool(
    ctx: &mut Context,
    script: &Reply,
    submission: &Submission,
) -> Result<(), ErrorMessage> {
    if submission.mode == Mode::Wait {
        let message = "cannot wait: external tools do not report the results of their commands; \
                       run it without --wait";
        return Err(ErrorMessage::new(ErrorCode::BadOp, message));
    }
    log(ctx.authority.node_mut(), script.attachment, submission).map(drop)
}

fn log(
    node: &mut Node,
    asked_by: AttachmentId,
    submission: &Submission,
) -> Result<ExecId, ErrorMessage> {
    if sets_variables(&submission.text) {
        let message = "a tool cannot run this command, because its variables would be journaled";
        return Err(ErrorMessage::new(ErrorCode::BadOp, message));
    }
    let view = match submission.window.raw() {
        0 => ViewId::Top,
        _ => ViewId::Body(submission.window),
    };
    let missing = |_| ErrorMessage::new(ErrorCode::NotFound, "the window has been closed");
    let buffer = node.buffer_of(view).map_err(missing)?;
    let at = node.view(view).map_err(missing)?.dot;
    let version = node.state().buffer(buffer).map(Buffer::version);
    let id = node.new_exec();
    let exec = Exec {
        id,
        asked_by,
        view,
        buffer,
        version: version.unwrap_or_default(),
        at,
        text: submission.text.clone(),
        argument: String::new(),
        is_look: false,
    };
    node.append_meta(MetaOp::Exec(Box::new(exec)))
        .map(|_| id)
        .map_err(|error: NodeError| ErrorMessage::new(ErrorCode::BadOp, error.to_string()))
}

fn interrupted() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Retry,
        "interrupted: the UI running the command exited or lost the lead; \
         check whether it took effect",
    )
}

fn finished(report: Report) -> Response {
    Event::CommandFinished(report).into_answer()
}
