//! The released functions that start a session, with its queue as a `SessionDoor`.

use std::path::PathBuf;

use apex_replica::ids::SessionId;
use apex_replica::replica::authority::Authority;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::desk::{Desk, SessionDoor};
use super::seam::{self, SESSION_QUEUE_COUNT_MAX, ToolHandle};
use crate::clock::Clock;
use crate::lock::lock;
use crate::session::{self, Config, Origin};

/// What a session is made with.
#[derive(Clone, Debug)]
pub struct SessionConfig {
    /// Its label.
    pub label: String,
    /// The directory of its first window.
    pub directory: String,
    /// The user's settings file.
    pub settings_path: PathBuf,
    /// Where its texts go when it ends and is not kept: the first that has room.
    pub rescue_dirs: [PathBuf; 2],
    /// Where commands find filters.
    pub filters_dir: PathBuf,
    /// Where it is kept what a replica that went wrong computed.
    pub diverged_dir: PathBuf,
    /// Where the journals of sessions are.
    pub journals_dir: PathBuf,
    /// What it tells its user first.
    pub notices: Vec<String>,
    /// The daemon's clock.
    pub clock: Clock,
    /// The way to the daemon.
    pub desk: Desk,
    /// The way to the tool host.
    pub tools: ToolHandle,
}

/// How a session ended.
#[derive(Debug)]
pub struct Ended {
    /// Which.
    pub session: SessionId,
    /// What its panic said, if it had one, and where its texts are.
    pub panic: Option<(String, Vec<PathBuf>)>,
}

/// A session's queue, and its task.
pub type Started = (SessionDoor, JoinHandle<Ended>);

impl SessionConfig {
    /// Returns the directory of a session's journal.
    #[must_use]
    pub fn journal_dir(&self, session: SessionId) -> PathBuf {
        self.journals_dir.join(session.to_string())
    }
}

/// Starts a new session.
#[must_use]
pub fn start(config: SessionConfig) -> Started {
    spawn(
        session::new_authority(config.label.clone()),
        Origin::New,
        config,
    )
}

/// Starts a copy of a session, under the label in `config`.
#[must_use]
pub fn start_copy(authority: Authority, config: SessionConfig) -> Started {
    let origin = Origin::Imported(config.label.clone());
    spawn(authority, origin, config)
}

fn spawn(authority: Authority, origin: Origin, config: SessionConfig) -> Started {
    let desk = config.desk;
    let config = Config {
        directory: config.directory,
        settings_path: config.settings_path,
        rescue_dirs: config.rescue_dirs,
        filters_dir: config.filters_dir,
        diverged_dir: config.diverged_dir,
        journals_dir: config.journals_dir,
        notices: config.notices,
        clock: config.clock,
        daemon: desk.handle(),
        tools: config.tools,
    };
    let (handle, task) = session::spawn(authority, origin, config);
    let (session, (inputs, queue)) = (handle.id, mpsc::channel(SESSION_QUEUE_COUNT_MAX));
    lock(&desk.sessions).insert(session, handle.clone());
    let forwarding = tokio::spawn(seam::forward(queue, handle));
    let task = tokio::spawn(async move {
        let result = task.await;
        forwarding.abort();
        lock(&desk.sessions).remove(&session);
        let failure = result.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()));
        let panic = failure.map(|failure| (failure.message, failure.rescued));
        Ended { session, panic }
    });
    (SessionDoor { session, inputs }, task)
}
