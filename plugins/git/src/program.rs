//! Runs a program to its end. The manifest must allow each command line.

use apex_sdk::{Child, ChildEvent, Event, Jobs, Output, Result, process};

use crate::tasks;

/// The most that is kept of each output of a [`Process`].
const OUTPUT_LEN_MAX: usize = 4 << 20;

pub struct Program<'a> {
    argv: Vec<&'a str>,
    directory: &'a str,
    input: &'a [u8],
    variables: Vec<(String, String)>,
}

/// A program without a time limit. Dropping it kills the program.
pub struct Process(Child);

/// Kills a program whose task is cancelled.
#[derive(Default)]
struct Running(Jobs<()>);

impl<'a> Program<'a> {
    pub fn new(name: &'a str, directory: &'a str) -> Self {
        Self {
            argv: vec![name],
            directory,
            input: &[],
            variables: Vec::new(),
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

    /// Sets environment variables for [`Self::change`].
    pub fn variables(mut self, variables: &[(String, String)]) -> Self {
        self.variables.extend_from_slice(variables);
        self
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
        Ok(self.start()?.wait(|_| {}).await)
    }

    pub fn start(self) -> Result<Process> {
        let argv = Vec::from_iter(self.argv.into_iter().map(String::from));
        let mut child = Child::from_id(process::start(&argv, self.directory, &self.variables)?);
        child.write(self.input);
        child.close_input();
        Ok(Process(child))
    }
}

impl Process {
    pub fn id(&self) -> u64 {
        self.0.id()
    }

    /// Waits for its end, and shows each piece of standard error to `observe`.
    pub async fn wait(mut self, observe: impl Fn(&[u8])) -> Output {
        let mut stdout = Vec::new();
        let mut stderr = Vec::new();
        let status = loop {
            let event = tasks::until(|event| match event {
                Event::Child(id, event) if *id == self.id() => Some(event.clone()),
                _ => None,
            });
            match event.await {
                ChildEvent::Stdout(bytes) => stdout.extend(bytes),
                ChildEvent::Stderr(bytes) => {
                    observe(&bytes);
                    stderr.extend(bytes);
                }
                ChildEvent::Writable => self.0.flush(),
                ChildEvent::Exited(status) => break status,
            }
            stdout.truncate(OUTPUT_LEN_MAX);
            stderr.truncate(OUTPUT_LEN_MAX);
        };
        Output {
            status,
            stdout,
            stderr,
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.0.kill();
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
