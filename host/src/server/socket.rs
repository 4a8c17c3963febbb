//! The socket: binding it so that one daemon serves, and taking connections from its own user.

mod replace;

use std::fmt;
use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{self, Read as _, Seek as _, Write as _};
use std::os::unix::fs::{
    DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _,
};
use std::os::unix::net::UnixListener as StdListener;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_sys::watch::{Watch, Watcher};
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::net::sockopt::socket_acceptconn;
use rustix::process::{Pid, umask};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::Instant;

use crate::config::{END_WAIT_MS, Paths};

/// How long another daemon may take to make room, in milliseconds: longer than its sessions may
/// take to end.
const REPLACE_WAIT_MS: u64 = END_WAIT_MS + 5_000;

/// What stands behind the process id in the lock when the socket was handed over.
const MANAGED: &str = " of a service manager";

/// Why the daemon cannot serve.
#[derive(Debug)]
pub enum LinkError {
    /// Another daemon does; its process id, if it can be read.
    Serving {
        /// Whose socket.
        socket: PathBuf,
        /// Its process.
        pid: String,
        /// Whether a service manager handed the socket over to it.
        is_managed: bool,
    },
    /// The daemon that is to make room has its socket of a service manager; its process id.
    Managed(String),
    /// The runtime directory is not safe to use; says why.
    Directory(PathBuf, String),
    /// The socket that was handed over is not one to serve on; says where that is, and why.
    HandedOver(PathBuf, String),
    /// The system refused.
    System(PathBuf, io::Error),
}

impl fmt::Display for LinkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Serving { socket, pid, .. } => {
                write!(
                    f,
                    "apexd (process {pid}) is already serving {}",
                    socket.display()
                )
            }
            Self::Managed(pid) => write!(
                f,
                "apexd (process {pid}) is run by a service manager; restart it with `systemctl \
                 --user restart apexd`"
            ),
            Self::Directory(path, why) => write!(
                f,
                "{} {why}; make it a directory of your own (chmod 700), or set APEX_RUNTIME_DIR",
                path.display()
            ),
            Self::HandedOver(path, why) => write!(
                f,
                "cannot use the inherited socket: {why}; expected one stream socket listening at \
                 {}",
                path.display()
            ),
            Self::System(path, error) => write!(f, "cannot use {}: {error}", path.display()),
        }
    }
}

impl std::error::Error for LinkError {}

/// The bound socket, and the lock that says so.
#[derive(Debug)]
pub struct Listener {
    paths: Paths,
    listener: UnixListener,
    /// The socket's file, by its number; none when it has none.
    file: Option<u64>,
    /// Whether a service manager has the socket too, and keeps it.
    is_handed_over: bool,
    /// Held as long as the daemon serves.
    lock: File,
    uid: u32,
    /// If the kernel refuses the watch, only the daemon's periodic check finds a removal.
    removals: (Watcher, Watch),
}

/// A connection that was taken, or refused because of who it is.
#[derive(Debug)]
pub enum Accepted {
    /// A peer of our own user.
    Peer(UnixStream),
    /// Another user's, who is told so.
    Stranger(UnixStream, u32),
}

impl Listener {
    /// Takes the lock and binds the socket.
    ///
    /// # Errors
    /// Another daemon serves, the directory is not safe, or the system refuses.
    pub fn bind(paths: &Paths) -> Result<Self, LinkError> {
        let removals = prepare(paths)?;
        let lock = take_lock(paths)?;
        Self::begin(paths, lock, removals, None)
    }

    /// Takes the lock and a socket that was handed over.
    ///
    /// # Errors
    /// As [`Self::bind`], or the socket is another one than clients look for.
    pub fn adopt(paths: &Paths, socket: StdListener) -> Result<Self, LinkError> {
        let removals = prepare(paths)?;
        let lock = take_lock(paths)?;
        Self::begin(paths, lock, removals, Some(socket))
    }

    fn begin(
        paths: &Paths,
        mut lock: File,
        removals: (Watcher, Watch),
        handed_over: Option<StdListener>,
    ) -> Result<Self, LinkError> {
        let socket = paths.socket();
        let is_handed_over = handed_over.is_some();
        let listener = match handed_over {
            Some(listener) => check_socket(listener, &socket)?,
            None => bind_socket(&socket)?,
        };
        if is_handed_over {
            say_managed(&mut lock, paths)?;
        }
        Ok(Self {
            paths: paths.clone(),
            listener,
            file: number_of(&socket),
            is_handed_over,
            lock,
            uid: own_uid(),
            removals,
        })
    }

    /// Takes the place of the daemon that serves, once that has kept its sessions and ended. Takes
    /// it at once when none serves.
    ///
    /// # Errors
    /// As [`Self::bind`], or with a socket as [`Self::adopt`]; also when the other one does not
    /// end, or has a socket that only its service manager can give to another one.
    pub async fn replace(
        paths: &Paths,
        handed_over: Option<StdListener>,
    ) -> Result<Self, LinkError> {
        let removals = prepare(paths)?;
        let mut until = Instant::now() + Duration::from_millis(REPLACE_WAIT_MS);
        let mut asked = String::new();
        loop {
            let pid = match take_lock(paths) {
                Err(LinkError::Serving {
                    pid,
                    is_managed: true,
                    ..
                }) if handed_over.is_none() => return Err(LinkError::Managed(pid)),
                Err(LinkError::Serving { pid, .. }) if Instant::now() < until => pid,
                lock => return Self::begin(paths, lock?, removals, handed_over),
            };
            let process = pid.parse().ok().filter(|_| pid != asked);
            if let Some(process) = process.and_then(Pid::from_raw) {
                replace::stop(process, &paths.socket())
                    .await
                    .map_err(|error| LinkError::System(paths.socket(), error))?;
                until = Instant::now() + Duration::from_millis(REPLACE_WAIT_MS);
                asked = pid;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Waits for a connection.
    ///
    /// # Errors
    /// The system refuses (no file descriptors left, say); the next call may succeed.
    pub async fn accept(&self) -> io::Result<Accepted> {
        let (stream, _) = self.listener.accept().await?;
        let uid = stream.peer_cred()?.uid();
        if uid == self.uid {
            Ok(Accepted::Peer(stream))
        } else {
            Ok(Accepted::Stranger(stream, uid))
        }
    }

    /// Returns whether somebody waits to be let in.
    #[must_use]
    pub fn is_awaited(&self) -> bool {
        let mut listener = [PollFd::new(&self.listener, PollFlags::IN)];
        poll(&mut listener, Some(&Timespec::default())).is_ok_and(|count| count > 0)
    }

    /// Waits until something is removed from the runtime directory, or that itself.
    pub async fn removal(&self) {
        self.removals.0.changed().await;
    }

    /// Makes socket and lock again when something removed them, and renews their times, so that
    /// cleaners of old files leave them alone. Returns whether they are there.
    pub fn renew(&mut self) -> bool {
        let socket = self.paths.socket();
        if !self.has_lock() || !self.has_socket() {
            if let Err(error) = self.put_back() {
                tracing::error!(
                    "{} was removed and cannot be recreated: {error}",
                    socket.display()
                );
                return false;
            }
            tracing::warn!("{} was removed and has been recreated", socket.display());
        }
        // A rename ends a watch, even if the directory is renamed back.
        self.removals.1 = self.removals.0.removals((), &self.paths.runtime_dir);
        self.renew_times(&socket);
        true
    }

    /// Returns whether the lock is the one that another daemon would try to take.
    fn has_lock(&self) -> bool {
        let ours = self.lock.metadata().map(|metadata| metadata.ino()).ok();
        number_of(&self.paths.lock()) == ours
    }

    fn has_socket(&self) -> bool {
        self.file.is_some() && number_of(&self.paths.socket()) == self.file
    }

    fn put_back(&mut self) -> Result<(), LinkError> {
        // It may be another directory.
        self.removals = prepare(&self.paths)?;
        let is_locked = self.has_lock();
        if !is_locked {
            self.lock = take_lock(&self.paths)?;
        }
        if self.has_socket() {
            if self.is_handed_over && !is_locked {
                say_managed(&mut self.lock, &self.paths)?;
            }
        } else {
            let socket = self.paths.socket();
            self.listener = bind_socket(&socket)?;
            self.file = number_of(&socket);
            self.is_handed_over = false;
        }
        Ok(())
    }

    fn renew_times(&self, socket: &Path) {
        let now = Timespec {
            tv_sec: 0,
            tv_nsec: rustix::fs::UTIME_NOW,
        };
        let now = rustix::fs::Timestamps {
            last_access: now,
            last_modification: now,
        };
        let flags = rustix::fs::AtFlags::SYMLINK_NOFOLLOW;
        if rustix::fs::utimensat(rustix::fs::CWD, socket, &now, flags).is_err()
            || rustix::fs::futimens(&self.lock, &now).is_err()
        {
            tracing::debug!("cannot update the timestamps of {}", socket.display());
        }
    }

    /// Removes the socket, unless a service manager goes on listening there, and gives the lock
    /// back.
    pub fn close(self) {
        if !self.is_handed_over {
            drop(std::fs::remove_file(self.paths.socket()));
        }
    }
}

/// Returns the number of the file at a path, which another file there would not have.
fn number_of(path: &Path) -> Option<u64> {
    std::fs::symlink_metadata(path)
        .ok()
        .map(|metadata| metadata.ino())
}

fn own_uid() -> u32 {
    rustix::process::geteuid().as_raw()
}

/// Makes the runtime directory if need be, and hears of removals in it from then on: before its
/// files are made, so that none of theirs is missed.
fn prepare(paths: &Paths) -> Result<(Watcher, Watch), LinkError> {
    prepare_dir(&paths.runtime_dir, own_uid())?;
    let watcher = Watcher::default();
    let watch = watcher.removals((), &paths.runtime_dir);
    Ok((watcher, watch))
}

/// Makes the runtime directory, or checks that nobody else can get at it.
fn prepare_dir(dir: &Path, uid: u32) -> Result<(), LinkError> {
    let fail = |error| LinkError::System(dir.to_owned(), error);
    if let Some(parent) = dir.parent() {
        let mut private = DirBuilder::new();
        private.recursive(true).mode(0o700);
        private.create(parent).map_err(fail)?;
    }
    match DirBuilder::new().mode(0o700).create(dir) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(fail(error)),
        Ok(()) | Err(_) => {}
    }
    // Not followed: a link here would be somebody's trick.
    let metadata = std::fs::symlink_metadata(dir).map_err(fail)?;
    let refuse = |why: &str| Err(LinkError::Directory(dir.to_owned(), why.to_owned()));
    if !metadata.is_dir() {
        return refuse("is not a directory");
    }
    if metadata.uid() != uid {
        return refuse("belongs to another user");
    }
    if metadata.mode() & 0o022 != 0 {
        return refuse("can be written by other users");
    }
    // Others could look but not change anything so far; from here on they cannot look either.
    let private = std::fs::Permissions::from_mode(0o700);
    std::fs::set_permissions(dir, private).map_err(fail)
}

fn take_lock(paths: &Paths) -> Result<File, LinkError> {
    let path = paths.lock();
    let fail = |error| LinkError::System(path.clone(), error);
    loop {
        let mut options = OpenOptions::new();
        options
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600);
        let mut file = options.open(&path).map_err(fail)?;
        if file.try_lock().is_err() {
            let mut said = String::new();
            drop(file.read_to_string(&mut said));
            let (pid, is_managed) = match said.strip_suffix(MANAGED) {
                Some(pid) => (pid, true),
                None => (said.as_str(), false),
            };
            let pid = if pid.is_empty() { "unknown" } else { pid };
            return Err(LinkError::Serving {
                socket: paths.socket(),
                pid: pid.to_owned(),
                is_managed,
            });
        }
        // Whoever removed the file meanwhile would let another daemon lock a new one.
        let ours = file.metadata().map_err(fail)?;
        if std::fs::symlink_metadata(&path).is_ok_and(|now| now.ino() == ours.ino()) {
            file.set_len(0).map_err(fail)?;
            file.rewind().map_err(fail)?;
            file.write_all(std::process::id().to_string().as_bytes())
                .map_err(fail)?;
            return Ok(file);
        }
    }
}

/// Says in the lock that the socket was handed over.
fn say_managed(lock: &mut File, paths: &Paths) -> Result<(), LinkError> {
    let said = lock.write_all(MANAGED.as_bytes());
    said.map_err(|error| LinkError::System(paths.lock(), error))
}

/// Returns a socket that was handed over, if it is the one that clients look for.
fn check_socket(listener: StdListener, socket: &Path) -> Result<UnixListener, LinkError> {
    let refuse = |why: &str| Err(LinkError::HandedOver(socket.to_owned(), why.to_owned()));
    let address = listener.local_addr();
    if !address.is_ok_and(|address| address.as_pathname() == Some(socket)) {
        return refuse("it has a different address");
    }
    if !socket_acceptconn(&listener).unwrap_or(false) {
        return refuse("it is not listening");
    }
    let fail = |error| LinkError::System(socket.to_owned(), error);
    listener.set_nonblocking(true).map_err(fail)?;
    UnixListener::from_std(listener).map_err(fail)
}

/// Binds the socket; called with the lock held, so that one left behind is nobody's.
fn bind_socket(socket: &Path) -> Result<UnixListener, LinkError> {
    let fail = |error| LinkError::System(socket.to_owned(), error);
    match std::fs::remove_file(socket) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(fail(error)),
        Ok(()) | Err(_) => {}
    }
    // Before the bind, so that there is no moment at which others may connect. The mask is the
    // process's: a directory that another thread makes meanwhile must stay usable.
    let mask = umask(rustix::fs::Mode::from_raw_mode(0o077));
    let bound = std::os::unix::net::UnixListener::bind(socket);
    umask(mask);
    let listener = bound.map_err(fail)?;
    let private = std::fs::Permissions::from_mode(0o600);
    std::fs::set_permissions(socket, private).map_err(fail)?;
    listener.set_nonblocking(true).map_err(fail)?;
    UnixListener::from_std(listener).map_err(fail)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::disk::testing::TempDir;

    fn paths(dir: &TempDir) -> Paths {
        let home = dir.path().to_owned();
        let find =
            |name: &str| (name == "HOME" || name == "XDG_RUNTIME_DIR").then(|| home.clone().into());
        Paths::new(find, 0).unwrap()
    }

    fn run<F: Future>(future: F) -> F::Output {
        tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap()
            .block_on(future)
    }

    #[test]
    fn one_daemon_serves_and_the_second_says_who() {
        run(async {
            let dir = TempDir::new();
            let paths = paths(&dir);
            let first = Listener::bind(&paths).unwrap();
            let error = Listener::bind(&paths).unwrap_err();
            assert!(
                error.to_string().contains(&std::process::id().to_string()),
                "{error}"
            );
            let mode = |path: &Path| std::fs::metadata(path).unwrap().mode() & 0o777;
            assert_eq!(mode(&paths.runtime_dir), 0o700);
            assert_eq!(mode(&paths.socket()), 0o600);
            drop(first);
            // The socket that was left behind is nobody's.
            assert!(paths.socket().exists());
            Listener::bind(&paths).unwrap().close();
            assert!(!paths.socket().exists());
        });
    }

    #[test]
    fn a_runtime_directory_that_others_can_change_is_refused() {
        let dir = TempDir::new();
        let paths = paths(&dir);
        std::fs::create_dir(&paths.runtime_dir).unwrap();
        let chmod = |mode| {
            let mode = std::fs::Permissions::from_mode(mode);
            std::fs::set_permissions(&paths.runtime_dir, mode).unwrap();
        };
        chmod(0o775);
        let error = run(async { Listener::bind(&paths).unwrap_err() });
        assert!(
            error.to_string().contains("written by other users"),
            "{error}"
        );
        chmod(0o755);
        run(async { Listener::bind(&paths).unwrap().close() });
        assert_eq!(
            std::fs::metadata(&paths.runtime_dir).unwrap().mode() & 0o777,
            0o700
        );
        std::fs::remove_dir_all(&paths.runtime_dir).unwrap();
        std::os::unix::fs::symlink(dir.path(), &paths.runtime_dir).unwrap();
        let error = run(async { Listener::bind(&paths).unwrap_err() });
        assert!(error.to_string().contains("not a directory"), "{error}");
    }

    #[test]
    fn what_was_removed_is_told_and_comes_back() {
        run(async {
            let dir = TempDir::new();
            let paths = paths(&dir);
            let mut listener = Listener::bind(&paths).unwrap();
            let removals: [fn(&Paths); 3] = [
                |paths| std::fs::remove_file(paths.socket()).unwrap(),
                |paths| std::fs::remove_file(paths.lock()).unwrap(),
                |paths| std::fs::remove_dir_all(&paths.runtime_dir).unwrap(),
            ];
            // Twice, because the second directory is another one.
            for remove in removals.into_iter().chain(removals) {
                remove(&paths);
                listener.removal().await;
                assert!(listener.renew());
                assert!(
                    Listener::bind(&paths).is_err(),
                    "another daemon hears of this one"
                );
                assert!(!listener.is_awaited());
                let connected = UnixStream::connect(paths.socket()).await.unwrap();
                assert!(listener.is_awaited());
                assert!(matches!(listener.accept().await, Ok(Accepted::Peer(_))));
                drop(connected);
            }
        });
    }

    #[test]
    fn a_socket_that_is_handed_over_must_be_the_one_that_clients_look_for() {
        run(async {
            let dir = TempDir::new();
            let paths = paths(&dir);
            std::fs::create_dir(&paths.runtime_dir).unwrap();
            let other = StdListener::bind(dir.path().join("other")).unwrap();
            let error = Listener::adopt(&paths, other).unwrap_err().to_string();
            assert!(error.contains("a different address"), "{error}");
            assert!(error.contains("apexd.sock"), "{error}");
            let socket = StdListener::bind(paths.socket()).unwrap();
            let listener = Listener::adopt(&paths, socket).unwrap();
            listener.close();
            assert!(paths.socket().exists(), "whoever handed it over keeps it");
        });
    }
}
