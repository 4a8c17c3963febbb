//! The conversation with an adapter about one process: its start, its breakpoints and its threads.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::breakpoints::{Breakpoint, Breakpoints, Verdict};
use crate::json::{self, brief, items, text};
use crate::link::{Answer, Link};
use crate::preferences::Preferences;
use crate::sources::{Place, Sources};

/// The id of the breakpoint of `RunToCursor`. The user's start at 1.
const GOAL: u64 = 0;
const THREAD_COUNT_MAX: usize = 2000;

/// Why a request was sent.
#[derive(PartialEq, Eq)]
pub enum Purpose {
    Initialize,
    Launch,
    Breakpoints(Vec<Sent>),
    Threads,
    /// Pausing needs a thread.
    ThreadsToPause,
    Resume,
    Frames,
    /// These two have the id of a node.
    Children(u64),
    Watch(u64),
    Evaluate,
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
        *self == Self::Frames || self.is_for_variables()
    }
}

/// A line of the program, and the ids of its breakpoints.
#[derive(PartialEq, Eq)]
pub struct Sent(usize, Vec<u64>);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    Initializing,
    Launching,
    Configuring,
    Configured,
    Disconnecting,
}

pub struct Session {
    pub name: String,
    pub link: Link<Purpose>,
    pub capabilities: Value,
    pub phase: Phase,
    /// Whether the adapter has sent `initialized`, which some do before their capabilities.
    pub is_ready: bool,
    pub threads: Vec<(i64, String)>,
    pub is_stopped: bool,
    /// The thread that has stopped last, and a description if an exception was the reason.
    pub thread: i64,
    pub exception: Option<String>,
    /// Why the adapter cannot stop at the line of `RunToCursor`.
    pub goal_rejection: Option<String>,
    is_attach: bool,
    is_gdb: bool,
    /// The arguments of `launch` or `attach`, until they are sent.
    arguments: Option<Value>,
    /// By the adapter's id.
    sent: BTreeMap<i64, Sent>,
}

impl Session {
    pub fn new(id: u64, name: &str, adapter: &str, is_attach: bool, arguments: Value) -> Self {
        let client = json!({
            "clientID": "apex",
            "clientName": "apex",
            "adapterID": adapter,
            "pathFormat": "path",
            "linesStartAt1": true,
            "columnsStartAt1": true,
            "supportsVariablePaging": true,
            "supportsRunInTerminalRequest": true,
            "supportsStartDebuggingRequest": true,
        });
        let mut link = Link::new(id);
        link.request("initialize", client, Purpose::Initialize);
        Self {
            name: brief(name, 60),
            link,
            capabilities: json!({}),
            phase: Phase::Initializing,
            is_ready: false,
            threads: Vec::new(),
            is_stopped: false,
            thread: 0,
            exception: None,
            goal_rejection: None,
            is_attach,
            is_gdb: adapter == "gdb",
            arguments: Some(arguments),
            sent: BTreeMap::new(),
        }
    }

    pub fn launch(&mut self, capabilities: Value) {
        self.capabilities = capabilities;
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
        sources: &Sources,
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
            self.send_breakpoints(&path, breakpoints, sources, goal);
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

    pub fn filters(&self) -> &[Value] {
        items(&self.capabilities["exceptionBreakpointFilters"])
    }

    pub fn send_exceptions(&mut self, preferences: &Preferences) {
        if self.phase >= Phase::Configuring && !self.filters().is_empty() {
            let chosen = self.filters().iter().filter(|it| preferences.stops_on(it));
            let arguments = json!({"filters": Vec::from_iter(chosen.map(|it| &it["filter"]))});
            self.link
                .request("setExceptionBreakpoints", arguments, Purpose::Other);
        }
    }

    fn send_breakpoints(
        &mut self,
        path: &str,
        breakpoints: &mut Breakpoints,
        sources: &Sources,
        goal: Option<usize>,
    ) {
        let file = breakpoints.files.get(path);
        let mut points = file.map(|it| it.points.clone()).unwrap_or_default();
        if let Some(line) = goal {
            points.insert(0, Breakpoint::default());
            points[0].at.line = line;
        }
        let (path, map) = sources.to_program(path);
        let mut sent: Vec<Sent> = Vec::new();
        let mut list = Vec::new();
        for point in points {
            let line = map
                .map(point.at.line)
                .or(Err("new line; restart to stop here"));
            match line.and_then(|line| Ok((line, self.describe(&point, line)?))) {
                Err(why) => self.judge(breakpoints, point.id, Err(why.into())),
                // Adapters refuse a second breakpoint on a line.
                Ok((line, description)) => match sent.iter_mut().find(|it| it.0 == line) {
                    Some(first) => first.1.push(point.id),
                    None => {
                        sent.push(Sent(line, vec![point.id]));
                        list.push(description);
                    }
                },
            }
        }
        let source = json!({"path": path, "name": path.rsplit('/').next()});
        let arguments = json!({"source": source, "breakpoints": list});
        self.link
            .request("setBreakpoints", arguments, Purpose::Breakpoints(sent));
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
        let verdict = if report["verified"] == true {
            Ok(json::line(&report["line"]).map_or(0, |it| it as isize - sent.0 as isize))
        } else {
            let reason = report["message"].as_str();
            Err(brief(
                reason.unwrap_or("no code is loaded for this line"),
                200,
            ))
        };
        for id in &sent.1 {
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
        self.is_stopped = true;
        self.thread = body["threadId"].as_i64().unwrap_or(self.thread);
        let reason = text(&body["reason"]);
        self.exception = ["exception", "signal"].contains(&reason).then(|| {
            let parts = ["text", "description"].map(|it| text(&body[it]));
            match parts {
                ["", ""] => reason.into(),
                ["", only] | [only, ""] => only.into(),
                _ => parts.join(": "),
            }
        });
        self.link.request("threads", json!({}), Purpose::Threads);
    }

    pub fn receive_threads(&mut self, body: &Value) {
        let thread = |it: &Value| Some((it["id"].as_i64()?, brief(text(&it["name"]), 80)));
        let unique = BTreeMap::from_iter(items(&body["threads"]).iter().filter_map(thread));
        self.threads = unique.into_iter().take(THREAD_COUNT_MAX).collect();
    }

    pub fn disconnect(&mut self, kills: bool) {
        if self.phase != Phase::Disconnecting {
            self.phase = Phase::Disconnecting;
            self.is_stopped = false;
            self.link
                .requests
                .pending
                .retain(|_, it| *it == Purpose::Launch);
            let arguments = json!({"terminateDebuggee": kills});
            self.link
                .request("disconnect", arguments, Purpose::Disconnect);
        }
    }
}
