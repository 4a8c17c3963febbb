//! Shell commands, each in a process group of its own so that it can be killed with its children.
//!
//! Standard output and standard error share one pipe, which preserves their order, unless the
//! requester wants the output for itself.

use std::io;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};

use apex_commands::exec::route::is_capitalized;
use apex_replica::limits::YIELD_LEN_MAX;
use apex_replica::protocol::Run;
use apex_replica::protocol::shell::USER_SHELL;
use apex_replica::text::{Decoder, Span, Text, encode};
use rustix::process::{Pid, Signal};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::unix::pipe;
use tokio::process::{Child, ChildStdin};

use crate::config::{OUTPUT_LEN_MAX, OUTPUT_PIECE_LEN_MAX};
use crate::environment::Environment;
use crate::storage::files;
use crate::tasks;

/// The code points written to a command's input at once.
const INPUT_PIECE_COUNT: u64 = 16 << 10;

/// Why a command did not start.
#[derive(Debug, thiserror::Error)]
pub enum ProcessError {
    /// The working directory is missing or unreadable.
    #[error("cannot run a command in {0}: {1}; create the directory or rename the window")]
    Directory(PathBuf, io::Error),
    /// The command or a variable contains a zero byte, or a variable's name is invalid.
    #[error("{0} cannot be passed to a command")]
    BadText(String),
    /// A system call failed.
    #[error("cannot start sh: {0}")]
    System(io::Error),
}

/// The processes of one command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Group(Pid);

impl Group {
    /// Returns the group that a child leads, or `None` if the child has been reaped.
    #[must_use]
    pub fn of(child: &Child) -> Option<Self> {
        Pid::from_raw(child.id()?.cast_signed()).map(Self)
    }

    /// Sends SIGTERM to every process.
    pub fn terminate(self) {
        self.signal(Signal::TERM);
    }

    /// Sends SIGHUP to every process.
    pub fn hang_up(self) {
        self.signal(Signal::HUP);
    }

    /// Sends SIGKILL to every process.
    pub fn kill(self) {
        self.signal(Signal::KILL);
    }

    fn signal(self, signal: Signal) {
        match rustix::process::kill_process_group(self.0, signal) {
            // The group may be empty by now.
            Ok(()) | Err(rustix::io::Errno::SRCH) => {}
            Err(error) => tracing::warn!("cannot signal process group {:?}: {error}", self.0),
        }
    }
}

/// A command to start.
#[derive(Clone, Debug)]
pub struct Job {
    /// Its working directory.
    pub directory: String,
    /// The command line, for the shell.
    pub command: String,
    /// Additional variables.
    pub environment: Vec<(String, String)>,
    /// The text for its standard input.
    pub input: Option<(Text, Span)>,
    /// Whether standard output goes to the requester instead of the error window.
    pub is_answered: bool,
}

impl From<Run> for Job {
    fn from(run: Run) -> Self {
        let text = Text::from(run.input.as_str());
        let whole = Span::new(0, text.len());
        Self {
            directory: run.directory,
            command: run.command,
            environment: run.environment,
            input: (!run.input.is_empty()).then_some((text, whole)),
            is_answered: false,
        }
    }
}

/// The destination of a command's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    /// To the error window.
    Window,
    /// To the requester.
    Answer,
}

/// An event of a running command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// It wrote something.
    Output(Way, String),
    /// It exceeded the output limit. The rest is read and dropped.
    Cut(Way),
    /// It exited, with its exit code or 128 plus the signal.
    Exited(i32),
}

/// A running command.
#[derive(Debug)]
pub struct Running {
    child: Child,
    group: Group,
    streams: [Stream; 2],
    stage: Stage,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Running,
    /// The shell has exited with this code. Its remaining output is reported first.
    Draining(i32),
    /// The exit has been reported, but background processes may still write.
    Exited,
}

/// The reading end of an output pipe.
#[derive(Debug)]
struct Stream {
    way: Way,
    /// `None` once every writer has closed it.
    pipe: Option<pipe::Receiver>,
    decoder: Decoder,
    kept_len: usize,
}

/// Starts a command with `sh -c`, or in the user's shell if it asks for that.
pub(crate) fn start_in(job: &Job, environment: &Environment) -> Result<Running, ProcessError> {
    let directory = check_directory(&job.directory)?;
    check(job)?;
    spawn(job, &directory, environment).map_err(ProcessError::System)
}

/// Keeps a line such as `Note a -> b` from emptying `b` if there is no program `Note`. It was
/// probably meant for a missing tool, and the shell redirects before it looks for a program.
fn guarded(line: &str) -> String {
    let word = line.split_whitespace().next().unwrap_or_default();
    let is_name = word.starts_with(char::is_alphabetic)
        && word
            .chars()
            .all(|c| c.is_alphanumeric() || "-_".contains(c));
    let is_at_risk = if is_capitalized(word) {
        // The exceptions handle a missing program, or define a function.
        line.contains(['>', ';', '|', '&', '$', '`'])
            && !line.contains("||")
            && !line.contains("()")
    } else {
        // A longer line, or one that redirects errors, may be written to survive its first command.
        line.contains('>') && !line.contains([';', '|', '&', '(', '\n']) && !line.contains("2>")
    };

    if is_name && is_at_risk {
        // Running the bare name gets the shell's usual message and exit code.
        return format!("command -v {word} >/dev/null || '{word}' || exit; {line}");
    }
    line.into()
}

fn spawn(job: &Job, directory: &Path, environment: &Environment) -> io::Result<Running> {
    let script = files::path_of(&job.command);
    let mut command = if job.environment.iter().any(|(name, _)| name == USER_SHELL) {
        environment.user_shell(script)
    } else {
        environment.shell(files::path_of(&guarded(&job.command)))
    };
    command.current_dir(directory).process_group(0);
    // Programs check this before they colour or page their output.
    command.env("TERM", "dumb");
    for (name, value) in &job.environment {
        command.env(files::path_of(name), files::path_of(value));
    }
    command.env_remove(USER_SHELL);
    command.stdin(
        job.input
            .as_ref()
            .map_or_else(Stdio::null, |_| Stdio::piped()),
    );
    let [mut answer, mut window] = [Way::Answer, Way::Window].map(Stream::closed);
    let stderr = window.open()?;
    let stdout = if job.is_answered {
        answer.open()?
    } else {
        stderr.try_clone()?
    };
    let mut child = command.stdout(stdout).stderr(stderr).spawn()?;
    // `command` holds the writing ends too, which would keep the pipes open for ever.
    drop(command);
    let group = Group::of(&child).ok_or_else(|| io::Error::other("the process has no id"))?;
    if let (Some(stdin), Some((text, at))) = (child.stdin.take(), &job.input) {
        tasks::spawn(feed(stdin, text.clone(), *at));
    }
    Ok(Running {
        child,
        group,
        streams: [answer, window],
        stage: Stage::Running,
    })
}

/// Returns the path of a working directory. Spawning would report a missing one like a missing
/// program.
pub(crate) fn check_directory(name: &str) -> Result<PathBuf, ProcessError> {
    let directory = files::path_of(name);
    match std::fs::read_dir(&directory) {
        Ok(_) => Ok(directory),
        Err(error) => Err(ProcessError::Directory(directory, error)),
    }
}

fn check(job: &Job) -> Result<(), ProcessError> {
    if job.command.contains('\0') {
        return Err(ProcessError::BadText("text containing a NUL byte".into()));
    }
    for (name, value) in &job.environment {
        if name.is_empty() || name.contains(['=', '\0']) || value.contains('\0') {
            return Err(ProcessError::BadText(format!("the variable {name:?}")));
        }
    }
    Ok(())
}

/// Writes a command's input. The command need not read it.
async fn feed(mut stdin: ChildStdin, text: Text, at: Span) {
    let mut from = at.q0;
    while from < at.q1 {
        let to = at.q1.min(from + INPUT_PIECE_COUNT);
        let piece = encode(&text.slice(Span::new(from, to)));
        from = to;
        if let Err(error) = stdin.write_all(&piece).await {
            if error.kind() != io::ErrorKind::BrokenPipe {
                tracing::warn!("cannot write to a command: {error}");
            }
            return;
        }
    }
}

impl Running {
    /// Returns its processes.
    #[must_use]
    pub const fn group(&self) -> Group {
        self.group
    }

    /// Waits for the next event. Returns `None` after the exit, once the pipes are closed.
    pub async fn next(&mut self) -> Option<Event> {
        loop {
            let event = match self.stage {
                Stage::Draining(code) => Some(self.drain(code)),
                Stage::Exited if self.streams.iter().all(|s| s.pipe.is_none()) => return None,
                Stage::Running | Stage::Exited => self.step().await,
            };
            if event.is_some() {
                return event;
            }
        }
    }

    async fn step(&mut self) -> Option<Event> {
        let [answer, window] = &mut self.streams;
        tokio::select! {
            biased;
            () = answer.readable() => answer.read().await,
            () = window.readable() => window.read().await,
            status = self.child.wait(), if self.stage == Stage::Running => {
                self.stage = Stage::Draining(exit_code(&status));
                None
            }
        }
    }

    /// Returns the output that is in the pipes now, and then the exit.
    fn drain(&mut self, code: i32) -> Event {
        let output = self.streams.iter_mut().find_map(Stream::drain);
        output.unwrap_or_else(|| {
            self.stage = Stage::Exited;
            Event::Exited(code)
        })
    }
}

impl Stream {
    fn closed(way: Way) -> Self {
        Self {
            way,
            pipe: None,
            decoder: Decoder::default(),
            kept_len: 0,
        }
    }

    /// Creates the pipe, and returns its writing end.
    fn open(&mut self) -> io::Result<io::PipeWriter> {
        let (reader, writer) = io::pipe()?;
        self.pipe = Some(pipe::Receiver::from_owned_fd(reader.into())?);
        Ok(writer)
    }

    const fn len_max(&self) -> usize {
        match self.way {
            Way::Window => OUTPUT_LEN_MAX,
            Way::Answer => YIELD_LEN_MAX,
        }
    }

    /// Waits for output or the end of the pipe.
    async fn readable(&self) {
        match &self.pipe {
            Some(pipe) => drop(pipe.readable().await),
            None => std::future::pending().await,
        }
    }

    async fn read(&mut self) -> Option<Event> {
        let pipe = self.pipe.as_mut()?;
        let mut bytes = vec![0; OUTPUT_PIECE_LEN_MAX];
        match pipe.read(&mut bytes).await {
            Ok(0) | Err(_) => self.end(),
            Ok(count) => self.decode(&bytes[..count]),
        }
    }

    /// Reads until there is an event or the pipe is empty.
    fn drain(&mut self) -> Option<Event> {
        let mut bytes = vec![0; OUTPUT_PIECE_LEN_MAX];
        loop {
            let pipe = self.pipe.as_ref()?;
            // Bypass the runtime, which may not have seen yet that the pipe is readable.
            let event = match rustix::io::read(pipe, &mut bytes) {
                Ok(0) => return self.end(),
                Ok(count) => self.decode(&bytes[..count]),
                Err(_) => return None,
            };
            if event.is_some() {
                return event;
            }
        }
    }

    fn end(&mut self) -> Option<Event> {
        self.pipe = None;
        let rest = std::mem::take(&mut self.decoder).finish();
        let is_kept = !rest.is_empty() && self.kept_len < self.len_max();
        is_kept.then_some(Event::Output(self.way, rest))
    }

    fn decode(&mut self, bytes: &[u8]) -> Option<Event> {
        if self.kept_len >= self.len_max() {
            return None;
        }
        self.kept_len += bytes.len();
        if self.kept_len >= self.len_max() {
            return Some(Event::Cut(self.way));
        }
        let text = self.decoder.decode(bytes);
        (!text.is_empty()).then_some(Event::Output(self.way, text))
    }
}

pub(crate) fn exit_code(status: &io::Result<ExitStatus>) -> i32 {
    use std::os::unix::process::ExitStatusExt as _;
    let Ok(status) = status else { return -1 };
    let signal = status.signal().map(|signal| 128 + signal);
    status.code().or(signal).unwrap_or(-1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::{TempDir, assert_fails};

    fn job(command: &str) -> Job {
        Job::from(Run {
            directory: "/".into(),
            command: command.into(),
            input: String::new(),
            environment: Vec::new(),
        })
    }

    fn start(job: &Job) -> Result<Running, ProcessError> {
        let mut environment = Environment::of_daemon();
        environment.set("APEX_SESSION", "main");
        start_in(job, &environment)
    }

    /// Checks all of a job's output, with adjacent pieces joined, and then its exit code.
    async fn check(job: &Job, output: &[(Way, &str)], code: i32) {
        let (mut running, mut events) = (start(job).unwrap(), Vec::new());
        while let Some(event) = running.next().await {
            match (events.last_mut(), event) {
                (Some(Event::Output(way, text)), Event::Output(of, more)) if *way == of => {
                    text.push_str(&more);
                }
                (_, event) => events.push(event),
            }
        }
        assert_eq!(events.pop(), Some(Event::Exited(code)), "{}", job.command);
        let event = |&(way, text): &(Way, &str)| Event::Output(way, text.into());
        assert_eq!(events, Vec::from_iter(output.iter().map(event)));
    }

    #[tokio::test]
    async fn both_outputs_come_in_order_and_then_the_exit_code() {
        let mixed = job("echo a; echo b >&2; echo c; exit 3");
        check(&mixed, &[(Way::Window, "a\nb\nc\n")], 3).await;
        check(&job("true"), &[], 0).await;
        check(&job("kill -9 $$"), &[], 137).await;
    }

    #[tokio::test]
    async fn a_command_has_its_input_directory_and_environment() {
        let dir = TempDir::new();
        let run = Run {
            directory: files::name_of(dir.path()),
            command: "pwd; cat; echo $samfile $APEX_SESSION".into(),
            input: "in\u{10FEFF}\n".into(),
            environment: vec![("samfile".into(), "/x y".into())],
        };
        let expected = format!("{}\nin\u{10FEFF}\n/x y main\n", dir.path().display());
        check(&run.into(), &[(Way::Window, &expected)], 0).await;
    }

    #[tokio::test]
    async fn an_answer_is_separate_from_the_errors() {
        let part = |text: &str, q0, q1| Some((Text::from(text), Span::new(q0, q1)));
        // More than a pipe holds, so `cat` writes before it has read all of it.
        let long = "0123456789abcde\n".repeat(40_000);
        let (short, whole) = ("3\n1\n2\nrest", part(&long, 0, long.len() as u64));
        let answer = |text| vec![(Way::Answer, text)];
        let error = |text| vec![(Way::Window, text)];
        let both = [answer("a\n"), error("b\n")].concat();
        for (command, input, output, code) in [
            ("sort", part(short, 0, 6), answer("1\n2\n3\n"), 0),
            ("cat >&2; exit 4", part(short, 6, 10), error("rest"), 4),
            ("echo a; sleep 0.2; echo b >&2", None, both, 0),
            ("cat", whole.clone(), answer(&long), 0),
            ("echo a", whole, answer("a\n"), 0),
        ] {
            let mut job = job(command);
            (job.input, job.is_answered) = (input, true);
            check(&job, &output, code).await;
        }
    }

    #[tokio::test]
    async fn endless_output_is_cut_and_the_command_can_be_killed_with_its_children() {
        let mut running = start(&job("yes & sleep 1000; wait")).unwrap();
        let mut is_cut = false;
        while let Some(event) = running.next().await {
            match event {
                Event::Cut(_) => {
                    is_cut = true;
                    running.group().kill();
                }
                Event::Exited(code) => assert_eq!(code, 137),
                Event::Output(..) => assert!(!is_cut),
            }
        }
        assert!(is_cut);
    }

    #[test]
    fn a_failure_to_start_says_why() {
        let (mut missing, mut bad) = (job("true"), job("true"));
        missing.directory = "/no/such".into();
        assert_fails(start(&missing), "/no/such");
        bad.environment.push(("a=b".into(), String::new()));
        assert!(matches!(start(&bad), Err(ProcessError::BadText(_))));
    }
}
