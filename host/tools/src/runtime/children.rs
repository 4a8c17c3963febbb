//! The programs and streams of one instance, which end with it. Programs start without a shell.

use std::collections::BTreeMap;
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
use apex_daemon::tasks;
use rustix::process::Pid;
use tokio::net::unix::pipe;
use tokio::process;
use tokio::sync::mpsc;

use super::reaper;
use super::stream::{ChildEvent, Flow, Source, Stream};
use crate::limits;
use crate::permissions::programs::Program;

/// A shell's exit code for a program that could not be started.
pub(super) const NOT_STARTED: i32 = 127;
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

#[derive(Debug)]
pub(super) struct Children {
    /// Each child is here from [`Self::add`] until its exit has been delivered.
    children: BTreeMap<u64, Arc<Child>>,
    /// Likewise their streams, and those of responses, connections and terminals.
    streams: BTreeMap<u64, Arc<Stream>>,
    sender: mpsc::Sender<(u64, ChildEvent)>,
    events: mpsc::Receiver<(u64, ChildEvent)>,
}

impl Children {
    pub(super) fn new() -> Self {
        let (sender, events) = mpsc::channel(limits::CHILD_OUTPUT_COUNT_MAX);
        Self {
            children: BTreeMap::new(),
            streams: BTreeMap::new(),
            sender,
            events,
        }
    }

    pub(super) fn count(&self) -> usize {
        self.streams.len()
    }

    pub(super) fn program_count(&self) -> usize {
        self.children.len()
    }

    pub(super) fn get(&self, id: u64) -> Option<&Arc<Child>> {
        self.children.get(&id)
    }

    pub(super) fn stream(&self, id: u64) -> Option<&Arc<Stream>> {
        self.streams.get(&id)
    }

    pub(super) fn add_stream(&mut self, id: u64, trusted_root: Option<PathBuf>) -> Arc<Stream> {
        let stream = Arc::new(Stream::new(id, trusted_root, self.sender.clone()));
        self.streams.insert(id, Arc::clone(&stream));
        stream
    }

    /// Adds a child that accepts input, but has not started yet.
    pub(super) fn add(&mut self, id: u64, launch: Launch) {
        let child = Child {
            stream: self.add_stream(id, launch.trusted_root.clone()),
            launch,
            group: Mutex::default(),
        };
        self.children.insert(id, Arc::new(child));
    }

    /// Kills a child and its descendants.
    pub(super) fn kill(&self, id: u64) {
        match self.get(id) {
            Some(child) if child.launch.is_authenticated && !child.launch.is_contained => {
                child.terminate();
            }
            _ => self.kill_at_once(id),
        }
    }

    /// Ends a child that its tool had no chance to shut down.
    fn abandon(&self, id: u64) {
        match self.get(id) {
            Some(child) if child.launch.is_contained => child.hang_up(),
            _ => self.kill_at_once(id),
        }
    }

    fn kill_at_once(&self, id: u64) {
        if let Some(stream) = self.stream(id) {
            stream.set_flow(Flow::Ended);
        }
        if let Some(child) = self.get(id) {
            child.kill();
        }
    }

    /// Returns how a child will be started, unless it is running.
    pub(super) fn launch_mut(&mut self, id: u64) -> Option<&mut Launch> {
        Some(&mut Arc::get_mut(self.children.get_mut(&id)?)?.launch)
    }

    pub(super) fn kill_untrusted(&self, is_trusted: impl Fn(&Path) -> bool) {
        for (id, stream) in &self.streams {
            if !stream.trusted_root.as_deref().is_none_or(&is_trusted) {
                self.abandon(*id);
            }
        }
    }

    /// Waits for the next event of any child. Cancel safe.
    pub(super) async fn next(&mut self) -> (u64, ChildEvent) {
        let (id, event) = self.events.recv().await.expect("it holds a sender");
        if matches!(event, ChildEvent::Exited(..)) {
            self.children.remove(&id);
            if let Some(stream) = self.streams.remove(&id) {
                stream.set_flow(Flow::Ended);
            }
        }
        (id, event)
    }
}

impl Drop for Children {
    fn drop(&mut self) {
        self.streams.keys().for_each(|id| self.abandon(*id));
    }
}

/// One process, shared by the instance and the task that serves its pipes.
#[derive(Debug)]
pub(super) struct Child {
    pub(super) launch: Launch,
    stream: Arc<Stream>,
    /// Present only while it runs, because the id may be reused afterwards.
    group: Mutex<Option<Group>>,
}

impl Child {
    /// Starts the process. A failure is reported as a shell would: a message and an exit code.
    pub(super) fn start(self: &Arc<Self>, variables: Vec<(&str, String)>) {
        let (child, spawned) = (Arc::clone(self), self.spawn(variables));
        tasks::spawn(async move {
            let exit = match spawned {
                Ok((process, outputs)) => child.serve(process, &outputs).await,
                Err(error) => {
                    let message = format!("cannot run {}: {error}\n", child.launch.program);
                    child
                        .stream
                        .send(ChildEvent::Output(2, message.into()))
                        .await;
                    ChildEvent::Exited(NOT_STARTED, 0)
                }
            };
            child.stream.send(exit).await;
        });
    }

    fn kill(&self) {
        match *lock(&self.group) {
            Some(reaper) if self.launch.is_contained => reaper.terminate(),
            Some(group) => group.kill(),
            None => {}
        }
    }

    /// Closes the input of a contained program, which its reaper then gives time to exit.
    fn hang_up(&self) {
        self.stream.set_flow(Flow::Ended);
        self.stream.close_input();
        if let Some(reaper) = *lock(&self.group) {
            reaper.hang_up();
        }
    }

    /// Takes the group, so that the descendants get their time even if the process exits at once.
    fn terminate(&self) {
        if let Some(group) = lock(&self.group).take() {
            group.terminate();
            tasks::spawn(async move {
                tokio::time::sleep(CLEAN_UP).await;
                group.kill();
            });
        }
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
        let pid = process.id().and_then(|id| Pid::from_raw(id.cast_signed()));
        let pid = pid.ok_or_else(gone)?;
        self.stream.source.get_or_init(|| Source::Program(pid));
        *lock(&self.group) = Some(group);
        Ok((process, outputs))
    }

    /// Serves the pipes until the process exits, and returns that event.
    async fn serve(&self, mut process: process::Child, pipes: &[pipe::Receiver; 2]) -> ChildEvent {
        let stdin = process.stdin.take().expect("it is piped");
        let mut feeding = Box::pin(self.stream.feed(stdin));
        let (mut is_feeding, mut is_open) = (true, [true; 2]);
        let status = loop {
            let index = tokio::select! {
                () = self.readable(&pipes[0]), if is_open[0] => 0,
                () = self.readable(&pipes[1]), if is_open[1] => 1,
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
        self.stream.close_input();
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

    async fn readable(&self, pipe: &pipe::Receiver) {
        // The read that follows reports an error.
        drop(pipe.readable().await);
        self.stream.unpaused().await;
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
            self.stream
                .send(ChildEvent::Output([1, 2][index], bytes))
                .await;
        }
        Ok(len)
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
        assert_eq!(child.stream.write(b"read "), 5);
        child.stream.close_input();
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
        assert_eq!(child.stream.write(&vec![b'x'; most + 1]), most);
        assert_eq!(child.stream.write(b"x"), 0);
        assert_eq!(children.next().await, (1, Writable));
        assert_eq!(child.stream.write(b"x"), 1);
        child.stream.close_input();
        assert_eq!(child.stream.write(b"x"), 0);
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
        let sleeper = Pid::from_raw(sleeper).unwrap();
        rustix::process::test_kill_process(sleeper).unwrap();
        child.kill();
        assert_eq!(finish(children).await.2, Exited(-1, 9));
        // An orphan stays a zombie until its new parent reaps it.
        while apex_sys::process::Process::from(sleeper).is_running() {
            tokio::task::yield_now().await;
        }
    }
}
