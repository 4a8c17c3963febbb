//! The results of a run's stages, and the stamps by which the next run skips those that passed.

use std::path::{Path, PathBuf};

use crate::ChoreError;
use crate::files::{self, FileError};
use crate::say::say;
use crate::stages::Stages;

#[derive(Debug, Default)]
pub(super) struct Report {
    /// For each stage, the inputs with which it passed and the tests that could not run then.
    directory: PathBuf,
    times: Stages,
    failed: Vec<String>,
    unchanged: Vec<String>,
    skipped_tests: String,
}

impl Report {
    pub(super) fn new(directory: PathBuf) -> Self {
        Self {
            directory,
            ..Self::default()
        }
    }

    /// Runs a stage without which the others cannot run.
    pub(super) fn require<T>(&mut self, name: &str, work: impl FnOnce() -> T) -> T {
        self.times.run(name, work)
    }

    /// Skips a stage if its last run passed with these inputs, and returns whether it did.
    pub(super) fn skip_if_passed(
        &mut self,
        name: &str,
        inputs: Option<&str>,
    ) -> Result<bool, FileError> {
        if inputs != Some(&files::read_or_empty(&self.stamp(name))?) {
            return Ok(false);
        }
        self.unchanged.push(name.into());
        self.skipped_tests += &files::read_or_empty(&self.skips(name))?;
        Ok(true)
    }

    /// Runs a stage and records its result. `work` gets the file for tests that cannot run.
    pub(super) fn check(
        &mut self,
        name: &str,
        inputs: Option<&str>,
        work: impl FnOnce(&Path) -> Result<(), ChoreError>,
    ) -> Result<(), FileError> {
        // A run that fails or is interrupted must not leave an earlier pass in force.
        files::remove_file(&self.stamp(name))?;
        let skips = self.skips(name);
        files::write_if_changed(&skips, b"")?;
        if let Err(error) = self.times.run(name, || work(&skips)) {
            say(&error.to_string());
            self.failed.push(name.into());
        } else if let Some(inputs) = inputs {
            files::write_if_changed(&self.stamp(name), inputs.as_bytes())?;
        }
        self.skipped_tests += &files::read_or_empty(&skips)?;
        Ok(())
    }

    /// Prints the summary, and fails if a stage has failed.
    pub(super) fn finish(self) -> Result<(), ChoreError> {
        if !self.skipped_tests.is_empty() {
            say(&format!(
                "these tests did not run:\n{}",
                self.skipped_tests.trim_end()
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
        if !self.failed.is_empty() {
            return Err(ChoreError::Failed(self.failed));
        }
        say("no check failed");
        Ok(())
    }

    fn stamp(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.passed"))
    }

    fn skips(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.skipped"))
    }
}
