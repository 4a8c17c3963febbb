//! The part of a run that is about one package. It starts the runner as often as needed.

use std::cell::RefCell;
use std::time::Duration;

use apex_sdk::{ChildEvent, Event, ExitStatus, Result, streams, tasks};
use runners::{Extent, Format, Invocation, Package, Setup, Test, disk, with_options};

use crate::formats::{has_failfast, junit};
use crate::output::{Batch, End, Output};
use crate::places::Snapshot;
use crate::program;
use crate::recorder::Recorder;
use crate::report::{Kind, Report, append};
use crate::report_files::ReportFiles;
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

/// What one start of the runner is for.
enum Purpose<'a> {
    Results,
    /// A list of the tests that an incomplete run should have had.
    Missing,
    /// A list of the tests that would run. Only a failure of the build is recorded.
    Names(&'a mut Vec<Vec<String>>),
}

impl<'a> PackageRun<'a> {
    pub fn begin(state: &'a RefCell<State>, setup: Setup, tests: &[Test], place: String) -> Self {
        let snapshot = Snapshot::take(&setup.package);
        let mut shared = state.borrow_mut();
        setup.notes.iter().for_each(|it| shared.latest.note(it));
        let counts = shared.latest.counts;

        // A file that is closed, or that this run has just saved, has not been followed yet.
        let suite = shared.suite(&setup.package);
        for path in Vec::from_iter(suite.files.keys().cloned()) {
            suite.follow_disk(&path);
        }
        Self {
            state,
            recorder: Recorder::begin(suite, tests, snapshot, counts),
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
            if package.may_select_others(invocation) {
                self.invoke_exactly(invocation).await?;
            } else {
                self.invoke(invocation).await?;
            }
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

    /// Asks which tests would run, and leaves out those that are outside the selected groups.
    async fn invoke_exactly(&mut self, invocation: &Invocation) -> Result {
        let package = self.setup.package.clone();
        let arguments = self.setup.arguments(&invocation.arguments);
        let listing = with_options(&arguments, &package.runner.list);
        let mut listed = Vec::new();
        let purpose = Purpose::Names(&mut listed);
        let end = self
            .start(&listing, invocation.tests.first(), purpose)
            .await?;

        // Another start would only repeat the compiler's errors, or find no test again.
        if listed.is_empty() {
            self.close(end);
            return Ok(());
        }

        for exact in package.exact_invocations(invocation, listed) {
            self.invoke(&exact).await?;
        }
        Ok(())
    }

    async fn invoke(&mut self, invocation: &Invocation) -> Result {
        let package = self.setup.package.clone();
        let first = invocation.tests.first();
        let mut arguments = self.setup.arguments(&invocation.arguments);
        let mut end = self.start(&arguments, first, Purpose::Results).await?;

        let is_missing = matches!(&end, End::Unmatched(why) if why.contains("not found"));
        if is_missing && self.widens {
            let files = self
                .recorder
                .widen(self.state.borrow_mut().suite(&package), &invocation.tests);
            arguments = self.setup.arguments(&package.arguments(&files));
            end = self.start(&arguments, first, Purpose::Results).await?;
        } else if let (true, [test]) = (is_missing, &invocation.tests[..]) {
            end = self.inheritors(test).await?.unwrap_or(end);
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
            let listing = with_options(&arguments, list);
            self.start(&listing, first, Purpose::Missing).await?;
        }
        self.close(end);
        Ok(())
    }

    fn close(&mut self, end: End) {
        let package = &self.setup.package;
        let problem = (self.recorder).close(self.state.borrow_mut().suite(package), &end);
        problem.inspect(|it| self.fall_short(it));
        if let End::Unmatched(why) = end {
            self.reasons.push(why);
        }
    }

    /// Runs a test of a class that is no test class itself in those that inherit it, if any do.
    async fn inheritors(&mut self, test: &Test) -> Result<Option<End>> {
        let mut arguments = self.setup.package.inheritors(test);
        let is_in_class = test.is_group || test.names.len() > 1;
        if arguments.is_empty() || !is_in_class {
            return Ok(None);
        }

        arguments.extend(self.setup.arguments(&[]));
        let before = self.recorder.counts.text();
        let end = self.start(&arguments, None, Purpose::Results).await?;
        Ok((self.recorder.counts.text() != before).then_some(end))
    }

    /// Asks Go how it starts the tests. Its results do not tell, and flags have many sources.
    async fn fails_fast(&self, arguments: &[String]) -> Result<bool> {
        // Even a dry run would empty the profile.
        let dry = ["-n", "-coverprofile="].map(String::from);
        let words = self
            .setup
            .words(&with_options(arguments, &dry), Extent::Runner);
        let process = program::start(&self.setup, &words)?;
        self.state.borrow_mut().process = Some(process);

        let mut is_set = false;
        let look = |batch: Batch| is_set |= batch.text.lines().any(has_failfast);
        read(process, &mut Output::new(&self.setup.package), look).await;
        Ok(is_set)
    }

    /// Runs the runner to its end. `first` is one of the tests that the arguments select, unless
    /// they are for the whole package.
    async fn start(
        &mut self,
        arguments: &[String],
        first: Option<&Test>,
        mut purpose: Purpose<'_>,
    ) -> Result<End> {
        let package = self.setup.package.clone();
        let unit = first.map(|test| test.unit.as_str());
        // A step of the script that has failed belongs to no file.
        let extent = match (unit.filter(|it| !it.is_empty()), &purpose) {
            (Some(file), _) => Extent::File(file),
            (None, Purpose::Results) => Extent::Whole,
            (None, _) => Extent::Runner,
        };
        let words = self.setup.words(arguments, extent);
        let old_files = ReportFiles::find(&package).await?;
        let process = program::start(&self.setup, &words)?;
        self.state.borrow_mut().process = Some(process);

        let heading = heading(&self.setup, &words, extent);
        let mut record = |batch: Batch| {
            let mut state = self.state.borrow_mut();
            if !matches!(purpose, Purpose::Missing) {
                append(&mut state.latest.log, &batch.text, LOG_LEN_MAX);
            }
            for report in batch.reports {
                match (&mut purpose, report.kind == Kind::Listed) {
                    (Purpose::Names(listed), true) => listed.push(report.names),
                    (Purpose::Missing, false) => {}
                    _ => {
                        let suite = state.suite(&package);
                        self.recorder
                            .record(suite, unit.unwrap_or_default(), report);
                    }
                }
            }
            state.latest.counts = self.recorder.counts;
        };
        record(Batch {
            text: heading,
            reports: Vec::new(),
        });

        let mut output = Output::new(&package);
        let code = read(process, &mut output, &mut record).await;
        record(output.flush());

        // A runner that has printed its results may write the same ones to a file.
        let mut problems = Vec::new();
        if !output.has_result() {
            for path in ReportFiles::find(&package).await?.written_since(&old_files) {
                match read_report(&package, path) {
                    Ok(reports) => record(output.add(reports)),
                    Err(why) => problems.push(format!("cannot read {path}: {why}")),
                }
                // There can be thousands, and a call from apex has a time limit.
                tasks::sleep(Duration::ZERO).await;
            }
        }

        let (batch, end) = output.finish(code);
        record(batch);
        problems.iter().for_each(|problem| self.fall_short(problem));
        Ok(end)
    }

    pub fn fall_short(&self, why: &str) {
        let latest = &mut self.state.borrow_mut().latest;
        latest.is_incomplete = true;
        latest.note(&format!("{}{why}", self.place));
    }
}

/// Returns the first lines of a start's output: what runs, and what does not.
fn heading(setup: &Setup, words: &[String], extent: Extent<'_>) -> String {
    let command = format!("{}: {}\n", setup.directory, abridged(words));
    match setup.left_out(extent).join("`, `").as_str() {
        "" => command,
        left_out => format!("{command}Left out of the script `test`: `{left_out}`\n"),
    }
}

/// Returns a command line without its reporters, which are whole programs.
fn abridged(words: &[String]) -> String {
    let is_program = |text: &str| text.len() > 500;
    let shown = words.iter().map(|word| {
        if word.contains('\n') && is_program(word) {
            return "…".into();
        }
        let parts = word
            .split(' ')
            .map(|part| if is_program(part) { "…" } else { part });
        Vec::from_iter(parts).join(" ")
    });
    Vec::from_iter(shown).join(" ")
}

fn read_report(package: &Package, path: &str) -> Result<Vec<Report>, String> {
    let text = disk::try_read(path).map_err(|error| error.message)?;
    junit::parse(package, path, &text).map_err(|error| error.to_string())
}

/// Reads a runner's output, and returns its exit code.
async fn read(process: u64, output: &mut Output, mut record: impl FnMut(Batch)) -> i32 {
    let mut burst_len = 0;
    let mut pause = None;
    tasks::until(|event| {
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
    .await
}
