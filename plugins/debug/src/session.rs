//! The conversation with an adapter about one process: its start, its breakpoints and its threads.

use std::collections::BTreeMap;

use runners::{Debugging, lenient};
use serde_json::{Map, Value, json};

use crate::breakpoints::{Breakpoint, Breakpoints, Verdict};
use crate::completions::Asked;
use crate::exceptions;
use crate::launch::Plan;
use crate::link::{Answer, Link};
use crate::mention::Mention;
use crate::preferences::Preferences;
use crate::protocol::events::Stopped;
use crate::protocol::requests::{
    Context, Initialize, Request, Resume, SourceBreakpoint, SourceFile, StartDebugging, StartKind,
};
use crate::protocol::responses::{BreakpointStatus, Capabilities, ExceptionFilter, SetBreakpoints};
use crate::sources::{Place, Sources};
use crate::text::brief;
use crate::threads::{Resumed, Threads};

/// The id of the breakpoint of `RunToCursor`. The user's start at 1.
const GOAL: u64 = 0;

/// Why a request was sent.
#[derive(PartialEq, Eq)]
pub enum Purpose {
    Initialize,
    Launch,
    Breakpoints(Vec<Sent>),
    Threads,
    /// Pausing needs a thread.
    ThreadsToPause,
    Resume(Resumed),
    Frames,
    /// It has the reference.
    Source(u64),
    Exception,
    Signal,
    /// These two have the id of a node.
    Children(u64),
    Watch(u64),
    /// It has the expression.
    Evaluate(String),
    /// It has the id of the UI's request.
    Hover(u64, Mention),
    /// It has the old value.
    Assign(String),
    Completions(Asked),
    Terminate,
    Disconnect,
    /// Only a failure matters.
    Other,
}

impl Purpose {
    pub const fn is_assignment(&self) -> bool {
        matches!(self, Self::Assign(_))
    }

    pub fn is_for_variables(&self) -> bool {
        matches!(self, Self::Children(_) | Self::Watch(_) | Self::Hover(..))
    }

    /// Returns whether the response is useless once the thread runs or another is selected.
    pub fn is_for_stack(&self) -> bool {
        let is_for_stop = matches!(self, Self::Exception | Self::Signal | Self::Source(_));
        *self == Self::Frames || is_for_stop || self.is_for_variables()
    }
}

/// A line of the program, and the ids of its breakpoints.
#[derive(Clone, PartialEq, Eq)]
pub struct Sent {
    line: usize,
    ids: Vec<u64>,
    description: SourceBreakpoint,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    Initializing,
    Launching,
    Configuring,
    Configured,
    /// The program may be cleaning up.
    Terminating,
    Disconnecting,
}

pub struct Session {
    pub name: String,
    pub link: Link<Purpose>,
    pub capabilities: Capabilities,
    /// The capabilities as JSON, in which a later event replaces single keys.
    announced: Map<String, Value>,
    pub phase: Phase,
    /// Whether the adapter has sent `initialized`, which some do before their capabilities.
    pub is_ready: bool,
    pub sources: Sources,
    pub threads: Threads,
    /// A description, if the last stop was at an exception.
    pub exception: Option<String>,
    /// Whether the last stop was wherever the program happened to be.
    pub is_interrupted: bool,
    pub is_pausing: bool,
    /// Why the adapter cannot stop at the line of `RunToCursor`.
    pub goal_rejection: Option<String>,
    is_gdb: bool,
    test: Option<Debugging>,
    /// The request `launch` or `attach`, until it is sent.
    launch: Option<Request>,
    /// The last request's breakpoints, by the program's name for the file.
    requested: BTreeMap<String, Vec<Sent>>,
    /// By the adapter's id.
    sent: BTreeMap<i64, Sent>,
}

impl Session {
    pub fn new(id: u64, plan: &Plan, start: StartDebugging, sources: Sources) -> Self {
        let client = Initialize {
            client_id: "apex",
            client_name: "apex",
            adapter_id: plan.adapter_id.clone(),
            path_format: "path",
            lines_start_at_1: true,
            columns_start_at_1: true,
            supports_variable_paging: true,
            supports_invalidated_event: true,
            supports_run_in_terminal_request: true,
            supports_start_debugging_request: true,
        };
        let mut link = Link::new(id);
        link.request(Request::Initialize(client), Purpose::Initialize);

        let configuration = start.configuration;
        let launch = match start.request {
            StartKind::Launch => Request::Launch(configuration.json),
            StartKind::Attach => Request::Attach(configuration.json),
        };

        Self {
            name: brief(configuration.known.name.as_ref().unwrap_or(&plan.name), 60),
            link,
            capabilities: Capabilities::default(),
            announced: Map::new(),
            phase: Phase::Initializing,
            is_ready: false,
            sources,
            threads: Threads::default(),
            is_interrupted: false,
            is_pausing: false,
            exception: None,
            goal_rejection: None,
            test: plan.test.clone(),
            is_gdb: plan.adapter_id == "gdb",
            launch: Some(launch),
            requested: BTreeMap::new(),
            sent: BTreeMap::new(),
        }
    }

    pub fn add_capabilities(&mut self, more: &Value) {
        self.announced.append(&mut lenient::read(more));
        self.capabilities = lenient::read(&json!(self.announced));
    }

    pub fn launch(&mut self) {
        self.phase = Phase::Launching;
        // gdb 15 runs the program at `launch`, so gdb gets the breakpoints first.
        if !self.is_gdb {
            self.send_launch();
        }
    }

    fn send_launch(&mut self) {
        if let Some(request) = self.launch.take() {
            self.link.request(request, Purpose::Launch);
        }
    }

    /// Returns the request for a line of the console.
    pub fn evaluation(&self, line: &str, frame_id: Option<i64>) -> Request {
        // gdb's `repl` takes only commands. As with lldb, the user starts those with a backquote.
        let (expression, context) = match (self.is_gdb, line.strip_prefix('`')) {
            (false, _) => (line, Context::Repl),
            (true, Some(command)) => (command, Context::Repl),
            (true, None) => (line, Context::Watch),
        };

        Request::Evaluate {
            expression: expression.into(),
            context,
            frame_id,
        }
    }

    pub fn awaits(&self, matches: impl Fn(&Purpose) -> bool) -> bool {
        self.link.requests.pending.values().any(matches)
    }

    pub fn awaits_breakpoints(&self) -> bool {
        self.awaits(|it| matches!(it, Purpose::Breakpoints(_)))
    }

    /// Sends the breakpoints that the adapter lacks, and then lets a new program start.
    pub fn configure(
        &mut self,
        breakpoints: &mut Breakpoints,
        preferences: &Preferences,
        goal: Option<&Place>,
    ) {
        let paths = match self.phase {
            Phase::Launching if self.is_ready => {
                self.phase = Phase::Configuring;
                self.send_exceptions(preferences);
                breakpoints.files.keys().cloned().collect()
            }
            Phase::Configuring | Phase::Configured => breakpoints.unsent.clone(),
            _ => return,
        };
        for path in paths {
            let goal = goal.filter(|it| it.path == path).map(|it| it.line);
            self.send_breakpoints(&path, breakpoints, goal);
        }
        if self.phase == Phase::Configuring && !self.awaits_breakpoints() {
            self.phase = Phase::Configured;
            self.send_launch();
            if self.capabilities.supports_configuration_done_request {
                self.link
                    .request(Request::ConfigurationDone {}, Purpose::Launch);
            }
        }
    }

    pub fn filters(&self) -> Vec<ExceptionFilter> {
        exceptions::filters(&self.capabilities, self.test.as_ref())
    }

    pub fn send_exceptions(&mut self, preferences: &Preferences) {
        if self.phase >= Phase::Configuring {
            let all = exceptions::requests(&self.capabilities, self.test.as_ref(), preferences);
            for request in all {
                self.link.request(request, Purpose::Other);
            }
        }
    }

    fn send_breakpoints(&mut self, path: &str, breakpoints: &mut Breakpoints, goal: Option<usize>) {
        let file = breakpoints.files.get(path);
        let mut points = file.map(|it| it.points.clone()).unwrap_or_default();
        if let Some(line) = goal {
            points.insert(0, Breakpoint::default());
            points[0].at.line = line;
        }
        let (path, map) = self.sources.to_program(path);
        let previous = self.requested.remove(&path);
        // The goal does not follow edits, so it keeps the line that it had at first.
        let old_goal = previous.iter().flatten().find(|it| it.ids.contains(&GOAL));
        let mut sent: Vec<Sent> = Vec::new();
        for point in points {
            let line = match old_goal {
                Some(goal) if point.id == GOAL => Ok(goal.line),
                _ => (map.map(point.at.line)).or(Err("new line; restart to stop here")),
            };
            match line.and_then(|line| Ok((line, self.describe(&point, line)?))) {
                Err(why) => self.judge(breakpoints, point.id, Err(why.into())),
                // Adapters refuse a second breakpoint on a line.
                Ok((line, description)) => match sent.iter_mut().find(|it| it.line == line) {
                    Some(first) => first.ids.push(point.id),
                    None => sent.push(Sent {
                        line,
                        ids: vec![point.id],
                        description,
                    }),
                },
            }
        }
        // Most edits change nothing, and some adapters interrupt the program for this request.
        if previous.as_ref() != Some(&sent) {
            let source = SourceFile {
                path: path.clone(),
                name: path.rsplit('/').next().unwrap_or_default().into(),
            };
            let breakpoints = sent.iter().map(|line| line.description.clone()).collect();
            let request = Request::SetBreakpoints {
                source,
                breakpoints,
            };

            let purpose = Purpose::Breakpoints(sent.clone());
            self.link.request(request, purpose);
        }
        self.requested.insert(path, sent);
    }

    fn describe(&self, point: &Breakpoint, line: usize) -> Result<SourceBreakpoint, &'static str> {
        let option = |value: &str, is_supported| match (value, is_supported) {
            ("", _) => Ok(None),
            (_, true) => Ok(Some(value.to_owned())),
            (_, false) => Err("the adapter does not support this kind of breakpoint"),
        };

        Ok(SourceBreakpoint {
            line: line + 1,
            condition: option(
                &point.condition,
                self.capabilities.supports_conditional_breakpoints,
            )?,
            log_message: option(&point.message, self.capabilities.supports_log_points)?,
        })
    }

    pub fn receive_breakpoints(
        &mut self,
        all: &mut Breakpoints,
        sent: Vec<Sent>,
        answer: &Answer<SetBreakpoints>,
    ) {
        let rejection = BreakpointStatus {
            message: answer.as_ref().err().cloned(),
            ..BreakpointStatus::default()
        };
        let mut reports = answer.iter().flat_map(|body| &body.breakpoints);

        for line in sent {
            self.receive_verdict(all, line, reports.next().unwrap_or(&rejection));
        }
    }

    /// Takes a later verdict, such as when a library has been loaded.
    pub fn update_breakpoint(&mut self, all: &mut Breakpoints, report: &BreakpointStatus) {
        if let Some(sent) = report.id.and_then(|id| self.sent.remove(&id)) {
            self.receive_verdict(all, sent, report);
        }
    }

    fn receive_verdict(&mut self, all: &mut Breakpoints, sent: Sent, report: &BreakpointStatus) {
        // A later request may have withdrawn it.
        if !self.requested.values().any(|it| it.contains(&sent)) {
            return;
        }

        let verdict = if report.verified {
            let actual = report.line.index();
            Ok(actual.map_or(0, |line| line as isize - sent.line as isize))
        } else {
            // js-debug sends the key of a translation.
            let message = report.message.as_deref();
            let reason = message.filter(|message| !message.starts_with("breakpoint."));
            Err(brief(
                reason.unwrap_or("no code is loaded for this line"),
                200,
            ))
        };
        for id in &sent.ids {
            self.judge(all, *id, verdict.clone());
        }
        self.sent.extend(report.id.map(|id| (id, sent)));
    }

    fn judge(&mut self, all: &mut Breakpoints, id: u64, verdict: Verdict) {
        match id {
            GOAL => self.goal_rejection = verdict.err(),
            _ => all.judge(id, self.link.child.id(), verdict),
        }
    }

    pub fn stop(&mut self, stop: &Stopped) {
        let thread = stop.thread_id.unwrap_or(self.threads.last);
        self.threads.stop(thread, stop.all_threads_stopped);

        self.exception = exceptions::describe_stop(stop);
        self.is_interrupted = std::mem::take(&mut self.is_pausing) || self.exception.is_some();
        self.request_threads();
    }

    /// Asks for more about the exception of the last stop. Returns false if there is no more.
    pub fn request_exception(&mut self) -> bool {
        if self.is_gdb {
            let request = Request::Evaluate {
                expression: "info program".into(),
                context: Context::Repl,
                frame_id: None,
            };
            self.link.request(request, Purpose::Signal);
        } else if self.capabilities.supports_exception_info_request {
            let request = Request::ExceptionInfo {
                thread_id: self.threads.last,
            };
            self.link.request(request, Purpose::Exception);
        } else {
            return false;
        }
        true
    }

    pub fn request_threads(&mut self) {
        self.link.request(Request::Threads {}, Purpose::Threads);
    }

    pub fn resume(&mut self, command: Resume, thread: i64) {
        let resumed = self.threads.resume(thread, command.is_step());
        self.link
            .request(command.request(thread), Purpose::Resume(resumed));
    }

    /// Ignores the program from now on.
    pub fn begin_ending(&mut self, phase: Phase) {
        self.phase = self.phase.max(phase);
        self.threads.release_all();
        let pending = &mut self.link.requests.pending;
        pending.retain(|_, it| matches!(it, Purpose::Launch | Purpose::Disconnect));
    }

    pub fn disconnect(&mut self, kills: bool) {
        if self.phase != Phase::Disconnecting {
            self.begin_ending(Phase::Disconnecting);
            let request = Request::Disconnect {
                terminate_debuggee: kills,
            };
            self.link.request(request, Purpose::Disconnect);
        }
    }
}
