//! Returns the output and result of a hosted tool's command to the script that ran it.

use std::collections::{BTreeMap, VecDeque};

use apex_commands::exec;
use apex_commands::exec::route::fallbacks;
use apex_replica::ids::{AttachmentId, ConnectionId, ExecId, ViewId};
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::event::Event;
use apex_replica::protocol::exec::{Mode, Report, Submission};
use apex_replica::protocol::request::CommandRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::settings::claims;

use crate::channels::reply::Reply;
use crate::session::context::Context;

#[derive(Debug)]
pub(super) struct Call {
    pub(super) script: Reply,
    pub(super) tool: AttachmentId,
    pub(super) submission: Submission,
    pub(super) attempts: Attempts,
}

/// A command's way through the tools that may decline it.
#[derive(Debug, Default)]
pub(super) struct Attempts {
    /// The names under which it has yet to be tried.
    remaining: VecDeque<String>,
    /// The reasons of the tools so far.
    declined: Vec<String>,
}

impl Attempts {
    /// Gives a command the name under which it is tried first.
    pub(super) fn begin(state: &State, submission: &mut Submission) -> Self {
        let mut attempts = Self::default();
        let text = &submission.text;
        let is_for_tool =
            exec::is_tool_command(state, text) || ToolRole::of_command(word(text)).is_some();
        if is_for_tool && matches!(submission.mode, Mode::Execute | Mode::Wait) {
            let view = ViewId::Body(submission.window);
            let chain = fallbacks::chain(state, word(text), view);
            attempts.remaining = chain.into_iter().map(|link| link.name).collect();
            attempts.advance(submission);
        }
        attempts
    }

    fn advance(&mut self, submission: &mut Submission) {
        if let Some(name) = self.remaining.pop_front() {
            submission.text = submission.text.replacen(word(&submission.text), &name, 1);
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct ToolCalls {
    /// The latest connection of each hosted tool, by name.
    pub(super) hosted: BTreeMap<String, ConnectionId>,
    pub(super) calls: BTreeMap<ExecId, Call>,
}

impl ToolCalls {
    /// Returns the hosted tool that provides a command line.
    pub(super) fn provider(&self, ctx: &Context, command: &Submission) -> Option<AttachmentId> {
        let word = command.text.split_whitespace().next()?;
        let name = claims::command_tool(ctx.state(), word, ViewId::Body(command.window))?;
        ctx.authority.attachment_of(*self.hosted.get(name)?)
    }

    /// Changes a call that its tool has declined into that of its next fallback.
    fn hand_over(&mut self, from: AttachmentId, id: ExecId, reason: &str) -> Option<Call> {
        let has_next =
            |_: &ExecId, it: &mut Call| it.tool == from && !it.attempts.remaining.is_empty();
        let (_, mut call) = self.calls.extract_if(id..=id, has_next).next()?;
        call.attempts.declined.push(reason.into());
        call.attempts.advance(&mut call.submission);
        Some(call)
    }

    /// Ends the calls that a tool has reported on. Returns the call to make instead, if any.
    pub(super) fn report(
        &mut self,
        ctx: &mut Context,
        tool: &Reply,
        request: CommandRequest,
    ) -> Option<Call> {
        let from = tool.attachment;
        let mut report = Report::default();
        match request {
            CommandRequest::ToolFinished(id, mut report) => {
                if let Some(error) = &mut report.error
                    && error.code == fallbacks::DECLINED
                {
                    if let Some(call) = self.hand_over(from, id, &error.message) {
                        return Some(call);
                    }
                    error.code = ErrorCode::BadOp;
                }
                self.end(ctx, &report, |other, call| call.tool == from && other == id);
            }
            CommandRequest::ToolInterrupted(last) => {
                report.error = Some(interrupted());
                self.end(ctx, &report, |id, call| call.tool == from && id <= last);
            }
            _ => ctx.answer(tool, Err(ErrorMessage::misplaced())),
        }
        None
    }

    fn end(&mut self, ctx: &mut Context, report: &Report, is_over: impl Fn(ExecId, &Call) -> bool) {
        for (_, call) in self.calls.extract_if(.., |id, call| is_over(*id, call)) {
            let mut report = report.clone();
            if let Some(error) = &mut report.error {
                for reason in call.attempts.declined.iter().rev() {
                    error.message = format!("{}; {reason}", error.message);
                }
            }
            let answer = Event::CommandFinished(report).into_answer();
            ctx.answer_when_durable(&call.script, answer);
        }
    }

    /// Ends the calls whose script or tool has gone.
    pub(super) fn sweep(&mut self, ctx: &mut Context) {
        self.calls.retain(|_, call| {
            let is_running = ctx.authority.connection_of(call.tool).is_some();
            if !is_running {
                ctx.answer(&call.script, Err(interrupted()));
            }
            let script = ctx.authority.connection_of(call.script.attachment);
            is_running && script.is_some()
        });
    }
}

fn word(line: &str) -> &str {
    line.split_whitespace().next().unwrap_or_default()
}

fn interrupted() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Retry,
        "interrupted: the tool stopped or restarted; check whether the command took effect",
    )
}
