//! Stops the daemon that is being replaced, without ending its terminals if possible, and never
//! unasked if it has the only copy of some private text.

use std::io::{self, IsTerminal as _, Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::Duration;

use apex_replica::protocol::succession::{self, Line, Testament};
use apex_replica::protocol::wire::Preamble;
use apex_replica::timeouts::Deadline;
use apex_sys::process::Process;
use rustix::process::{Pid, Signal, kill_process};

use crate::tasks;

/// How long to wait for the first words of a daemon, which may be hung.
const GREETING_TIMEOUT: Duration = Duration::from_secs(1);
/// How long to wait for each answer of one that has greeted.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

/// Asks a daemon to exit, unless the user is against what that would lose. Returns whether it has.
pub(super) async fn stop(daemon: Pid, socket: &Path, is_forced: bool) -> io::Result<bool> {
    let process = Process::from(daemon);
    // A daemon that cannot answer must still be replaceable.
    let testament = inquire(socket).await;
    let can_hand_over = match &testament {
        Some(testament) => testament.incumbent.hands_over,
        // SIGUSR1 would kill a daemon of the first release.
        None => process.handles(Signal::USR1),
    };

    let private = testament.map(sole_copies).unwrap_or_default();
    if !is_forced && !confirm(&private, !can_hand_over && process.has_pty())? {
        return Ok(false);
    }

    let signal = if can_hand_over {
        Signal::USR1
    } else {
        Signal::TERM
    };
    // It may have exited already, which frees its lock too.
    let _ = kill_process(daemon, signal);
    Ok(true)
}

/// Warns about any losses, and on a terminal asks. Without one, only private text is an obstacle.
fn confirm(private: &[String], ends_terminals: bool) -> io::Result<bool> {
    if private.is_empty() && !ends_terminals {
        return Ok(true);
    }

    let mut stderr = io::stderr();
    for name in private {
        let name = name.escape_debug();
        writeln!(
            stderr,
            "warning: unsaved private text in {name} is lost when the daemon stops"
        )?;
    }
    if ends_terminals {
        writeln!(
            stderr,
            "warning: the running apexd is too old to hand over its terminals; replacing it ends \
             the programs in them"
        )?;
    }
    if !io::stdin().is_terminal() || !stderr.is_terminal() {
        return Ok(private.is_empty());
    }

    write!(stderr, "replace it anyway? [y/N] ")?;
    let mut reply = String::new();
    io::stdin().read_line(&mut reply)?;
    Ok(matches!(reply.trim(), "y" | "Y" | "yes"))
}

/// Returns the names of the unsaved private buffers that no UI would restore.
fn sole_copies(testament: Testament) -> Vec<String> {
    let can_uis_return = Preamble::new("").check(&testament.preamble).is_ok();
    let sessions = testament.stakes.into_iter().flatten();
    let at_risk = sessions.filter(|session| !(session.has_ui && can_uis_return));
    at_risk.flat_map(|it| it.unsaved_private).collect()
}

async fn inquire(socket: &Path) -> Option<Testament> {
    let stream = tokio::net::UnixStream::connect(socket).await.ok()?;
    let limit = Deadline::Handshake.scale_duration(GREETING_TIMEOUT);
    tokio::time::timeout(limit, stream.readable())
        .await
        .ok()?
        .ok()?;

    let stream = stream.into_std().ok()?;
    stream.set_nonblocking(false).ok()?;
    let limit = Deadline::Answer.scale_duration(ANSWER_TIMEOUT);
    stream.set_read_timeout(Some(limit)).ok()?;
    let asking = tasks::run_blocking(|| succession::inquire(&mut Connection(stream)));
    asking.await.ok()?
}

struct Connection(UnixStream);

impl Line for Connection {
    fn send(&mut self, bytes: &[u8]) -> Option<()> {
        self.0.write_all(bytes).ok()
    }

    fn receive(&mut self, buffer: &mut [u8]) -> Option<()> {
        self.0.read_exact(buffer).ok()
    }
}
