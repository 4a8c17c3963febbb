//! Runs a program from a task. The manifest must allow each command line.

use crate::child::{JOB_TIMER, Job};
use crate::tasks::Inbox;
use crate::{Child, ChildEvent, Event, Output, Result, process, programs, tasks};

/// A command line that runs without a shell.
#[derive(Clone, Debug, Default)]
pub struct Program {
    /// The program's name or absolute path, and its arguments.
    pub words: Vec<String>,
    /// The absolute path in which it runs.
    pub directory: String,
    /// The variables that are added to those which it inherits.
    pub environment: Vec<(String, String)>,
    /// Its standard input.
    pub input: Vec<u8>,
}

impl Program {
    /// Describes a program without input.
    pub fn new(words: &[&str], directory: &str) -> Self {
        let program = Self {
            directory: directory.into(),
            ..Self::default()
        };
        program.arguments(words)
    }

    /// Appends arguments.
    #[must_use]
    pub fn arguments(mut self, arguments: &[impl AsRef<str>]) -> Self {
        let arguments = arguments.iter().map(|word| word.as_ref().to_owned());
        self.words.extend(arguments);
        self
    }

    /// Sets its standard input.
    #[must_use]
    pub fn input(mut self, input: &[u8]) -> Self {
        self.input = input.into();
        self
    }

    /// Adds environment variables, which the manifest must allow too.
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

    /// Starts it at once, and collects its output within the limits of [`crate::Jobs`]. Those are
    /// enforced, and a long input is sent, only while the future is awaited.
    pub fn collect(&self) -> Result<impl Future<Output = Result<Output>> + use<>> {
        let process = self.start()?;
        let job = Job::new(&self.words[0], process.id());
        job.limit_time()?;
        Ok(process.run(job))
    }

    /// Runs it for at most 30 seconds, and returns its result whatever its exit status.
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
///
/// Its output is kept in memory until a task takes it.
pub struct Process {
    child: Child,
    /// Its own events, and the end of its time.
    events: Inbox<Event>,
    is_released: bool,
}

impl Process {
    /// Takes over a process, stream or terminal that this call has started.
    pub fn from_id(id: u64) -> Self {
        let events = Inbox::new(move |event| match event {
            Event::Child(process, _) if *process == id => Some(event.clone()),
            Event::Timer(tag) if *tag == JOB_TIMER | id => Some(event.clone()),
            _ => None,
        });
        Self {
            child: Child::from_id(id),
            events,
            is_released: false,
        }
    }

    /// Returns the id for [`process`].
    pub fn id(&self) -> u64 {
        self.child.id()
    }

    /// Sends the rest of its input.
    pub fn finish_input(&mut self, bytes: &[u8]) {
        self.child.write(bytes);
        self.child.close_input();
    }

    /// Waits for its next event. None follows [`ChildEvent::Exited`].
    pub async fn event(&mut self) -> ChildEvent {
        let event = loop {
            if let Event::Child(_, event) = self.events.receive().await {
                break event;
            }
        };
        if event == ChildEvent::Writable {
            self.child.flush();
        }
        event
    }

    /// Waits for the end of the program, without a time limit. It may print 8 MiB.
    pub async fn wait(self) -> Result<Output> {
        let job = Job::new("the program", self.id());
        self.run(job).await
    }

    async fn run(mut self, mut job: Job) -> Result<Output> {
        loop {
            let event = self.events.receive().await;
            if let Some(result) = job.handle(&mut self.child, &event) {
                return result;
            }
        }
    }

    /// Leaves it to the caller to handle its events and to kill it. Unsent input is dropped.
    pub fn release(mut self) -> u64 {
        self.is_released = true;
        self.id()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if !self.is_released {
            self.child.kill();
        }
    }
}

/// Waits for the next event of a process that has no [`Process`], as [`tasks::until`] does.
pub async fn event(process: u64) -> ChildEvent {
    tasks::until(|event| match event {
        Event::Child(id, event) if *id == process => Some(event.clone()),
        _ => None,
    })
    .await
}
