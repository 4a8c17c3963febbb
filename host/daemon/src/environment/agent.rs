//! A stable path to the ssh agent of a session's latest login.
//!
//! sshd creates a socket for each connection, and the variables of a running shell cannot be
//! changed. Programs therefore get a symbolic link, which outlives the daemon as terminals do.

use std::ffi::OsStr;
use std::os::unix::fs::{FileTypeExt as _, symlink};
use std::path::{Path, PathBuf};
use std::{fs, io};

use apex_replica::ids::SessionId;

use crate::config::SOCKET_PATH_LEN_MAX;

pub(super) const VARIABLE: &str = "SSH_AUTH_SOCK";

#[derive(Debug)]
pub(super) struct AgentLink {
    path: PathBuf,
    /// Whether the link leads to the latest login's agent.
    is_current: bool,
}

impl AgentLink {
    pub(super) fn new(runtime_dir: &Path, session: SessionId) -> Self {
        Self {
            path: runtime_dir.join(format!("agent-{:.8}", session.0.to_string())),
            is_current: false,
        }
    }

    pub(super) fn path(&self) -> Option<&Path> {
        self.is_current.then_some(&self.path)
    }

    pub(super) fn point_to(&mut self, socket: Option<&OsStr>) {
        // Resolving the target prevents a cycle when a client has inherited the link.
        let socket = socket.and_then(|path| fs::canonicalize(path).ok());
        let is_socket = |path: &PathBuf| {
            path.metadata()
                .is_ok_and(|data| data.file_type().is_socket())
        };
        self.is_current = self.path.as_os_str().len() <= SOCKET_PATH_LEN_MAX
            && socket.filter(is_socket).is_some_and(|socket| {
                self.replace(&socket)
                    .inspect_err(|error| tracing::warn!("cannot link to the ssh agent: {error}"))
                    .is_ok()
            });
    }

    fn replace(&self, socket: &Path) -> io::Result<()> {
        let temporary = self.path.with_extension("new");
        drop(fs::remove_file(&temporary));
        symlink(socket, &temporary)?;
        fs::rename(temporary, &self.path)
    }
}
