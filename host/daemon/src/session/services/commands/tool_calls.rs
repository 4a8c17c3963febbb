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

    /// Changes a call that its tool has declined into that of its fallback. As in a UI, a fallback
    /// has no fallback of its own.
    fn hand_over(
        &mut self,
        ctx: &Context,
        from: AttachmentId,
        id: ExecId,
        reason: &str,
    ) -> Option<Call> {
        let is_first = |call: &&Call| call.tool == from && call.declined.is_none();
        let mut submission = self.calls.get(&id).filter(is_first)?.submission.clone();
        submission.text = commands::fallback(ctx.state().meta(), &submission.text)?;
        Some(Call {
            tool: self.provider(ctx, &submission)?,
            script: self.calls.remove(&id)?.script,
            submission,
            declined: Some(reason.into()),
        })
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
                    && error.code == commands::DECLINED
                {
                    if let Some(call) = self.hand_over(ctx, from, id, &error.message) {
                        return Some(call);
                    }
                    error.code = ErrorCode::BadOp;
                }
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
        None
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
