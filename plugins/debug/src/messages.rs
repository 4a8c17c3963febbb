//! Takes the events of a run's processes, and the responses, events and requests of its adapters.

use apex_sdk::{ChildEvent, Event, ExitStatus, Result, show_output, terminal};
use runners::lenient;
use serde_json::Value;

use crate::console::{Console, NOTE, PROBLEM};
use crate::link::{Answer, Message, typed};
use crate::protocol::envelope::Incoming;
use crate::protocol::events::{AdapterEvent, Area, Category, ChangeReason, StopReason, Stopped};
use crate::protocol::requests::{Request, Resume, ReverseCommand};
use crate::protocol::responses::{ReverseResponse, SourceContent, ThreadList, Variable};
use crate::run::{Run, Workspace};
use crate::session::{Phase, Purpose, Session};
use crate::stack::{self, Stack};
use crate::{assignment, exceptions, hover};

pub fn handle(run: &mut Run, event: &Event, workspace: &mut Workspace) {
    if run.deadline.as_ref() == Some(event) {
        run.processes.kill();
    }
    if let Event::Decided(id, _) = event
        && run.source_proposal.take_if(|it| it == id).is_some()
    {
        workspace.needs_drawing = true;
        // A new stop has no selected frame yet, and is shown once it has.
        if let Some(Err(error)) = run.place().map(|it| stack::show(&it, false)) {
            workspace.console.line(PROBLEM, &error.message);
        }
    }
    let Event::Child(id, event) = event else {
        return;
    };
    if !run.processes.handle(*id, event) {
        return;
    }
    if let Some((session, request)) = run.opening.remove(id) {
        let answer = match (event, terminal::started(*id)) {
            (ChildEvent::Writable, Some(started)) => Ok(ReverseResponse::RunInTerminal {
                process_id: started.pid,
            }),
            _ => Err("the program's terminal did not open".into()),
        };
        respond(run, session, &request, answer);
    }
    match (event, run.sessions.get_mut(id)) {
        (ChildEvent::Stderr(bytes), _) if run.deadline.is_none() => {
            let text = String::from_utf8_lossy(bytes);
            workspace.console.write(NOTE, &text);
        }
        (ChildEvent::Stdout(bytes), _) => read(run, *id, bytes, workspace),
        (ChildEvent::Writable, Some(session)) => session.link.child.flush(),
        (ChildEvent::Exited(status), Some(session)) => {
            if session.phase < Phase::Terminating && *id == run.main {
                run.fail(*id, describe_exit(status), workspace);
            }
            run.close(*id, workspace);
        }
        (ChildEvent::Exited(status), None) => exited(run, *id, status, workspace),
        _ => {}
    }
}

/// Returns a status as a shell gives it.
fn code_of(status: &ExitStatus) -> i64 {
    match *status {
        ExitStatus::Code(code) => code.into(),
        ExitStatus::Signal(signal) => 128 + i64::from(signal),
    }
}

fn describe_exit(status: &ExitStatus) -> String {
    format!("the adapter has exited with status {}", code_of(status))
}

/// Takes the end of a process that is not a session.
fn exited(run: &mut Run, id: u64, status: &ExitStatus, workspace: &mut Workspace) {
    // A relay that has not connected yet would go on waiting for its adapter.
    let main = run.sessions.get(&run.main);
    let is_unanswered = main.is_some_and(|session| session.phase == Phase::Initializing);
    if is_unanswered && run.processes.is_socket_adapter(id) {
        run.fail(run.main, describe_exit(status), workspace);
        run.processes.kill();
    }
    // js-debug does not report the code.
    if run.processes.is_program(id) {
        run.exit_code.get_or_insert(code_of(status));
    }
    // Ctrl-C or closing the window ends only the process that keeps gdb's terminal open.
    if run.processes.is_idle_terminal(id) {
        run.end();
    }
    if run.sessions.is_empty() && !run.processes.has_open_terminal() {
        run.processes.kill();
    }
}

fn read(run: &mut Run, id: u64, mut input: &[u8], workspace: &mut Workspace) {
    while let Some(session) = run.sessions.get_mut(&id)
        && let Some(message) = session.link.next(&mut input)
    {
        match message {
            Message::Response(purpose, answer) => receive(run, id, purpose, answer, workspace),
            Message::Event(event) => receive_event(run, id, event, workspace),
            Message::Request(request) => {
                if let Err(error) = serve(run, id, &request) {
                    workspace.console.line(PROBLEM, &error.message);
                    respond(run, id, &request, Err(error.message));
                }
            }
            // Its request is unknown, so those that can have large responses all fail.
            Message::Unreadable => {
                let is_large = |it: &Purpose| {
                    it.is_for_stack() || matches!(it, Purpose::Evaluate(_) | Purpose::Assign(_))
                };
                let pending = &mut session.link.requests.pending;
                let lost = Vec::from_iter(pending.extract_if(.., |_, it| is_large(it)));
                let problem = "the adapter's message is invalid or larger than 8 MiB";
                workspace.console.line(PROBLEM, problem);
                for (_, purpose) in lost {
                    receive(run, id, purpose, Err("no answer".into()), workspace);
                }
            }
            Message::Garbage(text) => {
                let problem = format!("the adapter sent {text:?} instead of a message");
                run.fail(id, problem, workspace);
            }
        }
    }
}

fn receive(
    run: &mut Run,
    id: u64,
    purpose: Purpose,
    answer: Answer<Value>,
    workspace: &mut Workspace,
) {
    let has_children = id == run.main && run.sessions.len() > 1;
    let Some(session) = run.sessions.get_mut(&id) else {
        return;
    };
    workspace.needs_drawing = true;
    let console = &workspace.console;
    match (purpose, answer) {
        (Purpose::Initialize, Ok(capabilities)) => {
            session.add_capabilities(&capabilities);
            session.launch();
            workspace.filters = session.filters();
        }
        // gdb 15 refuses `configurationDone` because the program already runs.
        (Purpose::Launch, Err(why)) if why == "notStopped" => {}
        (Purpose::Initialize | Purpose::Launch, Err(why)) => run.fail(id, why, workspace),
        (Purpose::Breakpoints(sent), answer) => {
            session.receive_breakpoints(&mut workspace.breakpoints, sent, &typed(answer));
        }
        (Purpose::Threads, answer) => session.threads.receive(&typed(answer).unwrap_or_default()),
        (Purpose::ThreadsToPause, answer) => {
            let ThreadList { threads } = typed(answer).unwrap_or_default();
            let thread = threads.first().and_then(|thread| thread.id);

            // js-debug's first session only starts the others.
            if thread.is_some() || !has_children {
                let thread_id = thread.unwrap_or(session.threads.last);
                session.is_pausing = true;
                session
                    .link
                    .request(Request::Pause { thread_id }, Purpose::Other);
            }
        }
        (Purpose::Resume(resumed), answer) => {
            let answer = typed(answer);
            session.threads.confirm(&resumed, answer.as_ref().ok());
            if answer
                .inspect_err(|why| console.line(PROBLEM, why))
                .is_err()
                || !resumed.is_step
            {
                follow_threads(run);
            }
        }
        (Purpose::Frames, Ok(body)) => {
            if let Some(stack) = &mut run.stack {
                stack.receive(&lenient::read(&body));
            }
        }
        (Purpose::Frames, Err(why)) => {
            console.line(PROBLEM, &why);
            if let Some(stack) = &mut run.stack {
                stack.gap = Some(format!("cannot read the stack: {why}"));
            }
        }
        (Purpose::Source(reference), Ok(body)) => {
            let SourceContent { content } = lenient::read(&body);
            if let Err(error) = show_source(run, reference, &content) {
                console.line(PROBLEM, &error.message);
            }
        }
        (Purpose::Exception, answer) => {
            let info = typed(answer).unwrap_or_default();
            let (heading, trace) = exceptions::describe_info(&info).unzip();

            if let Some(trace) = trace
                && !trace.is_empty()
            {
                console.line(NOTE, &trace);
            }
            report_exception(session, heading, console);
        }
        (Purpose::Signal, answer) => {
            let Variable { result, .. } = typed(answer).unwrap_or_default();
            let heading = result.as_deref().and_then(exceptions::describe_signal);
            report_exception(session, heading, console);
        }
        (Purpose::Children(node), answer) => workspace.variables.receive(node, &typed(answer)),
        (Purpose::Watch(node), answer) => workspace.variables.receive_watch(node, &typed(answer)),
        (Purpose::Evaluate(expression), Ok(body)) => {
            show_result(run, &expression, &lenient::read(&body), workspace);
        }
        (Purpose::Hover(request, mention), answer) => {
            // Most words are not variables, so a failure is not worth a message.
            let Variable { result, .. } = typed(answer).unwrap_or_default();
            hover::answer(request, &mention, &result.unwrap_or_default()).ok();
        }
        (Purpose::Assign(old), answer) => {
            run.assignment_failure = assignment::failure(&old, typed(answer));
            run.forget_variables(&mut workspace.variables);
        }
        (Purpose::Completions(asked), answer) => asked.answer(&typed(answer).unwrap_or_default()),
        (Purpose::Terminate, Err(_)) => run.disconnect(),
        (Purpose::Disconnect, _) => run.close(id, workspace),
        (Purpose::Launch | Purpose::Terminate | Purpose::Other, Ok(_)) => {}
        (_, Err(why)) => console.line(PROBLEM, &why),
    }
}

/// Shows the value of a line from the console.
fn show_result(run: &mut Run, expression: &str, evaluated: &Variable, workspace: &mut Workspace) {
    // It may have been an assignment.
    run.forget_variables(&mut workspace.variables);

    let value = evaluated.result.as_deref().unwrap_or_default();
    if run.stack.is_some() && workspace.variables.add_result(expression, evaluated) {
        workspace.console.line("", &format!("▸ {value}"));
        workspace
            .console
            .line(NOTE, "F7 expands it among the variables");
    } else if !value.is_empty() {
        workspace.console.line("", value);
    }
}

/// Without a heading, the description from the `stopped` event stays.
fn report_exception(session: &mut Session, heading: Option<String>, console: &Console) {
    session.exception = heading.or(session.exception.take());
    if let Some(exception) = &session.exception {
        console.line(PROBLEM, exception);
    }
}

fn show_source(run: &mut Run, reference: u64, content: &str) -> Result {
    let name = format!("{}/+Source", run.processes.plan.directory);
    run.source_proposal = Some(show_output(&name, content.into())?);
    run.stack
        .iter_mut()
        .for_each(|it| it.locate(reference, &name));
    Ok(())
}

fn receive_event(run: &mut Run, id: u64, event: AdapterEvent, workspace: &mut Workspace) {
    let Some(session) = run.sessions.get_mut(&id) else {
        return;
    };
    let last_thread = session.threads.last;
    let is_stopped = session.threads.any_stopped().is_some();

    match event {
        AdapterEvent::Output(output) => {
            let style = match output.category {
                Category::Telemetry => return,
                Category::Stderr => PROBLEM,
                Category::Other => "",
            };
            return workspace
                .console
                .write(style, &runners::plain(&output.output));
        }
        AdapterEvent::Exited(exit) if id == run.main => {
            run.exit_code = exit.exit_code;
            run.processes.report_exit(run.exit_code.unwrap_or_default());
        }
        AdapterEvent::Terminated if id == run.main => {
            run.has_terminated = true;
            run.end();
            run.disconnect();
        }
        AdapterEvent::Terminated => session.disconnect(false),
        _ if session.phase >= Phase::Terminating => return,
        AdapterEvent::Initialized => session.is_ready = true,
        AdapterEvent::Capabilities(change) => {
            let changed = change.capabilities;
            session.add_capabilities(&changed.json);

            if changed.known.exception_breakpoint_filters.is_some() {
                workspace.filters = session.filters();
                session.send_exceptions(&workspace.preferences);
            }
        }
        AdapterEvent::Breakpoint(change) if change.reason == ChangeReason::Changed => {
            session.update_breakpoint(&mut workspace.breakpoints, &change.breakpoint);
        }
        // Unlike the others, gdb leaves a program stopped after attaching.
        AdapterEvent::Stopped(stop) if stop.reason == StopReason::Attach => {
            session.resume(Resume::Continue, stop.thread_id.unwrap_or(last_thread));
        }
        // lldb reports each thread that has reached a breakpoint.
        AdapterEvent::Stopped(stop) if is_stopped && stop.preserve_focus_hint => {
            let thread = stop.thread_id.unwrap_or(last_thread);
            session.threads.stop(thread, false);
            session.threads.last = last_thread;
        }
        AdapterEvent::Stopped(stop) => stopped(run, id, &stop, workspace),
        AdapterEvent::Continued(continued) => {
            let thread = continued.thread_id.unwrap_or(last_thread);
            if continued.is_for_all_threads() {
                session.threads.release_all();
            } else {
                session.threads.release(thread);
            }
            leave_if_running(run);
        }
        AdapterEvent::Thread(change) if is_stopped => {
            let thread = change.thread_id.unwrap_or(last_thread);
            let has_exited = change.reason == ChangeReason::Exited;

            if has_exited {
                session.threads.release(thread);
            }
            if has_exited || !session.awaits(|purpose| *purpose == Purpose::Threads) {
                session.request_threads();
            }
            follow_threads(run);
        }
        AdapterEvent::Invalidated(invalidated) if is_stopped => {
            invalidate(run, id, &invalidated.areas, workspace);
        }
        _ => return,
    }
    workspace.needs_drawing = true;
}

fn stopped(run: &mut Run, id: u64, stop: &Stopped, workspace: &Workspace) {
    let Some(session) = run.sessions.get_mut(&id) else {
        return;
    };
    session.stop(stop);
    let thread = session.threads.last;
    // A thread that stops by itself does not take the user away from another.
    let is_affected =
        |stack: &Stack| stack.session == id && (stack.thread == thread || stop.all_threads_stopped);
    if run.stack.as_ref().is_none_or(is_affected) {
        run.select_thread(id, thread);
    }
    if let Some(session) = run.sessions.get_mut(&id)
        && let Some(exception) = session.exception.clone()
        && !session.request_exception()
    {
        workspace.console.line(PROBLEM, &exception);
    }
}

/// Takes an `invalidated` event. Without areas, or with unknown ones, it is about everything.
fn invalidate(run: &mut Run, id: u64, areas: &[Area], workspace: &mut Workspace) {
    let is_about_stack = areas.is_empty() || areas.contains(&Area::Other);
    if let Some(session) = run.sessions.get_mut(&id).filter(|_| is_about_stack) {
        session.request_threads();
    }
    let shown = run.stack.as_ref().filter(|it| it.session == id);
    match shown.map(|it| it.thread) {
        Some(thread) if is_about_stack => run.select_thread(id, thread),
        Some(_) => run.forget_variables(&mut workspace.variables),
        None => {}
    }
}

fn leave_if_running(run: &mut Run) {
    if let Some(stack) = &run.stack
        && let Some(session) = run.sessions.get(&stack.session)
        && !session.threads.is_stopped(stack.thread)
    {
        run.leave_stack();
    }
}

/// Shows a thread that is stopped, if there is one.
fn follow_threads(run: &mut Run) {
    leave_if_running(run);
    run.show_any_stop();
}

fn serve(run: &mut Run, id: u64, request: &Incoming) -> Result {
    if run.is_ending() {
        respond(run, id, request, Err("debugging has ended".into()));
        return Ok(());
    }

    let arguments = &request.arguments;
    let answer = match request.command.known {
        ReverseCommand::RunInTerminal => {
            let terminal = run.processes.open_terminal(lenient::read(arguments))?;
            run.opening.insert(terminal, (id, request.clone()));
            return Ok(());
        }
        ReverseCommand::StartDebugging => {
            run.add_session(lenient::read(arguments))?;
            Ok(ReverseResponse::StartDebugging {})
        }
        ReverseCommand::Other => Err("apex does not support this request".into()),
    };

    respond(run, id, request, answer);
    Ok(())
}

fn respond(run: &mut Run, id: u64, request: &Incoming, answer: Answer<ReverseResponse>) {
    if let Some(session) = run.sessions.get_mut(&id) {
        session.link.respond(request, answer);
    }
}
