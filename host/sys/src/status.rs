//! The description of a process, which is the same for all kernels.

use rustix::process::{Pid, Signal};

/// The state of a running process.
#[derive(Clone, Debug)]
pub struct Status {
    /// The process's id.
    pub pid: Pid,
    /// The program's name, which the kernel may have shortened.
    pub name: String,
    /// `None` if the parent is outside this namespace.
    pub parent: Option<Pid>,
    /// The id of the process group, or 0 if its leader is outside this namespace.
    pub group: i32,
    /// `None` if the session's leader is outside this namespace.
    pub session: Option<Pid>,
    /// Whether SIGHUP is ignored, as under `nohup`.
    pub ignores_hang_up: bool,
}

/// Returns whether a kernel's set of signals has this one.
pub(crate) fn contains(signals: u128, signal: Signal) -> bool {
    signals & (1 << (signal.as_raw() - 1)) != 0
}
