//! The programs that a tool runs: started without a shell, their output told as it comes, and ended
//! with the instance that started them.
//!
//! Nothing piles up: what a program prints waits in its pipe until the tool has taken what came
//! before, and what it is to read waits here up to a limit that the tool is told.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::io;
use std::os::unix::process::ExitStatusExt;
use std::process::{ExitStatus, Stdio};
use std::sync::{Arc, Mutex};

use tokio::io::AsyncWriteExt as _;
use tokio::net::unix::pipe;
use tokio::process::{Child, ChildStdin};
use tokio::sync::{Notify, mpsc};

use crate::environment::Environment;
use crate::lock::lock;
use crate::process::Group;
use crate::storage::files::path_of;
use crate::tools::limits;
use crate::tools::permissions::programs::Program;

/// The exit code of a program that could not be started, as shells have it.
const NOT_STARTED: i32 = 127;

/// What a program reads, as far as it was offered and not written.
#[derive(Debug, Default)]
pub(super) struct Input {
    queue: Mutex<Queue>,
    changed: Notify,
}

#[derive(Debug, Default)]
struct Queue {
    pieces: VecDeque<Vec<u8>>,
    len: usize,
    is_closed: bool,
    /// Whether the tool was told that there is no more room.
    is_full: bool,
}

impl Input {
    /// Takes bytes for which there is room; returns how many.
    pub(super) fn offer(&self, bytes: &[u8]) -> usize {
        let mut queue = lock(&self.queue);
        let room = limits::CHILD_INPUT_LEN_MAX - queue.len;
        let taken = &bytes[..bytes.len().min(room)];
        if queue.is_closed {
            return 0;
        }
        queue.is_full |= taken.len() < bytes.len();
        if !taken.is_empty() {
            queue.len += taken.len();
            queue.pieces.push_back(taken.to_vec());
            self.changed.notify_one();
        }
        taken.len()
    }

    /// Lets it end behind what was taken.
    pub(super) fn close(&self) {
        lock(&self.queue).is_closed = true;
        self.changed.notify_one();
    }

    /// Waits for the next piece; none when no more will come.
    async fn next(&self) -> Option<Vec<u8>> {
        loop {
            {
                let mut queue = lock(&self.queue);
                if let Some(piece) = queue.pieces.pop_front() {
                    queue.len -= piece.len();
                    return Some(piece);
                }
                if queue.is_closed {
                    return None;
                }
            }
            self.changed.notified().await;
        }
    }

    /// Returns, once, that there is room again for a tool that was told otherwise.
    fn has_room_again(&self) -> bool {
        let mut queue = lock(&self.queue);
        let has_room = queue.is_full && queue.len <= limits::CHILD_INPUT_LEN_MAX / 2;
        queue.is_full &= !has_room;
        has_room
    }
}

/// What a program does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ChildEvent {
    /// It printed: on channel 1, its standard output, or 2, its errors.
    Output(u32, Vec<u8>),
    /// It takes input again.
    Writable,
    /// It ended, with its exit code or a signal.
    Exited {
        /// -1 when a signal ended it.
        code: i32,
        /// 0 when none did.
        signal: i32,
    },
}

/// The programs of one instance. They end with it.
pub(super) struct Children {
    groups: Arc<Mutex<BTreeMap<u64, Group>>>,
    sender: mpsc::Sender<(u64, ChildEvent)>,
    deeds: mpsc::Receiver<(u64, ChildEvent)>,
}

impl fmt::Debug for Children {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Children").finish_non_exhaustive()
    }
}

impl Children {
    pub(super) fn new() -> Self {
        let (sender, deeds) = mpsc::channel(limits::CHILD_OUTPUT_COUNT_MAX);
        Self {
            groups: Arc::default(),
            sender,
            deeds,
        }
    }

    /// Starts a program under a number. That it does not start is told as its end.
    pub(super) fn start(
        &self,
        id: u64,
        program: &Program,
        environment: &Environment,
        input: Arc<Input>,
    ) {
        let sender = self.sender.clone();
        match spawn(program, environment) {
            Ok((child, group, outputs)) => {
                lock(&self.groups).insert(id, group);
                let groups = Arc::clone(&self.groups);
                tokio::spawn(async move {
                    let deeds = Deeds { id, sender };
                    let status = attend(child, &outputs, &input, &deeds).await;
                    // What it left behind would have nobody to print to, and might never end.
                    if let Some(group) = lock(&groups).remove(&id) {
                        group.kill();
                    }
                    tell_rest(&outputs, &deeds).await;
                    deeds.tell(exit_of(&status)).await;
                });
            }
            Err(error) => {
                let words = format!("cannot run {program}: {error}\n");
                tokio::spawn(async move {
                    let deeds = Deeds { id, sender };
                    deeds.tell(ChildEvent::Output(2, words.into_bytes())).await;
                    let (code, signal) = (NOT_STARTED, 0);
                    deeds.tell(ChildEvent::Exited { code, signal }).await;
                });
            }
        }
    }

    /// Ends a program and all that it started.
    pub(super) fn kill(&self, id: u64) {
        if let Some(group) = lock(&self.groups).get(&id) {
            group.kill();
        }
    }

    /// Waits for what one of them does next.
    pub(super) async fn next(&mut self) -> (u64, ChildEvent) {
        match self.deeds.recv().await {
            Some(deed) => deed,
            // It holds a sender itself.
            None => std::future::pending().await,
        }
    }
}

impl Drop for Children {
    fn drop(&mut self) {
        lock(&self.groups).values().for_each(|group| group.kill());
    }
}

/// Where a program's deeds go.
#[derive(Debug)]
struct Deeds {
    id: u64,
    sender: mpsc::Sender<(u64, ChildEvent)>,
}

impl Deeds {
    /// Waits until the tool has room for it; one that has ended hears of nothing.
    async fn tell(&self, deed: ChildEvent) {
        drop(self.sender.send((self.id, deed)).await);
    }
}

fn spawn(
    program: &Program,
    environment: &Environment,
) -> io::Result<(Child, Group, [pipe::Receiver; 2])> {
    let file = program.file(environment.path());
    let file = file.ok_or_else(|| io::Error::other("there is no such program"))?;
    let mut command = environment.program(&file);
    command
        .args(program.words[1..].iter().map(|word| path_of(word)))
        .current_dir(&program.directory)
        .env("TERM", "dumb")
        .envs(
            program
                .environment
                .iter()
                .map(|(name, value)| (name, value)),
        )
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .process_group(0);
    let mut child = command.spawn()?;
    let gone = || io::Error::other("it exited immediately");
    let group = Group::of(&child).ok_or_else(gone)?;
    let stdout = child.stdout.take().ok_or_else(gone)?.into_owned_fd()?;
    let stderr = child.stderr.take().ok_or_else(gone)?.into_owned_fd()?;
    let [stdout, stderr] = [stdout, stderr].map(pipe::Receiver::from_owned_fd);
    Ok((child, group, [stdout?, stderr?]))
}

/// Feeds a program and tells what it prints, until it ends.
async fn attend(
    mut child: Child,
    outputs: &[pipe::Receiver; 2],
    input: &Input,
    deeds: &Deeds,
) -> io::Result<ExitStatus> {
    let stdin = child.stdin.take();
    let feeding = async {
        if let Some(stdin) = stdin {
            feed(stdin, input, deeds).await;
        }
        std::future::pending::<()>().await;
    };
    tokio::pin!(feeding);
    let mut is_open = [true; 2];
    let status = loop {
        let [stdout, stderr] = outputs;
        let index = tokio::select! {
            _ = stdout.readable(), if is_open[0] => 0,
            _ = stderr.readable(), if is_open[1] => 1,
            status = child.wait() => break status,
            () = &mut feeding => continue,
        };
        let mut bytes = vec![0; limits::CHILD_PIECE_LEN_MAX];
        match outputs[index].try_read(&mut bytes) {
            Ok(0) => is_open[index] = false,
            Ok(count) => tell_output(index, (bytes, count), deeds).await,
            Err(error) => is_open[index] = error.kind() == io::ErrorKind::WouldBlock,
        }
    };
    input.close();
    status
}

/// Tells what a program printed last: it is in the pipes by now, and nobody adds to it.
async fn tell_rest(outputs: &[pipe::Receiver; 2], deeds: &Deeds) {
    for (index, output) in outputs.iter().enumerate() {
        loop {
            let mut bytes = vec![0; limits::CHILD_PIECE_LEN_MAX];
            // Not by the runtime, which may not have noticed yet that something is there.
            match rustix::io::read(output, &mut bytes) {
                Ok(count) if count > 0 => tell_output(index, (bytes, count), deeds).await,
                _ => break,
            }
        }
    }
}

async fn tell_output(index: usize, (mut bytes, count): (Vec<u8>, usize), deeds: &Deeds) {
    bytes.truncate(count);
    let channel = if index == 0 { 1 } else { 2 };
    deeds.tell(ChildEvent::Output(channel, bytes)).await;
}

/// Writes what it is to read. That it reads no more is no error.
async fn feed(mut stdin: ChildStdin, input: &Input, deeds: &Deeds) {
    while let Some(piece) = input.next().await {
        if stdin.write_all(&piece).await.is_err() {
            return input.close();
        }
        if input.has_room_again() {
            deeds.tell(ChildEvent::Writable).await;
        }
    }
}

fn exit_of(status: &io::Result<ExitStatus>) -> ChildEvent {
    let status = status.as_ref().ok();
    ChildEvent::Exited {
        code: status.and_then(ExitStatus::code).unwrap_or(-1),
        signal: status.and_then(ExitStatusExt::signal).unwrap_or(0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn program(words: &[&str]) -> Program {
        Program {
            words: words.iter().map(|word| (*word).to_owned()).collect(),
            directory: "/".into(),
            environment: vec![("SET".into(), "it".into())],
        }
    }

    /// Returns what a program prints on both channels, and its end.
    async fn ended(children: &mut Children) -> (String, String, ChildEvent) {
        let mut printed = [Vec::new(), Vec::new()];
        loop {
            match children.next().await.1 {
                ChildEvent::Output(1, bytes) => printed[0].extend(bytes),
                ChildEvent::Output(_, bytes) => printed[1].extend(bytes),
                ChildEvent::Writable => {}
                end @ ChildEvent::Exited { .. } => {
                    let [out, errors] = printed.map(|bytes| String::from_utf8(bytes).unwrap());
                    return (out, errors, end);
                }
            }
        }
    }

    fn run(test: impl Future<Output = ()>) {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        runtime.enable_all().build().unwrap().block_on(test);
    }

    #[test]
    fn a_program_reads_prints_and_ends_and_has_no_more_than_its_environment() {
        run(async {
            let (mut children, input) = (Children::new(), Arc::new(Input::default()));
            let script = "cat; echo $SET $NOTHING >&2; pwd; exit 3";
            children.start(
                1,
                &program(&["sh", "-c", script]),
                &Environment::of_daemon(),
                Arc::clone(&input),
            );
            assert_eq!(input.offer(b"read "), 5);
            input.close();
            let (out, errors, end) = ended(&mut children).await;
            assert_eq!((out.as_str(), errors.as_str()), ("read /\n", "it\n"));
            assert_eq!(end, ChildEvent::Exited { code: 3, signal: 0 });
        });
    }

    #[test]
    fn what_a_program_leaves_running_ends_with_it_however_much_it_prints() {
        run(async {
            let mut children = Children::new();
            let script = "echo first; yes & exit 0";
            children.start(
                1,
                &program(&["sh", "-c", script]),
                &Environment::of_daemon(),
                Arc::default(),
            );
            let (out, _, end) = ended(&mut children).await;
            assert!(out.starts_with("first\n"));
            assert_eq!(end, ChildEvent::Exited { code: 0, signal: 0 });
        });
    }

    #[test]
    fn what_cannot_be_started_says_so_and_ends() {
        run(async {
            let mut children = Children::new();
            children.start(
                1,
                &program(&["no-such-program"]),
                &Environment::of_daemon(),
                Arc::default(),
            );
            let (_, errors, end) = ended(&mut children).await;
            assert!(
                errors.contains("no-such-program in /: there is no such"),
                "{errors}"
            );
            assert_eq!(
                end,
                ChildEvent::Exited {
                    code: 127,
                    signal: 0
                }
            );
        });
    }

    #[test]
    fn more_than_there_is_room_for_is_taken_when_there_is_again() {
        run(async {
            let (mut children, input) = (Children::new(), Arc::new(Input::default()));
            let most = limits::CHILD_INPUT_LEN_MAX;
            assert_eq!(input.offer(&vec![b'x'; most + 1]), most);
            assert_eq!(input.offer(b"x"), 0);
            children.start(
                1,
                &program(&["wc", "-c"]),
                &Environment::of_daemon(),
                Arc::clone(&input),
            );
            assert_eq!(children.next().await, (1, ChildEvent::Writable));
            assert_eq!(input.offer(b"x"), 1);
            input.close();
            assert_eq!(input.offer(b"x"), 0);
            let (out, _, end) = ended(&mut children).await;
            assert_eq!(out.trim(), (most + 1).to_string());
            assert_eq!(end, ChildEvent::Exited { code: 0, signal: 0 });
        });
    }

    #[test]
    fn programs_end_with_whoever_started_them_with_all_that_they_started() {
        run(async {
            let (mut children, held) = (Children::new(), Arc::new(Input::default()));
            let script = "sleep 1000 & echo $!; wait";
            children.start(
                1,
                &program(&["sh", "-c", script]),
                &Environment::of_daemon(),
                held,
            );
            let ChildEvent::Output(1, line) = children.next().await.1 else {
                panic!("it prints first");
            };
            let sleeper: i32 = String::from_utf8(line).unwrap().trim().parse().unwrap();
            let sleeper = rustix::process::Pid::from_raw(sleeper).unwrap();
            rustix::process::test_kill_process(sleeper).unwrap();
            children.kill(1);
            let (_, _, end) = ended(&mut children).await;
            assert_eq!(
                end,
                ChildEvent::Exited {
                    code: -1,
                    signal: 9
                }
            );
            let stat = format!("/proc/{}/stat", sleeper.as_raw_nonzero());
            // Whoever has its parent's place takes it away at its leisure.
            while std::fs::read_to_string(&stat).is_ok_and(|stat| !stat.contains(") Z ")) {
                tokio::task::yield_now().await;
            }
        });
    }
}
