//! Asks before text from a file's body runs as a command that could do harm. Source code is full of
//! words such as `Delete` and `make`, which nobody wrote as commands.
//!
//! No task waits for the answer. The command fails, and after a yes the UI starts it again.

use alloc::format;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::DIALOG_COMMANDS;
use apex_replica::model::state::State;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::typed::Typed;
use apex_replica::settings::claims;
use apex_replica::text::name;

use super::candidate::{AwaitedConsent, Candidate};
use super::context::{Context, Purpose, Then};
use super::effect::Effect;
use super::env::Env;
use super::error::{Error, Result};
use super::kind::Risk;
use super::question::{Question, Step};
use super::table;

/// Returns whether text that is executed in a view must pass [`check`].
pub(super) fn is_needed(env: &Env<'_>, view: ViewId) -> bool {
    let is_file = env
        .buffer(view)
        .is_ok_and(|(_, buffer)| buffer.kind() == BufferKind::File || buffer.is_unsaved());
    env.asks_first && is_file
}

/// Continues if the command is harmless or has been approved. Otherwise asks, and fails.
pub(super) fn check(cx: &mut Context<'_>, candidate: Candidate, then: impl Then) -> Result {
    if let Some(asked) = cx.runtime.consent.take()
        && asked.is_approved
        && candidate.repeats(&asked.candidate)
    {
        return then(cx);
    }
    let state = cx.env.state();
    let risks = risks(state, &candidate);
    let mut dangers = Vec::new();
    if has_unsaved_at_stake(state, candidate.view, risks) {
        dangers.push("discard unsaved text");
    } else if risks.contains(&Risk::Acts) && candidate.is_word {
        dangers.push("change a file or stop a program");
    }
    if risks.contains(&Risk::Overwrites) {
        dangers.push("overwrite a file");
    }
    if risks.contains(&Risk::Permits) {
        dangers.push("change what tools may do");
    }
    let starts_program = risks.contains(&Risk::Program);
    let decide = move |cx: &mut Context<'_>, is_untrusted: bool| {
        if is_untrusted {
            dangers.push("start a program in an untrusted project");
        } else if starts_program && candidate.is_word {
            dangers.push("start a program");
        }
        if dangers.is_empty() {
            return then(cx);
        }
        Err(ask(cx, candidate, &dangers.join(" and ")))
    };
    if !starts_program {
        return decide(cx, starts_program);
    }
    // Later keys wait, because they could change the selection that the command acts on.
    cx.task().moves_focus = true;
    let Typed { request, codec } = DaemonRequest::require_trust(cx.task().directory.clone());
    cx.ask(Purpose::Query, request, move |cx, reply| {
        cx.task().moves_focus = false;
        let is_trusted = reply
            .answer
            .is_ok_and(|answer| codec.decode(&answer).is_ok());
        decide(cx, !is_trusted)
    })
}

fn risks(state: &State, candidate: &Candidate) -> &'static [Risk] {
    let word = candidate.line.split_whitespace().next().unwrap_or_default();
    if table::is_tool_command(state, word) {
        let tool = claims::command_tool(state, word, candidate.view);
        let dialogs = tool.and_then(|tool| DIALOG_COMMANDS.at(tool).get(state.meta()));
        // A dialog is a question already, and the host checks the trust for a tool's programs.
        return match dialogs {
            Some(lines) if lines.contains(&candidate.line.as_str()) => &[],
            _ => &[Risk::OwnText],
        };
    }
    match table::find(word) {
        Some(command) => command.risks,
        // To the shell, `app->config` means emptying the file `config`.
        None if word.trim_start_matches('>').contains('>') => &[Risk::Program, Risk::Overwrites],
        None => &[Risk::Program],
    }
}

fn has_unsaved_at_stake(state: &State, view: ViewId, risks: &[Risk]) -> bool {
    let is_at_stake = |id| {
        risks.contains(&Risk::AnyText)
            || risks.contains(&Risk::OwnText) && state.buffer_of(view) == Some(id)
    };
    state
        .buffers()
        .any(|(id, buffer)| buffer.is_unsaved() && is_at_stake(id))
}

/// Shows the question, and returns the error that stands unless the answer is yes.
fn ask(cx: &mut Context<'_>, candidate: Candidate, danger: &str) -> Error {
    cx.emit(Effect::Ask(Question::yes_or_no(
        "Run this text as a command?",
        format!("{}\n\nIt can {danger}.", name::one_line(&candidate.line)),
        Step::new("Run", candidate.invocation.clone()),
    )));
    cx.runtime.consent = Some(AwaitedConsent {
        candidate,
        is_approved: false,
    });

    let title = &cx.task().title;
    Error::alert(format!("{title} was not run: it can {danger}"))
}
