//! Keeps a gateway's port after the gateway has gone.
//!
//! Without a certificate, a browser cannot tell apex's page from one that another user of the
//! machine serves at the same address. That page could read the edits which the browser stores for
//! the address, and the token of the next link. A small process therefore shares the gateway's
//! socket, and keeps it bound until another gateway of this user asks for it. That gateway gets the
//! socket itself, so the port is not free for a moment in between.

use std::fs;
use std::io::{self, PipeWriter};
use std::net::TcpListener;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::net::UnixListener;
use std::path::Path;
use std::process::Command;

use apex_sys::socket::{is_listening, send_descriptors, with_short_path};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::net::{Shutdown, listen, shutdown, sockopt};

/// Makes this program the process that keeps a port. The path of its socket follows.
pub(crate) const ARGUMENT: &str = "--reserve";
/// The number of connections that may wait to be accepted, as in the standard library.
const BACKLOG: i32 = 128;
/// The interval between checks for a deleted socket, without which nobody could free the port.
const CHECK_INTERVAL: Timespec = Timespec {
    tv_sec: 2,
    tv_nsec: 0,
};

/// The gateway's side. The other process takes over when this is dropped, or the gateway is killed.
pub(crate) struct Reservation {
    port: TcpListener,
    _lifeline: PipeWriter,
}

impl Reservation {
    /// Starts the process. Its standard streams are the port, its socket and the lifeline.
    #[expect(clippy::disallowed_methods, reason = "it is this program again")]
    pub(crate) fn make(port: &TcpListener, socket: &Path) -> io::Result<Self> {
        fs::remove_file(socket).ok();
        let requests = with_short_path(socket, UnixListener::bind)?;
        let (watched, lifeline) = io::pipe()?;

        Command::new(apex_sys::program::path()?)
            .arg(ARGUMENT)
            .arg(socket)
            .stdin(OwnedFd::from(port.try_clone()?))
            .stdout(OwnedFd::from(requests))
            .stderr(OwnedFd::from(watched))
            .spawn()?;
        Ok(Self {
            port: port.try_clone()?,
            _lifeline: lifeline,
        })
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        stop_listening(&self.port);
    }
}

/// Makes the system refuse connections, and refuse the port to other sockets. Where a socket cannot
/// stop listening, the port is kept all the same.
fn stop_listening(port: impl AsFd) {
    sockopt::set_socket_reuseaddr(&port, false).ok();
    // After a second shutdown, Linux would close every connection that the next gateway accepts.
    if is_listening(&port) {
        shutdown(&port, Shutdown::Both).ok();
    }
}

/// Makes a socket that has kept its port accept connections again.
pub(crate) fn resume_listening(port: &TcpListener) -> io::Result<()> {
    // The previous gateway's closed connections would otherwise block the port for a minute.
    sockopt::set_socket_reuseaddr(port, true)?;
    Ok(listen(port, BACKLOG)?)
}

/// Keeps the port until it is asked for, or the socket is deleted.
pub(crate) fn keep(socket: &Path) -> io::Result<()> {
    rustix::process::setsid().ok();
    let (port, lifeline) = (io::stdin(), io::stderr());
    let requests = UnixListener::from(io::stdout().as_fd().try_clone_to_owned()?);
    let inode = fs::metadata(socket)?.ino();

    let mut is_served = true;
    while fs::metadata(socket)?.ino() == inode {
        let mut events = [requests.as_fd(), lifeline.as_fd()]
            .map(|fd| PollFd::from_borrowed_fd(fd, PollFlags::IN));
        let watched = &mut events[..if is_served { 2 } else { 1 }];
        rustix::io::retry_on_intr(|| poll(watched, Some(&CHECK_INTERVAL)))?;

        let [is_asked, has_gone] = events.map(|it| !it.revents().is_empty());
        if has_gone {
            stop_listening(&port);
            is_served = false;
        }
        if is_asked {
            // The requester continues when its connection closes, and must then have the only copy.
            let (request, _) = requests.accept()?;
            if !is_served && send_descriptors(&request, &[0], &[port.as_fd()]).is_ok() {
                rustix::stdio::dup2_stdin(&requests)?;
                return fs::remove_file(socket);
            }
        }
    }
    Ok(())
}
