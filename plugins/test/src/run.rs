//! One run: asks for trust, saves the project, and starts the runner as often as needed.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::{Call, ChildEvent, Error, Event, ExitStatus, Result, streams, tasks};
use runners::Package;

use crate::output::{Batch, Output};
use crate::places::Snapshot;
use crate::program;
use crate::report::{Status, append};
use crate::results::{Counts, Recorder, Selection, Suite};

const LOG_LEN_MAX: usize = 512 << 10;
/// A runner has to wait after this much output, so that a flood does not keep a core busy.
const BURST_LEN: usize = 512 << 10;
const PAUSE_MS: u64 = 100;

/// The results and output of a project's runs.
#[derive(Default)]
pub struct State {
    pub suites: Vec<Suite>,
    /// This and the next two are about the latest run.
    pub phase: Phase,
    pub counts: Counts,
    pub log: String,
    /// The runner, until it has exited.
    pub process: Option<u64>,
    pub has_changed: bool,
}

#[derive(Default)]
pub enum Phase {
    #[default]
    Idle,
    Untrusted,
    Running,
    Stopped,
    Refused(String),
    Finished,
}

impl State {
    pub fn enter(&mut self, phase: Phase) {
        self.phase = phase;
        self.has_changed = true;
    }

    pub fn summary(&self) -> String {
        match (&self.phase, self.counts.text().as_str()) {
            (Phase::Idle, _) => "no results".into(),
            (Phase::Untrusted, _) => "waiting for you to trust the project".into(),
            (Phase::Refused(why), _) => format!("not run: {why}"),
            (Phase::Running, "") => "running".into(),
            (Phase::Running, counts) => format!("running, {counts}"),
            (Phase::Stopped, "") => "stopped".into(),
            (Phase::Stopped, counts) => format!("stopped, {counts}"),
            (Phase::Finished, "") => "no test matched".into(),
            (Phase::Finished, counts) => counts.into(),
        }
    }

    fn suite(&mut self, package: &Package) -> &mut Suite {
        let index = self.suites.iter().position(|it| {
            it.package.directory == package.directory
                && it.package.runner.name == package.runner.name
        });
        let index = index.unwrap_or_else(|| {
            self.suites.push(Suite {
                package: package.clone(),
                outcomes: BTreeMap::new(),
            });
            self.suites.len() - 1
        });
        // The user may have changed the runner's definition.
        self.suites[index].package = package.clone();
        self.has_changed = true;
        &mut self.suites[index]
    }
}

/// The command that started a run. A script waits for the end, and a UI only for the saves.
struct Caller(Option<Call>);

impl Caller {
    fn release_keys(&mut self) {
        if let Some(call) = self.0.take_if(|it| it.is_interactive()) {
            call.finish(Ok(()));
        }
    }
}

impl Drop for Caller {
    fn drop(&mut self) {
        if let Some(call) = &self.0 {
            call.finish(Err(Error::failed("the tests were stopped")));
        }
    }
}

pub async fn run(state: Rc<RefCell<State>>, root: String, selections: Vec<Selection>, call: Call) {
    let mut caller = Caller(Some(call));
    state.borrow_mut().counts = Counts::default();
    state.borrow_mut().log.clear();
    let steps = async {
        for selection in &selections {
            await_trust(&state, &selection.package, &mut caller).await?;
        }
        state.borrow_mut().enter(Phase::Running);
        runners::save_project(&root).await?;
        caller.release_keys();
        // The run that this one replaces may still hold a port or a lock.
        while state.borrow().process.is_some() {
            tasks::until(|_| Some(())).await;
        }
        for selection in &selections {
            run_package(&state, selection).await?;
        }
        Ok(())
    };
    let result: Result = steps.await;
    let mut state = state.borrow_mut();
    state.enter(result.map_or_else(|it| Phase::Refused(it.message), |()| Phase::Finished));
    let has_passed = matches!(state.phase, Phase::Finished)
        && state.counts.of(Status::Failed) == 0
        && state.counts.of(Status::Passed) > 0;
    if let Some(call) = caller.0.take() {
        call.finish(match has_passed {
            true => call.print(&format!("{}\n", state.summary())),
            false => Err(Error::failed(state.summary())),
        });
    }
}

async fn await_trust(state: &RefCell<State>, package: &Package, caller: &mut Caller) -> Result {
    let first = program::check(package);
    let is_script = caller.0.as_ref().is_some_and(|it| !it.is_interactive());
    if !runners::is_undecided(&first) || is_script {
        return first;
    }
    state.borrow_mut().enter(Phase::Untrusted);
    caller.release_keys();
    runners::await_trust(|| program::check(package)).await
}

async fn run_package(state: &RefCell<State>, Selection { package, tests }: &Selection) -> Result {
    let tests = &package.widen_missing(tests);
    let counts = state.borrow().counts;
    let snapshot = Snapshot::take(package);
    let mut recorder = Recorder::begin(state.borrow_mut().suite(package), tests, snapshot, counts);
    let present = Vec::from_iter(tests.iter().filter(|it| !package.lacks_file(it)).cloned());
    let invocations = match present.is_empty() && !tests.is_empty() {
        true => Vec::new(),
        false => package.invocations(&present),
    };
    for invocation in invocations {
        let process = program::start(package, &invocation.arguments)?;
        state.borrow_mut().process = Some(process);
        let mut record = |batch: Batch| {
            let mut state = state.borrow_mut();
            append(&mut state.log, &batch.text, LOG_LEN_MAX);
            for report in batch.reports {
                recorder.record(state.suite(package), &invocation.unit, report);
            }
            state.counts = recorder.counts;
        };
        let arguments = invocation.arguments.join(" ");
        let text = format!(
            "{}: {} {arguments}\n",
            package.directory, package.runner.name
        );
        record(Batch {
            text,
            reports: Vec::new(),
        });
        read(process, Output::new(&package.runner), record).await;
        // The other targets would only repeat a compiler's error.
        if tests.is_empty() && recorder.is_broken(state.borrow_mut().suite(package)) {
            break;
        }
    }
    recorder.end(state.borrow_mut().suite(package));
    state.borrow_mut().counts = recorder.counts;
    Ok(())
}

/// Reads a runner's output until it exits.
async fn read(process: u64, mut output: Output, mut record: impl FnMut(Batch)) {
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
    record(output.finish(code));
}
