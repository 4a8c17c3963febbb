//! The latest result of each test in a package.

use std::collections::BTreeMap;

use runners::{ANY, Naming, Package, Test, disk};

use crate::places::{Place, Snapshot, without_place};
use crate::report::{DETAIL_LEN_MAX, Report, Status, append, one_line, plain};

/// Further results are only counted, and so are failures beyond twice as many.
const RESULT_COUNT_MAX: usize = 100_000;
/// Further failures of a run keep only their message.
const DETAIL_COUNT_MAX: usize = 2000;
const DEPTH_MAX: usize = 64;

pub struct Suite {
    pub package: Package,
    /// No key is a group. One without names is a failure of its whole unit.
    pub outcomes: BTreeMap<Test, Outcome>,
}

#[derive(Debug, Default)]
pub struct Outcome {
    reported: Status,
    is_outdated: bool,
    is_provisional: bool,
    run: u64,
    pub message: String,
    pub detail: String,
    pub places: Vec<Place>,
}

/// The tests of one package that a run is for. With none, it is for all.
#[derive(Clone)]
pub struct Selection {
    pub package: Package,
    pub tests: Vec<Test>,
}

/// The number of results with each status.
#[derive(Clone, Copy, Default)]
pub struct Counts([usize; 4]);

/// Enters the reports of one run into a suite.
pub struct Recorder {
    run: u64,
    /// Sorted. Only a single one can have computed names.
    selected: Vec<Test>,
    snapshot: Snapshot,
    pub counts: Counts,
}

impl Outcome {
    pub fn status(&self) -> Status {
        if self.is_outdated {
            Status::Unknown
        } else {
            self.reported
        }
    }
}

impl Suite {
    /// Returns the results of a test or a group.
    pub fn under<'a>(&'a self, test: &'a Test) -> impl Iterator<Item = (&'a Test, &'a Outcome)> {
        let names = test
            .names
            .iter()
            .take_while(|it| !it.contains(ANY))
            .cloned()
            .collect();
        let known = Test {
            unit: test.unit.clone(),
            names,
            is_group: false,
        };
        let near = self
            .outcomes
            .range(&known..)
            .take_while(move |it| known.covers(it.0));
        near.filter(|it| test.covers(it.0))
    }

    pub fn failures(&self) -> impl Iterator<Item = (&Test, &Outcome)> {
        self.outcomes
            .iter()
            .filter(|it| it.1.status() == Status::Failed)
    }

    /// Selects the tests that failed when they last ran, if any did.
    pub fn failed(&self) -> Option<Selection> {
        let failed = self
            .outcomes
            .iter()
            .filter(|it| it.1.reported == Status::Failed);
        let mut tests = Vec::from_iter(failed.map(|it| it.0.clone()));
        if self.package.runner.naming == Naming::Pytest {
            // Parameters can be random or edited, and pytest runs nothing if one is missing.
            for test in &mut tests {
                test.names.pop_if(|it| it.starts_with('['));
            }
        }
        tests.dedup_by(|next, kept| kept.covers(next));
        (!tests.is_empty()).then(|| self.select(tests))
    }

    /// Selects tests by the keys of their results.
    pub fn select(&self, mut tests: Vec<Test>) -> Selection {
        if tests.iter().any(|it| self.package.is_all(it)) {
            tests.clear();
        }
        for test in &mut tests {
            let has_inner = self
                .under(test)
                .any(|it| it.0.names.len() > test.names.len());
            test.is_group = has_inner;
            // The name of a documentation test changes with its line.
            if test.unit == runners::cargo::DOCTESTS {
                test.names.clear();
            }
        }
        tests.dedup();
        Selection {
            package: self.package.clone(),
            tests,
        }
    }
}

impl Counts {
    pub fn of(&self, status: Status) -> usize {
        self.0[status as usize]
    }

    pub fn add(&mut self, status: Status) {
        self.0[status as usize] += 1;
    }

    /// Returns a text such as "1 failed, 2 passed", which is empty if there are no results.
    pub fn text(&self) -> String {
        let words = [
            (Status::Failed, "failed"),
            (Status::Passed, "passed"),
            (Status::Skipped, "skipped"),
        ];
        let present = words.iter().filter(|it| self.of(it.0) > 0);
        Vec::from_iter(present.map(|(status, word)| format!("{} {word}", self.of(*status))))
            .join(", ")
    }
}

impl Recorder {
    /// Outdates the results that the run should replace. It goes on from `counts`.
    pub fn begin(suite: &mut Suite, tests: &[Test], snapshot: Snapshot, counts: Counts) -> Self {
        let run = suite
            .outcomes
            .values()
            .map(|it| it.run + 1)
            .max()
            .unwrap_or_default();
        let mut selected = Vec::from_iter(tests.iter().map(|it| Test {
            is_group: false,
            ..it.clone()
        }));
        selected.sort();
        let recorder = Self {
            run,
            selected,
            snapshot,
            counts,
        };
        for (test, outcome) in &mut suite.outcomes {
            let is_around = test.names.is_empty()
                && (test.unit.is_empty() || tests.iter().any(|it| it.unit == test.unit));
            outcome.is_outdated |= is_around || recorder.is_selected(test);
        }
        recorder
    }

    pub fn record(&mut self, suite: &mut Suite, unit: &str, mut report: Report) {
        let directory = &suite.package.directory;
        let path = disk::join(directory, &report.file);
        let unit = match report.file.as_str() {
            "" => unit,
            _ if path == *directory => "",
            _ => disk::inside(directory, &path).unwrap_or(&path),
        };
        report.names.truncate(DEPTH_MAX);
        let test = Test {
            unit: unit.into(),
            names: report.names,
            is_group: false,
        };
        let is_failure = report.status == Status::Failed;
        // Runners also report the tests that they left out, and the parent of a missing subtest.
        if !is_failure && !self.is_selected(&test) {
            return;
        }
        if let Some(old) = suite.outcomes.get(&test).filter(|it| it.run == self.run) {
            // A namesake or a teardown must not hide a failure.
            let is_more = (report.status, !report.message.is_empty())
                > (old.reported, !old.message.is_empty());
            if !old.is_provisional && (report.is_provisional || !is_more) {
                return;
            }
            self.counts.0[old.reported as usize] -= 1;
        }
        self.counts.add(report.status);
        let mut outcome = Outcome {
            reported: report.status,
            is_provisional: report.is_provisional,
            run: self.run,
            ..Outcome::default()
        };
        if is_failure {
            let message = plain(&report.message);
            outcome.message = one_line(without_place(&message));
            if self.counts.of(Status::Failed) <= DETAIL_COUNT_MAX {
                append(&mut outcome.detail, &plain(&report.detail), DETAIL_LEN_MAX);
                outcome.places = self
                    .snapshot
                    .places(directory, &format!("{message}\n{}", outcome.detail));
            }
        }
        let count_max = RESULT_COUNT_MAX * (1 + usize::from(is_failure));
        if suite.outcomes.len() < count_max || suite.outcomes.contains_key(&test) {
            suite.outcomes.insert(test, outcome);
        }
    }

    /// Returns whether a whole unit has failed in this run, so that its tests may not have run.
    pub fn is_broken(&self, suite: &Suite) -> bool {
        suite
            .failures()
            .any(|(test, outcome)| test.names.is_empty() && outcome.run == self.run)
    }

    /// Forgets the tests that no longer exist. A runner can stop at a failure, so earlier failures
    /// stay until a run has none.
    pub fn end(&mut self, suite: &mut Suite) {
        let is_broken = self.is_broken(suite);
        let has_failed = suite.failures().any(|it| it.1.run == self.run);
        suite.outcomes.retain(|test, outcome| {
            if outcome.is_provisional && outcome.run == self.run {
                self.counts.0[outcome.reported as usize] -= 1;
                return false;
            }
            let may_be_unreached = is_broken || has_failed && outcome.reported == Status::Failed;
            let is_gone = test.names.is_empty() || !may_be_unreached && self.is_selected(test);
            !(outcome.is_outdated && is_gone)
        });
    }

    fn is_selected(&self, test: &Test) -> bool {
        let index = self
            .selected
            .partition_point(|it| it <= test)
            .saturating_sub(1);
        self.selected.get(index).is_none_or(|it| it.covers(test))
    }
}
