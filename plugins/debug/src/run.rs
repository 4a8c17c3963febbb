//! One run of a program: a session for each of its processes, and the stop that is being shown.

use std::collections::BTreeMap;

use apex_sdk::{BufferId, BufferInfo, Event, Result, tasks};

use crate::breakpoints::Breakpoints;
use crate::console::{Console, PROBLEM};
use crate::launch::Plan;
use crate::mention::Mention;
use crate::preferences::Preferences;
use crate::processes::Processes;
use crate::protocol::envelope::Incoming;
use crate::protocol::requests::{Request, Resume, StartDebugging, StartKind};
use crate::protocol::responses::ExceptionFilter;
use crate::session::{Phase, Purpose, Session};
use crate::sources::{Place, Sources, Texts};
use crate::stack::{Frame, Stack};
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
    pub filters: Vec<ExceptionFilter>,
    /// Whether the panels and the marks of the stop are out of date.
    pub needs_drawing: bool,
}

pub struct Run {
    pub processes: Processes,
    /// By the id of their program or stream.
    pub sessions: BTreeMap<u64, Session>,
    pub stack: Option<Stack>,
    /// The line of `RunToCursor`, whose path follows the buffer's name.
    pub goal: Option<(BufferId, Place)>,
    pub exit_code: Option<i64>,
    pub failure: Option<String>,
    /// The session with which the run ends.
    pub main: u64,
    /// Whether that has said that its program has ended.
    pub has_terminated: bool,
    /// The session and the request that wait for each terminal to open.
    pub opening: BTreeMap<u64, (u64, Incoming)>,
    pub deadline: Option<Event>,
    /// The undecided proposal to show a source that only the adapter has.
    pub source_proposal: Option<u64>,
    /// Why the adapter has refused the last change of a variable.
    pub assignment_failure: Option<String>,
    texts: Texts,
}

impl Run {
    pub fn start(plan: Plan) -> Result<Self> {
        let start = StartDebugging {
            request: if plan.is_attach {
                StartKind::Attach
            } else {
                StartKind::Launch
            },
            configuration: plan.arguments.clone().into(),
        };

        let mut run = Self {
            processes: Processes::new(plan),
            sessions: BTreeMap::new(),
            stack: None,
            goal: None,
            exit_code: None,
            failure: None,
            main: 0,
            has_terminated: false,
            opening: BTreeMap::new(),
            deadline: None,
            source_proposal: None,
            assignment_failure: None,
            texts: Texts::default(),
        };
        run.main = run.add_session(start)?;
        Ok(run)
    }

    /// Returns the new session's id.
    pub fn add_session(&mut self, start: StartDebugging) -> Result<u64> {
        let sources = Sources::new(&mut self.texts)?;
        let port = start.configuration.known.connect.port;
        let id = self.processes.connect(port)?;

        let session = Session::new(id, &self.processes.plan, start, sources);
        self.sessions.insert(id, session);
        Ok(id)
    }

    /// Takes a file that has been opened since its process started.
    pub fn add_source(&mut self, buffer: &BufferInfo) -> Result {
        let mut all = self.sessions.values_mut();
        all.try_for_each(|it| it.sources.add(buffer, &mut self.texts))
    }

    /// Returns the session that is shown, or else the main one.
    pub fn session(&mut self) -> Option<&mut Session> {
        let id = self.stack.as_ref().map_or(self.main, |it| it.session);
        self.sessions.get_mut(&id)
    }

    /// Returns the selected frame's place in the editor.
    pub fn place(&self) -> Option<Place> {
        let stack = self.stack.as_ref()?;
        let place = stack.frame()?.place.as_ref()?;
        Some(self.sessions.get(&stack.session)?.sources.to_editor()(
            place,
        ))
    }

    /// Returns the variable at a position in the selected frame's file. In another file, its name
    /// would mean something else.
    pub fn mention_at(&self, buffer: &BufferInfo, position: u64) -> Option<Mention> {
        if self.place()?.path != buffer.name {
            return None;
        }
        Mention::find(buffer, position)
    }

    pub fn exception(&self) -> Option<&str> {
        let stack = self.stack.as_ref()?;
        let session = self.sessions.get(&stack.session)?;
        session
            .exception
            .as_deref()
            .filter(|_| session.threads.last == stack.thread)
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

    /// Ends a program that was launched, and detaches from any other.
    pub fn end(&mut self) {
        if self.is_ending() {
            return;
        }
        let kills = !self.processes.plan.is_attach;
        self.stack = None;
        let can_ask = self.sessions.get(&self.main).is_some_and(|it| {
            it.phase == Phase::Configured && it.capabilities.supports_terminate_request
        });
        if kills && can_ask && !self.has_terminated && self.failure.is_none() {
            for (id, session) in &mut self.sessions {
                session.begin_ending(Phase::Terminating);
                if *id == self.main {
                    session
                        .link
                        .request(Request::Terminate {}, Purpose::Terminate);
                }
            }
        } else {
            self.disconnect();
        }
        let delay_ms = if kills {
            KILL_DEADLINE_MS
        } else {
            DETACH_DEADLINE_MS
        };
        self.deadline = tasks::timer(delay_ms).ok();
    }

    pub fn disconnect(&mut self) {
        let kills = !self.processes.plan.is_attach;
        let sessions = self.sessions.values_mut();
        sessions.for_each(|it| it.disconnect(kills));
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
            session.link.request(page, Purpose::Frames);
        }
    }

    /// Asks for the text of a frame, if only the adapter has it. Returns whether it does.
    pub fn request_source(&mut self, index: usize) -> bool {
        let frame = self.stack.as_ref().and_then(|it| it.frames.get(index));
        let missing = frame.filter(|it: &&Frame| it.place.is_none());
        let (Some(source), Some(session)) =
            (missing.and_then(|it| it.source.clone()), self.session())
        else {
            return false;
        };

        let reference = source.known.source_reference;
        let request = Request::Source {
            source: source.json,
            source_reference: reference,
        };
        session.link.request(request, Purpose::Source(reference));
        true
    }

    /// Has the variables read again.
    pub fn forget_variables(&mut self, variables: &mut Variables) {
        variables.reload();
        if let Some(session) = self.session() {
            session
                .link
                .requests
                .pending
                .retain(|_, it| !it.is_for_variables());
        }
    }

    pub fn resume(&mut self, command: Resume) {
        if let Some(thread) = self.stack.as_ref().map(|it| it.thread)
            && let Some(session) = self.session()
        {
            session.resume(command, thread);
            self.leave_stack();
        }
    }

    /// Shows a stopped process, unless one is shown.
    pub fn show_any_stop(&mut self) {
        let all = self.sessions.iter();
        // The response says which threads have stayed stopped.
        let mut settled = all.filter(|it| !it.1.awaits(|it| matches!(it, Purpose::Resume(_))));
        let found = settled.find_map(|(id, it)| Some((*id, it.threads.any_stopped()?)));
        if let (None, Some((id, thread))) = (&self.stack, found) {
            self.select_thread(id, thread);
        }
    }

    pub fn configure(&mut self, workspace: &mut Workspace) {
        let Workspace {
            breakpoints,
            preferences,
            ..
        } = workspace;
        let goal = self.goal.as_ref().map(|(_, place)| place);
        for session in self.sessions.values_mut() {
            session.configure(breakpoints, preferences, goal);
        }
        breakpoints.unsent.clear();
    }

    pub fn request_variables(&mut self, workspace: &mut Workspace) {
        if let Some(frame) = self.stack.as_ref().and_then(Stack::frame).map(|it| it.id)
            && let Some(session) = self.session()
        {
            let watches = &workspace.preferences.watches;
            for (request, id) in workspace.variables.queries(frame, watches) {
                let purpose = match request {
                    Request::Evaluate { .. } => Purpose::Watch(id),
                    _ => Purpose::Children(id),
                };
                session.link.request(request, purpose);
            }
        }
    }

    pub fn leave_stack(&mut self) {
        if let Some(session) = self.session() {
            session
                .link
                .requests
                .pending
                .retain(|_, it| !it.is_for_stack());
        }
        self.stack = None;
    }

    pub fn fail(&mut self, id: u64, problem: String, workspace: &mut Workspace) {
        if id == self.main {
            self.failure.get_or_insert(problem);
            self.end();
            self.disconnect();
        } else {
            workspace.console.line(PROBLEM, &problem);
            self.close(id, workspace);
        }
    }

    pub fn close(&mut self, id: u64, workspace: &mut Workspace) {
        let closed = self.sessions.remove(&id);
        self.stack.take_if(|it| it.session == id);
        workspace.breakpoints.forget_verdicts(id);
        workspace.needs_drawing = true;
        let has_exited = self.exit_code.is_some() || self.has_terminated;
        if self.is_ending() && has_exited && self.processes.has_open_terminal() {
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
