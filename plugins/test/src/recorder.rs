//! Enters the reports of one run into a suite, and finds the tests that were not reported.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use runners::{NOTE, Test, disk};

use crate::output::End;
use crate::places::{Snapshot, without_causes, without_place};
use crate::report::{
    DETAIL_LEN_MAX, Kind, RESULT_COUNT_MAX, Report, Status, append, one_line, plain,
};
use crate::results::{Counts, Outcome, Suite};

/// Further failures of a run keep only their message.
const DETAIL_COUNT_MAX: usize = 2000;
/// The most bytes of output that a run keeps of tests that have not failed.
const OUTPUT_LEN_MAX: usize = 8 << 20;
const DEPTH_MAX: usize = 64;

pub struct Recorder {
    run: u64,
    /// Sorted. Only a single one can have computed names.
    selected: Vec<Test>,
    /// The directories of other packages, which report their own files.
    pub nested: Vec<String>,
    snapshot: Snapshot,
    /// The tests and files that the runner has named without a result, and whether each started.
    awaited: BTreeMap<Test, bool>,
    /// The units that the runner has reached.
    reached: BTreeSet<String>,
    error_count: usize,
    output_len: usize,
    is_incomplete: bool,
    pub counts: Counts,
}

impl Recorder {
    /// Outdates the results that the run should replace. It goes on from `counts`.
    pub fn begin(suite: &mut Suite, tests: &[Test], snapshot: Snapshot, counts: Counts) -> Self {
        let runs = suite.outcomes.values().map(|it| it.run + 1);
        let mut selected = Vec::from_iter(tests.iter().map(|it| Test {
            is_group: false,
            ..it.clone()
        }));
        selected.sort();
        let recorder = Self {
            run: runs.max().unwrap_or_default(),
            selected,
            nested: Vec::new(),
            snapshot,
            awaited: BTreeMap::new(),
            reached: BTreeSet::new(),
            error_count: 0,
            output_len: 0,
            is_incomplete: false,
            counts,
        };
        for (test, outcome) in &mut suite.outcomes {
            let is_around = is_outside(test)
                && (test.unit.is_empty() || tests.iter().any(|it| it.unit == test.unit));
            outcome.is_outdated |= is_around || recorder.is_selected(test);
        }
        recorder
    }

    pub fn record(&mut self, suite: &mut Suite, unit: &str, mut report: Report) {
        let Some(test) = self.key(&suite.package.directory, unit, &mut report) else {
            return;
        };
        if report.kind != Kind::Listed {
            self.reached.insert(test.unit.clone());
        }
        let is_awaited = matches!(report.kind, Kind::Listed | Kind::Started);
        let is_failure = !is_awaited && report.status == Status::Failed;
        // Runners also report the tests that they left out, and the parent of a missing subtest.
        if !is_failure && !report.selected && !self.is_selected(&test) {
            return;
        }
        if is_awaited {
            if self.awaited.len() < RESULT_COUNT_MAX || self.awaited.contains_key(&test) {
                *self.awaited.entry(test).or_default() |= report.kind == Kind::Started;
            }
            return;
        }
        self.awaited.remove(&test);
        if let Some(old) = suite.outcomes.get(&test).filter(|it| it.run == self.run) {
            // A teardown must not hide a failure.
            let is_more = (
                report.status,
                !report.message.is_empty(),
                !report.detail.is_empty(),
            ) > (
                old.reported,
                !old.message.is_empty(),
                !old.detail.is_empty(),
            );
            if !old.is_provisional && !old.is_outdated && (report.is_provisional || !is_more) {
                return;
            }
            self.counts.remove(old);
        }
        let mut outcome = self.outcome(&suite.package.directory, &report);
        outcome.is_error = report.error || is_outside(&test);
        outcome.is_command = report.kind == Kind::Command;
        self.counts.add(&outcome);
        let count_max = RESULT_COUNT_MAX * (1 + usize::from(is_failure));
        if suite.outcomes.len() < count_max || suite.outcomes.contains_key(&test) {
            suite.outcomes.insert(test, outcome);
        }
    }

    /// Selects the whole files of some tests too, and returns them.
    pub fn widen(&mut self, suite: &mut Suite, tests: &[Test]) -> Vec<Test> {
        let mut files = Vec::from_iter(tests.iter().map(|it| Test {
            unit: it.unit.clone(),
            ..Test::default()
        }));
        files.dedup();
        let is_inside = |test: &Test| files.iter().any(|it| it.covers(test));
        for (test, outcome) in &mut suite.outcomes {
            outcome.is_outdated |= outcome.run != self.run && is_inside(test);
        }
        self.selected.retain(|it| !is_inside(it));
        self.selected.extend_from_slice(&files);
        self.selected.sort();
        files
    }

    /// Takes the end of one start of the runner. Returns why it is incomplete, if it is.
    pub fn close(&mut self, suite: &mut Suite, end: &End) -> Option<String> {
        let (End::Normal(why) | End::Early(why) | End::Unmatched(why)) = end;
        let mut problem = matches!(end, End::Early(_)).then(|| why.clone());
        for (test, has_started) in std::mem::take(&mut self.awaited) {
            let is_reported = match test.names.is_empty() {
                true => self.reached.contains(&test.unit),
                false => !has_started && suite.under(&test).any(|it| it.1.run == self.run),
            };
            if is_reported {
                continue;
            }
            problem.get_or_insert_with(|| format!("{why} before all tests had run"));
            let outcome = suite.outcomes.entry(test).or_insert_with(|| Outcome {
                reported: Status::Unknown,
                run: u64::MAX,
                ..Outcome::default()
            });
            if outcome.run == self.run {
                continue;
            }
            outcome.run = self.run;
            outcome.is_outdated = !has_started;
            if has_started {
                *outcome = Outcome {
                    run: self.run,
                    message: one_line(&format!("did not finish: {why}")),
                    ..Outcome::default()
                };
            }
            self.counts.add(outcome);
        }
        self.is_incomplete |= problem.is_some();
        problem
    }

    /// Returns whether a whole unit has failed in this run, so that its tests may not have run.
    pub fn is_broken(&self, suite: &Suite) -> bool {
        suite
            .failures()
            .any(|(test, outcome)| test.names.is_empty() && outcome.run == self.run)
    }

    /// Returns the most names that a test has which has failed in this run, or 0.
    pub fn failure_depth(&self, suite: &Suite) -> usize {
        let own = suite.failures().filter(|it| it.1.run == self.run);
        own.map(|it| it.0.selectable().names.len())
            .max()
            .unwrap_or_default()
    }

    /// Forgets the tests that no longer exist. A runner can stop at a failure, so earlier failures
    /// stay until a run has none.
    pub fn end(&mut self, suite: &mut Suite) {
        for file in self.snapshot.files() {
            suite.files.insert(file.path.clone(), Rc::clone(file));
        }

        let is_broken = self.is_incomplete || self.is_broken(suite);
        let has_failed = suite.failures().any(|it| it.1.run == self.run);
        suite.outcomes.retain(|test, outcome| {
            if outcome.run == self.run {
                // After a crash, no exact reports follow.
                let is_replaced = outcome.is_provisional && !self.is_incomplete;
                if is_replaced {
                    self.counts.remove(outcome);
                }
                return !is_replaced;
            }
            let may_be_unreached = is_broken || has_failed && outcome.reported == Status::Failed;
            let is_gone = is_outside(test) || !may_be_unreached && self.is_selected(test);
            !(outcome.is_outdated && is_gone)
        });
    }

    /// Returns none for a file of another package.
    fn key(&mut self, directory: &str, unit: &str, report: &mut Report) -> Option<Test> {
        let path = disk::join(directory, &report.file);
        if disk::ancestors(&path).any(|it| self.nested.iter().any(|other| other == it)) {
            return None;
        }
        let unit = match report.file.as_str() {
            "" => unit,
            _ if path == directory => "",
            _ => disk::inside(directory, &path).unwrap_or(&path),
        };
        let mut names = std::mem::take(&mut report.names);
        names.truncate(DEPTH_MAX);
        if matches!(report.kind, Kind::Error | Kind::Command) {
            names = vec![format!("{NOTE}{}", names.join(" "))];
            report.occurrence = self.error_count;
            self.error_count += 1;
        }
        names.extend(report.subtest.as_ref().map(|it| format!("{NOTE}{it}")));
        if let Some(last) = names.last_mut().filter(|_| report.occurrence > 0) {
            *last += &format!("{NOTE} ({})", report.occurrence.saturating_add(1));
        }
        Some(Test {
            unit: unit.into(),
            names,
            is_group: false,
        })
    }

    fn outcome(&mut self, directory: &str, report: &Report) -> Outcome {
        let message = plain(&report.message);
        let mut outcome = Outcome {
            reported: report.status,
            is_provisional: report.is_provisional,
            run: self.run,
            message: one_line(without_place(&message)),
            ..Outcome::default()
        };
        if report.status == Status::Failed {
            if self.counts.failures() < DETAIL_COUNT_MAX {
                append(&mut outcome.detail, &plain(&report.detail), DETAIL_LEN_MAX);
                let detail = without_causes(&outcome.detail, &message);
                let text = format!("{}\n{message}\n{detail}", report.origin);
                outcome.places = self.snapshot.places(directory, &text);
                outcome.detail = headed(&message, &outcome.detail);
            }
        } else if self.output_len < OUTPUT_LEN_MAX {
            append(&mut outcome.detail, &plain(&report.detail), DETAIL_LEN_MAX);
            self.output_len += outcome.detail.len();
        }
        outcome
    }

    fn is_selected(&self, test: &Test) -> bool {
        let index = self
            .selected
            .partition_point(|it| it <= test)
            .saturating_sub(1);
        self.selected.get(index).is_none_or(|it| it.covers(test))
    }
}

/// Puts a failure's message above its output. Its row has room only for the start, and runners
/// print it after many lines of source or logs.
fn headed(message: &str, detail: &str) -> String {
    let message = message.trim();
    let mut text = String::new();
    if !detail.trim_start().starts_with(message) {
        append(&mut text, &format!("{message}\n\n"), DETAIL_LEN_MAX);
    }
    append(&mut text, detail, DETAIL_LEN_MAX);
    text
}

/// Returns whether a result is about a whole unit, or is an error outside its tests.
fn is_outside(test: &Test) -> bool {
    test.names.first().is_none_or(|it| it.starts_with(NOTE))
}
