//! Takes the events of a run's processes, and the responses, events and requests of its adapters.

use apex_sdk::{ChildEvent, Event, ExitStatus, Result, show_output, terminal};
use serde_json::{Value, json};

use crate::console::{NOTE, PROBLEM};
use crate::exceptions;
use crate::json::{items, text};
use crate::link::{Answer, Message};
use crate::run::{Run, Workspace};
use crate::session::{Phase, Purpose};
use crate::stack::{self, Stack};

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
            (ChildEvent::Writable, Some(it)) => Ok(json!({"processId": it.pid})),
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
                let problem = format!("the adapter has exited with status {}", code_of(status));
                run.fail(*id, problem, workspace);
            }
            run.close(*id, workspace);
        }
        (ChildEvent::Exited(status), None) => exited(run, *id, status),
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

/// Takes the end of a process that is not a session.
fn exited(run: &mut Run, id: u64, status: &ExitStatus) {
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
            Message::Event(name, body) => receive_event(run, id, &name, &body, workspace),
            Message::Request(request) => {
                if let Err(error) = serve(run, id, &request) {
                    workspace.console.line(PROBLEM, &error.message);
                    respond(run, id, &request, Err(error.message));
                }
            }
            // Its request is unknown, so those that can have large responses all fail.
            Message::Unreadable => {
                let is_large =
                    |it: &Purpose| it.is_for_stack() || matches!(it, Purpose::Evaluate(_));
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

fn receive(run: &mut Run, id: u64, purpose: Purpose, answer: Answer, workspace: &mut Workspace) {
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
            session.receive_breakpoints(&mut workspace.breakpoints, sent, &answer);
        }
        (Purpose::Threads, answer) => session.threads.receive(&answer.unwrap_or_default()),
        (Purpose::ThreadsToPause, answer) => {
            let thread = answer.unwrap_or_default()["threads"][0]["id"].as_i64();
            // js-debug's first session only starts the others.
            if thread.is_some() || !has_children {
                let arguments = json!({"threadId": thread.unwrap_or(session.threads.last)});
                session.is_pausing = true;
                session.link.request("pause", arguments, Purpose::Other);
            }
        }
        (Purpose::Resume(resumed), answer) => {
            session.threads.confirm(&resumed, answer.as_ref().ok());
            if answer
                .inspect_err(|why| console.line(PROBLEM, why))
                .is_err()
                || !resumed.is_step
            {
                follow_threads(run);
            }
        }
        (Purpose::Frames, Ok(body)) => run.stack.iter_mut().for_each(|it| it.receive(&body)),
        (Purpose::Source(reference), Ok(body)) => {
            if let Err(error) = show_source(run, &reference, text(&body["content"])) {
                console.line(PROBLEM, &error.message);
            }
        }
        (purpose @ (Purpose::Exception | Purpose::Signal), answer) => {
            let body = answer.unwrap_or_default();
            let (heading, rest) = match purpose {
                Purpose::Exception => exceptions::describe_info(&body).unzip(),
                _ => (exceptions::describe_signal(text(&body["result"])), None),
            };
            session.exception = heading.or(session.exception.take());
            rest.filter(|it| !it.is_empty())
                .inspect(|it| console.line(NOTE, it));
            session
                .exception
                .iter()
                .for_each(|it| console.line(PROBLEM, it));
        }
        (Purpose::Children(node), answer) => workspace.variables.receive(node, &answer),
        (Purpose::Watch(node), answer) => workspace.variables.receive_watch(node, &answer),
        (Purpose::Evaluate(expression), Ok(body)) => {
            // It may have been an assignment.
            run.forget_variables(&mut workspace.variables);
            let value = text(&body["result"]);
            if run.stack.is_some() && workspace.variables.add_result(&expression, &body) {
                console.line("", &format!("▸ {value}"));
                console.line(NOTE, "F7 expands it among the variables");
            } else if !value.is_empty() {
                console.line("", value);
            }
        }
        (Purpose::Completions(asked), answer) => asked.answer(&answer.unwrap_or_default()),
        (Purpose::Terminate, Err(_)) => run.disconnect(),
        (Purpose::Disconnect, _) => run.close(id, workspace),
        (Purpose::Launch | Purpose::Terminate | Purpose::Other, Ok(_)) => {}
        (_, Err(why)) => console.line(PROBLEM, &why),
    }
}

fn show_source(run: &mut Run, reference: &Value, content: &str) -> Result {
    let name = format!("{}/+Source", run.processes.plan.directory);
    run.source_proposal = Some(show_output(&name, content.into())?);
    run.stack
        .iter_mut()
        .for_each(|it| it.locate(reference, &name));
    Ok(())
}

fn receive_event(run: &mut Run, id: u64, name: &str, body: &Value, workspace: &mut Workspace) {
    let Some(session) = run.sessions.get_mut(&id) else {
        return;
    };
    let thread = body["threadId"].as_i64().unwrap_or(session.threads.last);
    let is_stopped = session.threads.any_stopped().is_some();
    match name {
        "output" if body["category"] != "telemetry" => {
            let style = if body["category"] == "stderr" {
                PROBLEM
            } else {
                ""
            };
            let output = runners::plain(text(&body["output"]));
            return workspace.console.write(style, &output);
        }
        "exited" if id == run.main => {
            run.exit_code = body["exitCode"].as_i64();
            run.processes.report_exit(run.exit_code.unwrap_or_default());
        }
        "terminated" if id == run.main => {
            run.has_terminated = true;
            run.end();
            run.disconnect();
        }
        "terminated" => session.disconnect(false),
        _ if session.phase >= Phase::Terminating => return,
        "initialized" => session.is_ready = true,
        "capabilities" => {
            session.add_capabilities(&body["capabilities"]);
            if !body["capabilities"]["exceptionBreakpointFilters"].is_null() {
                workspace.filters = session.filters();
                session.send_exceptions(&workspace.preferences);
            }
        }
        "breakpoint" if body["reason"] == "changed" => {
            session.update_breakpoint(&mut workspace.breakpoints, &body["breakpoint"]);
        }
        // Unlike the others, gdb leaves a program stopped after attaching.
        "stopped" if body["reason"] == "attach" => session.resume("continue", thread),
        // lldb reports each thread that has reached a breakpoint.
        "stopped" if is_stopped && body["preserveFocusHint"] == true => {
            let last = session.threads.last;
            session.threads.stop(thread, false);
            session.threads.last = last;
        }
        "stopped" => stopped(run, id, body, workspace),
        "continued" => {
            match body["allThreadsContinued"] == false {
                true => session.threads.release(thread),
                false => session.threads.release_all(),
            }
            leave_if_running(run);
        }
        "thread" if is_stopped => {
            if body["reason"] == "exited" {
                session.threads.release(thread);
            }
            if !session.awaits(|it| *it == Purpose::Threads) || body["reason"] == "exited" {
                session.request_threads();
            }
            follow_threads(run);
        }
        "invalidated" if is_stopped => invalidate(run, id, body, workspace),
        _ => return,
    }
    workspace.needs_drawing = true;
}

fn stopped(run: &mut Run, id: u64, body: &Value, workspace: &Workspace) {
    let Some(session) = run.sessions.get_mut(&id) else {
        return;
    };
    session.stop(body);
    let thread = session.threads.last;
    // A thread that stops by itself does not take the user away from another.
    let is_affected =
        |it: &Stack| it.session == id && (it.thread == thread || body["allThreadsStopped"] == true);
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
fn invalidate(run: &mut Run, id: u64, body: &Value, workspace: &mut Workspace) {
    let areas = items(&body["areas"]);
    let is_about_stack = areas.is_empty() || areas.iter().any(|it| it != "variables");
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

fn serve(run: &mut Run, id: u64, request: &Value) -> Result {
    let arguments = &request["arguments"];
    let answer = match text(&request["command"]) {
        _ if run.is_ending() => Err("debugging has ended".into()),
        "runInTerminal" => {
            let terminal = run.processes.open_terminal(arguments)?;
            run.opening.insert(terminal, (id, request.clone()));
            return Ok(());
        }
        "startDebugging" => run.add_session(arguments).map(|_| Ok(json!({})))?,
        _ => Err("apex does not support this request".into()),
    };
    respond(run, id, request, answer);
    Ok(())
}

fn respond(run: &mut Run, id: u64, request: &Value, answer: Answer) {
    if let Some(session) = run.sessions.get_mut(&id) {
        session.link.respond(request, answer);
    }
}
