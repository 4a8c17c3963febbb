//! A daemon on another machine, over `ssh DESTINATION apex proxy`.
//!
//! 1. ssh has one end of a pair of sockets as its input and output, so that a [`Link`] over it is
//!    one like any other. What shells print there first is noise before the magic.
//! 2. Before there is a screen, ssh may ask for a password: it does so on the terminal, and what it
//!    says beside is passed on. Behind a screen it must not ask, and its last line is the reason.
//! 3. Nobody ends the ssh of a link that is dropped: it still carries what was written, and ends at
//!    the end of its input.
//! 4. `sh` finds the server's apex. A restricted login or a substitute for ssh may only be able to
//!    run the plain command `apex proxy`, so that is tried next.

use std::env;
use std::ffi::OsString;
use std::process::{ExitStatus, Stdio};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use apex_core::protocol::wire::WireError;
use tokio::net::UnixStream;
use tokio::process::Command;
use tokio::time::timeout;

pub use super::destination::Destination;
pub use super::error::RemoteError;
use super::error::SSH_CONNECT_MS;
use super::ssh::{Ssh, lines};
use super::{Link, LinkError};

/// Internal: shell commands that set `apex_bin` to the server's apex. They pass through any login
/// shell in single quotes, because they have no newline, backslash or `!`.
#[doc(hidden)]
pub const FIND_APEX: &str =
    r#"apex_bin=$HOME/.apex-remote/current/apex; [ -x "$apex_bin" ] || apex_bin=apex"#;

/// The exit code of an apex that cannot reach its daemon.
const NO_DAEMON: i32 = 5;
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
    /// Whether commands can go through `sh`, once a connection has shown that.
    has_shell: Arc<OnceLock<bool>>,
}

/// An ssh that did not reach a daemon.
struct Failure {
    error: LinkError,
    status: Option<ExitStatus>,
    /// The end of its standard error, and whether the user has seen that.
    said: Vec<String>,
    is_shown: bool,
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
            has_shell: Arc::default(),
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
        let ssh = self.start(&self.locate(proxy_command(is_started)))?;
        Box::pin(self.connect_through(ssh, is_started)).await
    }

    /// Internal: starts a command of the server's login shell.
    #[doc(hidden)]
    pub fn start(&self, command: &str) -> Result<Ssh, RemoteError> {
        Ssh::spawn(&self.words(command), self.is_attended).map_err(|source| RemoteError::Spawn {
            program: self.program.clone(),
            source,
        })
    }

    /// Internal: notes that the server runs `sh`, so that the plain command is never tried.
    #[doc(hidden)]
    pub fn note_shell_access(&self) {
        self.has_shell.set(true).ok();
    }

    /// Internal: like [`Self::connect`], with an ssh whose command should become `apex proxy`.
    #[doc(hidden)]
    pub async fn connect_through(&self, ssh: Ssh, is_started: bool) -> Result<Link, RemoteError> {
        let first = match self.greet(ssh).await {
            Ok(link) => {
                self.note_shell_access();
                return Ok(link);
            }
            Err(failure) => failure,
        };
        let code = first.status.and_then(|status| status.code());
        if self.has_shell.get().is_some()
            || matches!(code, None | Some(SSH_FAILED | NO_DAEMON))
            || !matches!(first.error, LinkError::Wire(WireError::Magic(_)))
        {
            return Err(self.explain(*first));
        }
        let mut ssh = self.start(proxy_command(is_started))?;
        // The user has seen the banner and the login script's messages.
        ssh.process.is_shown = false;
        let link = self.greet(ssh).await.map_err(|mut failure| {
            failure.is_shown = first.is_shown && failure.said == first.said;
            self.explain(*failure)
        })?;
        self.has_shell.set(false).ok();
        Ok(link)
    }

    async fn greet(&self, mut ssh: Ssh) -> Result<Link, Box<Failure>> {
        let opening = self.open(ssh.stream, &ssh.printed);
        match ssh.process.during(opening).await {
            Ok(link) => {
                ssh.process.detach();
                Ok(link)
            }
            Err(error) => {
                let is_shown = ssh.process.is_shown;
                let (status, said) = ssh.process.end().await;
                Err(Box::new(Failure {
                    error,
                    status,
                    said,
                    is_shown,
                }))
            }
        }
    }

    /// Internal: returns the machine that this connects to.
    #[doc(hidden)]
    pub const fn destination(&self) -> &Destination {
        &self.destination
    }

    /// Internal: returns the program and arguments that run `apex ...` on the other machine.
    #[doc(hidden)]
    pub fn command_line(&self, command: &str) -> Vec<OsString> {
        self.words(&self.locate(command))
    }

    /// Makes the command `apex ...` prefer the apex that `--ssh` installed.
    fn locate(&self, command: &str) -> String {
        if self.has_shell.get() == Some(&false) {
            return command.into();
        }
        format!(r#"sh -c '{FIND_APEX}; shift; exec "$apex_bin" "$@"' sh {command}"#)
    }

    fn words(&self, command: &str) -> Vec<OsString> {
        let batch = (!self.is_attended).then_some("-oBatchMode=yes");
        let options = self.options.iter().map(String::as_str);
        let rest = ["--", &self.destination.0, command];
        let arguments = batch.into_iter().chain(["-T"]).chain(options).chain(rest);
        let program = [self.program.clone()].into_iter();
        program.chain(arguments.map(OsString::from)).collect()
    }

    /// A user who is asked for a password has all the time that he wants.
    async fn open(&self, stream: UnixStream, start: &[u8]) -> Result<Link, LinkError> {
        let opening = Link::open(stream, start);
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

    fn explain(&self, failure: Failure) -> RemoteError {
        let Failure {
            error,
            status,
            said,
            is_shown,
        } = failure;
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
            reason: reason.filter(|_| !is_shown),
            printed,
        }
    }
}

const fn proxy_command(is_started: bool) -> &'static str {
    if is_started {
        "apex proxy"
    } else {
        "apex proxy --no-start"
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
}
