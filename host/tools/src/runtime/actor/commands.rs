//! The commands that an instance has started and not finished.

use std::collections::BTreeMap;

use apex_commands::exec;
use apex_commands::exec::route::fallbacks;
use apex_replica::ids::{AttachmentId, ExecId, ViewId};
use apex_replica::model::buffer::{Buffer, errors_name};
use apex_replica::model::entry::{AttachmentKind, Exec};
use apex_replica::model::state::State;
use apex_replica::protocol::call::{Origin, Step};
use apex_replica::protocol::exec::Report;
use apex_replica::protocol::request::CommandRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::settings::claims;

use super::pending::PendingRequests;
use super::steps::Caller;
use crate::runtime::bindings::directory;
use crate::runtime::effects::CommandResult;

/// Beyond this, the oldest command is forgotten.
const RUNNING_COUNT_MAX: usize = 1024;

#[derive(Default)]
pub(super) struct RunningCommands(BTreeMap<u64, Running>);

struct Running {
    name: String,
    asked_by: AttachmentId,
    errors_window: String,
    /// The output so far, if a script ran the command.
    script_output: Option<String>,
    /// Whether the daemon gives a script's command to another tool if this one declines it.
    has_fallback: bool,
    /// The UI whose keys wait for the command.
    caller: Option<Caller>,
}

/// An unfinished command, as the session lists it during a long call.
pub(super) struct Work {
    pub(super) call: u64,
    pub(super) name: String,
    pub(super) asked_by: AttachmentId,
    pub(super) is_for_script: bool,
}

impl RunningCommands {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn begin(&mut self, exec: &Exec, origin: Option<&Origin>, state: &State) {
        if self.0.len() >= RUNNING_COUNT_MAX {
            self.0.pop_first();
        }
        let caller = state.meta().attachments.get(&exec.asked_by);
        let is_script = caller.is_some_and(|caller| caller.kind != AttachmentKind::Ui);
        let word = exec.text.split_whitespace().next().unwrap_or_default();
        let command = Running {
            name: word.to_owned(),
            asked_by: exec.asked_by,
            errors_window: errors_window(exec, state),
            script_output: is_script.then(String::new),
            has_fallback: is_script && fallbacks::may_follow(state, word, exec.view),
            caller: origin.map(|origin| (exec.asked_by, origin.request)),
        };
        self.0.insert(exec.id.raw(), command);
    }

    /// Describes a call that works on a command, unless that has finished.
    pub(super) fn work_on(&self, call: u64) -> Option<Work> {
        self.0.get(&call).map(|command| Work {
            call,
            name: command.name.clone(),
            asked_by: command.asked_by,
            is_for_script: command.script_output.is_some(),
        })
    }

    pub(super) fn print(&mut self, call: u64, text: String, pending: &mut PendingRequests) {
        if let Some(command) = self.0.get_mut(&call) {
            match &mut command.script_output {
                Some(output) => output.push_str(&text),
                None => pending.append(command.errors_window.clone(), text),
            }
        }
    }

    pub(super) fn step(&self, call: u64, step: Step, pending: &mut PendingRequests) {
        if let Some(caller) = self.0.get(&call).and_then(|command| command.caller) {
            pending.steps.push(caller, step);
        }
    }

    /// Shows the command's error, if any, and sends its result to the script that ran it.
    pub(super) fn finish(
        &mut self,
        call: u64,
        result: CommandResult,
        pending: &mut PendingRequests,
    ) {
        if result.error.is_some() {
            self.step(call, Step::Fail, pending);
        }
        self.step(call, Step::Finish, pending);
        let Some(command) = self.0.remove(&call) else {
            return;
        };
        let error = result.error.map(|error| {
            if command.has_fallback && result.is_unsupported {
                ErrorMessage::new(fallbacks::DECLINED, pending.error_line(&error))
            } else {
                let line = pending.show_error(command.errors_window, &error);
                ErrorMessage::new(ErrorCode::BadOp, line)
            }
        });
        if let Some(output) = command.script_output {
            let warning = result
                .warning
                .map(|it| format!("{}: {it}", pending.identity.tool));
            let mut report = Report::default();
            (report.output, report.warnings) = (output, Vec::from_iter(warning));
            report.error = error;
            pending.notify_script(CommandRequest::ToolFinished(ExecId::new(call), report));
        }
    }
}

/// Returns whether a command is for `tool`, and so for no other tool and not for apex itself.
/// `is_declared` says that the tool has such a command, which the session may not have recorded.
pub(super) fn is_for(tool: &str, is_declared: bool, exec: &Exec, state: &State) -> bool {
    let word = exec.text.split_whitespace().next().unwrap_or_default();
    match claims::command_tool(state, word, exec.view) {
        Some(owner) => owner == tool && !exec::is_reserved(word),
        None => is_declared && exec::find(word).is_none(),
    }
}

/// Returns the report for a command whose name another tool has. That tool may have taken it only
/// after the daemon chose this one, whose script would wait for ever. Otherwise it is ignored.
pub(super) fn disown(exec: &Exec) -> CommandRequest {
    let message = "interrupted: another tool took over the command; check whether it took effect";
    let report = Report {
        error: Some(ErrorMessage::new(ErrorCode::Retry, message)),
        ..Report::default()
    };
    CommandRequest::ToolFinished(exec.id, report)
}

/// Returns the name of a command's +Errors window. A tag uses the directory of its window's body.
pub(super) fn errors_window(exec: &Exec, state: &State) -> String {
    let body = exec.view.window().map(ViewId::Body);
    let body = body.and_then(|view| state.buffer_of(view));
    let name = state.buffer(body.unwrap_or(exec.buffer)).map(Buffer::name);
    errors_name(directory(state.directory_for(name.unwrap_or_default())))
}
