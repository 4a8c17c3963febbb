//! The child processes of one instance. They start without a shell, and are killed with it.
//!
//! Both directions are bounded: output stays in its pipe until the tool has taken the earlier
//! pieces, and a write reports how much of the input was accepted.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use apex_daemon::environment::Environment;
use apex_daemon::lock::lock;
use apex_daemon::process::Group;
use apex_daemon::storage::files::path_of;
use tokio::io::AsyncWriteExt as _;
use tokio::net::unix::pipe;
use tokio::process::{self, ChildStdin};
use tokio::sync::{Notify, mpsc};

use super::reaper;
use crate::limits;
use crate::permissions::programs::Program;

/// A shell's exit code for a program that could not be started.
const NOT_STARTED: i32 = 127;
/// The time between SIGTERM and SIGKILL.
const CLEAN_UP: Duration = Duration::from_millis(500);

/// A program that the tool may start.
#[derive(Debug)]
pub(super) struct Launch {
    pub(super) program: Program,
    pub(super) environment: Environment,
    /// The project that must stay trusted while it runs.
    pub(super) trusted_root: Option<PathBuf>,
    /// Such a program gets SIGTERM first, on which git removes its lock files. Its descendants
    /// outlive its exit, as git's cache of credentials must.
    pub(super) is_authenticated: bool,
    /// Whether it runs under a [`reaper`].
    pub(super) is_contained: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum ChildEvent {
    /// Bytes from standard output (1) or standard error (2).
    Output(u32, Vec<u8>),
    /// It accepts input again after a short write.
    Writable,
    /// The exit code or -1, and the signal or 0.
    Exited(i32, i32),
}

#[derive(Debug)]
pub(super) struct Children {
    /// Each child is here from [`Self::add`] until its exit has been delivered.
    children: BTreeMap<u64, Arc<Child>>,
    sender: mpsc::Sender<(u64, ChildEvent)>,
    events: mpsc::Receiver<(u64, ChildEvent)>,
}

impl Children {
    pub(super) fn new() -> Self {
        let (sender, events) = mpsc::channel(limits::CHILD_OUTPUT_COUNT_MAX);
        Self {
            children: BTreeMap::new(),
            sender,
            events,
        }
    }

    pub(super) fn count(&self) -> usize {
        self.children.len()
    }

    pub(super) fn get(&self, id: u64) -> Option<&Arc<Child>> {
        self.children.get(&id)
    }

    /// Adds a child that accepts input, but has not started yet.
    pub(super) fn add(&mut self, id: u64, launch: Launch) {
        let child = Child {
            id,
            launch,
            events: self.sender.clone(),
            group: Mutex::default(),
            input: Mutex::default(),
            input_changed: Notify::new(),
        };
        self.children.insert(id, Arc::new(child));
    }

    /// Kills a child and its descendants.
    pub(super) fn kill(&self, id: u64) {
        match self.get(id) {
            Some(child) if child.launch.is_authenticated && !child.launch.is_contained => {
                child.terminate()
            }
            Some(child) => child.kill(),
            None => {}
        }
    }

    /// Returns how a child will be started, unless it is running.
    pub(super) fn launch_mut(&mut self, id: u64) -> Option<&mut Launch> {
        Some(&mut Arc::get_mut(self.children.get_mut(&id)?)?.launch)
    }

    pub(super) fn kill_untrusted(&self, is_trusted: impl Fn(&Path) -> bool) {
        for child in self.children.values() {
            if !child.launch.trusted_root.as_deref().is_none_or(&is_trusted) {
                child.kill();
            }
        }
    }

    /// Waits for the next event of any child. Cancel safe.
    pub(super) async fn next(&mut self) -> (u64, ChildEvent) {
        let (id, event) = self.events.recv().await.expect("it holds a sender");
        if matches!(event, ChildEvent::Exited(..)) {
            self.children.remove(&id);
        }
        (id, event)
    }
}

impl Drop for Children {
    fn drop(&mut self) {
        self.children.values().for_each(|child| child.kill());
    }
}

/// One process, shared by the instance and the task that serves its pipes.
#[derive(Debug)]
pub(super) struct Child {
    id: u64,
    pub(super) launch: Launch,
    events: mpsc::Sender<(u64, ChildEvent)>,
    /// Present only while it runs, because the id may be reused afterwards.
    group: Mutex<Option<Group>>,
    input: Mutex<Input>,
    input_changed: Notify,
}

/// The bytes that were accepted but not yet written to the pipe.
#[derive(Debug, Default)]
struct Input {
    pieces: VecDeque<Vec<u8>>,
    len: usize,
    is_closed: bool,
    /// A write was short, so the tool waits for [`ChildEvent::Writable`].
    is_blocked: bool,
}

impl Child {
    /// Starts the process. A failure is reported as a shell would: a message and an exit code.
    pub(super) fn start(self: &Arc<Self>, variables: Vec<(&str, String)>) {
        let (child, spawned) = (Arc::clone(self), self.spawn(variables));
        tokio::spawn(async move {
            let exit = match spawned {
                Ok((process, outputs)) => child.serve(process, &outputs).await,
                Err(error) => {
                    let message = format!("cannot run {}: {error}\n", child.launch.program);
                    child.send(ChildEvent::Output(2, message.into())).await;
                    ChildEvent::Exited(NOT_STARTED, 0)
                }
            };
            child.send(exit).await;
        });
    }

    fn kill(&self) {
        match *lock(&self.group) {
            Some(reaper) if self.launch.is_contained => reaper.terminate(),
            Some(group) => group.kill(),
            None => {}
        }
    }

    /// Takes the group, so that the descendants get their time even if the process exits at once.
    fn terminate(&self) {
        if let Some(group) = lock(&self.group).take() {
            group.terminate();
            tokio::spawn(async move {
                tokio::time::sleep(CLEAN_UP).await;
                group.kill();
            });
        }
    }

    /// Queues as much input as fits, and returns its length.
    pub(super) fn write(&self, bytes: &[u8]) -> usize {
        let mut input = lock(&self.input);
        if input.is_closed {
            return 0;
        }
        let len = bytes.len().min(limits::CHILD_INPUT_LEN_MAX - input.len);
        input.is_blocked |= len < bytes.len();
        if len > 0 {
            input.len += len;
            input.pieces.push_back(bytes[..len].to_vec());
            self.input_changed.notify_one();
        }
        len
    }

    /// Closes standard input after the queued bytes.
    pub(super) fn close_input(&self) {
        lock(&self.input).is_closed = true;
        self.input_changed.notify_one();
    }

    fn spawn(
        &self,
        variables: Vec<(&str, String)>,
    ) -> io::Result<(process::Child, [pipe::Receiver; 2])> {
        let (program, environment) = (&self.launch.program, &self.launch.environment);
        let file = program.file(environment.path());
        let file = file.ok_or_else(|| io::Error::other("there is no such program"))?;
        let mut command = match self.launch.is_contained {
            true => reaper::command(environment, &file),
            false => environment.program(&file),
        };
        let mut process = command
            .args(program.words[1..].iter().map(|word| path_of(word)))
            .current_dir(&program.directory)
            .env("TERM", "dumb")
            .envs(variables)
            .envs(program.environment.iter().cloned())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0)
            .spawn()?;
        let gone = || io::Error::other("it exited immediately");
        let group = Group::of(&process).ok_or_else(gone)?;
        let stdout = process.stdout.take().ok_or_else(gone)?.into_owned_fd()?;
        let stderr = process.stderr.take().ok_or_else(gone)?.into_owned_fd()?;
        let [stdout, stderr] = [stdout, stderr].map(pipe::Receiver::from_owned_fd);
        let outputs = [stdout?, stderr?];
        *lock(&self.group) = Some(group);
        Ok((process, outputs))
    }

    /// Serves the pipes until the process exits, and returns that event.
    async fn serve(&self, mut process: process::Child, pipes: &[pipe::Receiver; 2]) -> ChildEvent {
        let mut feeding = Box::pin(self.feed(process.stdin.take()));
        let (mut is_feeding, mut is_open) = (true, [true; 2]);
        let status = loop {
            let index = tokio::select! {
                _ = pipes[0].readable(), if is_open[0] => 0,
                _ = pipes[1].readable(), if is_open[1] => 1,
                status = process.wait() => break status.ok(),
                () = &mut feeding, if is_feeding => {
                    is_feeding = false;
                    continue;
                }
            };
            let read = self.forward(index, |bytes| pipes[index].try_read(bytes));
            is_open[index] = match read.await {
                Ok(len) => len > 0,
                Err(error) => error.kind() == io::ErrorKind::WouldBlock,
            };
        };
        drop(feeding);
        self.close_input();
        // Its descendants would have no reader, and might never exit.
        let group = lock(&self.group).take();
        if let Some(group) = group.filter(|_| !self.launch.is_authenticated) {
            group.kill();
        }
        for (index, pipe) in pipes.iter().enumerate() {
            // Reads directly, because tokio may not have noticed the last output yet.
            let read = |bytes: &mut [u8]| Ok(rustix::io::read(pipe, bytes)?);
            while self.forward(index, read).await.is_ok_and(|len| len > 0) {}
        }
        let code = status.as_ref().and_then(ExitStatus::code).unwrap_or(-1);
        ChildEvent::Exited(code, status.and_then(|it| it.signal()).unwrap_or(0))
    }

    /// Sends one piece of output to the tool, and returns its length.
    async fn forward(
        &self,
        index: usize,
        read: impl FnOnce(&mut [u8]) -> io::Result<usize>,
    ) -> io::Result<usize> {
        let mut bytes = vec![0; limits::CHILD_PIECE_LEN_MAX];
        let len = read(&mut bytes)?;
        if len > 0 {
            bytes.truncate(len);
            self.send(ChildEvent::Output([1, 2][index], bytes)).await;
        }
        Ok(len)
    }

    /// Writes the input. It is not an error if the process stops reading.
    async fn feed(&self, stdin: Option<ChildStdin>) {
        let Some(mut stdin) = stdin else { return };
        while let Some(piece) = self.next_input().await {
            if stdin.write_all(&piece).await.is_err() {
                return self.close_input();
            }
            let is_unblocked = {
                let mut input = lock(&self.input);
                input.len <= limits::CHILD_INPUT_LEN_MAX / 2
                    && std::mem::take(&mut input.is_blocked)
            };
            if is_unblocked {
                self.send(ChildEvent::Writable).await;
            }
        }
    }

    async fn next_input(&self) -> Option<Vec<u8>> {
        loop {
            {
                let mut input = lock(&self.input);
                let piece = input.pieces.pop_front();
                if piece.is_some() || input.is_closed {
                    return piece.inspect(|piece| input.len -= piece.len());
                }
            }
            self.input_changed.notified().await;
        }
    }

    /// Waits for room in the instance's queue. After the instance has stopped, drops the event.
    async fn send(&self, event: ChildEvent) {
        drop(self.events.send((self.id, event)).await);
    }
}

#[cfg(test)]
mod tests {
    use super::ChildEvent::{Exited, Output, Writable};
    use super::*;

    /// Starts a child. Its pipes are not served until the test waits.
    fn start(words: &[&str]) -> (Children, Arc<Child>) {
        let launch = Launch {
            program: Program {
                words: words.iter().map(|word| (*word).to_owned()).collect(),
                directory: "/".into(),
                environment: vec![("SET".into(), "it".into())],
            },
            environment: Environment::of_daemon(),
            trusted_root: None,
            is_authenticated: false,
            is_contained: false,
        };
        let mut children = Children::new();
        children.add(1, launch);
        let child = Arc::clone(children.get(1).unwrap());
        child.start(Vec::new());
        (children, child)
    }

    /// Returns the standard output, the standard error and the exit.
    async fn finish(mut children: Children) -> (String, String, ChildEvent) {
        let (mut output, mut errors) = (String::new(), String::new());
        loop {
            match children.next().await.1 {
                Output(1, bytes) => output += str::from_utf8(&bytes).unwrap(),
                Output(_, bytes) => errors += str::from_utf8(&bytes).unwrap(),
                Writable => {}
                exit @ Exited(..) => return (output, errors, exit),
            }
        }
    }

    #[tokio::test]
    async fn a_child_reads_prints_and_exits_with_only_its_own_environment() {
        let (children, child) = start(&["sh", "-c", "cat; echo $SET $NOTHING >&2; pwd; exit 3"]);
        assert_eq!(child.write(b"read "), 5);
        child.close_input();
        let expected = ("read /\n".into(), "it\n".into(), Exited(3, 0));
        assert_eq!(finish(children).await, expected);
    }

    #[tokio::test]
    async fn descendants_are_killed_at_the_exit_however_much_they_print() {
        let (output, _, exit) = finish(start(&["sh", "-c", "echo first; yes & exit 0"]).0).await;
        assert!(output.starts_with("first\n"));
        assert_eq!(exit, Exited(0, 0));
    }

    #[tokio::test]
    async fn a_failure_to_start_is_a_message_and_an_exit() {
        let (_, errors, exit) = finish(start(&["no-such-program"]).0).await;
        let expected = "no-such-program in /: there is no such";
        assert!(errors.contains(expected), "{errors}");
        assert_eq!(exit, Exited(127, 0));
    }

    #[tokio::test]
    async fn a_short_write_is_followed_by_writable() {
        let (mut children, child) = start(&["wc", "-c"]);
        let most = limits::CHILD_INPUT_LEN_MAX;
        assert_eq!(child.write(&vec![b'x'; most + 1]), most);
        assert_eq!(child.write(b"x"), 0);
        assert_eq!(children.next().await, (1, Writable));
        assert_eq!(child.write(b"x"), 1);
        child.close_input();
        assert_eq!(child.write(b"x"), 0);
        let (output, _, exit) = finish(children).await;
        assert_eq!((output.trim().parse(), exit), (Ok(most + 1), Exited(0, 0)));
    }

    #[tokio::test]
    async fn killing_a_child_kills_its_descendants() {
        let (mut children, child) = start(&["sh", "-c", "sleep 1000 & echo $!; wait"]);
        let Output(1, line) = children.next().await.1 else {
            panic!("it prints first");
        };
        let sleeper: i32 = String::from_utf8(line).unwrap().trim().parse().unwrap();
        let stat = format!("/proc/{sleeper}/stat");
        let sleeper = rustix::process::Pid::from_raw(sleeper).unwrap();
        rustix::process::test_kill_process(sleeper).unwrap();
        child.kill();
        assert_eq!(finish(children).await.2, Exited(-1, 9));
        // An orphan stays a zombie until its new parent reaps it.
        while std::fs::read_to_string(&stat).is_ok_and(|stat| !stat.contains(") Z ")) {
            tokio::task::yield_now().await;
        }
    }
}
