//! A program's pty: reading its output, resizing it and inspecting its foreground job.

use std::fs::File;
use std::os::fd::OwnedFd;
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use rustix::process::{Pid, Signal};
use rustix::termios::{LocalModes, Winsize, tcgetattr, tcgetpgrp, tcsetwinsize};
use tokio::net::unix::pipe;
use tokio::time::Instant;

use super::jobs;
use super::keys::Keys;
use crate::config::KILL_WAIT_MS;
use crate::storage::files;
use crate::tasks;

/// Most bytes that are read at once.
const BUFFER_LEN: usize = 64 << 10;
/// The same of a program that prints on and on.
const FLOOD_LEN: usize = 256 << 10;
/// How long a program that prints on and on may pause, in nanoseconds.
const PAUSE_NS: i64 = 500_000;
/// Less than this at first is an echo, or a line: it is shown before it is asked whether there is
/// more.
const SHORT_LEN: usize = 256;

/// What there was to read.
pub(super) enum Read<'a> {
    /// Bytes.
    Bytes(&'a [u8]),
    /// Nothing yet.
    Nothing,
    /// Nobody holds the other end.
    End,
}

/// A shell that has the terminal, and seems to wait for a line.
#[derive(Debug)]
pub(super) struct WaitingShell {
    pub(super) pid: Pid,
    /// Whether it reads single keys.
    pub(super) has_line_editor: bool,
    pub(super) directory: Option<String>,
}

/// A program on a pty.
pub(super) struct Program {
    /// Of the first process: it leads the session of all that it starts.
    pub(super) pid: Pid,
    pub(super) keys: Arc<Keys>,
    /// None when nobody holds the other end any more.
    reader: Option<pipe::Receiver>,
    buffer: Box<[u8]>,
    is_short: bool,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Program({:?})", self.pid)
    }
}

impl Program {
    pub(super) fn new(pid: Pid, master: OwnedFd, ledger: File) -> io::Result<Self> {
        Ok(Self {
            pid,
            // A pty can be polled and read like a pipe.
            reader: Some(pipe::Receiver::from_owned_fd_unchecked(
                master.try_clone()?,
            )?),
            keys: Arc::new(Keys::new(master, ledger)?),
            buffer: vec![0; BUFFER_LEN].into(),
            is_short: false,
        })
    }

    /// Returns whether closing the terminal would interrupt more than an idle shell.
    pub(super) fn has_jobs(&self) -> bool {
        self.foreground_job().is_some() || jobs::is_busy(self.pid)
    }

    /// Returns the name of the program that the shell is running in the foreground.
    pub(super) fn foreground_name(&self) -> Option<String> {
        jobs::name(self.pid, self.foreground_job()?)
    }

    pub(super) fn foreground_job(&self) -> Option<Pid> {
        self.foreground_group().filter(|group| *group != self.pid)
    }

    /// Returns the process group that has the terminal, which may be the first process's.
    pub(super) fn foreground_group(&self) -> Option<Pid> {
        tcgetpgrp(&self.keys.master).ok()
    }

    /// The shell need not be the first process, because one shell can start another.
    pub(super) fn waiting_shell(&self) -> Option<WaitingShell> {
        let pid = self.foreground_group()?;
        if !jobs::is_waiting_shell(self.pid, pid) {
            return None;
        }

        let directory = apex_sys::process::Process::from(pid).working_directory();
        Some(WaitingShell {
            pid,
            has_line_editor: self.keys.has_line_editor(),
            directory: directory.as_deref().map(files::name_of),
        })
    }

    /// Returns whether the pty is in canonical mode with echo off.
    pub(super) fn is_input_hidden(&self) -> bool {
        let both = LocalModes::ICANON | LocalModes::ECHO;
        tcgetattr(&self.keys.master)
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
        let size = Winsize {
            ws_col: size.0,
            ws_row: size.1,
            ws_xpixel: 0,
            ws_ypixel: 0,
        };
        if let Err(error) = tcsetwinsize(&self.keys.master, size) {
            tracing::warn!("cannot resize a terminal: {error}");
        }
    }

    /// Returns where the program is now, if the system tells.
    pub(super) fn directory(&self) -> Option<String> {
        let path = apex_sys::process::Process::from(self.pid).working_directory()?;
        Some(files::name_of(&path))
    }

    /// Ends the job that has the terminal; all that runs in it when that is the first program.
    pub(super) fn kill_job(&self) {
        let Some(job) = self.foreground_job() else {
            tasks::spawn(jobs::terminate(self.pid));
            return;
        };
        // It may have ended since.
        let _sent = rustix::process::kill_process_group(job, Signal::TERM);
        tasks::spawn(async move {
            tokio::time::sleep(Duration::from_millis(KILL_WAIT_MS)).await;
            let _sent = rustix::process::kill_process_group(job, Signal::KILL);
        });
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
