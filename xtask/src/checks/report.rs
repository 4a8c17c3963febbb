//! The results of a run, and the stamps by which the next run skips the checks that passed.

use std::path::PathBuf;

use crate::ChoreError;
use crate::files::{self, FileError};
use crate::say::say;
use crate::stages::Stages;

#[derive(Debug, Default)]
pub(super) struct Report {
    /// For each check, the inputs with which it passed.
    directory: PathBuf,
    times: Stages,
    failed: Vec<String>,
    unchanged: Vec<String>,
    /// The paragraphs that end the summary.
    notes: Vec<String>,
}

impl Report {
    pub(super) fn new(directory: PathBuf) -> Self {
        Self {
            directory,
            ..Self::default()
        }
    }

    /// Creates an empty file for the tests that cannot run, and returns its path.
    pub(super) fn start_skips(&self) -> Result<PathBuf, FileError> {
        files::write_if_changed(&self.skips(), b"")?;
        Ok(self.skips())
    }

    /// Runs a stage and measures its time.
    pub(super) fn time<T>(&mut self, name: &str, work: impl FnOnce() -> T) -> T {
        self.times.run(name, work)
    }

    /// Skips a check if its last run passed with these inputs, and returns whether it did.
    pub(super) fn skip_if_passed(
        &mut self,
        name: &str,
        inputs: Option<&str>,
    ) -> Result<bool, FileError> {
        if inputs != Some(&files::read_or_empty(&self.stamp(name))?) {
            return Ok(false);
        }
        self.unchanged.push(name.into());
        Ok(true)
    }

    /// Runs a stage and records its result.
    pub(super) fn check(
        &mut self,
        name: &str,
        inputs: Option<&str>,
        work: impl FnOnce() -> Result<(), ChoreError>,
    ) -> Result<(), FileError> {
        self.forget(name)?;
        if let Err(error) = self.time(name, work) {
            say(&error.to_string());
            self.failed.push(name.into());
            return Ok(());
        }
        self.remember(name, inputs)
    }

    /// Removes a stamp, so that a run that fails or is interrupted leaves no earlier pass in force.
    pub(super) fn forget(&self, name: &str) -> Result<(), FileError> {
        files::remove_file(&self.stamp(name))
    }

    /// Records that a check has passed, if its inputs are known.
    pub(super) fn remember(&self, name: &str, inputs: Option<&str>) -> Result<(), FileError> {
        if let Some(inputs) = inputs {
            files::write_if_changed(&self.stamp(name), inputs.as_bytes())?;
        }
        Ok(())
    }

    pub(super) fn note(&mut self, text: String) {
        self.notes.push(text);
    }

    /// Prints the summary, and fails if a stage has failed.
    pub(super) fn finish(self) -> Result<(), ChoreError> {
        let skipped_tests = files::read_or_empty(&self.skips())?;
        if !skipped_tests.is_empty() {
            say(&format!(
                "these tests did not run:\n{}",
                skipped_tests.trim_end()
            ));
        }
        say(&self.times.table());
        if !self.unchanged.is_empty() {
            say(&format!(
                "skipped, because their inputs have not changed since they passed (--all runs \
                 them): {}",
                self.unchanged.join(", ")
            ));
        }
        self.notes.iter().for_each(|note| say(note));
        if !self.failed.is_empty() {
            return Err(ChoreError::Failed(self.failed));
        }
        say("no check failed");
        Ok(())
    }

    fn stamp(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.passed"))
    }

    fn skips(&self) -> PathBuf {
        self.directory.join("skipped")
    }
}
