//! The daemon's side of holders: starting, finding and closing them.

use std::os::fd::OwnedFd;
use std::os::unix::fs::FileExt as _;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{fs, io};

use apex_replica::ids::{SessionId, TermId};
use apex_sys::process::Process;
use apex_sys::socket::with_short_path;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use tokio::task::JoinSet;

use super::holder::{HOLDER_NAME, receive_handles};
use super::spawn::{Handles, Launch, memory_file};
use crate::tasks;

/// How long a holder may take to answer.
pub(super) const TIMEOUT: Duration = Duration::from_secs(10);

/// The holders of a state directory. Their sockets are `terminals/SESSION.TERMINAL` in it.
#[derive(Clone, Debug)]
pub(crate) struct Holders {
    journals: PathBuf,
    is_handing_over: Arc<AtomicBool>,
}

/// The connection to a holder. Dropping it leaves the program running.
#[derive(Debug)]
pub(super) struct Link(tokio::net::UnixStream);

/// A terminal as its holder provides it.
#[derive(Debug)]
pub(crate) struct Held {
    pub(super) handles: Handles,
    pub(super) link: Link,
}

impl Holders {
    pub(crate) fn beside(journals: PathBuf) -> Self {
        Self {
            journals,
            is_handing_over: Arc::default(),
        }
    }

    /// Makes the daemon leave its terminals to the next one when it exits.
    pub(crate) fn hand_over(&self) {
        self.is_handing_over.store(true, Ordering::SeqCst);
    }

    pub(crate) fn is_handing_over(&self) -> bool {
        self.is_handing_over.load(Ordering::SeqCst)
    }

    fn directory(&self) -> PathBuf {
        self.journals.with_file_name("terminals")
    }

    /// Starts a program under a new holder. Returns `None` if no holder can run, in which case the
    /// program was not started.
    pub(crate) fn start(
        &self,
        session: SessionId,
        term: TermId,
        launch: &Launch,
    ) -> io::Result<Option<Held>> {
        let (ours, theirs) = UnixStream::pair()?;
        let input = memory_file()?;
        let bytes = postcard::to_vec(launch).map_err(|_| io::ErrorKind::InvalidInput)?;
        input.write_all_at(&bytes, 0)?;
        let spawned = Command::new(Process::current().executable())
            .arg0(HOLDER_NAME)
            .arg(self.directory().join(format!("{session}.{term}")))
            .arg(self.journals.join(session.to_string()))
            .current_dir("/")
            .stdin(input)
            .stdout(OwnedFd::from(theirs))
            .stderr(Stdio::null())
            .spawn();
        let Ok(mut child) = spawned else {
            return Ok(None);
        };
        let held = Held::receive(ours).inspect_err(|_| drop(child.start_kill()));
        tasks::spawn(async move { drop(child.wait().await) });
        match held {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
            held => held.map(Some),
        }
    }

    /// Connects to the holders of one session, or of all sessions.
    pub(crate) async fn find(&self, session: Option<SessionId>) -> Vec<(TermId, Held)> {
        let prefix = session.map(|id| id.to_string()).unwrap_or_default();
        let mut connecting = Vec::new();
        for entry in fs::read_dir(self.directory())
            .into_iter()
            .flatten()
            .flatten()
        {
            if let Some(name) = entry.file_name().to_str()
                && name.starts_with(&prefix)
                && let Some(term) = name.rsplit('.').next().and_then(|id| id.parse().ok())
            {
                let path = entry.path();
                connecting.push((
                    TermId::new(term),
                    tasks::run_blocking(move || connect(&path)),
                ));
            }
        }
        let mut found = Vec::new();
        for (term, task) in connecting {
            found.extend(task.await.ok().flatten().map(|held| (term, held)));
        }
        found
    }

    /// Closes the terminals that no task is attached to, and waits for their processes.
    pub(crate) async fn close(&self, session: Option<SessionId>) {
        let found = self.find(session).await.into_iter();
        let closing: JoinSet<()> = found.map(|(_, held)| held.close()).collect();
        closing.join_all().await;
    }
}

fn connect(socket: &Path) -> Option<Held> {
    match with_short_path(socket, UnixStream::connect).and_then(Held::receive) {
        Ok(held) => return Some(held),
        // The holder was killed, or the machine was restarted.
        Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {
            drop(fs::remove_file(socket));
        }
        Err(error) => tracing::warn!("cannot reach the terminal {}: {error}", socket.display()),
    }
    None
}

impl Held {
    fn receive(stream: UnixStream) -> io::Result<Self> {
        stream.set_read_timeout(Some(TIMEOUT))?;
        let handles = receive_handles(&stream)?;
        stream.set_nonblocking(true)?;
        let link = Link(tokio::net::UnixStream::from_std(stream)?);
        Ok(Self { handles, link })
    }

    pub(crate) async fn close(self) {
        self.link.close().await;
    }
}

impl Link {
    /// Waits for the program's exit status. Fails if the holder is gone.
    pub(super) async fn status(&mut self) -> io::Result<i32> {
        self.0.read_i32_le().await
    }

    /// Terminates the program and the holder, and waits for both.
    pub(super) async fn close(mut self) {
        drop(self.0.write_u8(0).await);
        drop(tokio::time::timeout(TIMEOUT, self.0.read_to_end(&mut Vec::new())).await);
    }
}
