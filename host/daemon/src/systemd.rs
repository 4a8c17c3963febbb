//! What a service manager hands over, and what it is told: by the environment, as systemd does it.

use std::ffi::OsStr;
use std::io;
use std::os::unix::net::{UnixDatagram, UnixListener};

use listenfd::ListenFd;

/// The variable that names the socket on which a service manager wants to hear of this process
/// (`sd_notify(3)`). It is not for commands that the process runs.
pub const NOTIFY_VARIABLE: &str = "NOTIFY_SOCKET";

/// Returns the listening socket that was handed over, if one was (`sd_listen_fds(3)`). Takes the
/// variables that say so out of the environment: the process must have one thread still.
///
/// # Errors
/// It is no stream socket of this machine, or there are several.
pub fn handed_over() -> io::Result<Option<UnixListener>> {
    let mut sockets = ListenFd::from_env();
    if sockets.len() > 1 {
        return Err(io::Error::other("more than one socket was passed"));
    }
    sockets.take_unix_listener(0)
}

/// Tells the service manager at `socket`, which is what [`NOTIFY_VARIABLE`] says, that this process
/// serves.
///
/// # Errors
/// Nobody hears it.
pub fn tell_ready(socket: &OsStr) -> io::Result<()> {
    let address = apex_sys::socket::address(socket)?;
    let said = UnixDatagram::unbound()?.send_to_addr(b"READY=1", &address);
    said.map(drop)
}
