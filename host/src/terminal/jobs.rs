//! The processes in a terminal, which form a process session.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::time::{Instant, sleep};

use crate::config::KILL_WAIT_MS;

/// How often a closed terminal is checked for remaining processes.
const POLL: Duration = Duration::from_millis(20);
/// How many times it is checked.
const POLL_COUNT_MAX: usize = 1000;
/// Programs that are idle unless they have a child.
const SHELLS: &str = "ash bash csh dash elvish es fish ksh mksh nu pwsh rc sh tcsh xonsh yash zsh";

/// Returns whether a terminal's first process is anything but a shell without children.
pub(super) fn is_busy(pid: Pid) -> bool {
    let pid = pid.as_raw_nonzero();
    let read = |name| fs::read_to_string(format!("/proc/{pid}/task/{pid}/{name}"));
    read("children").is_ok_and(|children| !children.is_empty())
        || read("comm").is_ok_and(|name| SHELLS.split(' ').all(|shell| shell != name.trim_end()))
}

/// Waits for the exit of a session's first process, which need not be a child.
pub(super) async fn wait(pid: Pid) {
    while group_of(pid.as_raw_nonzero().get(), pid).is_some() {
        sleep(POLL * 10).await;
    }
}

/// Sends SIGHUP to a session, kills what remains after a grace period, and waits for all of it.
pub(super) async fn terminate(session: Pid) {
    let deadline = Instant::now() + Duration::from_millis(KILL_WAIT_MS);
    signal_session(session, Signal::HUP);
    let mut signal = Signal::CONT;
    for _ in 0..POLL_COUNT_MAX {
        if signal_session(session, signal) == 0 {
            return;
        }
        sleep(POLL).await;
        if Instant::now() >= deadline {
            signal = Signal::KILL;
        }
    }
    tracing::warn!("processes of a closed terminal are still running: {session:?}");
}

/// Signals each process group of a session, so that forking is no escape. Returns their number.
fn signal_session(session: Pid, signal: Signal) -> usize {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<i32>().ok());
    let groups: BTreeSet<i32> = pids.filter_map(|pid| group_of(pid, session)).collect();
    for group in groups.iter().copied().filter_map(Pid::from_raw) {
        // It may have exited since.
        let _sent = kill_process_group(group, signal);
    }
    groups.len()
}

/// Returns the group of a running process if it belongs to `session`. See `proc(5)`.
fn group_of(pid: i32, session: Pid) -> Option<i32> {
    let stat = fs::read(format!("/proc/{pid}/stat")).ok()?;
    let stat = String::from_utf8_lossy(&stat);
    // The name, in parentheses, may contain anything.
    let (_, fields) = stat.rsplit_once(')')?;
    let fields: Vec<&str> = fields.split_whitespace().take(4).collect();
    let [state, _, group, of] = fields[..] else {
        return None;
    };
    let is_member = state != "Z" && of.parse() == Ok(session.as_raw_nonzero().get());
    is_member.then(|| group.parse().ok())?
}
