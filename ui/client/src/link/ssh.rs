//! A running ssh, until a daemon answers through it.

use std::io::{self, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::net;
use std::process::{ExitStatus, Stdio};
use std::sync::Arc;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio::process::{Child, ChildStderr, Command};
use tokio::sync::watch;
use tokio::time::timeout;

use super::control::Control;
use super::noise::Noise;

/// Part of ssh's message about a forwarded connection that the server does not allow.
const PROHIBITED: &str = "open failed: administratively prohibited";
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
    pub(super) noise: Noise,
    pub(super) process: SshProcess,
    pub(super) control: Option<Arc<Control>>,
}

#[derive(Debug)]
pub(super) struct SshProcess {
    child: Child,
    stderr: ChildStderr,
    said: Vec<u8>,
    /// Whether its standard error is copied to ours.
    pub(super) is_shown: bool,
    /// Receives the last lines of its standard error.
    pub(super) watcher: Option<watch::Sender<String>>,
    group: Group,
}

/// The process group of an ssh behind the screen. Dropping it kills that ssh and its jump hosts'.
#[derive(Debug)]
struct Group(Option<Pid>);

impl Drop for Group {
    fn drop(&mut self) {
        if let Some(group) = self.0 {
            kill_process_group(group, Signal::KILL).ok();
        }
    }
}

impl Ssh {
    /// Only an attended ssh may use the terminal.
    pub(super) fn spawn(mut command: Command, is_attended: bool) -> io::Result<Self> {
        let (ours, theirs) = net::UnixStream::pair()?;
        ours.set_nonblocking(true)?;
        if !is_attended {
            command.process_group(0);
        }
        let mut child = command
            .stdin(OwnedFd::from(theirs.try_clone()?))
            .stdout(OwnedFd::from(theirs))
            .stderr(Stdio::piped())
            .spawn()?;
        let stderr = child.stderr.take().expect("its standard error is a pipe");
        let leader = child.id().filter(|_| !is_attended);
        Ok(Self {
            stream: UnixStream::from_std(ours)?,
            noise: Noise::new(),
            control: None,
            process: SshProcess {
                child,
                stderr,
                said: Vec::new(),
                is_shown: is_attended,
                watcher: None,
                group: Group(leader.and_then(|id| Pid::from_raw(id.cast_signed()))),
            },
        })
    }

    /// Returns whether it prints anything or exits in time.
    pub(super) async fn responds_within(&mut self, limit: Duration) -> bool {
        let output = timeout(limit, self.stream.readable());
        self.process.during(output).await.is_ok()
    }

    pub(super) async fn kill(mut self) {
        self.process.child.kill().await.ok();
    }

    /// Skips the login's output, and runs `work` on a thread with the bytes that were read beyond
    /// it and with the rest of the stream. ssh's standard error goes to ours.
    pub async fn relay(
        mut self,
        work: impl FnOnce(&[u8], &net::UnixStream) -> io::Result<()> + Send + 'static,
    ) -> io::Result<()> {
        self.process.is_shown = true;
        self.exchange([]).await;
        let (noise, stream) = (self.noise, self.stream.into_std()?);
        stream.set_nonblocking(false)?;
        let working = tokio::task::spawn_blocking(move || work(noise.rest(), &stream));
        let result = self.process.during(working).await;
        self.process.end().await;
        result?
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
        let reading = beside(self.noise.read_reply(reader), writing);
        self.process.during(reading).await
    }

    /// Returns the last lines that the server printed in place of a reply.
    #[must_use]
    pub fn printed(&self) -> Vec<String> {
        lines(self.noise.rest())
    }
}

impl SshProcess {
    /// Reads ssh's standard error until `work` is done.
    pub(super) async fn during<T>(&mut self, work: impl Future<Output = T>) -> T {
        beside(work, self.listen()).await
    }

    /// Leaves ssh running. It would block if nobody read its standard error.
    pub(super) fn detach(mut self, control: Option<&Arc<Control>>) {
        self.group.0 = None;
        let mut stderr = self.stderr;
        let control = control.map(Arc::downgrade).unwrap_or_default();

        tokio::spawn(async move {
            // ssh writes each message at once.
            let mut chunk = vec![0; 4 << 10];
            while let Ok(len @ 1..) = stderr.read(&mut chunk).await {
                let is_prohibited = String::from_utf8_lossy(&chunk[..len]).contains(PROHIBITED);
                if is_prohibited && let Some(control) = control.upgrade() {
                    control.prohibition.notify_one();
                }
            }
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
        } else {
            // A master that it has left behind may need the rest of the group.
            self.group.0 = None;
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
            if let Some(watcher) = &self.watcher {
                watcher.send_replace(lines(&self.said).join("\n"));
            }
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
