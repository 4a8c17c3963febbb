//! The holder: a small process that is the parent of a terminal's program and keeps its pty open.
//!
//! It never reads or writes the pty. Holders outlive upgrades, so the protocol on their sockets
//! must not change. Numbers are little-endian `i32`s.
//!
//! 1. The holder sends the program's process id with three descriptors: pty, input and screen.
//! 2. It sends the exit status once the program has exited.
//! 3. When it receives a byte, it terminates the program if necessary, and exits.

use std::convert::Infallible;
use std::fs::{self, DirBuilder};
use std::io::{self, Read as _};
use std::os::fd::AsFd;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_sys::socket::{receive_descriptors, send_descriptors, with_short_path};
use rustix::process::Pid;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{UnixListener, UnixStream};

use super::jobs;
use super::spawn::{Handles, Launch, Process};

/// The name of a holder's process. It differs from the daemon's so that `pkill apexd` spares it.
pub const HOLDER_NAME: &str = "apex-pty";
/// How often a holder without a daemon checks that it can still be adopted.
const CHECK: Duration = Duration::from_millis(500);

struct Holder {
    socket: PathBuf,
    journal: PathBuf,
    listener: UnixListener,
    handles: Handles,
    process: Process,
    status: Option<i32>,
}

/// Runs this process as a holder. The daemon passes the paths of the socket and the session's
/// journal as arguments, the command as standard input, and its connection as standard output.
///
/// # Errors
/// The socket cannot be created or the program cannot be started.
pub fn run_holder() -> io::Result<Infallible> {
    let mut paths = std::env::args_os().skip(1).map(PathBuf::from);
    let (socket, journal) = paths
        .next()
        .zip(paths.next())
        .ok_or(io::ErrorKind::InvalidInput)?;
    rustix::process::setsid()?;
    apex_sys::process::set_name(HOLDER_NAME);
    let mut bytes = Vec::new();
    io::stdin().read_to_end(&mut bytes)?;
    let launch: Launch = postcard::from_bytes(&bytes).map_err(|_| io::ErrorKind::InvalidData)?;
    let daemon = std::os::unix::net::UnixStream::from(io::stdout().as_fd().try_clone_to_owned()?);
    daemon.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let (daemon, listener) = (UnixStream::from_std(daemon)?, listen(&socket)?);
        let (handles, process) = launch
            .spawn()
            .inspect_err(|_| drop(fs::remove_file(&socket)))?;
        let mut holder = Holder {
            socket,
            journal,
            listener,
            handles,
            process,
            status: None,
        };
        // The connection must stay open until the exit, which the daemon waits for.
        let _daemon = holder.serve(daemon).await;
        drop(fs::remove_file(&holder.socket));
        if holder.status.is_none() {
            tokio::join!(jobs::terminate(holder.handles.pid), holder.process.wait());
        }
        std::process::exit(0)
    })
}

impl Holder {
    /// Serves one daemon after another, until the terminal is closed or its session is gone.
    async fn serve(&mut self, first: UnixStream) -> Option<UnixStream> {
        let mut daemon = self.greet(first).await.ok();
        loop {
            let is_alone = daemon.is_none();
            tokio::select! {
                biased;
                status = self.process.wait(), if self.status.is_none() => {
                    self.status = Some(status);
                    if let Some(daemon) = &mut daemon {
                        drop(daemon.write_i32_le(status).await);
                    }
                }
                Some(read) = async { Some(daemon.as_mut()?.read_u8().await) } => {
                    if read.is_ok() {
                        return daemon;
                    }
                    daemon = None;
                    self.renew_socket();
                }
                Ok((stream, _)) = self.listener.accept(), if is_alone => {
                    daemon = self.greet(stream).await.ok();
                }
                () = tokio::time::sleep(CHECK), if is_alone => {
                    if matches!(self.journal.try_exists(), Ok(false)) {
                        return None;
                    }
                    self.renew_socket();
                }
                else => {}
            }
        }
    }

    /// Creates the socket again if it was removed.
    fn renew_socket(&mut self) {
        if !self.socket.exists()
            && self.journal.exists()
            && let Ok(listener) = listen(&self.socket)
        {
            self.listener = listener;
        }
    }

    async fn greet(&self, mut daemon: UnixStream) -> io::Result<UnixStream> {
        if daemon.peer_cred()?.uid() != rustix::process::geteuid().as_raw() {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        send_handles(&daemon, &self.handles)?;
        if let Some(status) = self.status {
            daemon.write_i32_le(status).await?;
        }
        Ok(daemon)
    }
}

fn listen(socket: &Path) -> io::Result<UnixListener> {
    if let Some(directory) = socket.parent() {
        // It usually exists. Any other failure shows when binding.
        drop(DirBuilder::new().mode(0o700).create(directory));
    }
    with_short_path(socket, UnixListener::bind)
}

fn send_handles(socket: impl AsFd, handles: &Handles) -> io::Result<()> {
    let fds = [
        handles.master.as_fd(),
        handles.input.as_fd(),
        handles.screen.as_fd(),
    ];
    send_descriptors(socket, &handles.pid.as_raw_pid().to_le_bytes(), &fds)
}

pub(super) fn receive_handles(socket: impl AsFd) -> io::Result<Handles> {
    let mut pid = [0; 4];
    let [master, input, screen] = receive_descriptors(socket, &mut pid)?;
    Ok(Handles {
        pid: Pid::from_raw(i32::from_le_bytes(pid).max(0)).ok_or(io::ErrorKind::InvalidData)?,
        master,
        input: input.into(),
        screen: screen.into(),
    })
}
