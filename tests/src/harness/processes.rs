//! Questions about other processes that work on Linux and on macOS.

use std::os::unix::net::UnixStream;
use std::path::Path;

use apex_sys::process::Process;
use rustix::process::Pid;

/// Returns whether a process, given by its id as text, exists and is not a zombie.
#[must_use]
pub fn is_running(pid: &str) -> bool {
    Process::from(pid.trim().parse::<u32>().unwrap())
        .status()
        .is_some()
}

/// Returns the process that listens on a socket.
#[must_use]
pub fn listener(socket: &Path) -> Option<Pid> {
    let stream = UnixStream::connect(socket).ok()?;
    stream.set_nonblocking(true).ok()?;
    // tokio knows each system's call for this.
    let mut builder = tokio::runtime::Builder::new_current_thread();
    let runtime = builder.enable_io().build().ok()?;
    let entered = runtime.enter();
    let peer = tokio::net::UnixStream::from_std(stream).and_then(|it| it.peer_cred());
    drop(entered);
    runtime.shutdown_background();
    Pid::from_raw(peer.ok()?.pid()?)
}

/// Returns a process's arguments, separated by spaces.
#[must_use]
pub fn command_line(pid: Pid) -> String {
    if cfg!(target_os = "macos") {
        return ps(pid, "args=");
    }
    let bytes = std::fs::read(format!("/proc/{}/cmdline", pid.as_raw_pid())).unwrap_or_default();
    String::from_utf8_lossy(&bytes).replace('\0', " ")
}

/// Returns whether every thread of a process has stopped.
pub(super) fn is_stopped(pid: Pid) -> bool {
    if cfg!(target_os = "macos") {
        return ps(pid, "state=").starts_with('T');
    }
    let threads = std::fs::read_dir(format!("/proc/{}/task", pid.as_raw_pid())).unwrap();
    let mut statuses =
        threads.filter_map(|it| std::fs::read_to_string(it.ok()?.path().join("status")).ok());
    statuses.all(|status| status.contains("State:\tT"))
}

#[expect(clippy::disallowed_methods, reason = "it needs no home")]
fn ps(pid: Pid, column: &str) -> String {
    let mut ps = std::process::Command::new("ps");
    ps.args(["-ww", "-o", column, "-p", &pid.as_raw_pid().to_string()]);
    String::from_utf8_lossy(&ps.output().unwrap().stdout)
        .trim()
        .into()
}
