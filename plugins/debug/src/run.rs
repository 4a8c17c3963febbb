//! One run of a program: a session for each of its processes, and the stop that is being shown.

use std::collections::BTreeMap;

use apex_sdk::{ChildEvent, Event, ExitStatus, Result, session, tasks, terminal};
use serde_json::{Value, json};

use crate::breakpoints::Breakpoints;
use crate::console::{Console, NOTE, PROBLEM};
use crate::json::text;
use crate::launch::Plan;
use crate::link::{Answer, Message};
use crate::preferences::Preferences;
use crate::processes::Processes;
use crate::session::{Phase, Purpose, Session};
use crate::sources::{Place, Sources};
use crate::stack::Stack;
use crate::variables::Variables;

/// How long an adapter may take to disconnect. Killing it sooner could harm an attached program.
const KILL_DEADLINE_MS: u64 = 2000;
const DETACH_DEADLINE_MS: u64 = 30_000;

/// The state that outlives a run.
#[derive(Default)]
pub struct Workspace {
    pub breakpoints: Breakpoints,
    pub preferences: Preferences,
    pub variables: Variables,
    pub console: Console,
    /// The kinds of exception that the last adapter can stop on.
    pub filters: Vec<Value>,
    /// Whether the panels and the marks of the stop are out of date.
    pub needs_drawing: bool,
}

pub struct Run {
    pub processes: Processes,
    pub sources: Sources,
    /// By the id of their program or stream.
    pub sessions: BTreeMap<u64, Session>,
    pub stack: Option<Stack>,
    /// The line of `RunToCursor`.
    pub goal: Option<Place>,
    pub exit_code: Option<i64>,
    pub failure: Option<String>,
    /// The session with which the run ends.
    main: u64,
    /// The session and the request that wait for each terminal to open.
    opening: BTreeMap<u64, (u64, Value)>,
    deadline: Option<Event>,
}

impl Run {
    pub fn start(plan: Plan) -> Result<Self> {
        let mut processes = Processes::new(plan);
        let mut sources = Sources::default();
        session::buffers()
            .iter()
            .try_for_each(|it| sources.add(it))?;
        let main = processes.connect(None)?;
        let plan = &processes.plan;
        let arguments = plan.arguments.clone();
        let session = Session::new(
            main,
            &plan.name,
            &plan.adapter_id,
            plan.is_attach,
            arguments,
        );
        Ok(Self {
            processes,
            sources,
            sessions: [(main, session)].into(),
            stack: None,
            goal: None,
            exit_code: None,
            failure: None,
            main,
            opening: BTreeMap::new(),
            deadline: None,
        })
    }

    /// Returns the session that is shown, or else the main one.
    pub fn session(&mut self) -> Option<&mut Session> {
        let id = self.stack.as_ref().map_or(self.main, |it| it.session);
        self.sessions.get_mut(&id)
    }

    /// Returns the selected frame's place in the editor.
    pub fn place(&self) -> Option<Place> {
        let place = self.stack.as_ref()?.frame()?.place.as_ref()?;
        Some(self.sources.to_editor(place))
    }

    pub fn exception(&self) -> Option<&str> {
        let stack = self.stack.as_ref()?;
        let session = self.sessions.get(&stack.session)?;
        session
            .exception
            .as_deref()
            .filter(|_| session.thread == stack.thread)
    }

    pub fn awaits(&self, matches: impl Fn(&Purpose) -> bool) -> bool {
        self.sessions.values().any(|it| it.awaits(&matches))
    }

    pub fn is_starting(&self) -> bool {
        let main = self.sessions.get(&self.main);
        main.is_some_and(|it| {
            it.phase < Phase::Configured || it.awaits(|it| *it == Purpose::Launch)
        })
    }

    pub fn is_ending(&self) -> bool {
        self.deadline.is_some()
    }

    /// Kills a program that was launched, and detaches from any other.
    pub fn end(&mut self) {
        if self.is_ending() {
            return;
        }
        let kills = !self.processes.plan.is_attach;
        self.stack = None;
        self.sessions
            .values_mut()
            .for_each(|it| it.disconnect(kills));
        let delay_ms = if kills {
            KILL_DEADLINE_MS
        } else {
            DETACH_DEADLINE_MS
        };
        self.deadline = tasks::timer(delay_ms).ok();
    }

    pub fn select_thread(&mut self, session: u64, thread: i64) {
        self.leave_stack();
        self.stack = Some(Stack {
            session,
            thread,
            ..Stack::default()
        });
        self.request_frames();
    }

    pub fn request_frames(&mut self) {
        if let Some(page) = self.stack.as_ref().map(Stack::next_page)
            && !self.awaits(|it| *it == Purpose::Frames)
            && let Some(session) = self.session()
        {
            session.link.request("stackTrace", page, Purpose::Frames);
        }
    }

    /// Has the variables read again.
    pub fn forget_variables(&mut self, variables: &mut Variables) {
        variables.clear();
        if let Some(session) = self.session() {
            session
                .link
                .requests
                .pending
                .retain(|_, it| !it.is_for_variables());
        }
    }

    pub fn resume(&mut self, command: &str) {
        if let Some(thread) = self.stack.as_ref().map(|it| it.thread)
            && let Some(session) = self.session()
        {
            session.is_stopped = false;
            session
                .link
                .request(command, json!({"threadId": thread}), Purpose::Resume);
            self.leave_stack();
        }
    }

    /// Shows a stopped process, unless one is shown.
    pub fn show_any_stop(&mut self) {
        if self.stack.is_none()
            && let Some((id, session)) = self.sessions.iter().find(|it| it.1.is_stopped)
        {
            self.select_thread(*id, session.thread);
        }
    }

    pub fn configure(&mut self, workspace: &mut Workspace) {
        let Workspace {
            breakpoints,
            preferences,
            ..
        } = workspace;
        for session in self.sessions.values_mut() {
            session.configure(breakpoints, preferences, &self.sources, self.goal.as_ref());
        }
        breakpoints.unsent.clear();
    }

    pub fn request_variables(&mut self, workspace: &mut Workspace) {
        if let Some(frame) = self.stack.as_ref().and_then(Stack::frame).map(|it| it.id)
            && let Some(session) = self.session()
        {
            let watches = &workspace.preferences.watches;
            for (command, arguments, id) in workspace.variables.queries(frame, watches) {
                let purpose = match command {
                    "evaluate" => Purpose::Watch(id),
                    _ => Purpose::Children(id),
                };
                session.link.request(command, arguments, purpose);
            }
        }
    }

    pub fn handle(&mut self, event: &Event, workspace: &mut Workspace) {
        if self.deadline.as_ref() == Some(event) {
            self.processes.kill();
        }
        let Event::Child(id, event) = event else {
            return;
        };
        if !self.processes.handle(*id, event) {
            return;
        }
        if let Some((session, request)) = self.opening.remove(id) {
            let answer = match (event, terminal::started(*id)) {
                (ChildEvent::Writable, Some(it)) => Ok(json!({"processId": it.pid})),
                _ => Err("the program's terminal did not open".into()),
            };
            self.respond(session, &request, answer);
        }
        match (event, self.sessions.get_mut(id)) {
            (ChildEvent::Stderr(bytes), _) if self.deadline.is_none() => {
                workspace
                    .console
                    .write(NOTE, &String::from_utf8_lossy(bytes));
            }
            (ChildEvent::Stdout(bytes), _) => self.read(*id, bytes, workspace),
            (ChildEvent::Writable, Some(session)) => session.link.child.flush(),
            // Ctrl-C or closing the window ends only the process that keeps gdb's terminal open.
            (ChildEvent::Exited(_), None) if self.processes.plan.terminal == Some(*id) => {
                self.end()
            }
            (ChildEvent::Exited(status), Some(session)) => {
                if session.phase != Phase::Disconnecting && *id == self.main {
                    let (ExitStatus::Code(code) | ExitStatus::Signal(code)) = status;
                    self.fail(
                        *id,
                        format!("the adapter has exited with status {code}"),
                        workspace,
                    );
                }
                self.close(*id, workspace);
            }
            _ => {}
        }
    }

    fn read(&mut self, id: u64, mut input: &[u8], workspace: &mut Workspace) {
        while let Some(session) = self.sessions.get_mut(&id)
            && let Some(message) = session.link.next(&mut input)
        {
            match message {
                Message::Response(purpose, answer) => self.receive(id, purpose, answer, workspace),
                Message::Event(name, body) => self.receive_event(id, &name, &body, workspace),
                Message::Request(request) => {
                    if let Err(error) = self.serve(id, &request) {
                        workspace.console.line(PROBLEM, &error.message);
                        self.respond(id, &request, Err(error.message));
                    }
                }
                // Its request is unknown, so those that can have large responses all fail.
                Message::Unreadable => {
                    let is_large = |it: &Purpose| it.is_for_stack() || *it == Purpose::Evaluate;
                    let lost = session
                        .link
                        .requests
                        .pending
                        .extract_if(.., |_, it| is_large(it));
                    let problem = "the adapter's message is invalid or larger than 8 MiB";
                    workspace.console.line(PROBLEM, problem);
                    for (_, purpose) in Vec::from_iter(lost) {
                        self.receive(id, purpose, Err("no answer".into()), workspace);
                    }
                }
                Message::Garbage(text) => {
                    let problem = format!("the adapter sent {text:?} instead of a message");
                    self.fail(id, problem, workspace);
                }
            }
        }
    }

    fn receive(&mut self, id: u64, purpose: Purpose, answer: Answer, workspace: &mut Workspace) {
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        workspace.needs_drawing = true;
        match (purpose, answer) {
            (Purpose::Initialize, Ok(capabilities)) => {
                session.launch(capabilities);
                workspace.filters = session.filters().into();
            }
            // gdb 15 refuses `configurationDone` because the program already runs.
            (Purpose::Launch, Err(why)) if why == "notStopped" => {}
            (Purpose::Initialize | Purpose::Launch, Err(why)) => self.fail(id, why, workspace),
            (Purpose::Breakpoints(sent), answer) => {
                session.receive_breakpoints(&mut workspace.breakpoints, sent, &answer);
            }
            (Purpose::Threads, answer) => session.receive_threads(&answer.unwrap_or_default()),
            (Purpose::ThreadsToPause, answer) => {
                let thread = answer.unwrap_or_default()["threads"][0]["id"].as_i64();
                let arguments = json!({"threadId": thread.unwrap_or(session.thread)});
                session.link.request("pause", arguments, Purpose::Other);
            }
            (Purpose::Resume, Err(why)) => {
                workspace.console.line(PROBLEM, &why);
                session.is_stopped = true;
                self.show_any_stop();
            }
            (Purpose::Frames, Ok(body)) => self.stack.iter_mut().for_each(|it| it.receive(&body)),
            (Purpose::Children(node), answer) => workspace.variables.receive(node, &answer),
            (Purpose::Watch(node), answer) => workspace.variables.receive_watch(node, &answer),
            (Purpose::Evaluate, Ok(body)) => {
                if !text(&body["result"]).is_empty() {
                    workspace.console.line("", text(&body["result"]));
                }
                // It may have been an assignment.
                self.forget_variables(&mut workspace.variables);
            }
            (Purpose::Disconnect, _) => self.close(id, workspace),
            (Purpose::Launch | Purpose::Resume | Purpose::Other, Ok(_)) => {}
            (_, Err(why)) => workspace.console.line(PROBLEM, &why),
        }
    }

    fn receive_event(&mut self, id: u64, name: &str, body: &Value, workspace: &mut Workspace) {
        let Some(session) = self.sessions.get_mut(&id) else {
            return;
        };
        let shown = self.stack.as_ref().filter(|it| it.session == id);
        match name {
            "output" if body["category"] != "telemetry" => {
                let style = if body["category"] == "stderr" {
                    PROBLEM
                } else {
                    ""
                };
                return workspace.console.write(style, text(&body["output"]));
            }
            "exited" if id == self.main => self.exit_code = body["exitCode"].as_i64(),
            _ if session.phase == Phase::Disconnecting => return,
            "initialized" => session.is_ready = true,
            "breakpoint" if body["reason"] == "changed" => {
                session.update_breakpoint(&mut workspace.breakpoints, &body["breakpoint"]);
            }
            // lldb reports each thread that has reached a breakpoint.
            "stopped" if session.is_stopped && body["preserveFocusHint"] == true => {}
            // Unlike the others, gdb leaves a program stopped after attaching.
            "stopped" if body["reason"] == "attach" => {
                let arguments = json!({"threadId": body["threadId"]});
                session.link.request("continue", arguments, Purpose::Resume);
            }
            "stopped" => {
                session.stop(body);
                if let Some(exception) = &session.exception {
                    workspace.console.line(PROBLEM, exception);
                }
                if shown.is_some() || self.stack.is_none() {
                    let thread = session.thread;
                    self.select_thread(id, thread);
                }
            }
            "continued"
                if body["allThreadsContinued"] != false || body["threadId"] == session.thread =>
            {
                session.is_stopped = false;
                if shown.is_some() {
                    self.leave_stack();
                }
            }
            "terminated" if id == self.main => self.end(),
            "terminated" => session.disconnect(false),
            _ => return,
        }
        workspace.needs_drawing = true;
    }

    fn serve(&mut self, id: u64, request: &Value) -> Result {
        let arguments = &request["arguments"];
        match text(&request["command"]) {
            _ if self.is_ending() => self.respond(id, request, Err("debugging has ended".into())),
            "runInTerminal" => {
                let terminal = self.processes.open_terminal(arguments)?;
                self.opening.insert(terminal, (id, request.clone()));
            }
            "startDebugging" => {
                let configuration = &arguments["configuration"];
                let port = configuration["connect"]["port"].as_u64();
                let child = self
                    .processes
                    .connect(port.and_then(|it| it.try_into().ok()))?;
                let name = configuration["name"].as_str().unwrap_or("Subprocess");
                let adapter = &self.processes.plan.adapter_id;
                let is_attach = arguments["request"] == "attach";
                let session = Session::new(child, name, adapter, is_attach, configuration.clone());
                self.sessions.insert(child, session);
                self.respond(id, request, Ok(json!({})));
            }
            _ => self.respond(
                id,
                request,
                Err("apex does not support this request".into()),
            ),
        }
        Ok(())
    }

    fn respond(&mut self, id: u64, request: &Value, answer: Answer) {
        if let Some(session) = self.sessions.get_mut(&id) {
            session.link.respond(request, answer);
        }
    }

    fn leave_stack(&mut self) {
        if let Some(session) = self.session() {
            session
                .link
                .requests
                .pending
                .retain(|_, it| !it.is_for_stack());
        }
        self.stack = None;
    }

    fn fail(&mut self, id: u64, problem: String, workspace: &mut Workspace) {
        if id == self.main {
            self.failure.get_or_insert(problem);
            self.end();
        } else {
            workspace.console.line(PROBLEM, &problem);
            self.close(id, workspace);
        }
    }

    fn close(&mut self, id: u64, workspace: &mut Workspace) {
        let closed = self.sessions.remove(&id);
        self.stack.take_if(|it| it.session == id);
        workspace.breakpoints.forget_verdicts(id);
        workspace.needs_drawing = true;
        if self.is_ending() && self.exit_code.is_some() && self.processes.plan.terminal.is_none() {
            // Until the deadline, a launcher can pass the program's status on to its terminal.
            closed
                .into_iter()
                .for_each(|mut it| it.link.child.close_input());
        } else if self.sessions.is_empty() {
            self.processes.kill();
        } else if let Some(session) = closed.filter(|_| id != self.main) {
            session.link.child.kill();
            self.show_any_stop();
        }
    }
}
