//! The part of a run that is about one package. It starts the runner as often as needed.

use std::cell::RefCell;

use apex_sdk::{ChildEvent, Event, ExitStatus, Result, streams, tasks};
use runners::{Format, Invocation, Setup, Test};

use crate::formats::has_failfast;
use crate::output::{Batch, End, Output};
use crate::places::Snapshot;
use crate::program;
use crate::recorder::Recorder;
use crate::report::{Kind, append};
use crate::state::State;

const LOG_LEN_MAX: usize = 512 << 10;
/// A runner has to wait after this much output, so that a flood does not keep a core busy.
const BURST_LEN: usize = 512 << 10;
const PAUSE_MS: u64 = 100;

pub struct PackageRun<'a> {
    state: &'a RefCell<State>,
    pub setup: Setup,
    pub recorder: Recorder,
    /// The start of its notes.
    place: String,
    /// Whether whole files run if a test is not found, because pytest then runs nothing.
    pub widens: bool,
    /// Why starts of the runner have matched no test.
    pub reasons: Vec<String>,
}

impl<'a> PackageRun<'a> {
    pub fn begin(state: &'a RefCell<State>, setup: Setup, tests: &[Test], place: String) -> Self {
        let snapshot = Snapshot::take(&setup.package);
        let mut shared = state.borrow_mut();
        setup.notes.iter().for_each(|it| shared.latest.note(it));
        let counts = shared.latest.counts;
        Self {
            state,
            recorder: Recorder::begin(shared.suite(&setup.package), tests, snapshot, counts),
            setup,
            place,
            widens: false,
            reasons: Vec::new(),
        }
    }

    pub async fn all(&mut self, tests: &[Test]) -> Result {
        let package = self.setup.package.clone();
        let present = Vec::from_iter(tests.iter().filter(|it| !package.lacks_file(it)).cloned());
        let invocations = match present.is_empty() && !tests.is_empty() {
            true => Vec::new(),
            false => package.invocations(&present),
        };
        let before = self.recorder.counts.text();
        for (index, invocation) in invocations.iter().enumerate() {
            self.invoke(invocation).await?;
            // Cargo's other targets need the first, and would only repeat a compiler's error.
            let is_broken = (self.recorder).is_broken(self.state.borrow_mut().suite(&package));
            if tests.is_empty() && index == 0 && invocations.len() > 1 && is_broken {
                self.fall_short("the package's other targets were not run");
                break;
            }
        }
        let mut state = self.state.borrow_mut();
        self.recorder.end(state.suite(&package));
        state.latest.counts = self.recorder.counts;
        if self.recorder.counts.text() != before || state.latest.is_incomplete {
            self.reasons.clear();
        } else if let Some(why) = tests.iter().find_map(|it| runners::exclusion(&package, it)) {
            self.reasons = vec![why];
        } else if self.reasons.is_empty() {
            self.reasons.push(match (tests, &package.runner.name) {
                ([test], _) if present.is_empty() => format!("{} no longer exists", test.unit),
                ([test], name) if !test.names.is_empty() => {
                    format!("{name} has no test named {}", package.name(test))
                }
                (_, name) => format!("{name} has found no tests there; see `Test output`"),
            });
        }
        Ok(())
    }

    async fn invoke(&mut self, invocation: &Invocation) -> Result {
        let package = self.setup.package.clone();
        let mut arguments = self.setup.arguments(&invocation.arguments);
        let mut end = self
            .start(&arguments, &invocation.unit, Kind::Result)
            .await?;
        if self.widens && matches!(&end, End::Unmatched(why) if why.contains("not found")) {
            let files = self
                .recorder
                .widen(self.state.borrow_mut().suite(&package), &invocation.tests);
            arguments = self.setup.arguments(&package.arguments(&files));
            end = self
                .start(&arguments, &invocation.unit, Kind::Result)
                .await?;
        }
        let depth = (self.recorder).failure_depth(self.state.borrow_mut().suite(&package));
        let is_cut_short = package.runner.output == Format::Go
            && depth > 0
            && matches!(end, End::Normal(_))
            && self.fails_fast(&arguments).await?;
        if is_cut_short && depth > 1 {
            end = End::Early(
                "go has stopped at a subtest (-failfast), and cannot list others".into(),
            );
        }
        let list = &package.runner.list;
        if (matches!(end, End::Early(_)) || is_cut_short) && !list.is_empty() {
            self.start(
                &with_options(&arguments, list),
                &invocation.unit,
                Kind::Listed,
            )
            .await?;
        }
        let problem = (self.recorder).close(self.state.borrow_mut().suite(&package), &end);
        problem.inspect(|it| self.fall_short(it));
        if let End::Unmatched(why) = end {
            self.reasons.push(why);
        }
        Ok(())
    }

    /// Asks Go how it starts the tests. Its results do not tell, and flags have many sources.
    async fn fails_fast(&self, arguments: &[String]) -> Result<bool> {
        // Even a dry run would empty the profile.
        let dry = ["-n", "-coverprofile="].map(String::from);
        let process = program::start(&self.setup, &with_options(arguments, &dry))?;
        self.state.borrow_mut().process = Some(process);
        let mut is_set = false;
        let look = |batch: Batch| is_set |= batch.text.lines().any(has_failfast);
        read(process, Output::new(&self.setup.package), look).await;
        Ok(is_set)
    }

    /// Runs the runner to its end, for results or only for a list of tests.
    async fn start(&mut self, arguments: &[String], unit: &str, wanted: Kind) -> Result<End> {
        let Setup {
            package, directory, ..
        } = &self.setup;
        let process = program::start(&self.setup, arguments)?;
        self.state.borrow_mut().process = Some(process);
        let mut record = |batch: Batch| {
            let mut state = self.state.borrow_mut();
            if wanted == Kind::Result {
                append(&mut state.latest.log, &batch.text, LOG_LEN_MAX);
            }
            let reports = batch.reports.into_iter();
            for report in reports.filter(|it| wanted == Kind::Result || it.kind == wanted) {
                self.recorder.record(state.suite(package), unit, report);
            }
            state.latest.counts = self.recorder.counts;
        };
        // A reporter is a whole program.
        let words = [&self.setup.command, &self.setup.options, arguments].concat();
        let shown = words.iter().map(|it| if it.len() > 500 { "…" } else { it });
        record(Batch {
            text: format!("{directory}: {}\n", Vec::from_iter(shown).join(" ")),
            reports: Vec::new(),
        });
        Ok(read(process, Output::new(package), record).await)
    }

    pub fn fall_short(&self, why: &str) {
        let latest = &mut self.state.borrow_mut().latest;
        latest.is_incomplete = true;
        latest.note(&format!("{}{why}", self.place));
    }
}

fn with_options(arguments: &[String], options: &[String]) -> Vec<String> {
    // The options have a separator for the case that the arguments have none.
    let has_separator = options[0] == "--" && arguments.contains(&options[0]);
    let at = arguments.iter().position(|it| it == "-args");
    let (before, after) = arguments.split_at(at.unwrap_or(arguments.len()));
    [before, &options[usize::from(has_separator)..], after].concat()
}

/// Reads a runner's output until it exits.
async fn read(process: u64, mut output: Output, mut record: impl FnMut(Batch)) -> End {
    let mut burst_len = 0;
    let mut pause = None;
    let code = tasks::until(|event| {
        // Pausing fails only once the process has exited.
        if pause.take_if(|end| end == event).is_some() {
            streams::pause(process, false).ok();
        }
        let (stream, bytes) = match event {
            Event::Child(id, event) if *id == process => match event {
                ChildEvent::Stdout(bytes) => (0, bytes),
                ChildEvent::Stderr(bytes) => (1, bytes),
                ChildEvent::Writable => return None,
                ChildEvent::Exited(ExitStatus::Code(code)) => return Some(*code),
                ChildEvent::Exited(ExitStatus::Signal(signal)) => return Some(128 + signal),
            },
            _ => return None,
        };
        record(output.read(stream, bytes));
        burst_len += bytes.len();
        if burst_len > BURST_LEN && pause.is_none() {
            burst_len = 0;
            pause = tasks::timer(PAUSE_MS).ok();
            streams::pause(process, pause.is_some()).ok();
        }
        None
    })
    .await;
    let (batch, end) = output.finish(code);
    record(batch);
    end
}
