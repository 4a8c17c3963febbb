//! Signals that have taken effect when the call returns.

use std::fs;

use rustix::process::{Pid, Signal, kill_process};

use super::home::Patience;

/// Sends a signal. After `STOP` it waits for every thread, because on a busy machine the threads
/// keep running until one of them is scheduled to handle it.
#[track_caller]
pub fn send(process: u32, signal: Signal) {
    kill_process(Pid::from_raw(process.cast_signed()).unwrap(), signal).unwrap();
    let patience = Patience::new();
    while signal == Signal::STOP && is_running(process) {
        patience.check(|| format!("process {process} did not stop"));
    }
}

fn is_running(process: u32) -> bool {
    let threads = fs::read_dir(format!("/proc/{process}/task")).unwrap();
    let mut statuses =
        threads.filter_map(|it| fs::read_to_string(it.ok()?.path().join("status")).ok());
    statuses.any(|status| !status.contains("State:\tT"))
}
