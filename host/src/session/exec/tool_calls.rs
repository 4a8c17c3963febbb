//! Returns the output and result of a hosted tool's command to the script that ran it.

use std::collections::BTreeMap;

use apex_core::ids::{AttachmentId, ConnectionId, ExecId};
use apex_core::protocol::v2::extension::exec::{Mode, Packet, Report};
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::replica::authority::{Asker, Authority, Output};

use crate::seam::tools::CommandEvent;

#[derive(Debug)]
pub(super) struct Call {
    pub(super) script: Asker,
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
    pub(super) fn provider(&self, authority: &Authority, line: &str) -> Option<AttachmentId> {
        let name = authority
            .node()
            .state()
            .meta()
            .tool_of(line.split_whitespace().next()?)?;
        authority.attachment_of(*self.hosted.get(name)?)
    }

    pub(super) fn report(
        &mut self,
        authority: &mut Authority,
        tool: AttachmentId,
        id: ExecId,
        event: &CommandEvent,
        out: &mut Vec<Output>,
    ) {
        let is_over = |other: &ExecId, call: &mut Call| {
            call.tool == tool
                && match event {
                    CommandEvent::Finished { .. } => *other == id,
                    CommandEvent::Detached => *other == id && call.mode != Mode::Wait,
                    CommandEvent::Interrupted => *other <= id,
                }
        };
        for (_, call) in self.calls.extract_if(.., is_over) {
            let mut report = Report::default();
            match event {
                CommandEvent::Finished {
                    output,
                    warning,
                    error,
                } => {
                    report.warnings.extend(warning.clone());
                    report.output.clone_from(output);
                    report.error = error
                        .as_ref()
                        .map(|message| ErrorMessage::new(ErrorCode::BadOp, message));
                }
                CommandEvent::Detached => {}
                CommandEvent::Interrupted => report.error = Some(interrupted()),
            }
            authority.reply_when_durable(
                call.script,
                Ok(Packet::Finished(report).to_answer()),
                out,
            );
        }
    }

    /// Ends the calls whose script or tool has gone.
    pub(super) fn sweep(&mut self, authority: &Authority, out: &mut Vec<Output>) {
        self.calls.retain(|_, call| {
            let Some(script) = authority.connection_of(call.script.attachment) else {
                return false;
            };
            let is_running = authority.connection_of(call.tool).is_some();
            if !is_running {
                authority.reply(script, call.script.request, Err(interrupted()), out);
            }
            is_running
        });
    }
}

fn interrupted() -> ErrorMessage {
    ErrorMessage::new(
        ErrorCode::Retry,
        "interrupted: the tool stopped or restarted; check whether the command took effect",
    )
}
