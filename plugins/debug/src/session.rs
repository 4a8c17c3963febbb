//! The conversation with an adapter about one process: its start, its breakpoints and its threads.

use std::collections::BTreeMap;

use runners::Debugging;
use serde_json::{Value, json};

use crate::breakpoints::{Breakpoint, Breakpoints, Verdict};
use crate::completions::Asked;
use crate::exceptions;
use crate::json::{self, brief};
use crate::launch::Plan;
use crate::link::{Answer, Link};
use crate::preferences::Preferences;
use crate::sources::{Place, Sources};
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
    Source(Value),
    Exception,
    Signal,
    /// These two have the id of a node.
    Children(u64),
    Watch(u64),
    /// It has the expression.
    Evaluate(String),
    Completions(Asked),
    Terminate,
    Disconnect,
    /// Only a failure matters.
    Other,
}

impl Purpose {
    pub fn is_for_variables(&self) -> bool {
        matches!(self, Self::Children(_) | Self::Watch(_))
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
    description: Value,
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
    pub capabilities: Value,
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
    is_attach: bool,
    is_gdb: bool,
    test: Option<Debugging>,
    /// The arguments of `launch` or `attach`, until they are sent.
    arguments: Option<Value>,
    /// The last request's breakpoints, by the program's name for the file.
    requested: BTreeMap<String, Vec<Sent>>,
    /// By the adapter's id.
    sent: BTreeMap<i64, Sent>,
}

impl Session {
    /// `request` has the form of the arguments of `startDebugging`.
    pub fn new(id: u64, plan: &Plan, request: &Value, sources: Sources) -> Self {
        let arguments = &request["configuration"];
        let adapter = &plan.adapter_id;
        let client = json!({
            "clientID": "apex",
            "clientName": "apex",
            "adapterID": adapter,
            "pathFormat": "path",
            "linesStartAt1": true,
            "columnsStartAt1": true,
            "supportsVariablePaging": true,
            "supportsInvalidatedEvent": true,
            "supportsRunInTerminalRequest": true,
            "supportsStartDebuggingRequest": true,
        });
        let mut link = Link::new(id);
        link.request("initialize", client, Purpose::Initialize);
        Self {
            name: brief(arguments["name"].as_str().unwrap_or(&plan.name), 60),
            link,
            capabilities: json!({}),
            phase: Phase::Initializing,
            is_ready: false,
            sources,
            threads: Threads::default(),
            is_interrupted: false,
            is_pausing: false,
            exception: None,
            goal_rejection: None,
            is_attach: request["request"] == "attach",
            test: plan.test.clone(),
            is_gdb: adapter == "gdb",
            arguments: Some(arguments.clone()),
            requested: BTreeMap::new(),
            sent: BTreeMap::new(),
        }
    }

    pub fn add_capabilities(&mut self, more: &Value) {
        for (key, value) in more.as_object().into_iter().flatten() {
            self.capabilities[key] = value.clone();
        }
    }

    pub fn launch(&mut self) {
        self.phase = Phase::Launching;
        // gdb 15 runs the program at `launch`, so gdb gets the breakpoints first.
        if !self.is_gdb {
            self.send_launch();
        }
    }

    fn send_launch(&mut self) {
        let command = if self.is_attach { "attach" } else { "launch" };
        if let Some(arguments) = self.arguments.take() {
            self.link.request(command, arguments, Purpose::Launch);
        }
    }

    /// Returns the arguments of `evaluate` for a line of the console.
    pub fn evaluation(&self, line: &str) -> Value {
        // gdb's `repl` takes only commands. As with lldb, the user starts those with a backquote.
        match line.strip_prefix('`') {
            _ if !self.is_gdb => json!({"expression": line, "context": "repl"}),
            Some(command) => json!({"expression": command, "context": "repl"}),
            None => json!({"expression": line, "context": "watch"}),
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
            if self.capabilities["supportsConfigurationDoneRequest"] == true {
                self.link
                    .request("configurationDone", json!({}), Purpose::Launch);
            }
        }
    }

    pub fn filters(&self) -> Vec<Value> {
        exceptions::filters(&self.capabilities, self.test.as_ref())
    }

    pub fn send_exceptions(&mut self, preferences: &Preferences) {
        if self.phase >= Phase::Configuring {
            let all = exceptions::requests(&self.capabilities, self.test.as_ref(), preferences);
            for (command, arguments) in all {
                self.link.request(command, arguments, Purpose::Other);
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
            let source = json!({"path": path, "name": path.rsplit('/').next()});
            let list = Vec::from_iter(sent.iter().map(|it| &it.description));
            let arguments = json!({"source": source, "breakpoints": list});
            let purpose = Purpose::Breakpoints(sent.clone());
            self.link.request("setBreakpoints", arguments, purpose);
        }
        self.requested.insert(path, sent);
    }

    fn describe(&self, point: &Breakpoint, line: usize) -> Result<Value, &'static str> {
        let mut description = json!({"line": line + 1});
        let options = [
            (
                "condition",
                &point.condition,
                "supportsConditionalBreakpoints",
            ),
            ("logMessage", &point.message, "supportsLogPoints"),
        ];
        for (key, value, capability) in options.into_iter().filter(|it| !it.1.is_empty()) {
            if self.capabilities[capability] != true {
                return Err("the adapter does not support this kind of breakpoint");
            }
            description[key] = value.as_str().into();
        }
        Ok(description)
    }

    pub fn receive_breakpoints(&mut self, all: &mut Breakpoints, sent: Vec<Sent>, answer: &Answer) {
        for (index, sent) in sent.into_iter().enumerate() {
            match answer {
                Ok(body) => self.receive_verdict(all, sent, &body["breakpoints"][index]),
                Err(message) => self.receive_verdict(all, sent, &json!({"message": message})),
            }
        }
    }

    /// Takes a later verdict, such as when a library has been loaded.
    pub fn update_breakpoint(&mut self, all: &mut Breakpoints, report: &Value) {
        if let Some(sent) = report["id"].as_i64().and_then(|id| self.sent.remove(&id)) {
            self.receive_verdict(all, sent, report);
        }
    }

    fn receive_verdict(&mut self, all: &mut Breakpoints, sent: Sent, report: &Value) {
        // A later request may have withdrawn it.
        if !self.requested.values().any(|it| it.contains(&sent)) {
            return;
        }
        let verdict = if report["verified"] == true {
            Ok(json::line(&report["line"]).map_or(0, |it| it as isize - sent.line as isize))
        } else {
            // js-debug sends the key of a translation.
            let reason = (report["message"].as_str()).filter(|it| !it.starts_with("breakpoint."));
            Err(brief(
                reason.unwrap_or("no code is loaded for this line"),
                200,
            ))
        };
        for id in &sent.ids {
            self.judge(all, *id, verdict.clone());
        }
        self.sent.extend(report["id"].as_i64().map(|id| (id, sent)));
    }

    fn judge(&mut self, all: &mut Breakpoints, id: u64, verdict: Verdict) {
        match id {
            GOAL => self.goal_rejection = verdict.err(),
            _ => all.judge(id, self.link.child.id(), verdict),
        }
    }

    /// Takes the body of a `stopped` event.
    pub fn stop(&mut self, body: &Value) {
        let thread = body["threadId"].as_i64().unwrap_or(self.threads.last);
        self.threads.stop(thread, body["allThreadsStopped"] == true);
        self.exception = exceptions::describe_stop(body);
        self.is_interrupted = std::mem::take(&mut self.is_pausing) || self.exception.is_some();
        self.request_threads();
    }

    /// Asks for more about the exception of the last stop. Returns false if there is no more.
    pub fn request_exception(&mut self) -> bool {
        if self.is_gdb {
            let arguments = json!({"expression": "info program", "context": "repl"});
            self.link.request("evaluate", arguments, Purpose::Signal);
        } else if self.capabilities["supportsExceptionInfoRequest"] == true {
            let arguments = json!({"threadId": self.threads.last});
            (self.link).request("exceptionInfo", arguments, Purpose::Exception);
        } else {
            return false;
        }
        true
    }

    pub fn request_threads(&mut self) {
        self.link.request("threads", json!({}), Purpose::Threads);
    }

    pub fn resume(&mut self, command: &str, thread: i64) {
        let resumed = self.threads.resume(thread, command != "continue");
        let arguments = json!({"threadId": thread});
        (self.link).request(command, arguments, Purpose::Resume(resumed));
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
            let arguments = json!({"terminateDebuggee": kills});
            self.link
                .request("disconnect", arguments, Purpose::Disconnect);
        }
    }
}
