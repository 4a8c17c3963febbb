//! Runs programs: [`Child`] for a conversation, [`Jobs`] for one input and one output.

use std::collections::{BTreeMap, VecDeque};

use crate::{ChildEvent, Error, Event, ExitStatus, Result, process, timers};

const WRITE_LEN_MAX: usize = 256 << 10;
const OUTPUT_MIB_MAX: usize = 8;
const TIMEOUT_SECONDS: u64 = 30;
/// A job's timer has the tag of its process id with this bit set.
pub(crate) const JOB_TIMER: u64 = 1 << 63;

/// A running program with buffered input. Its output arrives as [`Event::Child`].
#[derive(Debug)]
pub struct Child {
    id: u64,
    input: VecDeque<u8>,
    is_closing: bool,
}

impl Child {
    /// Starts a program without a shell.
    pub fn spawn(argv: &[impl AsRef<str>], directory: &str) -> Result<Self> {
        let argv: Vec<String> = argv.iter().map(|word| word.as_ref().to_owned()).collect();
        process::start(&argv, directory, &[]).map(Self::from_id)
    }

    /// Wraps a process that was started in another way.
    pub fn from_id(id: u64) -> Self {
        Self {
            id,
            input: VecDeque::new(),
            is_closing: false,
        }
    }

    /// Returns the id in its events.
    pub fn id(&self) -> u64 {
        self.id
    }

    /// Returns how many bytes of input it has not accepted yet.
    pub fn queued_len(&self) -> usize {
        self.input.len()
    }

    /// Queues input, and sends as much as the program accepts.
    pub fn write(&mut self, bytes: &[u8]) {
        self.input.extend(bytes);
        self.flush();
    }

    /// Closes the input once the queue is empty.
    pub fn close_input(&mut self) {
        self.is_closing = true;
        self.flush();
    }

    /// Sends queued input. Call it for each [`ChildEvent::Writable`].
    pub fn flush(&mut self) {
        while !self.input.is_empty() {
            let (front, _) = self.input.as_slices();
            // A write fails only after the program has exited, which is an event of its own.
            let Ok(len @ 1..) = process::write(self.id, &front[..front.len().min(WRITE_LEN_MAX)])
            else {
                return;
            };
            self.input.drain(..len as usize);
        }
        if self.is_closing {
            process::close_stdin(self.id);
        }
    }

    /// Kills the program and its children.
    pub fn kill(&self) {
        process::kill(self.id);
    }
}

/// The result of a program that has exited.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Output {
    pub status: ExitStatus,
    pub stdout: Vec<u8>,
    pub stderr: Vec<u8>,
}

impl Output {
    /// Returns standard output if the program succeeded, or else standard error as an error.
    pub fn success(self) -> Result<Vec<u8>> {
        let message = match (self.status, String::from_utf8_lossy(&self.stderr).trim()) {
            (ExitStatus::Code(0), _) => return Ok(self.stdout),
            (ExitStatus::Code(code), "") => format!("the program exited with code {code}"),
            (ExitStatus::Signal(signal), "") => format!("signal {signal} killed the program"),
            (_, message) => message.to_owned(),
        };
        Err(Error::failed(message))
    }
}

/// The output of a running program so far.
#[derive(Debug)]
pub(crate) struct Job {
    program: String,
    timer: u64,
    stdout: Vec<u8>,
    stderr: Vec<u8>,
}

impl Job {
    pub(crate) fn new(program: &str, id: u64) -> Self {
        Self {
            program: program.into(),
            timer: JOB_TIMER | id,
            stdout: Vec::new(),
            stderr: Vec::new(),
        }
    }

    pub(crate) fn limit_time(&self) -> Result {
        timers::set(TIMEOUT_SECONDS * 1000, self.timer)
    }

    /// Takes any event, and returns the result once the program has exited or has been stopped.
    pub(crate) fn handle(&mut self, child: &mut Child, event: &Event) -> Option<Result<Output>> {
        let event = match event {
            Event::Child(id, event) if *id == child.id => event,
            Event::Timer(tag) if *tag == self.timer => {
                return Some(self.stop(child, &format!("{TIMEOUT_SECONDS} seconds")));
            }
            _ => return None,
        };
        match event {
            ChildEvent::Stdout(bytes) => self.stdout.extend(bytes),
            ChildEvent::Stderr(bytes) => self.stderr.extend(bytes),
            ChildEvent::Writable => child.flush(),
            ChildEvent::Exited(status) => {
                return Some(Ok(Output {
                    status: *status,
                    stdout: std::mem::take(&mut self.stdout),
                    stderr: std::mem::take(&mut self.stderr),
                }));
            }
        }
        let is_too_long = self.stdout.len() + self.stderr.len() > OUTPUT_MIB_MAX << 20;
        is_too_long.then(|| self.stop(child, &format!("{OUTPUT_MIB_MAX} MiB of output")))
    }

    fn stop(&self, child: &Child, limit: &str) -> Result<Output> {
        child.kill();
        let program = &self.program;
        Err(Error::failed(format!(
            "{program} was stopped after {limit}"
        )))
    }
}

impl Drop for Job {
    fn drop(&mut self) {
        timers::cancel(self.timer);
    }
}

/// Programs whose output is collected, each with a value that says what it is for.
///
/// A job is killed after 30 seconds or 8 MiB of output. Timer tags from 2^63 up are reserved.
#[derive(Debug)]
pub struct Jobs<T>(BTreeMap<u64, (T, Child, Job)>);

impl<T> Default for Jobs<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> Jobs<T> {
    /// Starts a program with all of its input.
    pub fn start(&mut self, argv: &[&str], directory: &str, input: &[u8], purpose: T) -> Result {
        let child = Child::spawn(argv, directory)?;
        let job = Job::new(argv[0], child.id);
        job.limit_time().inspect_err(|_| child.kill())?;
        self.insert(child, job, input, purpose);
        Ok(())
    }

    /// Like [`Self::start`] without the time limit, for a program that is not safe to kill.
    pub fn start_untimed(
        &mut self,
        argv: &[&str],
        directory: &str,
        input: &[u8],
        purpose: T,
    ) -> Result {
        let child = Child::spawn(argv, directory)?;
        let job = Job::new(argv[0], child.id);
        self.insert(child, job, input, purpose);
        Ok(())
    }

    fn insert(&mut self, mut child: Child, job: Job, input: &[u8], purpose: T) {
        child.write(input);
        child.close_input();
        self.0.insert(child.id, (purpose, child, job));
    }

    /// Returns the purposes of the running jobs.
    pub fn running(&self) -> impl ExactSizeIterator<Item = &T> {
        self.0.values().map(|(purpose, ..)| purpose)
    }

    /// Kills the jobs whose purpose matches. They have no result.
    pub fn cancel(&mut self, mut matches: impl FnMut(&T) -> bool) {
        for (_, (_, child, _)) in self.0.extract_if(.., |_, (purpose, ..)| matches(purpose)) {
            child.kill();
        }
    }

    /// Takes any event, and returns the job that it ends, if any.
    pub fn handle(&mut self, event: &Event) -> Option<(T, Result<Output>)> {
        let mut jobs = self.0.iter_mut();
        let (id, result) =
            jobs.find_map(|(id, (_, child, job))| Some((*id, job.handle(child, event)?)))?;
        Some((self.0.remove(&id)?.0, result))
    }
}
