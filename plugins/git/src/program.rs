//! Runs a program to its end. The manifest must allow each command line.

use apex_sdk::{Jobs, Output, Result};

use crate::tasks;

pub struct Program<'a> {
    argv: Vec<&'a str>,
    directory: &'a str,
    input: &'a [u8],
}

/// Kills a program whose task is cancelled.
#[derive(Default)]
struct Running(Jobs<()>);

impl<'a> Program<'a> {
    pub fn new(name: &'a str, directory: &'a str) -> Self {
        Self {
            argv: vec![name],
            directory,
            input: &[],
        }
    }

    /// Prepares git with space-separated options.
    pub fn git(options: &'a str, directory: &'a str) -> Self {
        let mut git = Self::new("git", directory);
        git.argv.extend(options.split(' '));
        git
    }

    /// Appends arguments that may contain anything.
    pub fn arguments(mut self, arguments: &[&'a str]) -> Self {
        self.argv.extend(arguments);
        self
    }

    pub fn input(self, input: &'a [u8]) -> Self {
        Self { input, ..self }
    }

    /// Returns standard output if the program succeeds.
    pub async fn read(self) -> Result<Vec<u8>> {
        self.output().await?.success()
    }

    /// Like [`Self::read`], as text without the white space at its end.
    pub async fn text(self) -> Result<String> {
        let bytes = self.read().await?;
        Ok(String::from_utf8_lossy(&bytes).trim_end().into())
    }

    pub async fn output(self) -> Result<Output> {
        let mut running = Running::default();
        let jobs = &mut running.0;
        jobs.start(&self.argv, self.directory, self.input, ())?;
        running.wait().await
    }

    /// Runs a command that changes the repository. It has no time limit, because a killed git
    /// leaves its lock behind, and a killed hook may not restore the changes that it has stashed.
    pub async fn change(self) -> Result<Output> {
        let mut running = Running::default();
        let jobs = &mut running.0;
        jobs.start_untimed(&self.argv, self.directory, self.input, ())?;
        running.wait().await
    }
}

impl Running {
    async fn wait(&mut self) -> Result<Output> {
        tasks::until(|event| self.0.handle(event)).await.1
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.0.cancel(|()| true);
    }
}
