//! The way into a session: its one ordered queue, and what other tasks put there.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::SyncSender;

use apex_replica::ids::{AttachmentId, ConnectionId, Millis, SessionId, Version, WindowId};
use apex_replica::journal::Checkpoint;
use apex_replica::model::state::State;
use apex_replica::protocol::request::Request;
use apex_replica::protocol::succession::Stakes;
use apex_replica::protocol::{ClientMessage, ErrorCode, ErrorMessage, SessionFigures, SessionInfo};
use apex_replica::replica::viewer::ViewerRequest;
use tokio::sync::{Semaphore, oneshot};

use super::reply::{Peer, Reply};
use crate::caller::Caller;
use crate::mailbox::Mailbox;

/// The most inputs from `SessionHandle::send` that wait for one session.
pub(crate) const SESSION_QUEUE_COUNT_MAX: usize = 1024;

#[derive(Debug)]
pub enum Input {
    /// A client has connected. Its first message is `Hello`.
    Connect(ConnectionId, Peer),
    /// A client that has connected descends from one of the session's programs.
    Caller(ConnectionId, Caller),
    /// The messages of one socket read or one tool call, in order.
    Messages(ConnectionId, Vec<ClientMessage>),
    Request(Reply, Request),
    /// The only input that a viewer can cause, apart from `Disconnect`.
    Viewer(Reply, ViewerRequest),
    /// A client that fell behind has read its queue, and now needs a snapshot.
    Drained(ConnectionId),
    /// A connection has closed without `Detach`.
    Disconnect(ConnectionId),
    /// The tool host wants a snapshot with this number and the entries after it, or nothing more.
    Follow(Option<u64>),
    /// A tool's thread needs the whole state, which includes private buffers.
    State(SyncSender<State>),
    /// The tool on this connection is in a long call.
    LongCallBegan(ConnectionId, LongCall),
    /// That call is over, with an exit code like a program's.
    LongCallEnded(ConnectionId, i32),
    Status(oneshot::Sender<Status>),
    /// Asks what stopping the daemon would lose.
    Stakes(oneshot::Sender<Stakes>),
    /// Checks that the journal's files exist. The answer comes once the journal has started, and
    /// is dropped if it cannot start.
    VerifyJournal(oneshot::Sender<()>),
    /// The settings file may have changed.
    ReloadSettings,
    /// The file of plumbing rules may have changed.
    ReloadPlumbing,
    /// Another session has renamed a file or directory.
    FileMoved(Move),
    Rename(String),
    /// The session is now that of the projects with these roots, or of none.
    Assign(Vec<String>),
    /// Asks for a copy of the whole session, without its private text.
    Checkpoint(oneshot::Sender<Box<Checkpoint>>),
    /// Another session has taken these windows, with their texts at these versions.
    Surrender(Vec<(WindowId, Version)>),
    Stop(Stop),
}

/// A call into a tool that works on a command, and lasts long enough to be listed like a program.
#[derive(Debug)]
pub struct LongCall {
    /// The command's name, without its arguments, which may be private.
    pub name: String,
    pub asked_by: AttachmentId,
    /// Whether a script waits for the command, so that its exit cancels the call.
    pub is_for_script: bool,
    /// Makes the tool host abandon the call.
    pub cancel: oneshot::Sender<()>,
}

/// The old and the new path of a file or directory.
#[derive(Clone, Debug)]
pub struct Move {
    pub(crate) from: PathBuf,
    pub(crate) to: PathBuf,
}

/// What the daemon shows or needs to know about a session.
#[derive(Debug)]
pub struct Status {
    pub(crate) info: SessionInfo,
    pub(crate) statistics: SessionFigures,
    /// When a client or a program was last active. It is the present while a program runs, or
    /// while stopping would lose private text.
    pub(crate) active_at: Millis,
}

#[derive(Debug)]
pub struct Stop {
    /// Sent to the session's clients.
    pub(crate) reason: ErrorMessage,
    /// Whether the user deleted the session, so that its journal is removed too.
    pub(crate) is_deleted: bool,
    /// Receives the files to which unsaved text was rescued, if the journal had failed.
    pub(crate) stopped: oneshot::Sender<Vec<PathBuf>>,
}

/// An input in the queue.
pub(crate) struct Queued {
    pub(crate) input: Input,
    /// Dropped when the input has been handled, which lets its sender continue.
    pub(crate) receipt: Box<dyn Send>,
}

/// The session has stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionGone;

impl From<SessionGone> for ErrorMessage {
    fn from(SessionGone: SessionGone) -> Self {
        Self::new(ErrorCode::NotFound, "the session has been closed")
    }
}

/// Queues inputs for a session. They are handled in order, whichever method queued them.
#[derive(Clone, Debug)]
pub(crate) struct SessionHandle {
    pub(crate) id: SessionId,
    queue: Mailbox<Queued>,
    room: Arc<Semaphore>,
}

impl SessionHandle {
    pub(crate) fn new(id: SessionId, queue: Mailbox<Queued>) -> Self {
        let room = Arc::new(Semaphore::new(SESSION_QUEUE_COUNT_MAX));
        Self { id, queue, room }
    }

    /// Queues an input at once, for a sender that limits itself. Nothing happens if the session
    /// has stopped.
    pub(crate) fn post(&self, input: Input) {
        let _ = self.push(input, ());
    }

    /// Queues an input, waiting while the queue is full.
    pub(crate) async fn send(&self, input: Input) -> Result<(), SessionGone> {
        let permit = Arc::clone(&self.room).acquire_owned().await;
        self.push(input, permit)
    }

    /// Queues an input, and waits until the session has handled it.
    pub(crate) async fn call(&self, input: Input) -> Result<(), SessionGone> {
        let (receipt, handled) = oneshot::channel::<()>();
        self.push(input, receipt)?;
        drop(handled.await);
        Ok(())
    }

    /// Queues a question, and returns its answer unless the session stops first.
    pub(crate) fn ask<T, F>(&self, question: F) -> oneshot::Receiver<T>
    where
        F: FnOnce(oneshot::Sender<T>) -> Input,
    {
        let (reply, answer) = oneshot::channel();
        self.post(question(reply));
        answer
    }

    fn push(&self, input: Input, receipt: impl Send + 'static) -> Result<(), SessionGone> {
        let receipt = Box::new(receipt);
        let is_queued = self.queue.post(Queued { input, receipt });
        is_queued.then_some(()).ok_or(SessionGone)
    }
}

/// Issues connection ids, from 1 upwards, never twice while the daemon runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConnectionIds(Arc<AtomicU64>);

impl ConnectionIds {
    /// Returns an unused id.
    #[must_use]
    pub(crate) fn next(&self) -> ConnectionId {
        ConnectionId::new(self.0.fetch_add(1, Ordering::Relaxed) + 1)
    }
}
