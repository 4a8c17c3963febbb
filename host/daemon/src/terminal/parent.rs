//! Waits for and terminates a terminal's program, whichever process is its parent.

use rustix::process::Pid;
use tokio::time::timeout;

use super::holders::{Link, TIMEOUT};
use super::jobs;
use super::spawn::Process;

/// The exit status of a program whose real status is unknown: 128 plus SIGKILL.
pub(crate) const LOST_STATUS: i32 = 128 + 9;

#[derive(Debug)]
pub(super) enum Parent {
    Holder(Link),
    Daemon(Process),
    /// The holder was killed. The program runs for as long as this daemon does.
    Gone,
}

impl Parent {
    /// Waits for the program's exit status. Safe to cancel.
    pub(super) async fn wait(&mut self, pid: Pid) -> i32 {
        match self {
            Self::Daemon(process) => return process.wait().await,
            Self::Holder(link) => match link.status().await {
                Ok(status) => return status,
                Err(_) => *self = Self::Gone,
            },
            Self::Gone => {}
        }
        jobs::wait(pid).await;
        LOST_STATUS
    }

    /// Terminates the program and the jobs that are not detached, and waits for them.
    pub(super) async fn hang_up(mut self, pid: Pid, foreground: Option<Pid>) {
        jobs::hang_up(pid, foreground).await;
        // A holder that is closed before it has seen the exit terminates the detached jobs too.
        drop(timeout(TIMEOUT, self.wait(pid)).await);
        if let Self::Holder(link) = self {
            link.close().await;
        }
    }

    /// Terminates everything in the terminal, and waits for it.
    pub(super) async fn terminate(self, pid: Pid) {
        match self {
            Self::Holder(link) => link.close().await,
            Self::Daemon(mut process) => {
                tokio::join!(jobs::terminate(pid), process.wait());
            }
            Self::Gone => jobs::terminate(pid).await,
        }
    }
}
