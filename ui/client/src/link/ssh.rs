//! Internal: a running ssh, until a daemon answers through it.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::os::fd::OwnedFd;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use apex_core::protocol::wire::{MAGIC, NOISE_LEN_MAX};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio::process::{Child, ChildStderr, Command};
use tokio::time::timeout;

/// Starts a line in which a script on the server replies. All other output is noise.
const REPLY: &[u8] = b"apex-reply:";
/// How long ssh may take to exit once it is of no use.
const END_MS: u64 = 1_000;
/// Most lines of ssh's output that an error shows.
const LINE_COUNT_MAX: usize = 10;
/// Most bytes that are kept of ssh's standard error.
const SAID_LEN_MAX: usize = 16 << 10;

/// An ssh that runs one command.
#[derive(Debug)]
pub struct Ssh {
    /// Its standard input and output.
    pub(super) stream: UnixStream,
    /// The output since the last reply. It ends at the daemon's magic, at the latest.
    pub(super) printed: Vec<u8>,
    pub(super) process: SshProcess,
}

#[derive(Debug)]
pub(super) struct SshProcess {
    child: Child,
    stderr: ChildStderr,
    said: Vec<u8>,
    /// Whether its standard error is copied to ours.
    pub(super) is_shown: bool,
}

impl Ssh {
    pub(super) fn spawn(words: &[OsString], is_shown: bool) -> io::Result<Self> {
        let (ours, theirs) = std::os::unix::net::UnixStream::pair()?;
        ours.set_nonblocking(true)?;
        let mut child = Command::new(&words[0])
            .args(&words[1..])
            .stdin(OwnedFd::from(theirs.try_clone()?))
            .stdout(OwnedFd::from(theirs))
            .stderr(Stdio::piped())
            .spawn()?;
        let stderr = child.stderr.take().expect("its standard error is a pipe");
        Ok(Self {
            stream: UnixStream::from_std(ours)?,
            printed: Vec::new(),
            process: SshProcess {
                child,
                stderr,
                said: Vec::new(),
                is_shown,
            },
        })
    }

    /// Sends `input` and returns the next reply, or `None` if the output ends or a daemon answers.
    pub async fn exchange(&mut self, input: impl IntoIterator<Item = Vec<u8>>) -> Option<String> {
        let (reader, mut writer) = self.stream.split();
        let writing = async {
            for chunk in input {
                // The output says why the server stopped reading.
                if writer.write_all(&chunk).await.is_err() {
                    break;
                }
            }
        };
        let reading = beside(read_reply(reader, &mut self.printed), writing);
        self.process.during(reading).await
    }

    /// Returns the last lines that the server printed in place of a reply.
    #[must_use]
    pub fn printed(&self) -> Vec<String> {
        lines(&self.printed)
    }
}

impl SshProcess {
    /// Reads ssh's standard error until `work` is done.
    pub(super) async fn during<T>(&mut self, work: impl Future<Output = T>) -> T {
        beside(work, self.listen()).await
    }

    /// Leaves ssh running. It would block if nobody read its standard error.
    pub(super) fn detach(self) {
        let mut stderr = self.stderr;
        tokio::spawn(async move {
            drop(tokio::io::copy(&mut stderr, &mut tokio::io::sink()).await);
        });
    }

    /// Returns ssh's exit status, unless it had to be killed, and the end of its standard error.
    pub(super) async fn end(mut self) -> (Option<ExitStatus>, Vec<String>) {
        let limit = Duration::from_millis(END_MS);
        // A program that it left behind may hold its standard error open.
        timeout(limit, self.listen()).await.ok();
        let status = timeout(limit, self.child.wait()).await;
        if status.is_err() {
            self.child.kill().await.ok();
        }
        (status.ok().and_then(Result::ok), lines(&self.said))
    }

    async fn listen(&mut self) {
        let mut chunk = vec![0; 1 << 10];
        while let Ok(len @ 1..) = self.stderr.read(&mut chunk).await {
            if self.is_shown {
                // Without a standard error of ours nobody misses it.
                io::stderr().write_all(&chunk[..len]).ok();
            }
            self.said.extend(&chunk[..len]);
            let skipped = self.said.len().saturating_sub(SAID_LEN_MAX);
            self.said.drain(..skipped);
        }
    }
}

/// Runs `background` for at most as long as `work` takes.
async fn beside<T>(work: impl Future<Output = T>, background: impl Future<Output = ()>) -> T {
    let mut work = Box::pin(work);
    tokio::select! {
        biased;
        () = background => work.await,
        done = &mut work => done,
    }
}

/// Reads single bytes, so that a daemon's greeting stays in the stream.
async fn read_reply(mut from: impl AsyncRead + Unpin, printed: &mut Vec<u8>) -> Option<String> {
    let mut line_start = printed.len();
    while !printed.ends_with(&MAGIC) && printed.len() < NOISE_LEN_MAX {
        printed.push(from.read_u8().await.ok()?);
        if !printed.ends_with(b"\n") {
            continue;
        }
        if let Some(reply) = printed[line_start..].strip_prefix(REPLY) {
            let reply = String::from_utf8_lossy(reply).trim().to_owned();
            printed.clear();
            return Some(reply);
        }
        line_start = printed.len();
    }
    None
}

/// Returns the last lines that say something, without what a terminal would act on.
pub(super) fn lines(bytes: &[u8]) -> Vec<String> {
    let text = String::from_utf8_lossy(bytes);
    let bare = |line: &str| line.chars().filter(|c| !c.is_control()).collect();
    let lines = text.lines().map(bare);
    let mut lines: Vec<String> = lines.filter(|line: &String| !line.is_empty()).collect();
    let skipped = lines.len().saturating_sub(LINE_COUNT_MAX);
    lines.split_off(skipped)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_of_strangers_are_few_and_do_nothing_to_a_terminal() {
        let noise = "one\n".repeat(LINE_COUNT_MAX) + "\r\n\x1b[2Jtwo\x07\r\n\0apex";
        let shown = lines(noise.as_bytes());
        assert_eq!(shown.len(), LINE_COUNT_MAX);
        assert_eq!(shown[LINE_COUNT_MAX - 3..], ["one", "[2Jtwo", "apex"]);
    }
}
