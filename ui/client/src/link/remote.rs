//! A daemon on another machine, over `ssh DESTINATION apex proxy`.
//!
//! 1. ssh has one end of a pair of sockets as its input and output, so that a [`Link`] over it is
//!    one like any other. What shells print there first is noise before the magic.
//! 2. Before there is a screen, ssh may ask for a password: it does so on the terminal, and what it
//!    says beside is passed on. Behind a screen it must not ask, and its last line is the reason.
//! 3. Nobody ends the ssh of a link that is dropped: it still carries what was written, and ends at
//!    the end of its input.

use std::env;
use std::ffi::OsString;
use std::io::{self, Write as _};
use std::os::fd::OwnedFd;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use apex_core::protocol::wire::WireError;
use tokio::io::AsyncReadExt as _;
use tokio::net::UnixStream;
use tokio::process::{Child, ChildStderr, Command};
use tokio::time::timeout;

pub use super::destination::Destination;
pub use super::error::RemoteError;
use super::error::SSH_CONNECT_MS;
use super::{Link, LinkError};

/// How long ssh may take to end once it is of no use, in milliseconds.
const END_MS: u64 = 1_000;
/// Most lines that an error shows of what was printed in place of a first frame.
const LINE_COUNT_MAX: usize = 10;
/// Most bytes that are kept of what ssh says.
const SAID_LEN_MAX: usize = 16 << 10;
/// The exit code of ssh for its own failures.
const SSH_FAILED: i32 = 255;
/// The exit code of shells that do not find a program.
const NOT_FOUND: i32 = 127;

/// What ssh is told where the user's configuration leaves it open: the option, its value there
/// then, and ours.
const DEFAULTS: [(&str, &str, &str); 2] = [
    // The third question without an answer ends a connection that went away without a word.
    ("ServerAliveInterval", "0", "5"),
    ("ConnectTimeout", "none", "15"),
];

/// Settings for interactive logins that would break the link: how a line of `ssh -G` starts, and
/// the option that overrides it. They are passed only if needed, because older ssh lacks some.
const OVERRIDES: [(&str, &str); 7] = [
    ("remotecommand ", "-oRemoteCommand=none"),
    ("localforward ", "-oClearAllForwardings=yes"),
    ("remoteforward ", "-oClearAllForwardings=yes"),
    ("dynamicforward ", "-oClearAllForwardings=yes"),
    ("sessiontype none", "-oSessionType=default"),
    ("stdinnull yes", "-oStdinNull=no"),
    (
        "forkafterauthentication yes",
        "-oForkAfterAuthentication=no",
    ),
];

/// The way to the daemon of another machine.
#[derive(Clone, Debug)]
pub struct Remote {
    program: OsString,
    destination: Destination,
    options: Vec<String>,
    /// Whether ssh may ask the user something.
    is_attended: bool,
}

impl Remote {
    /// Returns the way to a destination, by the program that `$APEX_SSH` names, else by `ssh`.
    pub async fn find(destination: Destination) -> Self {
        let program = env::var_os("APEX_SSH").filter(|program| !program.is_empty());
        let program = program.unwrap_or_else(|| "ssh".into());
        let mut command = Command::new(&program);
        command.args(["-G", "--", &destination.0]);
        let answer = command.stdin(Stdio::null()).output().await;
        // A program that does not know the question is told all.
        let configured = answer.map(|answer| answer.stdout).unwrap_or_default();
        Self {
            program,
            options: open_options(&String::from_utf8_lossy(&configured)),
            destination,
            is_attended: true,
        }
    }

    /// Returns the same way behind a screen: ssh does not ask the user anything.
    #[must_use]
    pub fn unattended(self) -> Self {
        Self {
            is_attended: false,
            ..self
        }
    }

    /// Connects to the daemon there; if none runs, it is started when `is_started`.
    ///
    /// # Errors
    /// [`RemoteError`].
    pub async fn connect(&self, is_started: bool) -> Result<Link, RemoteError> {
        let spawned = self.spawn(is_started);
        let (stream, mut child, mut stderr) = spawned.map_err(|source| RemoteError::Spawn {
            program: self.program.clone(),
            source,
        })?;
        let mut said = Vec::new();
        let opened = {
            let opening = self.open(stream);
            tokio::pin!(opening);
            tokio::select! {
                opened = &mut opening => opened,
                () = self.listen(&mut stderr, &mut said) => opening.await,
            }
        };
        let error = match opened {
            Ok(link) => {
                // It would stand still if nobody read what it says.
                tokio::spawn(async move {
                    drop(tokio::io::copy(&mut stderr, &mut tokio::io::sink()).await);
                });
                return Ok(link);
            }
            Err(error) => error,
        };
        let limit = Duration::from_millis(END_MS);
        let (ended, _) = tokio::join!(
            timeout(limit, child.wait()),
            // A program that it left behind may hold its standard error open.
            timeout(limit, self.listen(&mut stderr, &mut said)),
        );
        let status = match ended {
            Ok(status) => status.ok(),
            Err(_) => {
                child.kill().await.ok();
                None
            }
        };
        Err(self.explain(error, status, &lines(&said)))
    }

    /// Internal: returns the machine that this connects to.
    #[doc(hidden)]
    pub const fn destination(&self) -> &Destination {
        &self.destination
    }

    /// Internal: returns the program and arguments that run a shell command on the other machine.
    #[doc(hidden)]
    pub fn command_line(&self, command: &str) -> Vec<OsString> {
        let arguments = self.arguments(command).map(OsString::from);
        [self.program.clone()]
            .into_iter()
            .chain(arguments)
            .collect()
    }

    fn arguments<'a>(&'a self, command: &'a str) -> impl Iterator<Item = &'a str> {
        let batch = (!self.is_attended).then_some("-oBatchMode=yes");
        let options = self.options.iter().map(String::as_str);
        let rest = ["--", &self.destination.0, command];
        batch.into_iter().chain(["-T"]).chain(options).chain(rest)
    }

    fn spawn(&self, is_started: bool) -> io::Result<(UnixStream, Child, ChildStderr)> {
        let (ours, theirs) = std::os::unix::net::UnixStream::pair()?;
        ours.set_nonblocking(true)?;
        let proxy = if is_started {
            "apex proxy"
        } else {
            "apex proxy --no-start"
        };
        let mut child = Command::new(&self.program)
            .args(self.arguments(proxy))
            .stdin(OwnedFd::from(theirs.try_clone()?))
            .stdout(OwnedFd::from(theirs))
            .stderr(Stdio::piped())
            .spawn()?;
        let stderr = child.stderr.take().expect("its standard error is a pipe");
        Ok((UnixStream::from_std(ours)?, child, stderr))
    }

    /// A user who is asked for a password has all the time that he wants.
    async fn open(&self, stream: UnixStream) -> Result<Link, LinkError> {
        let opening = Link::open(stream);
        if self.is_attended {
            return opening.await;
        }
        let opened = timeout(Duration::from_millis(SSH_CONNECT_MS), opening).await;
        opened.unwrap_or_else(|_| {
            Err(LinkError::Remote(RemoteError::Silent {
                destination: self.destination.clone(),
            }))
        })
    }

    /// Takes what ssh says until it has no more to say.
    async fn listen(&self, stderr: &mut ChildStderr, said: &mut Vec<u8>) {
        let mut chunk = [0; 1 << 10];
        while let Ok(len @ 1..) = stderr.read(&mut chunk).await {
            if self.is_attended {
                // Without a standard error of ours nobody misses it.
                io::stderr().write_all(&chunk[..len]).ok();
            }
            said.extend(&chunk[..len]);
            let skipped = said.len().saturating_sub(SAID_LEN_MAX);
            said.drain(..skipped);
        }
    }

    fn explain(
        &self,
        error: LinkError,
        status: Option<ExitStatus>,
        said: &[String],
    ) -> RemoteError {
        let destination = self.destination.clone();
        let printed = match error {
            LinkError::Remote(error) => return error,
            LinkError::Mismatch { ours, theirs } => {
                return RemoteError::Mismatch {
                    destination,
                    ours,
                    theirs,
                };
            }
            LinkError::Wire(WireError::Magic(noise)) => lines(&noise),
            _ => Vec::new(),
        };
        let code = status.and_then(|status| status.code());
        // Not every shell has an exit code of its own for that.
        let is_missing = |line: &String| line.to_lowercase().contains("command not found");
        if code == Some(NOT_FOUND) || code != Some(SSH_FAILED) && said.iter().any(is_missing) {
            return RemoteError::NoApex { destination };
        }
        // apex says first what is wrong, and then what to do; ssh ends with the reason, and names
        // the machine.
        let of_apex = said.iter().find_map(|line| line.strip_prefix("apex: "));
        let of_apex = of_apex.map(|reason| format!("{destination}: {reason}"));
        let reason = of_apex.or_else(|| said.last().cloned());
        RemoteError::Ended {
            destination,
            status,
            reason: reason.filter(|_| !self.is_attended),
            printed,
        }
    }
}

/// Returns the options to add to a configuration, given as `ssh -G` prints it.
fn open_options(configured: &str) -> Vec<String> {
    let settings = || configured.lines().filter_map(|line| line.split_once(' '));
    let is_open = |(option, unset, _): &&(&str, &str, &str)| {
        let setting = settings().find(|(name, _)| name.eq_ignore_ascii_case(option));
        setting.is_none_or(|(_, value)| value == *unset)
    };
    let overrides = OVERRIDES
        .iter()
        .filter(|(start, _)| configured.lines().any(|line| line.starts_with(start)));
    let open = DEFAULTS.iter().filter(is_open);
    open.map(|(option, _, value)| format!("-o{option}={value}"))
        .chain(overrides.map(|(_, option)| (*option).to_owned()))
        .collect()
}

/// Returns the last lines that say something, without what a terminal would act on.
fn lines(bytes: &[u8]) -> Vec<String> {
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
    fn what_ssh_would_take_for_an_option_is_no_destination() {
        for text in ["", "-oProxyCommand=reboot", "--", "-"] {
            assert!(text.parse::<Destination>().is_err(), "{text:?}");
        }
        for text in ["host", "me@host", "ssh://me@host:2222"] {
            assert_eq!(text.parse::<Destination>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn what_the_user_has_configured_is_left_alone() {
        let ours = ["-oServerAliveInterval=5", "-oConnectTimeout=15"];
        for (configured, options) in [
            ("", &ours[..]),
            (
                "user me\nserveraliveinterval 0\nconnecttimeout none\n",
                &ours,
            ),
            ("serveraliveinterval 60\nconnecttimeout none\n", &ours[1..]),
            ("connecttimeout 3\nserveraliveinterval 60\n", &[]),
        ] {
            assert_eq!(open_options(configured), options, "{configured:?}");
        }
    }

    #[test]
    fn lines_of_strangers_are_few_and_do_nothing_to_a_terminal() {
        let noise = "one\n".repeat(LINE_COUNT_MAX) + "\r\n\x1b[2Jtwo\x07\r\n\0apex";
        let shown = lines(noise.as_bytes());
        assert_eq!(shown.len(), LINE_COUNT_MAX);
        assert_eq!(shown[LINE_COUNT_MAX - 3..], ["one", "[2Jtwo", "apex"]);
    }
}
