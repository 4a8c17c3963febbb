//! Stops the daemon that is being replaced, without ending its terminals if possible.

use std::io::{self, IsTerminal as _, Write as _};

use apex_sys::process::Process;
use rustix::process::{Pid, Signal, kill_process};

/// Asks a daemon to exit. If that ends running terminals, warns first, and on a terminal asks.
pub(super) fn stop(daemon: Pid) -> io::Result<()> {
    let process = Process::from(daemon);
    // SIGUSR1 would kill a daemon that is too old to hand over its terminals.
    let signal = if process.handles(Signal::USR1) {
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
