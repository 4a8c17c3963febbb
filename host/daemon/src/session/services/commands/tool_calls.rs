//! Returns the output and result of a hosted tool's command to the script that ran it.

use std::collections::BTreeMap;

use apex_config::commands;
use apex_core::editing::claims;
use apex_core::ids::{AttachmentId, ConnectionId, ExecId, ViewId};
use apex_core::protocol::event::Event;
use apex_core::protocol::request::CommandRequest;
use apex_core::protocol::v2::extension::exec::{Mode, Report, Submission};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage, adapter, extension};

use crate::channels::reply::Reply;
use crate::session::context::Context;

#[derive(Debug)]
pub(super) struct Call {
    pub(super) script: Reply,
    pub(super) tool: AttachmentId,
    pub(super) submission: Submission,
    /// Why the tool before this one has declined the command.
    pub(super) declined: Option<String>,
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

    /// Takes a call that its tool has declined, and changes it into that of its fallback.
    pub(super) fn hand_over(
        &mut self,
        ctx: &Context,
        tool: AttachmentId,
        request: &CommandRequest,
    ) -> Option<Call> {
        let CommandRequest::ToolFinished(id, report) = request else {
            return None;
        };
        let error = report
            .error
            .as_ref()
            .filter(|it| it.code == ErrorCode::NotFound)?;
        let call = self
            .calls
            .get(id)
            .filter(|it| it.tool == tool && it.declined.is_none())?;
        let text = commands::fallback(ctx.state().meta(), &call.submission.text)?;
        let mut call = self.calls.remove(id)?;
        (call.submission.text, call.declined) = (text, Some(error.message.clone()));
        Some(call)
    }

    /// Ends the calls that a tool has reported on.
    pub(super) fn report(&mut self, ctx: &mut Context, tool: &Reply, request: CommandRequest) {
        let (from, mut report) = (tool.attachment, Report::default());
        match request {
            CommandRequest::ToolFinished(id, report) => {
                self.end(ctx, &report, |other, call| call.tool == from && other == id);
            }
            CommandRequest::ToolDetached(id) => self.end(ctx, &report, |other, call| {
                call.tool == from && other == id && call.submission.mode != Mode::Wait
            }),
            CommandRequest::ToolInterrupted(last) => {
                report.error = Some(interrupted());
                self.end(ctx, &report, |id, call| call.tool == from && id <= last);
            }
            _ => ctx.answer(tool, Err(extension::unsupported())),
        }
    }

    fn end(&mut self, ctx: &mut Context, report: &Report, is_over: impl Fn(ExecId, &Call) -> bool) {
        for (_, call) in self.calls.extract_if(.., |id, call| is_over(*id, call)) {
            let mut report = report.clone();
            if let Some((error, declined)) = report.error.as_mut().zip(call.declined) {
                error.message = format!("{}; {declined}", error.message);
            }
            let answer = adapter::encode(Event::CommandFinished(report));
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

fn interrupted() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Retry,
        "interrupted: the tool stopped or restarted; check whether the command took effect",
    )
}
