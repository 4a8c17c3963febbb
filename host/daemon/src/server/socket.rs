//! The daemon's socket, and the lock that ensures that only one daemon serves it.

mod replace;

use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, Read as _, Seek as _, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _};
use std::os::unix::net::UnixListener as StdListener;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_sys::private;
use apex_sys::watch::{Watch, Watcher};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::fs::{AtFlags, CWD, Mode, Timestamps, UTIME_NOW, futimens, utimensat};
use rustix::process::{Pid, geteuid, umask};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::Instant;

use crate::config::{END_WAIT_MS, Paths};

/// How long to wait for a daemon that is being replaced: longer than its shutdown may take.
const REPLACE_WAIT: Duration = Duration::from_millis(END_WAIT_MS + 5_000);
/// Follows the process id in the lock file if the socket belongs to a service manager.
const MANAGED: &str = " of a service manager";

/// Why the daemon cannot serve.
#[derive(Debug, thiserror::Error)]
pub enum SocketError {
    /// Another daemon holds the lock.
    #[error("apexd (process {pid}) is already serving {socket}")]
    Serving {
        /// The socket that it serves.
        socket: PathBuf,
        /// Its process id, or `unknown`.
        pid: String,
        /// Whether it inherited the socket from a service manager.
        is_managed: bool,
    },
    /// The daemon to replace, with this process id, is run by a service manager.
    #[error(
        "apexd (process {0}) is run by a service manager; restart it with `systemctl --user \
         restart apexd`"
    )]
    Managed(String),
    /// The runtime directory is unsafe, for this reason.
    #[error("{0} {1}; make it a directory of your own (chmod 700), or set APEX_RUNTIME_DIR")]
    Directory(PathBuf, String),
    /// The inherited socket is not the expected one, for this reason.
    #[error("cannot use the inherited socket: {1}; expected one stream socket listening at {0}")]
    HandedOver(PathBuf, String),
    /// The user has not agreed to what replacing the daemon would lose.
    #[error("the running daemon was not replaced; finish that work, or use --force to give it up")]
    Kept,
    /// A system call failed.
    #[error("cannot use {0}: {1}")]
    System(PathBuf, io::Error),
}

/// The bound socket and its lock.
#[derive(Debug)]
pub struct Listener {
    paths: Paths,
    listener: UnixListener,
    /// The inode of the socket's file, if it has one.
    inode: Option<u64>,
    /// Whether the socket belongs to a service manager, which keeps it open.
    is_inherited: bool,
    lock: File,
    /// If the kernel refuses the watch, only the daemon's periodic check finds a removal.
    removals: (Watcher, Watch),
}

/// A new connection.
#[derive(Debug)]
pub enum Accepted {
    /// From the daemon's own user.
    Peer(UnixStream),
    /// From the user with this id, who must be refused.
    Stranger(UnixStream, u32),
}

impl Listener {
    /// Takes the lock and binds the socket.
    ///
    /// # Errors
    /// Another daemon is serving, the directory is unsafe, or a system call fails.
    pub fn bind(paths: &Paths) -> Result<Self, SocketError> {
        let removals = prepare(paths)?;
        Self::new(paths, take_lock(paths)?, removals, None)
    }

    /// Takes the lock and uses a socket from a service manager.
    ///
    /// # Errors
    /// As [`Self::bind`], or clients would not find this socket.
    pub fn adopt(paths: &Paths, socket: StdListener) -> Result<Self, SocketError> {
        let removals = prepare(paths)?;
        Self::new(paths, take_lock(paths)?, removals, Some(socket))
    }

    /// Stops the running daemon, if there is one, and takes its place once it has exited.
    ///
    /// # Errors
    /// As [`Self::bind`] or [`Self::adopt`], or the other daemon does not exit, or only its service
    /// manager can pass its socket on, or stopping it would lose work and is not forced.
    pub async fn replace(
        paths: &Paths,
        inherited: Option<StdListener>,
        is_forced: bool,
    ) -> Result<Self, SocketError> {
        let removals = prepare(paths)?;
        let mut deadline = Instant::now() + REPLACE_WAIT;
        let mut signalled = String::new();
        loop {
            let pid = match take_lock(paths) {
                Err(SocketError::Serving {
                    pid,
                    is_managed: true,
                    ..
                }) if inherited.is_none() => return Err(SocketError::Managed(pid)),
                Err(SocketError::Serving { pid, .. }) if Instant::now() < deadline => pid,
                lock => return Self::new(paths, lock?, removals, inherited),
            };
            let process = pid.parse().ok().filter(|_| pid != signalled);
            if let Some(process) = process.and_then(Pid::from_raw) {
                let socket = paths.socket();
                let stopping = replace::stop(process, &socket, is_forced).await;
                if !stopping.map_err(system(&socket))? {
                    return Err(SocketError::Kept);
                }
                deadline = Instant::now() + REPLACE_WAIT;
                signalled = pid;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    fn new(
        paths: &Paths,
        mut lock: File,
        removals: (Watcher, Watch),
        inherited: Option<StdListener>,
    ) -> Result<Self, SocketError> {
        let socket = paths.socket();
        let is_inherited = inherited.is_some();
        let listener = match inherited {
            Some(listener) => check_socket(listener, &socket)?,
            None => bind_socket(&socket).map_err(system(&socket))?,
        };
        if is_inherited {
            mark_managed(&mut lock, paths)?;
        }
        Ok(Self {
            paths: paths.clone(),
            listener,
            inode: inode(&socket),
            is_inherited,
            lock,
            removals,
        })
    }

    /// Waits for a connection.
    ///
    /// # Errors
    /// A system call fails, for example for lack of descriptors. The next call may succeed.
    pub async fn accept(&self) -> io::Result<Accepted> {
        let (stream, _) = self.listener.accept().await?;
        match stream.peer_cred()?.uid() {
            uid if uid == geteuid().as_raw() => Ok(Accepted::Peer(stream)),
            uid => Ok(Accepted::Stranger(stream, uid)),
        }
    }

    /// Returns whether a client is waiting to be accepted.
    pub(crate) fn has_backlog(&self) -> bool {
        let mut listener = [PollFd::new(&self.listener, PollFlags::IN)];
        poll(&mut listener, Some(&Timespec::default())).is_ok_and(|count| count > 0)
    }

    /// Waits until the runtime directory or one of its files is removed.
    pub async fn removal(&self) {
        self.removals.0.changed().await;
    }

    /// Recreates the socket and the lock if they were removed, and updates their timestamps so that
    /// cleaners of old files leave them alone. Returns whether they exist.
    pub fn renew(&mut self) -> bool {
        let socket = self.paths.socket();
        let name = socket.display();
        if !self.has_lock() || !self.has_socket() {
            if let Err(error) = self.recreate() {
                tracing::error!("{name} was removed and cannot be recreated: {error}");
                return false;
            }
            tracing::warn!("{name} was removed and has been recreated");
        }
        // A rename ends a watch, even if the directory is renamed back.
        self.removals.1 = self.removals.0.removals((), &self.paths.runtime_dir);
        if self.touch().is_err() {
            tracing::debug!("cannot update the timestamps of {name}");
        }
        true
    }

    /// Returns whether the lock is the one that another daemon would try to take.
    fn has_lock(&self) -> bool {
        inode(&self.paths.lock()) == self.lock.metadata().map(|it| it.ino()).ok()
    }

    fn has_socket(&self) -> bool {
        self.inode.is_some() && inode(&self.paths.socket()) == self.inode
    }

    fn recreate(&mut self) -> Result<(), SocketError> {
        // The directory itself may have been replaced.
        self.removals = prepare(&self.paths)?;
        let had_lock = self.has_lock();
        if !had_lock {
            self.lock = take_lock(&self.paths)?;
        }
        if !self.has_socket() {
            let socket = self.paths.socket();
            self.listener = bind_socket(&socket).map_err(system(&socket))?;
            self.inode = inode(&socket);
            self.is_inherited = false;
        } else if self.is_inherited && !had_lock {
            mark_managed(&mut self.lock, &self.paths)?;
        }
        Ok(())
    }

    fn touch(&self) -> rustix::io::Result<()> {
        let now = Timespec {
            tv_sec: 0,
            tv_nsec: UTIME_NOW,
        };
        let now = Timestamps {
            last_access: now,
            last_modification: now,
        };
        utimensat(CWD, self.paths.socket(), &now, AtFlags::SYMLINK_NOFOLLOW)?;
        futimens(&self.lock, &now)
    }

    /// Removes the socket, unless it belongs to a service manager, and releases the lock.
    pub fn close(self) {
        if !self.is_inherited {
            drop(fs::remove_file(self.paths.socket()));
        }
    }
}

fn system(path: &Path) -> impl Fn(io::Error) -> SocketError {
    move |error| SocketError::System(path.to_owned(), error)
}

fn inode(path: &Path) -> Option<u64> {
    Some(path.symlink_metadata().ok()?.ino())
}

/// Prepares the runtime directory and watches it. This comes before its files are created, so that
/// no removal is missed.
fn prepare(paths: &Paths) -> Result<(Watcher, Watch), SocketError> {
    prepare_dir(&paths.runtime_dir)?;
    let watcher = Watcher::default();
    let watch = watcher.removals((), &paths.runtime_dir);
    Ok((watcher, watch))
}

/// Creates the runtime directory, or checks that no other user can have changed it.
fn prepare_dir(dir: &Path) -> Result<(), SocketError> {
    let fail = system(dir);
    if let Some(parent) = dir.parent() {
        private::create_dir(parent).map_err(&fail)?;
    }
    match DirBuilder::new().mode(0o700).create(dir) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(fail(error)),
        Ok(()) | Err(_) => {}
    }
    // Do not follow a link, which another user may have planted.
    let metadata = dir.symlink_metadata().map_err(&fail)?;
    let problem = if !metadata.is_dir() {
        "is not a directory"
    } else if metadata.uid() != geteuid().as_raw() {
        "belongs to another user"
    } else if metadata.mode() & 0o022 != 0 {
        "can be written by other users"
    } else {
        // Other users could at most read it so far.
        return fs::set_permissions(dir, Permissions::from_mode(0o700)).map_err(fail);
    };
    Err(SocketError::Directory(dir.to_owned(), problem.into()))
}

/// Locks the lock file and writes this process's id to it.
fn take_lock(paths: &Paths) -> Result<File, SocketError> {
    let path = paths.lock();
    let fail = system(&path);
    let mut options = private::options();
    options.read(true).write(true).create(true).truncate(false);
    loop {
        let mut file = options.open(&path).map_err(&fail)?;
        if file.try_lock().is_err() {
            let mut holder = String::new();
            drop(file.read_to_string(&mut holder));
            let pid = holder.strip_suffix(MANAGED).unwrap_or(&holder);
            return Err(SocketError::Serving {
                socket: paths.socket(),
                pid: if pid.is_empty() { "unknown" } else { pid }.to_owned(),
                is_managed: holder.ends_with(MANAGED),
            });
        }
        // If the file was removed meanwhile, another daemon could lock a new one.
        if Some(file.metadata().map_err(&fail)?.ino()) == inode(&path) {
            let pid = std::process::id().to_string();
            file.set_len(0).map_err(&fail)?;
            file.rewind().map_err(&fail)?;
            file.write_all(pid.as_bytes()).map_err(&fail)?;
            return Ok(file);
        }
    }
}

fn mark_managed(lock: &mut File, paths: &Paths) -> Result<(), SocketError> {
    lock.write_all(MANAGED.as_bytes())
        .map_err(system(&paths.lock()))
}

/// Accepts an inherited socket if it is the one that clients connect to.
fn check_socket(listener: StdListener, socket: &Path) -> Result<UnixListener, SocketError> {
    let refuse = |why: &str| Err(SocketError::HandedOver(socket.to_owned(), why.to_owned()));
    let address = listener.local_addr();
    if !address.is_ok_and(|address| address.as_pathname() == Some(socket)) {
        return refuse("it has a different address");
    }
    if !apex_sys::socket::is_listening(&listener) {
        return refuse("it is not listening");
    }
    listener.set_nonblocking(true).map_err(system(socket))?;
    UnixListener::from_std(listener).map_err(system(socket))
}

/// The caller holds the lock, so an existing socket is stale.
fn bind_socket(socket: &Path) -> io::Result<UnixListener> {
    match fs::remove_file(socket) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        Ok(()) | Err(_) => {}
    }
    // Set the mask first, so that other users can never connect. It applies to all threads, so it
    // must leave a directory usable that one of them creates meanwhile.
    let mask = umask(Mode::from_raw_mode(0o077));
    let bound = StdListener::bind(socket);
    umask(mask);
    let listener = bound?;
    fs::set_permissions(socket, Permissions::from_mode(0o600))?;
    listener.set_nonblocking(true)?;
    UnixListener::from_std(listener)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::{TempDir, assert_fails, mode};

    fn paths() -> (TempDir, Paths) {
        let dir = TempDir::new();
        let is_set = |name: &str| name == "HOME" || name == "XDG_RUNTIME_DIR";
        let paths = Paths::new(|name| is_set(name).then(|| dir.path().into()), 0);
        (dir, paths.unwrap())
    }

    #[tokio::test]
    async fn one_daemon_serves_and_the_second_names_it() {
        let (_dir, paths) = paths();
        let first = Listener::bind(&paths).unwrap();
        assert_fails(Listener::bind(&paths), &std::process::id().to_string());
        assert_eq!(mode(&paths.runtime_dir), 0o700);
        assert_eq!(mode(&paths.socket()), 0o600);
        drop(first);
        assert!(paths.socket().exists(), "a stale socket is left");
        Listener::bind(&paths).unwrap().close();
        assert!(!paths.socket().exists());
    }

    #[tokio::test]
    async fn a_runtime_directory_that_others_can_change_is_refused() {
        let (dir, paths) = paths();
        let runtime = &paths.runtime_dir;
        fs::create_dir(runtime).unwrap();
        fs::set_permissions(runtime, Permissions::from_mode(0o775)).unwrap();
        assert_fails(Listener::bind(&paths), "written by other users");
        fs::set_permissions(runtime, Permissions::from_mode(0o755)).unwrap();
        Listener::bind(&paths).unwrap().close();
        assert_eq!(mode(runtime), 0o700);
        fs::remove_dir_all(runtime).unwrap();
        std::os::unix::fs::symlink(dir.path(), runtime).unwrap();
        assert_fails(Listener::bind(&paths), "not a directory");
    }

    #[tokio::test]
    async fn removed_files_are_noticed_and_recreated() {
        let (_dir, paths) = paths();
        let mut listener = Listener::bind(&paths).unwrap();
        let removals: [fn(&Paths); 3] = [
            |paths| fs::remove_file(paths.socket()).unwrap(),
            |paths| fs::remove_file(paths.lock()).unwrap(),
            |paths| fs::remove_dir_all(&paths.runtime_dir).unwrap(),
        ];
        // The second round tests the recreated directory.
        for remove in removals.repeat(2) {
            remove(&paths);
            listener.removal().await;
            assert!(listener.renew());
            assert_fails(Listener::bind(&paths), "already serving");
            assert!(!listener.has_backlog());
            let _client = UnixStream::connect(paths.socket()).await.unwrap();
            assert!(listener.has_backlog());
            assert!(matches!(listener.accept().await, Ok(Accepted::Peer(_))));
        }
    }

    #[tokio::test]
    async fn an_inherited_socket_must_be_the_one_that_clients_connect_to() {
        let (dir, paths) = paths();
        fs::create_dir(&paths.runtime_dir).unwrap();
        let other = StdListener::bind(dir.join("other")).unwrap();
        let error = assert_fails(Listener::adopt(&paths, other), "a different address");
        assert!(error.to_string().contains("apexd.sock"), "{error}");
        let socket = StdListener::bind(paths.socket()).unwrap();
        Listener::adopt(&paths, socket).unwrap().close();
        assert!(paths.socket().exists(), "the service manager keeps it");
    }
}
