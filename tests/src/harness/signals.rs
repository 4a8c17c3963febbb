//! Signals that have taken effect when the call returns.

use rustix::process::{Pid, Signal, kill_process};

use super::home::Patience;
use super::processes::is_stopped;

/// Sends a signal. After `STOP` it waits for every thread, because on a busy machine the threads
/// keep running until one of them is scheduled to handle it.
#[track_caller]
pub fn send(process: u32, signal: Signal) {
    let pid = Pid::from_raw(process.cast_signed()).unwrap();
    kill_process(pid, signal).unwrap();
    let patience = Patience::new();
    while signal == Signal::STOP && !is_stopped(pid) {
        patience.check(|| format!("process {process} did not stop"));
    }
}
