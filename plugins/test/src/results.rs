//! The latest result of each test in a package.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use runners::{ANY, Package, Test, disk};

use crate::places::{FILE_LEN_MAX, Place, Tested};
use crate::report::Status;

pub struct Suite {
    pub package: Package,
    /// No key is a group. One without names is a failure of its whole unit.
    pub outcomes: BTreeMap<Test, Outcome>,
    /// The files that were open during a run or that a failure has named, as last seen on disk.
    pub files: BTreeMap<String, Rc<Tested>>,
}

#[derive(Debug, Default)]
pub struct Outcome {
    pub reported: Status,
    pub is_outdated: bool,
    pub is_provisional: bool,
    /// Whether a failure is outside the test's own code.
    pub is_error: bool,
    /// Whether it is only the exit status of a command, with any number of tests.
    pub is_command: bool,
    pub run: u64,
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

/// The number of results with each status, and then those of errors and of commands.
#[derive(Clone, Copy, Default)]
pub struct Counts([usize; 7]);

impl Outcome {
    pub fn status(&self) -> Status {
        if self.is_outdated {
            Status::Unknown
        } else {
            self.reported
        }
    }

    fn count_index(&self) -> usize {
        match self.status() {
            Status::Passed if self.is_command => Counts::PASSED_COMMANDS,
            Status::Failed if self.is_command => Counts::FAILED_COMMANDS,
            Status::Failed if self.is_error => Counts::ERRORS,
            status => status as usize,
        }
    }
}

impl Suite {
    pub const fn new(package: Package) -> Self {
        Self {
            package,
            outcomes: BTreeMap::new(),
            files: BTreeMap::new(),
        }
    }

    /// Like [`Self::follow`], with the text that a file has on disk.
    pub fn follow_disk(&mut self, path: &str) -> bool {
        self.files.contains_key(path) && self.follow(path, disk::read(path).unwrap_or_default())
    }

    /// Withdraws the results that a file's new text has made wrong: a failure to build or load it,
    /// and those of the tests that it has lost. Returns whether there was such a failure.
    pub fn follow(&mut self, path: &str, text: String) -> bool {
        let Some(old) = self.files.get(path).filter(|old| old.text != text).cloned() else {
            return false;
        };
        self.forget_removed_tests(&old, &text);
        let path = path.to_owned();
        self.files
            .insert(path.clone(), Rc::new(Tested { path, text }));

        // The mistake need not be in the line that the compiler has named.
        let mut was_broken = false;
        for (test, outcome) in &mut self.outcomes {
            let first_place = outcome.places.first();
            let is_in_file = first_place.is_some_and(|place| place.file.path == old.path);
            if test.names.is_empty() && is_in_file && !outcome.is_outdated {
                outcome.is_outdated = true;
                was_broken = true;
            }
        }
        was_broken
    }

    /// A failed test stays, so that `Test failed` runs its file if it was only renamed.
    fn forget_removed_tests(&mut self, old: &Tested, text: &str) {
        let Some(source) = self.package.source(&old.path) else {
            return;
        };
        if old.text.len().max(text.len()) as u64 > FILE_LEN_MAX {
            return;
        }

        let present = BTreeSet::from_iter(source.items(text).into_iter().map(|item| item.test));
        let mut removed = source.items(&old.text);
        removed.retain(|item| !present.contains(&item.test));
        self.outcomes.retain(|test, outcome| {
            let is_removed = removed.iter().any(|item| item.test.covers(test));
            !is_removed || outcome.reported == Status::Failed
        });
    }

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
        let all = self.outcomes.iter();
        let failed = all.filter(|it| it.1.reported == Status::Failed);
        let tests = Vec::from_iter(failed.map(|it| it.0.clone()));
        (!tests.is_empty()).then(|| self.select(tests))
    }

    /// Selects tests by the keys of their results.
    pub fn select(&self, mut tests: Vec<Test>) -> Selection {
        for test in &mut tests {
            test.is_group = self.is_group(test);
        }
        Selection {
            package: self.package.clone(),
            tests: self.package.selection(&tests),
        }
    }

    pub fn is_group(&self, test: &Test) -> bool {
        let test = test.selectable();
        let mut inner = self.under(&test);
        inner.any(|it| it.0.selectable().names.len() > test.names.len())
    }
}

impl Counts {
    const ERRORS: usize = 4;
    const PASSED_COMMANDS: usize = 5;
    const FAILED_COMMANDS: usize = 6;

    pub fn of(&self, status: Status) -> usize {
        self.0[status as usize]
    }

    pub fn failures(&self) -> usize {
        self.of(Status::Failed) + self.0[Self::ERRORS] + self.0[Self::FAILED_COMMANDS]
    }

    pub fn passes(&self) -> usize {
        self.of(Status::Passed) + self.0[Self::PASSED_COMMANDS]
    }

    pub fn commands(&self) -> usize {
        self.0[Self::PASSED_COMMANDS] + self.0[Self::FAILED_COMMANDS]
    }

    pub fn add(&mut self, outcome: &Outcome) {
        self.0[outcome.count_index()] += 1;
    }

    pub fn remove(&mut self, outcome: &Outcome) {
        self.0[outcome.count_index()] -= 1;
    }

    /// Returns a text such as "1 failed, 2 passed", which is empty if there are no results.
    pub fn text(&self) -> String {
        let errors = self.0[Self::ERRORS];
        // Without any test beside them, these are files that have failed to build or load.
        if errors > 0 && errors == self.0.iter().sum::<usize>() {
            return format!("{errors} failed");
        }
        let commands = |index: usize, one, many| match self.0[index] {
            1 => (1, one),
            count => (count, many),
        };
        let words = [
            (self.of(Status::Failed), "failed"),
            commands(Self::FAILED_COMMANDS, "command failed", "commands failed"),
            (errors, if errors == 1 { "error" } else { "errors" }),
            (self.of(Status::Passed), "passed"),
            commands(Self::PASSED_COMMANDS, "command passed", "commands passed"),
            (self.of(Status::Skipped), "skipped"),
            (self.of(Status::Unknown), "not run"),
        ];
        let present = words.iter().filter(|it| it.0 > 0);
        Vec::from_iter(present.map(|(count, word)| format!("{count} {word}"))).join(", ")
    }
}
