//! The control socket of a UI's ssh. Through it, ports are forwarded and further commands run
//! without another login.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use apex_replica::timeouts::Deadline;
use tokio::process::Command;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::destination::Destination;
use super::runtime::{RuntimeDir, Surroundings};

/// The longest path that fits a socket's address on every system, with the suffix that ssh adds
/// while it creates the socket. With a longer one, ssh would exit.
const PATH_LEN_MAX: usize = 86;
/// How long a master may take for a request, which may involve the server.
const REQUEST_MS: u64 = 10_000;

/// The way to the master of a connection.
#[derive(Debug)]
pub(super) struct Control {
    program: OsString,
    destination: Destination,
    path: PathBuf,
    /// Whether only this process uses the master. Otherwise the user's other sessions do too.
    pub(super) is_private: bool,
    /// Signals that the server has forbidden a connection through a forwarded port.
    pub(super) prohibition: Notify,
}

/// Why a master has not done what it was asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ControlError {
    Refused,
    Unreachable,
}

/// Keeps a master running after its last command has ended, until it is dropped.
#[derive(Debug)]
pub(super) struct Hold {
    pub(super) control: Arc<Control>,
    _client: UnixStream,
}

impl Control {
    /// Names the socket of the user's `ControlPath`.
    pub(super) fn shared(program: &OsStr, destination: &Destination, path: PathBuf) -> Self {
        Self {
            program: program.into(),
            destination: destination.clone(),
            path,
            is_private: false,
            prohibition: Notify::new(),
        }
    }

    /// Names a new socket in the runtime directory, unless that cannot have one.
    pub(super) fn private(program: &OsStr, destination: &Destination) -> Option<Self> {
        let directory = RuntimeDir::find(&Surroundings::of_process()).ok()?;
        directory.make().ok()?;

        let random = uuid::Uuid::new_v4().as_fields().0;
        let path = directory.path().join(format!("ssh-{random:08x}"));
        // ssh expands or splits at some characters, and its versions differ in how to quote them.
        let is_plain = |c: char| c.is_alphanumeric() || "/._-+@".contains(c);
        let text = path.to_str()?;
        if text.len() > PATH_LEN_MAX || !text.chars().all(is_plain) {
            return None;
        }

        Some(Self {
            program: program.into(),
            destination: destination.clone(),
            path,
            is_private: true,
            prohibition: Notify::new(),
        })
    }

    /// Returns the options with which an ssh uses this master, or else becomes it.
    pub(super) fn options(&self) -> Vec<String> {
        if !self.is_private {
            return Vec::new();
        }
        vec![
            "-oControlMaster=auto".into(),
            "-oControlPersist=no".into(),
            format!("-oControlPath={}", self.path.display()),
        ]
    }

    /// Runs `ssh -O operation` with these arguments.
    pub(super) async fn request(
        &self,
        operation: &str,
        arguments: [String; 2],
    ) -> Result<(), ControlError> {
        let path = self.path.to_string_lossy().replace('%', "%%");
        let mut command = Command::new(&self.program);
        // With the user's configuration, the request would include all of its forwards.
        command.args(["-F", "/dev/null", "-S", &path, "-O", operation]);
        command.args(arguments).args(["--", &self.destination.0]);
        command.stdin(Stdio::null()).kill_on_drop(true);

        let limit = Duration::from_millis(Deadline::Answer.scale(REQUEST_MS));
        let Ok(Ok(output)) = timeout(limit, command.output()).await else {
            return Err(ControlError::Unreachable);
        };
        if output.status.success() {
            Ok(())
        } else if String::from_utf8_lossy(&output.stderr).contains("forwarding request failed") {
            Err(ControlError::Refused)
        } else {
            Err(ControlError::Unreachable)
        }
    }

    /// A master does not exit while a client is connected, even a silent one.
    pub(super) fn hold(self: &Arc<Self>) -> Option<Hold> {
        Some(Hold {
            control: Arc::clone(self),
            _client: UnixStream::connect(&self.path).ok()?,
        })
    }
}

impl Drop for Control {
    fn drop(&mut self) {
        // An ssh that was killed has left its socket behind.
        if self.is_private {
            fs::remove_file(&self.path).ok();
        }
    }
}
