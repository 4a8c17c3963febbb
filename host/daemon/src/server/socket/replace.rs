//! Stops the daemon that is being replaced, without ending its terminals if possible.

use std::io::{self, IsTerminal as _, Write as _};
use std::path::Path;
use std::time::Duration;

use apex_replica::protocol::features::{Feature, Features};
use apex_replica::protocol::wire::{Frames, PreambleReader};
use apex_replica::timeouts::Deadline;
use apex_sys::process::Process;
use rustix::process::{Pid, Signal, kill_process};
use tokio::io::AsyncReadExt as _;
use tokio::net::UnixStream;
use tokio::time::timeout;

/// How long to wait for the features of a daemon, which may be hung.
const GREETING_TIMEOUT: Duration = Duration::from_secs(1);

/// Asks a daemon to exit. If that ends running terminals, warns first, and on a terminal asks.
pub(super) async fn stop(daemon: Pid, socket: &Path) -> io::Result<()> {
    let process = Process::from(daemon);
    let limit = Deadline::Handshake.scale_duration(GREETING_TIMEOUT);
    let can_hand_over = match timeout(limit, announced_features(socket)).await {
        Ok(Some(features)) => features.has(Feature::Handover),
        // SIGUSR1 would kill a daemon of the first release.
        _ => process.handles(Signal::USR1),
    };
    let signal = if can_hand_over {
        Signal::USR1
    } else {
        if process.has_pty() {
            confirm()?;
        }
        Signal::TERM
    };
    // It may have exited already, which frees its lock too.
    let _ = kill_process(daemon, signal);
    Ok(())
}

/// Returns `None` if the daemon cannot be reached or is too old to announce features.
async fn announced_features(socket: &Path) -> Option<Features> {
    let mut stream = UnixStream::connect(socket).await.ok()?;
    let mut reader = PreambleReader::default();
    let preamble = loop {
        if let Some((preamble, ..)) = reader.push(&[stream.read_u8().await.ok()?]).ok()? {
            break preamble;
        }
    };
    if Features::of_daemon(&preamble.build).is_some() {
        return None;
    }
    let mut frames = Frames::default();
    loop {
        frames.push(&[stream.read_u8().await.ok()?]);
        if let Some(features) = frames.next_features().ok()? {
            return Some(features);
        }
    }
}

fn confirm() -> io::Result<()> {
    let mut stderr = io::stderr();
    writeln!(
        stderr,
        "warning: the running apexd is too old to hand over its terminals; replacing it ends the \
         programs in them"
    )?;
    if io::stdin().is_terminal() && stderr.is_terminal() {
        write!(stderr, "replace it anyway? [y/N] ")?;
        let mut reply = String::new();
        io::stdin().read_line(&mut reply)?;
        if !matches!(reply.trim(), "y" | "Y" | "yes") {
            return Err(io::Error::other("the running daemon was not replaced"));
        }
    }
    Ok(())
}
