//! The released `seam` module: a session's queue as an enum of its own, and reply handles.

use std::panic::{RefUnwindSafe, UnwindSafe};
use std::path::PathBuf;

use apex_replica::ids::{
    BufferId, ConnectionId, Millis, ProcessId, RequestId, SessionId, TermId, Version,
};
use apex_replica::protocol::v2::extension::ClientFrame;
use apex_replica::protocol::v2::{
    Answer, ClientMessage, ErrorMessage, Query, ServerMessage, SessionFigures, SessionInfo, adapter,
};
use apex_replica::text::edit::Splice;
use tokio::sync::{mpsc, oneshot, watch};

use super::requests;
use crate::channels::reply::{self, Reply};
use crate::channels::send_queue::SendQueue;
pub use crate::channels::session::{ConnectionIds, SESSION_QUEUE_COUNT_MAX, SessionGone};
use crate::channels::session::{Input, Queued, SessionHandle, Status, Stop};
pub use crate::channels::session_link::SessionLink;
pub use crate::channels::tool_host::*;
use crate::mailbox::Mailbox;
use crate::process::Event;
use crate::storage::disk::{DiskError, Written};
use crate::storage::files::{Found, GuardError, Loaded};
use crate::terminal::TerminalEvent;

const NIL: SessionId = SessionId(uuid::Uuid::nil());

/// What a session hears.
#[derive(Debug)]
pub enum SessionInput {
    /// A connection begins; answers go where `peer` says.
    Connect {
        /// Which.
        connection: ConnectionId,
        /// The way back.
        peer: Peer,
    },
    /// Messages of a connection: what came in one go is handed over in one go.
    Messages {
        /// Which.
        connection: ConnectionId,
        /// What, in order; bounded by what one read of a socket, or one round of calls, gives.
        messages: Vec<ClientMessage>,
    },
    /// A connection ended without a word.
    Disconnect {
        /// Which.
        connection: ConnectionId,
    },
    /// A connection that fell behind has room for a snapshot.
    Room {
        /// Which.
        connection: ConnectionId,
    },
    /// A question of somebody who need not have joined.
    Query {
        /// Who asks.
        asker: Asker,
        /// For the answer.
        request: RequestId,
        /// What.
        query: Query,
    },
    /// The daemon asks what `apex ls` shows.
    Info {
        /// Where it goes.
        reply: oneshot::Sender<SessionInfo>,
    },
    /// The daemon wants to know when the session is kept.
    Kept {
        /// Answered then; dropped when it cannot be kept.
        reply: oneshot::Sender<()>,
    },
    /// The daemon asks how the session does.
    Figures {
        /// Where it goes.
        reply: oneshot::Sender<SessionFigures>,
    },
    /// The daemon asks since when nothing happens in the session: nobody said anything, a tool
    /// neither, and no command ran.
    Quiet {
        /// Where it goes.
        reply: oneshot::Sender<Millis>,
    },
    /// The daemon renames the session.
    Rename {
        /// Its new label.
        label: String,
    },
    /// The daemon ends the session.
    End {
        /// What its peers are told.
        reason: ErrorMessage,
        /// Whether its user ended it: then nothing of it stays.
        is_deleted: bool,
        /// Answered with the files that were written.
        reply: oneshot::Sender<Vec<PathBuf>>,
    },
    /// A task of the session reports.
    Task(TaskReport),
}

/// What the tasks of a session report to it.
#[derive(Debug)]
pub enum TaskReport {
    /// Looking at a path ended; a piece of its text, or its end, came.
    Load {
        /// The buffer that is being loaded.
        buffer: BufferId,
        /// What came.
        step: LoadStep,
    },
    /// A file was looked at for [`ClientMessage::FileOpen`].
    Found {
        /// The absolute name.
        name: String,
        /// What is there.
        found: Result<Found, DiskError>,
    },
    /// A put ended.
    Put {
        /// Which of the session's puts.
        put: u64,
        /// How.
        result: Result<Written, PutError>,
    },
    /// A file was read again and compared.
    Get {
        /// Which of the session's gets.
        get: u64,
        /// How.
        result: Result<Fresh, DiskError>,
    },
    /// A command did something.
    Process {
        /// Which.
        process: ProcessId,
        /// What; none when nothing more will come.
        event: Option<Event>,
        /// Used when the next event may come; dropped, nothing more is read.
        permit: oneshot::Sender<()>,
    },
    /// A terminal shows something else, or its program has ended.
    Terminal {
        /// Which.
        term: TermId,
        /// What.
        event: TerminalEvent,
        /// Used when the next event may come.
        permit: oneshot::Sender<()>,
    },
}

/// A step of loading a file.
#[derive(Debug)]
pub enum LoadStep {
    /// The next piece of the text.
    Piece {
        /// The piece.
        text: String,
        /// Used when the next piece may come; dropped, nothing more is read.
        permit: oneshot::Sender<()>,
    },
    /// The end.
    End(Result<Loaded, DiskError>),
}

/// Why a put failed.
#[derive(Debug)]
pub enum PutError {
    /// It would overwrite what somebody else wrote.
    Guard(GuardError),
    /// The system refused.
    Disk(DiskError),
}

/// A file that was read again, compared with its buffer.
#[derive(Debug)]
pub struct Fresh {
    /// The version that it was compared with.
    pub base: Version,
    /// The smallest change that makes the buffer equal to the file, or brings it the names of the
    /// directory.
    pub splices: Vec<Splice>,
    /// What was read; none of a directory.
    pub loaded: Option<Loaded>,
    /// The names in a directory.
    pub listing: Option<String>,
}

/// The way back from a session to a peer.
#[derive(Clone, Debug)]
pub enum Peer {
    /// A peer of the tool host.
    Tool(mpsc::UnboundedSender<ToolHostMessage>),
    /// A peer behind a socket.
    Socket(SendQueue),
}

/// Who asked, and the way back.
#[derive(Clone, Debug)]
pub struct Asker {
    /// In which session; the nil id outside any.
    pub session: SessionId,
    /// On which connection.
    pub connection: ConnectionId,
    /// The way back.
    pub peer: Peer,
}

impl Asker {
    /// Sends a message; a peer that is gone needs none.
    pub fn send(&self, message: ServerMessage) {
        match &self.peer {
            Peer::Tool(back) => drop(back.send(ToolHostMessage::FromDaemon {
                session: self.session,
                connection: self.connection,
                message,
            })),
            Peer::Socket(outlet) => outlet.send(&message),
        }
    }

    /// Answers a request; request 0 wants no answer.
    pub fn reply(&self, request: RequestId, answer: Result<Answer, ErrorMessage>) {
        if request != RequestId::default() {
            self.send(ServerMessage::Reply { request, answer });
        }
    }

    /// Waits until a long answer may go on.
    pub async fn room(&self) {
        if let Peer::Socket(outlet) = &self.peer {
            outlet.room().await;
        }
    }

    /// Returns whether a message more is no burden.
    #[must_use]
    pub fn has_room(&self) -> bool {
        match &self.peer {
            Peer::Tool(_) => true,
            Peer::Socket(outlet) => outlet.has_room(),
        }
    }

    /// Returns whether nobody is there any more.
    #[must_use]
    pub fn is_gone(&self) -> bool {
        match &self.peer {
            Peer::Tool(back) => back.is_closed(),
            Peer::Socket(outlet) => outlet.is_closed(),
        }
    }

    /// Tells a peer why its connection ends, and ends it.
    pub fn close(&self, reason: ErrorMessage) {
        match &self.peer {
            Peer::Tool(back) => drop(back.send(ToolHostMessage::ConnectionClosed {
                session: self.session,
                connection: self.connection,
                reason,
            })),
            Peer::Socket(outlet) => {
                outlet.send(&ServerMessage::Error {
                    error: reason,
                    shards: Vec::new(),
                });
                outlet.close();
            }
        }
    }
}

/// The number of the snapshot that the tool host wants, if it follows the session.
pub type Wish = Option<u64>;

// The released link had these traits. Its mailboxes hide them, but only post to queues.
impl UnwindSafe for SessionLink {}
impl RefUnwindSafe for SessionLink {}

impl SessionLink {
    /// Returns a link to a session that reads `inputs`, and the snapshot that the tool host wants.
    #[must_use]
    pub fn new(
        inputs: mpsc::Sender<SessionInput>,
        back: mpsc::UnboundedSender<ToolHostMessage>,
        connections: ConnectionIds,
    ) -> (Self, watch::Receiver<Wish>) {
        let (wish, wished) = watch::channel(None);
        let session = handle_of(NIL, inputs, Some((back.clone(), wish)));
        let link = Self::between(session, deliveries(back, NIL), connections);
        (link, wished)
    }

    /// Asks for a snapshot and the records after it, or for nothing more.
    pub fn wish(&self, wish: Wish) {
        self.follow(wish);
    }
}

/// The tool host's queue, and where its `Follow` inputs go.
type ToolHost = (mpsc::UnboundedSender<ToolHostMessage>, watch::Sender<Wish>);

/// Returns a handle for a session that the caller implements.
pub(super) fn handle_of(
    session: SessionId,
    inputs: mpsc::Sender<SessionInput>,
    tool_host: Option<ToolHost>,
) -> SessionHandle {
    let (sender, mut queue) = mpsc::unbounded_channel();
    let target = inputs.clone();
    // A thread, because the released constructor did not need a runtime.
    std::thread::spawn(move || {
        while let Some((input, _receipt)) = queue.blocking_recv() {
            drop(target.blocking_send(input));
        }
    });
    let post = move |Queued { input, receipt }| {
        let input = released_input(session, input, tool_host.as_ref());
        !inputs.is_closed() && input.is_none_or(|input| sender.send((input, receipt)).is_ok())
    };
    SessionHandle::new(session, Mailbox::new(post))
}

fn released_input(
    session: SessionId,
    input: Input,
    tool_host: Option<&ToolHost>,
) -> Option<SessionInput> {
    Some(match input {
        Input::Connect(connection, peer, _) => {
            let peer = match peer.socket() {
                Some(queue) => Peer::Socket(queue.clone()),
                None => Peer::Tool(tool_host?.0.clone()),
            };
            SessionInput::Connect { connection, peer }
        }
        Input::Messages(connection, messages) => SessionInput::Messages {
            connection,
            messages,
        },
        Input::Request(reply, request) => match requests::encode(&reply, request)? {
            ClientMessage::Query { request, query, .. } => SessionInput::Query {
                asker: Asker::of(session, &reply)?,
                request,
                query,
            },
            message => SessionInput::Messages {
                connection: reply.connection()?,
                messages: vec![message],
            },
        },
        Input::Drained(connection) => SessionInput::Room { connection },
        Input::Disconnect(connection) => SessionInput::Disconnect { connection },
        Input::Follow(wish) => {
            tool_host?.1.send_replace(wish);
            return None;
        }
        _ => return None,
    })
}

/// Passes the inputs of a released queue to a real session, until that stops.
pub(super) async fn forward(mut inputs: mpsc::Receiver<SessionInput>, session: SessionHandle) {
    while let Some(input) = inputs.recv().await {
        if let Some(input) = current_input(input, &session)
            && session.send(input).await.is_err()
        {
            return;
        }
    }
}

fn current_input(input: SessionInput, session: &SessionHandle) -> Option<Input> {
    Some(match input {
        SessionInput::Connect { connection, peer } => {
            Input::Connect(connection, peer.current(session.id, connection), None)
        }
        SessionInput::Messages {
            connection,
            messages,
        } => Input::Messages(connection, messages),
        SessionInput::Disconnect { connection } => Input::Disconnect(connection),
        SessionInput::Room { connection } => Input::Drained(connection),
        SessionInput::Query {
            asker,
            request,
            query,
        } => {
            let message = ClientMessage::Query {
                request,
                session: None,
                query,
            };
            let (id, request) = adapter::decode(ClientFrame::Message(message)).ok()?;
            Input::Request(asker.current(id), request)
        }
        SessionInput::Info { reply } => status(reply, |status| status.info),
        SessionInput::Figures { reply } => status(reply, |status| status.statistics),
        SessionInput::Quiet { reply } => status(reply, |status| status.active_at),
        SessionInput::Kept { reply } => Input::VerifyJournal(reply),
        SessionInput::Rename { label } => Input::Rename(label),
        SessionInput::End {
            reason,
            is_deleted,
            reply,
        } => Input::Stop(Stop {
            reason,
            is_deleted,
            stopped: reply,
        }),
        // Only a session's own tasks could report something that it was waiting for.
        SessionInput::Task(_) => return None,
    })
}

fn status<T: Send + 'static>(reply: oneshot::Sender<T>, part: fn(Status) -> T) -> Input {
    let (sender, status) = oneshot::channel();
    tokio::spawn(async move { reply.send(part(status.await.ok()?)).ok() });
    Input::Status(sender)
}

impl Peer {
    fn current(self, session: SessionId, connection: ConnectionId) -> reply::Peer {
        match self {
            Self::Socket(queue) => reply::Peer::Socket(queue),
            Self::Tool(back) => {
                reply::Peer::Local(deliveries(back, session).map(move |it| (connection, it)))
            }
        }
    }
}

impl Asker {
    fn current(self, id: RequestId) -> Reply {
        let peer = self.peer.current(self.session, self.connection);
        Reply::new(self.connection, peer, id)
    }

    pub(super) fn of(session: SessionId, reply: &Reply) -> Option<Self> {
        let peer = match reply.peer()?.clone() {
            reply::Peer::Socket(queue) => Peer::Socket(queue),
            local @ reply::Peer::Local(_) => {
                let (back, mut messages) = mpsc::unbounded_channel();
                tokio::spawn(async move {
                    while let Some(message) = messages.recv().await {
                        if let ToolHostMessage::FromDaemon { message, .. } = message {
                            local.send(message);
                        }
                    }
                });
                Peer::Tool(back)
            }
        };
        Some(Self {
            session,
            connection: reply.connection()?,
            peer,
        })
    }
}
