//! Where errors of the program `apex` become words, hints and exit codes.

use std::error::Error as _;
use std::fmt;
use std::io;
use std::path::PathBuf;

use apex_client::link::LinkError;
use apex_client::link::runtime::RuntimeDirError;
use apex_client::tui::UiError;
use apex_replica::model::proposal::Refusal;
use apex_replica::protocol::wording::programs::failure_line;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

/// Exit codes, as the help text tells them.
pub(crate) const EXIT_CODES: &str = "\
Exit codes:
  0  success
  1  failure; the message says why
  2  invalid command line
  3  no such session, buffer, tool, shard or attachment
  4  refused: a conflict, a file that changed on disk, or a missing permission
  5  the daemon is not running, unreachable or incompatible";

/// Why a command did not do what it should.
#[derive(Debug)]
pub enum CliError {
    /// The command line makes no sense.
    Usage(String),
    /// There is no connection, or none any more.
    Link(LinkError),
    /// The daemon answered with an error.
    Answer(ErrorMessage),
    /// A leader refused what was proposed.
    Refused(Refusal),
    /// There is no session of that label.
    NoSession {
        /// The label.
        label: String,
        /// The labels that there are.
        labels: Vec<String>,
    },
    /// There is no buffer of that id or name.
    NoBuffer(String),
    /// Several buffers have that name.
    ManyBuffers {
        /// The name.
        name: String,
        /// Their ids.
        ids: Vec<String>,
    },
    /// A file has no such place.
    NoAddress {
        /// Its name.
        name: String,
        /// The address.
        address: String,
        /// How many lines it has.
        line_count: u64,
    },
    /// The daemon did not answer in time.
    Silent {
        /// To what.
        what: &'static str,
        /// How long it had, in seconds.
        seconds: u64,
    },
    /// The daemon answered something else than what was asked.
    Unexpected(&'static str),
    /// The screen ended against the user's will.
    Screen(UiError),
    /// There is a file already where one was to be written.
    Exists(PathBuf),
    /// Something cannot be done with a file.
    File {
        /// What (`read`, `write`).
        doing: &'static str,
        /// With which.
        path: PathBuf,
        /// Why not.
        source: Box<dyn std::error::Error + Send + Sync>,
    },
    /// Something is wrong with a tool, in words.
    Tool(String),
    /// The output cannot be written.
    Output(io::Error),
    /// The system refused something else.
    System(io::Error),
}

/// The non-zero status of a command that apex waited for.
#[derive(Debug, thiserror::Error)]
#[error("the command exited with status {0}")]
struct Status(u8);

impl CliError {
    /// Returns an error that only sets the exit code. The enum cannot gain a variant for it.
    pub(super) fn from_status(code: i32) -> Self {
        Self::System(io::Error::other(Status(u8::try_from(code).unwrap_or(1))))
    }

    fn status(&self) -> Option<u8> {
        let Self::System(error) = self else {
            return None;
        };
        Some(error.get_ref()?.downcast_ref::<Status>()?.0)
    }

    /// Returns the exit code, as [`EXIT_CODES`] lists them.
    #[must_use]
    pub fn exit_code(&self) -> u8 {
        if let Some(code) = self.status() {
            return code;
        }
        match self {
            // Whoever read the output has seen enough.
            Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe => 0,
            Self::Screen(_)
            | Self::Output(_)
            | Self::System(_)
            | Self::File { .. }
            | Self::Tool(_)
            | Self::NoAddress { .. }
            | Self::Silent { .. }
            | Self::Unexpected(_) => 1,
            Self::Usage(_) | Self::ManyBuffers { .. } => 2,
            Self::NoSession { .. } | Self::NoBuffer(_) => 3,
            Self::Exists(_) => 4,
            Self::Link(_) => 5,
            Self::Refused(refusal) => match refusal {
                Refusal::NotFound(_) => 3,
                Refusal::Conflict { .. }
                | Refusal::Stale { .. }
                | Refusal::Diverged { .. }
                | Refusal::Several(_)
                | Refusal::NotGranted(_)
                | Refusal::Refused(_) => 4,
                Refusal::OutOfRange(_) | Refusal::SplitLeadership | Refusal::Retry(_) => 1,
            },
            Self::Answer(error) => match error.code {
                ErrorCode::NotFound => 3,
                ErrorCode::ChangedOnDisk | ErrorCode::Denied => 4,
                ErrorCode::Protocol
                | ErrorCode::Fenced
                | ErrorCode::WrongSeq
                | ErrorCode::BadOp
                | ErrorCode::NotLeader
                | ErrorCode::Exists
                | ErrorCode::System
                | ErrorCode::Limit
                | ErrorCode::Retry
                | ErrorCode::Stopped
                | ErrorCode::Withdrawn => 1,
            },
        }
    }

    /// Returns whether the user has nothing to be told: the reader of the output went away.
    #[must_use]
    pub fn is_quiet(&self) -> bool {
        self.status().is_some()
            || matches!(self, Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe)
    }

    /// Returns what standard error shows: the message with its causes, then what to do.
    #[must_use]
    pub fn words(&self) -> String {
        let mut words = failure_line(self);
        let mut cause = self.source();
        while let Some(error) = cause {
            words.push_str(&format!(": {error}"));
            cause = error.source();
        }
        words.push('\n');
        if let Some(hint) = self.hint() {
            words.push_str(&format!("apex: {hint}\n"));
        }
        words
    }

    fn hint(&self) -> Option<String> {
        match self {
            Self::Link(error) => error.hint(),
            Self::Usage(_) => Some("run `apex --help` for usage".into()),
            Self::NoSession { labels, .. } if labels.is_empty() => {
                Some("no sessions exist; create one with `apex new NAME`".into())
            }
            Self::NoSession { labels, .. } => {
                Some(format!("available sessions: {}", labels.join(", ")))
            }
            Self::NoBuffer(_) => Some(
                "list buffers with `apex ls --buffers`, or open one with `apex open FILE`".into(),
            ),
            Self::ManyBuffers { ids, .. } => {
                Some(format!("use one of these ids instead: {}", ids.join(", ")))
            }
            Self::Silent { .. } | Self::Unexpected(_) => {
                Some("apexd may be stuck; see apexd.log in the directory of its socket".into())
            }
            Self::NoAddress { .. } => Some(
                "an address is a line (`12`), a line and column (`3:5`) or an offset (`#34`)"
                    .into(),
            ),
            Self::Exists(_) => Some("use `--force` to overwrite it".into()),
            Self::Answer(_)
            | Self::Refused(_)
            | Self::Screen(_)
            | Self::File { .. }
            | Self::Tool(_)
            | Self::Output(_)
            | Self::System(_) => None,
        }
    }
}

impl fmt::Display for CliError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage(words) | Self::Tool(words) => f.write_str(words),
            Self::Link(error) => fmt::Display::fmt(error, f),
            Self::Answer(error) => fmt::Display::fmt(error, f),
            Self::Refused(refusal) => fmt::Display::fmt(refusal, f),
            Self::NoSession { label, .. } => write!(f, "there is no session {label:?}"),
            Self::NoBuffer(name) => write!(f, "there is no buffer \"{name}\""),
            Self::ManyBuffers { name, ids } => {
                write!(f, "{} buffers have the name {name:?}", ids.len())
            }
            Self::NoAddress {
                name,
                address,
                line_count,
            } => {
                let lines = if *line_count == 1 { "line" } else { "lines" };
                write!(
                    f,
                    "cannot find address {address} in {name}, which has {line_count} {lines}"
                )
            }
            Self::Silent { what, seconds } => {
                write!(f, "the daemon did not answer {what} within {seconds} s")
            }
            Self::Unexpected(what) => {
                write!(f, "the daemon sent an unexpected reply to {what}")
            }
            Self::Screen(error) => fmt::Display::fmt(error, f),
            Self::Exists(path) => write!(f, "{} already exists", path.display()),
            Self::File { doing, path, .. } => write!(f, "cannot {doing} {}", path.display()),
            Self::Output(_) => f.write_str("cannot write the output"),
            Self::System(_) => f.write_str("system error"),
        }
    }
}

impl std::error::Error for CliError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Link(error) => error.source(),
            Self::Screen(error) => error.source(),
            Self::Output(source) | Self::System(source) => Some(source),
            Self::File { source, .. } => Some(&**source),
            Self::Usage(_)
            | Self::Tool(_)
            | Self::Answer(_)
            | Self::Refused(_)
            | Self::NoSession { .. }
            | Self::NoBuffer(_)
            | Self::ManyBuffers { .. }
            | Self::NoAddress { .. }
            | Self::Exists(_)
            | Self::Silent { .. }
            | Self::Unexpected(_) => None,
        }
    }
}

impl From<LinkError> for CliError {
    fn from(error: LinkError) -> Self {
        Self::Link(error)
    }
}

impl From<RuntimeDirError> for CliError {
    fn from(error: RuntimeDirError) -> Self {
        Self::Link(LinkError::RuntimeDir(error))
    }
}

impl From<Refusal> for CliError {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_told_with_its_cause_and_what_to_do() {
        let error = CliError::from(RuntimeDirError::Io {
            path: "/x".into(),
            source: io::ErrorKind::PermissionDenied.into(),
        });
        assert_eq!(
            error.words(),
            "apex: cannot use the runtime directory /x: permission denied\n\
             apex: set APEX_RUNTIME_DIR to a directory of your own with a short path\n"
        );
        assert_eq!(error.exit_code(), 5);
    }

    #[test]
    fn a_reader_that_went_away_is_no_failure() {
        let error = CliError::Output(io::ErrorKind::BrokenPipe.into());
        assert!(error.is_quiet());
        assert_eq!(error.exit_code(), 0);
        let error = CliError::Output(io::ErrorKind::StorageFull.into());
        assert!(!error.is_quiet());
        assert_eq!(error.exit_code(), 1);
    }

    #[test]
    fn a_missing_session_names_those_that_exist() {
        let error = CliError::NoSession {
            label: "b".into(),
            labels: vec!["a".into(), "main".into()],
        };
        assert_eq!(
            error.words(),
            "apex: there is no session \"b\"\napex: available sessions: a, main\n"
        );
        assert_eq!(error.exit_code(), 3);
    }
}
