//! Internal: runs a program from a task. The manifest must allow each command line.

use std::mem::ManuallyDrop;

use crate::child::Job;
use crate::{Child, ChildEvent, Event, Output, Result, process, programs, tasks};

#[derive(Clone, Debug, Default)]
pub struct Program {
    pub words: Vec<String>,
    pub directory: String,
    /// The variables that are added to those which it inherits.
    pub environment: Vec<(String, String)>,
    pub input: Vec<u8>,
}

impl Program {
    pub fn new(words: &[&str], directory: &str) -> Self {
        let program = Self {
            directory: directory.into(),
            ..Self::default()
        };
        program.arguments(words)
    }

    #[must_use]
    pub fn arguments(mut self, arguments: &[impl AsRef<str>]) -> Self {
        let arguments = arguments.iter().map(|word| word.as_ref().to_owned());
        self.words.extend(arguments);
        self
    }

    #[must_use]
    pub fn input(mut self, input: &[u8]) -> Self {
        self.input = input.into();
        self
    }

    #[must_use]
    pub fn variables(mut self, variables: &[(String, String)]) -> Self {
        self.environment.extend_from_slice(variables);
        self
    }

    /// Starts it with all of its input, and without a time limit.
    pub fn start(&self) -> Result<Process> {
        let mut process = self.start_conversation()?;
        process.finish_input(&self.input);
        Ok(process)
    }

    /// The same, but its descendants end with it.
    pub fn start_contained(&self) -> Result<Process> {
        let process = self.start()?;
        programs::contain(process.id())?;
        Ok(process)
    }

    /// Starts it, and leaves its input open until [`Process::finish_input`].
    pub fn start_conversation(&self) -> Result<Process> {
        process::start(&self.words, &self.directory, &self.environment).map(Process::from_id)
    }

    /// Starts it at once, and collects its output within the limits of [`crate::Jobs`].
    pub fn collect(&self) -> Result<impl Future<Output = Result<Output>> + use<>> {
        let mut process = self.start()?;
        let mut job = Job::new(&self.words[0], process.id());
        job.limit_time()?;
        Ok(async move { tasks::until(|event| job.handle(&mut process.child, event)).await })
    }

    pub async fn output(self) -> Result<Output> {
        self.collect()?.await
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
}

/// A running program or terminal. Dropping it kills the program.
pub struct Process {
    child: Child,
}

impl Process {
    pub fn from_id(id: u64) -> Self {
        let child = Child::from_id(id);
        Self { child }
    }

    pub fn id(&self) -> u64 {
        self.child.id()
    }

    /// Sends the rest of its input.
    pub fn finish_input(&mut self, bytes: &[u8]) {
        self.child.write(bytes);
        self.child.close_input();
    }

    /// Waits for its next event. Those that arrive while the task does something else are lost.
    pub async fn event(&mut self) -> ChildEvent {
        let event = event(self.id()).await;
        if event == ChildEvent::Writable {
            self.child.flush();
        }
        event
    }

    /// Waits for the end of a program that prints little, without a time limit.
    pub async fn wait(mut self) -> Result<Output> {
        let mut job = Job::new("the program", self.id());
        tasks::until(|event| job.handle(&mut self.child, event)).await
    }

    /// Leaves it to the caller to kill the program.
    pub fn release(self) -> u64 {
        ManuallyDrop::new(self).id()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.child.kill();
    }
}

/// Waits for the next event of a process.
pub async fn event(process: u64) -> ChildEvent {
    tasks::until(|event| match event {
        Event::Child(id, event) if *id == process => Some(event.clone()),
        _ => None,
    })
    .await
}
