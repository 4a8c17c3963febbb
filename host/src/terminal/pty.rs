//! A program and its pty: started, written to, read from, resized, and ended with all that it
//! started.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fmt;
use std::io;
use std::os::fd::{BorrowedFd, OwnedFd};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use apex_core::message::Run;
use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use rustix::process::{Pid, Signal};
use rustix::termios::{LocalModes, tcgetattr};
use tokio::net::unix::pipe;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::config::KILL_WAIT_MS;
use crate::lock::lock;
use crate::process::exit_code;
use crate::{files, systemd};

/// Most bytes that wait for a program that does not read.
const WAITING_LEN_MAX: usize = 64 << 20;
/// Most bytes that are read at once.
const BUFFER_LEN: usize = 64 << 10;
/// The same of a program that prints on and on.
const FLOOD_LEN: usize = 256 << 10;
/// How long a program that prints on and on may pause, in nanoseconds.
const PAUSE_NS: i64 = 500_000;
/// Less than this at first is an echo, or a line: it is shown before it is asked whether there is
/// more.
const SHORT_LEN: usize = 256;
/// How often what runs in a closed terminal is killed, until nothing does.
const KILL_COUNT_MAX: usize = 1000;
/// How long after one time the next one comes, in milliseconds.
const KILL_AGAIN_MS: u64 = 20;
/// What programs are told that they run in: what is understood here is what xterm does.
const TERM: &str = "xterm-256color";

/// Why a terminal did not begin, or takes nothing more.
#[derive(Debug)]
pub enum TerminalError {
    /// Its directory is not there, or cannot be entered.
    Directory(PathBuf, io::Error),
    /// The system refused.
    System(io::Error),
    /// The pty could not be made, or the program not be started.
    Start(String),
    /// The program does not read, and enough waits for it.
    Full,
}

impl fmt::Display for TerminalError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Directory(path, error) => write!(
                f,
                "cannot start a terminal in {}: {error}; create the directory or rename the window",
                path.display()
            ),
            Self::System(error) => write!(f, "cannot start a terminal: {error}"),
            Self::Start(words) => write!(f, "cannot start a terminal: {words}"),
            Self::Full => {
                f.write_str("the program does not read its input; run Kill in its tag to stop it")
            }
        }
    }
}

impl std::error::Error for TerminalError {}

/// Where a terminal is typed.
#[derive(Debug)]
pub struct Keys {
    writer: pipe::Sender,
    /// What the program had no room for.
    waiting: Mutex<Vec<u8>>,
    /// Whether something was typed since that was asked last.
    is_typed: AtomicBool,
    changed: Notify,
}

impl Keys {
    /// Types: writes at once what there is room for.
    ///
    /// # Errors
    /// [`TerminalError::Full`]: none of it was taken.
    pub fn put(&self, bytes: &[u8]) -> Result<(), TerminalError> {
        self.is_typed.store(true, Ordering::Relaxed);
        self.answer(bytes)
    }

    /// Writes what the terminal itself answers.
    ///
    /// # Errors
    /// As [`Self::put`].
    pub(super) fn answer(&self, bytes: &[u8]) -> Result<(), TerminalError> {
        let mut waiting = lock(&self.waiting);
        if waiting.len() + bytes.len() > WAITING_LEN_MAX {
            return Err(TerminalError::Full);
        }
        let written = if waiting.is_empty() {
            write(&self.writer, bytes)
        } else {
            0
        };
        if written < bytes.len() {
            waiting.extend_from_slice(&bytes[written..]);
            self.changed.notify_one();
        }
        Ok(())
    }

    /// Returns whether something was typed since this was asked last.
    pub(super) fn take_typed(&self) -> bool {
        self.is_typed.swap(false, Ordering::Relaxed)
    }

    /// Waits until some of what waits was written.
    pub(super) async fn flush(&self) {
        while lock(&self.waiting).is_empty() {
            self.changed.notified().await;
        }
        if self.writer.writable().await.is_err() {
            return std::future::pending().await;
        }
        let mut waiting = lock(&self.waiting);
        let written = write(&self.writer, &waiting);
        waiting.drain(..written);
    }
}

/// Writes what there is room for; returns how much. Nobody reads what a dead program was to read.
fn write(writer: &pipe::Sender, bytes: &[u8]) -> usize {
    let mut written = 0;
    while written < bytes.len() {
        match writer.try_write(&bytes[written..]) {
            Ok(0) => break,
            Ok(len) => written += len,
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(_) => return bytes.len(),
        }
    }
    written
}

/// What there was to read.
pub(super) enum Read<'a> {
    /// Bytes.
    Bytes(&'a [u8]),
    /// Nothing yet.
    Nothing,
    /// Nobody holds the other end.
    End,
}

/// A program on a pty.
pub(super) struct Program {
    /// Behind a lock, because nothing says that two threads may use it.
    master: Mutex<Box<dyn MasterPty + Send>>,
    child: Box<dyn Child + Send + Sync>,
    /// Of the first process: it leads the session of all that it starts.
    pid: Pid,
    pub(super) keys: Arc<Keys>,
    /// None when nobody holds the other end any more.
    reader: Option<pipe::Receiver>,
    /// As it is to be shown.
    pub(super) command: String,
    buffer: Box<[u8]>,
    is_short: bool,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Program({:?}, {})", self.pid, self.command)
    }
}

const fn size_of((cols, rows): (u16, u16)) -> PtySize {
    PtySize {
        rows,
        cols,
        pixel_width: 0,
        pixel_height: 0,
    }
}

impl Program {
    pub(super) fn start(
        run: &Run,
        environment: &[(&str, &OsStr)],
        size: (u16, u16),
    ) -> Result<Self, TerminalError> {
        let directory = files::path_of(&run.directory);
        if let Err(error) = std::fs::read_dir(&directory) {
            return Err(TerminalError::Directory(directory, error));
        }
        let failed = |error: &dyn fmt::Display| TerminalError::Start(error.to_string());
        let pair = native_pty_system().openpty(size_of(size));
        let pair = pair.map_err(|error| failed(&error))?;
        let (command, name) = command_of(run, &directory, environment);
        let child = pair.slave.spawn_command(command);
        let child = child.map_err(|error| failed(&error))?;
        let pid = child
            .process_id()
            .and_then(|id| Pid::from_raw(id.cast_signed()));
        let pid = pid.ok_or_else(|| failed(&"the program has no id"))?;
        // They are pipes in all that is asked of them: they can be waited for, read and written.
        let [reader, writer] = [duplicate(&*pair.master), duplicate(&*pair.master)];
        let reader = reader.and_then(pipe::Receiver::from_owned_fd_unchecked);
        let writer = writer.and_then(pipe::Sender::from_owned_fd_unchecked);
        let keys = Keys {
            writer: writer.map_err(TerminalError::System)?,
            waiting: Mutex::default(),
            changed: Notify::new(),
            is_typed: AtomicBool::new(false),
        };
        let program = Self {
            master: Mutex::new(pair.master),
            child,
            pid,
            keys: Arc::new(keys),
            reader: Some(reader.map_err(TerminalError::System)?),
            command: name,
            buffer: vec![0; BUFFER_LEN].into(),
            is_short: false,
        };
        program.keys.put(run.input.as_bytes())?;
        Ok(program)
    }

    /// Returns whether the pty is in canonical mode with echo off.
    pub(super) fn is_input_hidden(&self) -> bool {
        let both = LocalModes::ICANON | LocalModes::ECHO;
        tcgetattr(&self.keys.writer)
            .is_ok_and(|termios| termios.local_modes & both == LocalModes::ICANON)
    }

    /// Waits until there is something to read.
    pub(super) async fn readable(&self) {
        if let Some(reader) = &self.reader
            && reader.readable().await.is_ok()
        {
            return;
        }
        std::future::pending::<()>().await;
    }

    /// Reads what there is. At the end nothing tells that there is more to read: then the system is
    /// asked itself, which first brings what is on its way.
    pub(super) fn read(&mut self, is_last: bool) -> Read<'_> {
        let Some(reader) = &self.reader else {
            return Read::End;
        };
        let mut len = 0;
        // A pty gives a page at a time.
        while len < self.buffer.len() {
            let room = &mut self.buffer[len..];
            let read = if is_last {
                rustix::io::read(reader, room).map_err(io::Error::from)
            } else {
                reader.try_read(room)
            };
            match read {
                Ok(more) if more > 0 => {
                    len += more;
                    self.is_short = len < SHORT_LEN;
                    if self.is_short && !is_last {
                        break;
                    }
                }
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                // A pty whose other end is closed says that it fails.
                Ok(_) | Err(_) => {
                    self.reader = None;
                    break;
                }
            }
        }
        match len {
            0 if self.reader.is_some() => Read::Nothing,
            0 => Read::End,
            len => Read::Bytes(&self.buffer[..len]),
        }
    }

    /// Reads a flood, in pieces that `take` gets, until a time, or until the program pauses.
    /// Returns how many bytes came. The runtime does not listen meanwhile: it would be woken for
    /// every page.
    pub(super) fn read_flood(&mut self, end: Instant, mut take: impl FnMut(Vec<u8>)) -> usize {
        let reader = self.reader.take();
        let Some(Ok(fd)) = reader.map(pipe::Receiver::into_nonblocking_fd) else {
            return 0;
        };
        let (mut total, mut is_open) = (0, true);
        while is_open && Instant::now() < end {
            let mut piece = vec![0; FLOOD_LEN];
            let mut len = 0;
            while len < piece.len() {
                match rustix::io::read(&fd, &mut piece[len..]) {
                    Ok(more) if more > 0 => len += more,
                    Err(Errno::AGAIN) if Instant::now() < end && has_more(&fd) => {}
                    Err(Errno::INTR) => {}
                    Err(Errno::AGAIN) => break,
                    // A pty whose other end is closed says that it fails.
                    Ok(_) | Err(_) => {
                        is_open = false;
                        break;
                    }
                }
            }
            if len == 0 {
                break;
            }
            total += len;
            piece.truncate(len);
            take(piece);
        }
        if is_open {
            let reader = pipe::Receiver::from_owned_fd_unchecked(fd);
            if let Err(error) = &reader {
                tracing::error!("cannot read terminal output: {error}");
            }
            self.reader = reader.ok();
        }
        total
    }

    /// Returns whether the last read brought little, and may not have brought everything.
    pub(super) const fn is_short(&self) -> bool {
        self.is_short
    }

    pub(super) fn resize(&self, size: (u16, u16)) {
        if let Err(error) = lock(&self.master).resize(size_of(size)) {
            tracing::warn!("cannot resize a terminal: {error}");
        }
    }

    /// Returns the exit code of a program that has ended, or 128 plus the signal.
    pub(super) fn exit_code(&mut self) -> Option<i32> {
        let child: &mut dyn Child = &mut *self.child;
        // What portable-pty says of a signal is its name in the user's language.
        match child.downcast_mut::<std::process::Child>() {
            Some(child) => child
                .try_wait()
                .transpose()
                .map(|status| exit_code(&status)),
            None => {
                let status = child.try_wait().ok().flatten()?;
                i32::try_from(status.exit_code()).ok()
            }
        }
    }

    /// Returns where the program is now, if the system tells.
    pub(super) fn directory(&self) -> Option<String> {
        let link = format!("/proc/{}/cwd", self.pid.as_raw_nonzero());
        let path = std::fs::read_link(link).ok()?;
        Some(files::name_of(&path))
    }

    /// Ends the job that has the terminal; all that runs in it when that is the first program.
    pub(super) fn kill_job(&self) {
        let leader = lock(&self.master)
            .process_group_leader()
            .and_then(Pid::from_raw);
        let Some(job) = leader.filter(|leader| *leader != self.pid) else {
            return self.hang_up();
        };
        // It may have ended since.
        let _sent = rustix::process::kill_process_group(job, Signal::TERM);
        tokio::spawn(async move {
            tokio::time::sleep(Duration::from_millis(KILL_WAIT_MS)).await;
            let _sent = rustix::process::kill_process_group(job, Signal::KILL);
        });
    }

    /// Tells all that runs in the terminal that it is gone.
    pub(super) fn hang_up(&self) {
        for signal in [Signal::HUP, Signal::CONT] {
            self.signal(signal);
        }
        let pid = self.pid;
        tokio::spawn(async move {
            tokio::time::sleep(Duration::from_millis(KILL_WAIT_MS)).await;
            kill_session(pid).await;
        });
    }

    fn signal(&self, signal: Signal) {
        signal_session(self.pid, signal);
    }

    /// Ends all that runs in the terminal, and waits for it.
    pub(super) async fn end(mut self) {
        self.hang_up();
        let waiting = tokio::task::spawn_blocking(move || self.child.wait());
        // What is not waited for ends with this process.
        drop(waiting.await);
    }
}

/// Waits for the next page of a flood; returns whether it came.
fn has_more(fd: &OwnedFd) -> bool {
    let pause = Timespec {
        tv_sec: 0,
        tv_nsec: PAUSE_NS,
    };
    poll(&mut [PollFd::new(fd, PollFlags::IN)], Some(&pause)).is_ok_and(|count| count > 0)
}

/// Returns a handle of our own to a pty, which never blocks.
fn duplicate(master: &dyn MasterPty) -> io::Result<OwnedFd> {
    let raw = master.as_raw_fd();
    let raw = raw.ok_or_else(|| io::Error::other("the pty has no file"))?;
    #[expect(unsafe_code, reason = "portable-pty gives its file as a number only")]
    // SAFETY: the master is open as long as it is borrowed.
    let fd = unsafe { BorrowedFd::borrow_raw(raw) };
    let fd = fd.try_clone_to_owned()?;
    rustix::io::ioctl_fionbio(&fd, true)?;
    Ok(fd)
}

/// Returns the program of a command, and what it is called.
fn command_of(
    run: &Run,
    directory: &Path,
    environment: &[(&str, &OsStr)],
) -> (CommandBuilder, String) {
    let shell = CommandBuilder::new_default_prog().get_shell();
    let mut command = CommandBuilder::new(if run.command.is_empty() { &shell } else { "sh" });
    if !run.command.is_empty() {
        command.args([OsStr::new("-c"), files::path_of(&run.command).as_os_str()]);
    }
    command.cwd(directory);
    command.env_remove(systemd::NOTIFY_VARIABLE);
    command.env("TERM", TERM);
    command.env("COLORTERM", "truecolor");
    command.env("TERM_PROGRAM", "apex");
    environment
        .iter()
        .for_each(|(name, value)| command.env(name, value));
    for (name, value) in &run.environment {
        command.env(name, files::path_of(value));
    }
    let name = if run.command.is_empty() {
        shell
    } else {
        run.command.clone()
    };
    (command, name)
}

/// Ends all processes of a session, those too that they start meanwhile.
async fn kill_session(session: Pid) {
    for _ in 0..KILL_COUNT_MAX {
        if signal_session(session, Signal::KILL) == 0 {
            return;
        }
        tokio::time::sleep(Duration::from_millis(KILL_AGAIN_MS)).await;
    }
    tracing::warn!("processes of a closed terminal are still running: {session:?}");
}

/// Sends a signal to all processes of a session, group by group, as shells make one for each job:
/// no process of a group escapes by starting another one. Returns how many groups there are.
fn signal_session(session: Pid, signal: Signal) -> usize {
    let members = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let members = members.filter_map(|entry| entry.file_name().to_str()?.parse::<i32>().ok());
    let groups = members.filter_map(|pid| group_of(pid, session));
    let groups: BTreeSet<i32> = groups.collect();
    for group in groups.iter().copied().filter_map(Pid::from_raw) {
        // It may have ended since.
        let _sent = rustix::process::kill_process_group(group, signal);
    }
    groups.len()
}

/// Returns the group of a process that has not ended, if it is of a session; from `proc(5)`.
fn group_of(pid: i32, session: Pid) -> Option<i32> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The name, in brackets, may hold anything.
    let (_, fields) = stat.rsplit_once(')')?;
    let fields: Vec<&str> = fields.split_whitespace().take(4).collect();
    let [state, _, group, of] = fields[..] else {
        return None;
    };
    // What has ended is there until its parent has asked for that.
    let is_it = state != "Z" && of.parse() == Ok(session.as_raw_nonzero().get());
    is_it.then(|| group.parse().ok())?
}
