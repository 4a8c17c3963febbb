//! Runs the commands that change a repository, and passes their output to `+Git`.
//!
//! They have no time limit, because a killed git leaves its lock behind, and a killed hook may not
//! restore the changes that it has stashed.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::task::Poll;
use std::time::Duration;

use apex_sdk::program::Process;
use apex_sdk::{ChildEvent, ExitStatus, Result, tasks};

use crate::hooks;
use crate::output;
use crate::program::{self, Program};
use crate::transcript::{self, Line, Transcript};

/// The output of a quicker command appears only when it exits, so that nothing flickers.
const SLOW: Duration = Duration::from_secs(1);
const REPAINT_DELAY: Duration = Duration::from_millis(250);

/// A command that is running.
pub struct Running<'a> {
    pub process: Process,
    root: String,
    command: String,
    transcript: Transcript,
    stdout: Vec<u8>,
    /// False if standard output is a commit message.
    logs_stdout: bool,
    /// The wait for the next repaint. There is none while all output is shown.
    delay: Option<Pin<Box<dyn Future<Output = ()>>>>,
    on_slow: Box<dyn FnMut(bool) + 'a>,
}

pub struct Ended {
    pub status: ExitStatus,
    pub stdout: String,
    /// The lines of both streams.
    pub lines: Vec<String>,
    end: String,
}

/// Runs a command, and fails with the end of its output unless it succeeds.
pub async fn change(git: Program) -> Result<String> {
    run(git).await?.success()
}

pub async fn run(git: Program) -> Result<Ended> {
    Ok(Running::new(&git, git.start()?).wait(|_| {}).await)
}

impl<'a> Running<'a> {
    pub fn new(program: &Program, process: Process) -> Self {
        Self {
            process,
            root: program.directory.clone(),
            command: format!("{:.300}", program::essence(program).join(" ")),
            transcript: Transcript::default(),
            stdout: Vec::new(),
            logs_stdout: !hooks::is_direct(program),
            delay: Some(Box::pin(tasks::sleep(SLOW))),
            on_slow: Box::new(drop),
        }
    }

    /// Calls a function once the command is slow, and again after more output. Its argument is
    /// whether there is any output.
    pub fn on_slow(mut self, notify: impl FnMut(bool) + 'a) -> Self {
        self.on_slow = Box::new(notify);
        self
    }

    /// Reads a text that the command prints between two NULs, and leaves it out of the log. Returns
    /// the exit status instead if that comes first.
    pub async fn read_request(&mut self) -> Result<Vec<u8>, ExitStatus> {
        let mut request = Vec::new();
        let mut mark_count = 0;
        while mark_count < 2 {
            match self.event().await {
                ChildEvent::Stdout(bytes) => {
                    for (index, piece) in bytes.split(|byte| *byte == 0).enumerate() {
                        mark_count += usize::from(index > 0);
                        if mark_count == 1 {
                            request.extend(piece);
                        } else {
                            self.transcript.add(false, piece);
                        }
                    }
                }
                ChildEvent::Stderr(bytes) => self.transcript.add(true, &bytes),
                ChildEvent::Writable => {}
                ChildEvent::Exited(status) => return Err(status),
            }
        }
        Ok(request)
    }

    /// Waits for its end, and shows each piece of standard error to `observe`.
    pub async fn wait(mut self, observe: impl Fn(&[u8])) -> Ended {
        loop {
            match self.event().await {
                ChildEvent::Stdout(bytes) => {
                    if self.logs_stdout {
                        self.transcript.add(false, &bytes);
                    }
                    self.stdout.extend(bytes);
                    self.stdout.truncate(transcript::LEN_MAX);
                }
                ChildEvent::Stderr(bytes) => {
                    observe(&bytes);
                    self.transcript.add(true, &bytes);
                }
                ChildEvent::Writable => {}
                ChildEvent::Exited(status) => return self.end(status),
            }
        }
    }

    pub fn end(mut self, status: ExitStatus) -> Ended {
        self.transcript.finish();
        let ended = Ended {
            status,
            stdout: String::from_utf8_lossy(&self.stdout).into(),
            lines: self.transcript.lines.iter().map(Line::text).collect(),
            end: self.transcript.end(),
        };

        output::remove_running(self.process.id());
        output::add(&self.root, self.command, status, self.transcript);
        ended
    }

    /// Waits for the next event, and meanwhile shows the output so far.
    async fn event(&mut self) -> ChildEvent {
        if let Some(delay) = &mut self.delay {
            if let Some(event) = event_during(delay.as_mut(), &mut self.process).await {
                return event;
            }

            let tail = self.transcript.tail();
            output::set_running(self.process.id(), &self.root, &self.command, &tail);
            (self.on_slow)(!tail.is_empty());
        }

        let event = self.process.event().await;
        self.delay = Some(Box::pin(tasks::sleep(REPAINT_DELAY)));
        event
    }
}

impl Ended {
    /// Returns standard output if the command has succeeded.
    pub fn success(self) -> Result<String> {
        match (self.status, self.end.as_str()) {
            (ExitStatus::Code(0), _) => Ok(self.stdout),
            (_, "") => Err(output::refusal("a hook failed without a message")),
            (_, end) => Err(output::refusal(end)),
        }
    }
}

/// Returns none once the delay has passed. Unlike with [`tasks::timeout`], it lasts over events.
async fn event_during(
    mut delay: Pin<&mut dyn Future<Output = ()>>,
    process: &mut Process,
) -> Option<ChildEvent> {
    let mut event = pin!(process.event());
    poll_fn(|context| match delay.as_mut().poll(context) {
        Poll::Ready(()) => Poll::Ready(None),
        Poll::Pending => event.as_mut().poll(context).map(Some),
    })
    .await
}
