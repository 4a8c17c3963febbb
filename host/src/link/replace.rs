//! Stops the daemon that is being replaced, without ending its terminals if possible.

use std::fs;
use std::io::{self, IsTerminal as _, Write as _};

use rustix::process::{Pid, Signal, kill_process};

/// Asks a daemon to exit. If that ends running terminals, warns first, and on a terminal asks.
pub(super) fn stop(daemon: Pid) -> io::Result<()> {
    let signal = if can_hand_over(daemon) {
        Signal::USR1
    } else {
        if has_terminals(daemon) {
            confirm()?;
        }
        Signal::TERM
    };
    // It may have exited already, which frees its lock too.
    let _ = kill_process(daemon, signal);
    Ok(())
}

/// Returns whether a daemon handles SIGUSR1, which would kill an older one.
fn can_hand_over(daemon: Pid) -> bool {
    let path = format!("/proc/{}/status", daemon.as_raw_nonzero());
    let status = fs::read_to_string(path).unwrap_or_default();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
    let caught = caught.and_then(|mask| u128::from_str_radix(mask.trim(), 16).ok());
    caught.is_some_and(|mask| mask & (1 << (Signal::USR1.as_raw() - 1)) != 0)
}

fn has_terminals(daemon: Pid) -> bool {
    let files = fs::read_dir(format!("/proc/{}/fd", daemon.as_raw_nonzero()));
    let mut files = files.into_iter().flatten().flatten();
    files.any(|file| fs::read_link(file.path()).is_ok_and(|path| path.ends_with("ptmx")))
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
