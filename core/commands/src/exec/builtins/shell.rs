//! Starting and stopping programs.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{ProcessId, TermId, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{Body, WindowOp};
use apex_replica::model::records;
use apex_replica::model::term::program_of;
use apex_replica::protocol::request::{ProcessRequest, TerminalRequest};
use apex_replica::protocol::typed::{Opened, Typed};
use apex_replica::protocol::{Answer, Pipe, PipeInput, PipeOutput, Run};
use apex_replica::text::Span;

use super::open::{self, Target};
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, Reply, Task, ThenWith};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// The size of a terminal until a UI lays out its window.
const INITIAL_SIZE: (u16, u16) = (80, 24);

pub(super) type Variables = Vec<(String, String)>;

/// Returns the environment variables, named as in acme, that tell a command where it was run.
pub(super) fn variables(env: &Env<'_>, view: ViewId, has_chord: bool) -> Variables {
    let mut variables = Vec::new();
    if let Ok(window) = env.window(view)
        && let Ok((_, buffer)) = env.buffer(ViewId::Body(window))
    {
        variables.push(("winid".into(), window.to_string()));
        variables.extend(["samfile", "%"].map(|key| (key.into(), buffer.name().into())));
    }
    if has_chord && let Some(address) = selected_address(env) {
        variables.push(("acmeaddr".into(), address));
    }
    variables
}

fn selected_address(env: &Env<'_>) -> Option<String> {
    let view = env.selected?;
    let (name, Span { q0, q1 }) = (env.buffer(view).ok()?.1.name(), env.dot(view));
    Some(format!("{name}:#{q0},#{q1}"))
}

/// Describes a command that runs in the task's directory, without input.
pub(super) fn describe(cx: &mut Context<'_>, command: &str, environment: Variables) -> Run {
    Run {
        directory: cx.task().directory.clone(),
        command: command.into(),
        input: String::new(),
        environment,
    }
}

/// Starts a command whose output goes to the error window.
pub(super) fn run(cx: &mut Context<'_>, command: &str, environment: Variables) -> Result {
    let run = describe(cx, command, environment);
    cx.request(ProcessRequest::Run(run))
}

/// Like [`run`], with the window's selection as standard input.
pub(super) fn run_on_selection(
    cx: &mut Context<'_>,
    view: ViewId,
    command: String,
    environment: Variables,
) -> Result {
    let body = cx.env.body(view).ok();
    let input = body.map(|body| input(&cx.env, body, cx.env.dot(body)));
    let input = input.transpose()?;
    let pipe = Pipe {
        directory: cx.task().directory.clone(),
        command,
        environment,
        input,
        output: PipeOutput::Errors,
    };
    cx.request(ProcessRequest::Pipe(pipe))
}

/// Returns a part of a view's text as the input of a command.
pub(super) fn input(env: &Env<'_>, view: ViewId, at: Span) -> Result<PipeInput> {
    env.require_text(view)?;
    let (buffer, text) = env.buffer(view)?;
    Ok(PipeInput {
        buffer,
        version: text.version(),
        at,
    })
}

/// Runs a command and continues with its output and exit status.
pub(super) fn capture(
    cx: &mut Context<'_>,
    command: &str,
    input: Option<PipeInput>,
    environment: Variables,
    then: impl ThenWith<Reply>,
) -> Result {
    let pipe = Pipe {
        directory: cx.task().directory.clone(),
        command: command.trim().into(),
        environment,
        input,
        output: PipeOutput::Answer,
    };
    let message = ProcessRequest::Pipe(pipe);
    cx.ask(Purpose::Capture, message, then)
}

/// Types a line into a view's terminal. Returns whether a program is running there.
pub(crate) fn type_line(cx: &mut Context<'_>, view: ViewId, text: &str) -> bool {
    let Some((term, _)) = cx.env.program(view) else {
        return false;
    };
    let lines = text.replace("\r\n", "\n");
    let bytes = (lines.trim_end_matches('\n').replace('\n', "\r") + "\r").into_bytes();
    cx.emit(Effect::Type { view, term, bytes });
    true
}

/// Returns the variables of an interactive program. If a chord took the argument from a private
/// window, they name that window, which keeps the argument out of the journal.
fn program_variables(env: &Env<'_>, call: &Call) -> Variables {
    let is_argument = |view: &ViewId| {
        let selected = |(_, buffer): (_, &Buffer)| buffer.text().slice(env.dot(*view));
        let text = env.buffer(*view).map(selected);
        !call.argument.is_empty() && text.is_ok_and(|text| text.trim() == call.argument.trim())
    };
    let source = env
        .selected
        .filter(|it| env.state().is_confidential_view(*it));
    variables(env, source.filter(is_argument).unwrap_or(call.view), false)
}

pub(crate) fn win(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let command = format!("apex win {}", call.argument);
    let run = describe(cx, command.trim_end(), program_variables(&cx.env, call));
    let known = cx.env.state().windows().map(|(id, _)| id).collect();
    let message = ProcessRequest::Run(run);
    cx.ask(Purpose::Other, message, |cx, reply| match reply.answer? {
        Answer::Started(process) if cx.task().script.is_none() => focus_win(cx, process, known),
        _ => Ok(()),
    })
}

/// Waits until `apex win` has added its window to the `known` ones, or has exited without.
fn focus_win(cx: &mut Context<'_>, process: ProcessId, known: BTreeSet<WindowId>) -> Result {
    let find = move |env: &Env<'_>| {
        let windows = env.state().windows().map(|(id, _)| id);
        let mut added = windows.filter(|id| !known.contains(id)).map(ViewId::Body);
        added.find(|body| {
            let Ok((id, buffer)) = env.buffer(*body) else {
                return false;
            };
            // Another UI may be starting one too.
            let is_own = env.causes.as_ref().is_none_or(|it| it.shown == Some(id));
            let name = buffer.name().rsplit('/').next();
            is_own && name.is_some_and(|it| it.starts_with('-'))
        })
    };
    let is_done = {
        let find = find.clone();
        move |env: &Env<'_>| {
            find(env).is_some() || !env.state().meta().processes.contains_key(&process)
        }
    };
    cx.until(None, is_done, move |cx| {
        find(&cx.env).map_or(Ok(()), |body| cx.focus(body, 1))
    })
}

pub(crate) fn term(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let run = describe(cx, &call.argument, program_variables(&cx.env, call));
    let target = Target {
        placement: Some(call.placement()),
        ..Target::default()
    };
    open_terminal(cx, run, target)
}

/// Starts the shell of a project's panel. It outlasts the current file, so no variable names that.
pub(crate) fn in_project(cx: &mut Context<'_>, root: String) -> Result {
    cx.env.require_lead()?;
    cx.task().directory.clone_from(&root);
    let run = describe(cx, "", Vec::new());
    let target = Target {
        terminal_of: Some(root),
        ..Target::default()
    };
    open_terminal(cx, run, target)
}

fn open_terminal(cx: &mut Context<'_>, run: Run, target: Target) -> Result {
    let (columns, rows) = INITIAL_SIZE;
    let message = TerminalRequest::Open(run, (columns, rows));
    cx.ask(Purpose::Open, message, |cx, reply| {
        if let Ok(Answer::Opened { buffer, .. }) = reply.answer {
            let process = ProcessId::new(buffer.term().raw());
            cx.task().report.processes.push(process);
        }
        open::opened(cx, reply, target)
    })
}

/// Replaces a shell that has exited. The log of a terminal cannot continue after its exit, so the
/// windows get a new terminal, and the daemon deletes the old one.
pub(crate) fn restart(cx: &mut Context<'_>, view: ViewId) -> Result {
    cx.env.require_lead()?;
    let old = cx.env.buffer(view)?.0;
    let Typed { request, codec } = TerminalRequest::restart_shell(old.term());
    cx.ask(Purpose::Open, request, move |cx, reply| {
        let Ok(Opened { buffer, .. }) = codec.decode(&reply.answer?) else {
            return Ok(());
        };
        cx.task().moves_focus = true;
        let has_arrived = move |env: &Env<'_>| env.state().buffer(buffer).is_some();
        cx.until(None, has_arrived, move |cx| {
            cx.env.require_lead()?;
            let windows: Vec<_> = cx.env.state().windows_of(old).collect();
            for window in windows {
                let node = cx.env.node_mut();
                node.append_window(window, records::SEEN_ALERTS.clear().into())?;
                node.append_window(window, WindowOp::Body(Body::Term(buffer.term())))?;
            }
            cx.env.buffer(view)?;
            cx.focus(view, 1)
        })
    })
}

pub(crate) fn kill(cx: &mut Context<'_>, call: &Call) -> Result {
    let name = call.argument.as_str();
    let latest = cx.runtime.cancellable().map(|(id, _)| id).max();
    let is_meant = |id, task: &Task| match name {
        "" => Some(id) == latest,
        name => task.title == name,
    };
    if cx.cancel("cancelled", is_meant) {
        return Ok(());
    }
    cx.env.require_lead()?;
    let name = name.trim_start_matches(['|', '<', '>']);
    let processes = processes_to_kill(&cx.env, call.view, name);
    if processes.is_empty() {
        return Err(Error::hint(match name {
            "" => "no command is running".into(),
            name => format!("no command {name} is running"),
        }));
    }
    processes
        .into_iter()
        .try_for_each(|process| cx.request(ProcessRequest::Kill(process)))
}

fn processes_to_kill(env: &Env<'_>, view: ViewId, name: &str) -> Vec<ProcessId> {
    let processes = &env.state().meta().processes;
    if !name.is_empty() {
        return processes
            .iter()
            .filter(|(_, process)| program_of(&process.command) == name)
            .map(|(id, _)| *id)
            .collect();
    }
    if let Some((term, _)) = view.window().and_then(|id| env.program(ViewId::Body(id))) {
        return vec![ProcessId::new(term.raw())];
    }
    let latest = processes
        .keys()
        .rfind(|id| env.state().term(TermId::new(id.raw())).is_none());
    latest.copied().into_iter().collect()
}
