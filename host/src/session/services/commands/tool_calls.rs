//! Returns the output and result of a hosted tool's command to the script that ran it.

use std::collections::BTreeMap;

use apex_core::ids::{AttachmentId, ConnectionId, ExecId};
use apex_core::protocol::event::Event;
use apex_core::protocol::v2::extension::exec::{Mode, Report};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage, adapter};

use crate::channels::reply::Reply;
use crate::session::context::Context;

#[derive(Debug)]
pub(super) struct Call {
    pub(super) script: Reply,
    pub(super) tool: AttachmentId,
    pub(super) mode: Mode,
}

#[derive(Debug, Default)]
pub(super) struct ToolCalls {
    /// The latest connection of each hosted tool, by name.
    pub(super) hosted: BTreeMap<String, ConnectionId>,
    pub(super) calls: BTreeMap<ExecId, Call>,
}

impl ToolCalls {
    /// Returns the hosted tool that provides a command line.
    pub(super) fn provider(&self, ctx: &Context, line: &str) -> Option<AttachmentId> {
        let name = ctx
            .state()
            .meta()
            .tool_of(line.split_whitespace().next()?)?;
        ctx.authority.attachment_of(*self.hosted.get(name)?)
    }

    pub(super) fn finished(
        &mut self,
        ctx: &mut Context,
        tool: AttachmentId,
        id: ExecId,
        report: &Report,
    ) {
        self.end(ctx, report, |other, call| call.tool == tool && other == id);
    }

    pub(super) fn detached(&mut self, ctx: &mut Context, tool: AttachmentId, id: ExecId) {
        self.end(ctx, &Report::default(), |other, call| {
            call.tool == tool && other == id && call.mode != Mode::Wait
        });
    }

    pub(super) fn interrupted(&mut self, ctx: &mut Context, tool: AttachmentId, last: ExecId) {
        let mut report = Report::default();
        report.error = Some(interrupted());
        self.end(ctx, &report, |id, call| call.tool == tool && id <= last);
    }

    fn end(&mut self, ctx: &mut Context, report: &Report, is_over: impl Fn(ExecId, &Call) -> bool) {
        for (_, call) in self.calls.extract_if(.., |id, call| is_over(*id, call)) {
            let answer = adapter::encode(Event::CommandFinished(report.clone()));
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
            is_running
                && ctx
                    .authority
                    .connection_of(call.script.attachment)
                    .is_some()
        });
    }
}

fn interrupted() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Retry,
        "interrupted: the tool stopped or restarted; check whether the command took effect",
    )
}
