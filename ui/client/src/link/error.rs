//! The errors of connecting to a daemon, starting one, and reaching one over ssh.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitStatus;
use std::{fmt, io};

use apex_replica::protocol::ErrorMessage;
use apex_replica::protocol::wire::{Preamble, WireError};
use apex_replica::protocol::wording::programs::NO_DAEMON;
use apex_replica::timeouts::Deadline;

use super::destination::Destination;
use super::runtime::RuntimeDirError;

/// How long connecting and the exchange of preambles may take together, in milliseconds.
pub(crate) const CONNECT_MS: u64 = 5_000;
/// How long ssh may take behind a screen until apexd has said who it is, in milliseconds.
pub(super) const SSH_CONNECT_MS: u64 = 60_000;

/// Why there is no connection, or none any more.
#[derive(Debug)]
pub enum LinkError {
    /// The runtime directory cannot be used.
    RuntimeDir(RuntimeDirError),
    /// No daemon listens.
    NoDaemon {
        /// Where.
        socket: PathBuf,
    },
    /// No daemon runs, and none could be started.
    Start(StartError),
    /// The daemon of another machine cannot be reached.
    Remote(RemoteError),
    /// The system refused the connection.
    Connect {
        /// To where.
        socket: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// Something listens but does not say who it is.
    Silent {
        /// Where.
        socket: PathBuf,
    },
    /// Something listens that is no `apexd`.
    NotApexd {
        /// Where.
        socket: PathBuf,
    },
    /// The daemon is of another version.
    Mismatch {
        /// What this program speaks.
        ours: Preamble,
        /// What the daemon speaks.
        theirs: Preamble,
    },
    /// The connection ended; with the error of a write that failed before, if any.
    Closed(Option<io::Error>),
    /// The system ended the connection.
    Io(io::Error),
    /// The daemon sent bytes that are no message.
    Wire(WireError),
    /// The daemon did not go on with a session for now; says why.
    Refused(ErrorMessage),
    /// The daemon does not read.
    Stalled {
        /// How many messages wait for it.
        count: usize,
    },
}

impl LinkError {
    /// Returns whether no later try can do better.
    #[must_use]
    pub const fn is_final(&self) -> bool {
        matches!(
            self,
            Self::Mismatch { .. } | Self::Remote(RemoteError::Mismatch { .. })
        )
    }

    /// Returns whether this machine's daemon speaks an earlier protocol than this program.
    #[must_use]
    pub fn is_daemon_older(&self) -> bool {
        matches!(self, Self::Mismatch { ours, theirs } if theirs.is_older_than(ours))
    }

    /// Returns whether the daemon, wherever it is, speaks a later one.
    #[must_use]
    pub fn is_daemon_newer(&self) -> bool {
        match self {
            Self::Mismatch { ours, theirs }
            | Self::Remote(RemoteError::Mismatch { ours, theirs, .. }) => {
                ours.is_older_than(theirs)
            }
            _ => false,
        }
    }

    /// Returns what the user can do about it, where there is something.
    #[must_use]
    pub fn hint(&self) -> Option<String> {
        match self {
            Self::RuntimeDir(error) => Some(error.hint()),
            Self::Start(error) => Some(error.hint()),
            Self::Remote(error) => error.hint(),
            Self::NoDaemon { .. } => {
                Some("start it with `apex`, or with `apex new NAME` if you do not need a UI".into())
            }
            Self::Mismatch { .. } if self.is_daemon_older() => Some(
                "replace the daemon with `apex daemon restart`; sessions and terminals stay".into(),
            ),
            Self::Mismatch { .. } => Some("run the newer apex that has started this daemon".into()),
            Self::Silent { .. } | Self::Stalled { .. } => Some(
                "apexd may be suspended or stuck; see apexd.log in the directory of its socket"
                    .into(),
            ),
            Self::NotApexd { socket } => Some(format!(
                "stop the program that is listening there, then remove {}",
                socket.display()
            )),
            Self::Closed(_) | Self::Wire(_) => {
                Some("for the cause, see apexd.log in the directory of the daemon's socket".into())
            }
            Self::Connect { .. } | Self::Io(_) | Self::Refused(_) => None,
        }
    }
}

impl fmt::Display for LinkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::RuntimeDir(error) => fmt::Display::fmt(error, f),
            Self::Start(error) => fmt::Display::fmt(error, f),
            Self::Remote(error) => fmt::Display::fmt(error, f),
            Self::NoDaemon { socket } => {
                write!(
                    f,
                    "{NO_DAEMON} (nothing is listening at {})",
                    socket.display()
                )
            }
            Self::Connect { socket, .. } => write!(f, "cannot connect to {}", socket.display()),
            Self::Silent { socket } => write!(
                f,
                "the daemon at {} did not respond within {} ms",
                socket.display(),
                Deadline::Handshake.scale(CONNECT_MS)
            ),
            Self::NotApexd { socket } => {
                write!(
                    f,
                    "the program listening at {} is not apexd",
                    socket.display()
                )
            }
            Self::Mismatch { ours, theirs } => {
                write!(
                    f,
                    "versions differ: the running daemon is {theirs}, this program is {ours}"
                )
            }
            Self::Closed(_) => f.write_str("the connection to the daemon was closed"),
            Self::Io(_) => f.write_str("the connection to the daemon failed"),
            Self::Wire(_) => f.write_str("the daemon sent an invalid message"),
            Self::Refused(error) => fmt::Display::fmt(error, f),
            Self::Stalled { count } => {
                write!(
                    f,
                    "the daemon has stopped reading; {count} messages are waiting to be sent"
                )
            }
        }
    }
}

impl std::error::Error for LinkError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::RuntimeDir(error) => error.source(),
            Self::Start(error) => error.source(),
            Self::Remote(error) => error.source(),
            Self::Connect { source, .. } | Self::Io(source) => Some(source),
            Self::Closed(source) => source.as_ref().map(|source| source as _),
            Self::Wire(source) => Some(source),
            Self::NoDaemon { .. }
            | Self::Silent { .. }
            | Self::NotApexd { .. }
            | Self::Mismatch { .. }
            | Self::Refused(_)
            | Self::Stalled { .. } => None,
        }
    }
}

impl From<RuntimeDirError> for LinkError {
    fn from(error: RuntimeDirError) -> Self {
        Self::RuntimeDir(error)
    }
}

impl From<StartError> for LinkError {
    fn from(error: StartError) -> Self {
        Self::Start(error)
    }
}

impl From<RemoteError> for LinkError {
    fn from(error: RemoteError) -> Self {
        Self::Remote(error)
    }
}

impl From<WireError> for LinkError {
    fn from(error: WireError) -> Self {
        Self::Wire(error)
    }
}

/// Why the daemon could not be started.
#[derive(Debug)]
pub enum StartError {
    /// The program is not where it should be.
    NoProgram {
        /// Where it was looked for.
        program: PathBuf,
    },
    /// The system does not say which program this is, or from where it runs.
    Surroundings(io::Error),
    /// Its log cannot be written.
    Log {
        /// The log.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// The system did not start it.
    Spawn {
        /// The program.
        program: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// It ended, and no other one runs.
    Ended {
        /// How.
        status: ExitStatus,
        /// Its last words.
        lines: Vec<String>,
        /// The file that has all of them.
        log: PathBuf,
    },
    /// It runs but does not listen in time.
    NotReady {
        /// Where it should.
        socket: PathBuf,
        /// Its last words.
        lines: Vec<String>,
        /// The file that has all of them.
        log: PathBuf,
    },
}

impl StartError {
    /// Returns what the user can do about it.
    #[must_use]
    pub fn hint(&self) -> String {
        match self {
            Self::NoProgram { .. } | Self::Spawn { .. } => {
                "install apexd in the same directory as apex, or set APEXD to its path".into()
            }
            Self::Surroundings(_) => "set APEXD to the path of apexd".into(),
            Self::Log { .. } => {
                "check the free space and permissions there, or set APEX_RUNTIME_DIR".into()
            }
            Self::Ended { log, .. } | Self::NotReady { log, .. } => {
                format!("full log: {}", log.display())
            }
        }
    }
}

impl fmt::Display for StartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (lines, what) = match self {
            Self::NoProgram { program } => {
                return write!(
                    f,
                    "cannot start the daemon: {} does not exist",
                    program.display()
                );
            }
            Self::Surroundings(_) => return f.write_str("cannot find the apexd executable"),
            Self::Log { path, .. } => {
                return write!(f, "cannot write the daemon's log {}", path.display());
            }
            Self::Spawn { program, .. } => {
                return write!(f, "cannot start the daemon {}", program.display());
            }
            Self::Ended { status, lines, .. } => (lines, format!("the daemon exited ({status})")),
            Self::NotReady { socket, lines, .. } => (
                lines,
                format!("the daemon is not listening at {}", socket.display()),
            ),
        };
        f.write_str(&what)?;
        if lines.is_empty() {
            return f.write_str(" and logged nothing");
        }
        f.write_str("; it logged:")?;
        lines.iter().try_for_each(|line| write!(f, "\n    {line}"))
    }
}

impl std::error::Error for StartError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Surroundings(source) | Self::Log { source, .. } | Self::Spawn { source, .. } => {
                Some(source)
            }
            Self::NoProgram { .. } | Self::Ended { .. } | Self::NotReady { .. } => None,
        }
    }
}

/// Why there is no connection to the daemon of another machine.
#[derive(Debug)]
pub enum RemoteError {
    /// The system did not start ssh.
    Spawn {
        /// The program.
        program: OsString,
        /// Why.
        source: io::Error,
    },
    /// There is no `apex` there.
    NoApex {
        /// Where.
        destination: Destination,
    },
    /// ssh ended, or printed something else, before apexd said who it is.
    Ended {
        /// To where.
        destination: Destination,
        /// How it ended; none when it had to be ended.
        status: Option<ExitStatus>,
        /// The reason that it gave, unless the user has seen it.
        reason: Option<String>,
        /// What was printed in place of a first frame: its last lines.
        printed: Vec<String>,
    },
    /// apexd did not say who it is in time.
    Silent {
        /// Where.
        destination: Destination,
    },
    /// The daemon there is of another version.
    Mismatch {
        /// Where.
        destination: Destination,
        /// What this program speaks.
        ours: Preamble,
        /// What the daemon speaks.
        theirs: Preamble,
    },
}

impl RemoteError {
    /// Returns what the user can do about it, where there is something.
    #[must_use]
    pub fn hint(&self) -> Option<String> {
        match self {
            Self::Spawn { .. } => {
                Some("install OpenSSH, or set APEX_SSH to the path of ssh".into())
            }
            Self::NoApex { destination } => Some(format!(
                "add --install, or install apex there yourself so that \
                 `ssh {destination} apex --version` works"
            )),
            Self::Mismatch {
                destination,
                ours,
                theirs,
            } if theirs.is_older_than(ours) => Some(format!(
                "upgrade it with `apex --ssh {destination} remote install`; if you are a guest \
                 there, ask its owner to upgrade apex"
            )),
            Self::Mismatch { destination, .. } => Some(format!(
                "upgrade apex on this machine to the release on {destination}"
            )),
            Self::Ended { .. } | Self::Silent { .. } => None,
        }
    }
}

impl fmt::Display for RemoteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Spawn { program, .. } => write!(f, "cannot start {}", program.display()),
            Self::NoApex { destination } => write!(f, "apex was not found on {destination}"),
            Self::Ended {
                destination,
                status,
                reason,
                printed,
            } => {
                match (reason, status) {
                    (Some(reason), _) => f.write_str(reason)?,
                    (None, Some(status)) => write!(
                        f,
                        "cannot connect to apexd on {destination}: ssh exited ({status})"
                    )?,
                    (None, None) => write!(
                        f,
                        "the program that responded on {destination} is not apexd"
                    )?,
                }
                if !printed.is_empty() {
                    f.write_str("; it printed:")?;
                }
                printed
                    .iter()
                    .try_for_each(|line| write!(f, "\n    {line}"))
            }
            Self::Silent { destination } => {
                let seconds = SSH_CONNECT_MS / 1_000;
                write!(
                    f,
                    "apexd on {destination} did not respond within {seconds} s"
                )
            }
            Self::Mismatch {
                destination,
                ours,
                theirs,
            } => write!(
                f,
                "versions differ: the daemon on {destination} is {theirs}, this program is {ours}"
            ),
        }
    }
}

impl std::error::Error for RemoteError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Spawn { source, .. } => Some(source),
            Self::NoApex { .. }
            | Self::Ended { .. }
            | Self::Silent { .. }
            | Self::Mismatch { .. } => None,
        }
    }
}
