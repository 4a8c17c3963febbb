//! One client's connection: the handshake, then decoding each frame and routing it.
//!
//! A client's mistake closes only its own connection, after an error that explains it.

use std::io::Write as _;
use std::time::Duration;

use apex_replica::ids::{ConnectionId, RequestId};
use apex_replica::protocol::event::Topic;
use apex_replica::protocol::request::{Request, TerminalRequest};
use apex_replica::protocol::succession::{self, Incumbent};
use apex_replica::protocol::wire::{self, Frames, Preamble, PreambleReader, WireError};
use apex_replica::protocol::{
    ClientMessage, ErrorCode, ErrorMessage, HEARTBEAT, Hello, ServerMessage, SessionName,
};
use apex_replica::timeouts::Deadline;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::Notify;
use tokio::time::{Instant, timeout};

use super::viewer::Viewer;
use crate::caller::Caller;
use crate::channels::daemon::{self, DaemonHandle, IfMissing};
use crate::channels::reply::{Peer, Reply};
use crate::channels::send_queue::{Next, SendQueue};
use crate::channels::session::{Input, SessionGone, SessionHandle};
use crate::config::{HANDSHAKE_TIMEOUT_MS, READ_LEN};
use crate::environment::Origin;
use crate::project;
use crate::storage::files::path_of;
use crate::tasks;

/// The daemon's name and version, as the preamble gives them.
pub const BUILD: &str = concat!("apexd ", env!("CARGO_PKG_VERSION"));

const HANDSHAKE_TIMEOUT: Duration = Duration::from_millis(HANDSHAKE_TIMEOUT_MS);
/// How often a client that is sending hears that its data arrives.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(2);
/// How long an inquiry waits for a session that may be stuck.
const STAKES_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a connection closes.
enum End {
    Gone,
    /// The client is sent this error first.
    Refused(ErrorMessage),
}

impl From<WireError> for End {
    fn from(error: WireError) -> Self {
        protocol(&error.to_string())
    }
}

impl From<SessionGone> for End {
    fn from(gone: SessionGone) -> Self {
        Self::Refused(gone.into())
    }
}

fn protocol(message: &str) -> End {
    End::Refused(ErrorMessage::new(ErrorCode::Protocol, message))
}

fn needs_hello() -> End {
    protocol("the first message must be Hello or a request")
}

/// A slow link is not a protocol error, which would make a reconnecting UI exit.
fn timed_out() -> End {
    let message = "timed out waiting for the handshake; check the connection and try again";
    End::Refused(ErrorMessage::new(ErrorCode::Retry, message))
}

/// Sends an error to a client that has just connected, and closes the connection. It does not
/// block, because nothing else has been written to the socket.
pub fn refuse(stream: UnixStream, error: ErrorMessage) {
    let shards = Vec::new();
    let mut bytes = Preamble::new(BUILD).encode();
    bytes.extend(wire::encode_server(&ServerMessage::Error { error, shards }));
    drop(stream.into_std().and_then(|mut to| to.write_all(&bytes)));
}

/// Serves a connection until it closes.
pub(crate) async fn serve(stream: UnixStream, daemon: DaemonHandle) {
    let id = daemon.connections.next();
    let queue = SendQueue::new();
    queue.send_bytes(Preamble::new(BUILD).encode());
    let (reader, writer) = stream.into_split();
    let drained = Notify::new();
    let mut connection = Connection {
        id,
        daemon,
        queue: queue.clone(),
        drained: &drained,
        reader,
        frames: Frames::default(),
        has_frame: false,
        last_heartbeat: None,
        feed: None,
        caller: None,
        session: None,
        origin: Origin::default(),
    };
    let writing = write(writer, queue.clone(), &drained);
    tokio::pin!(writing);
    let end = tokio::select! {
        end = connection.run() => end,
        () = &mut writing => End::Gone,
    };
    connection.post(Input::Disconnect(id));
    match end {
        End::Gone => queue.abort(),
        End::Refused(error) => {
            // The message is not logged, because it may quote the client's data.
            tracing::info!(connection = %id, code = ?error.code, "a connection was refused");
            Peer::Socket(queue).close(error);
            drop(timeout(HANDSHAKE_TIMEOUT, writing).await);
        }
    }
}

/// Writes the queue to the socket until either closes.
async fn write(mut writer: OwnedWriteHalf, queue: SendQueue, drained: &Notify) {
    let mut batch = Vec::new();
    loop {
        match queue.next(&mut batch).await {
            Next::Write => {
                if batch.len() >= wire::COMPRESSED_LEN_MIN && queue.is_compressed() {
                    // A long batch would delay the other tasks of this thread.
                    match tasks::run_blocking(move || wire::compress(batch)).await {
                        Ok(compressed) => batch = compressed,
                        Err(_) => return queue.abort(),
                    }
                }
                if writer.write_all(&batch).await.is_err() {
                    return queue.abort();
                }
            }
            Next::AskSnapshot => drained.notify_one(),
            Next::Close => return drop(writer.shutdown().await),
        }
        // One large frame must not hold its memory for the life of the connection.
        batch.shrink_to(READ_LEN);
    }
}

struct Connection<'a> {
    id: ConnectionId,
    daemon: DaemonHandle,
    queue: SendQueue,
    /// The writer's signal that the client needs a snapshot.
    drained: &'a Notify,
    reader: OwnedReadHalf,
    frames: Frames,
    /// Whether any frame has arrived, which ends the handshake's time limit.
    has_frame: bool,
    /// Set once the client has asked for heartbeats.
    last_heartbeat: Option<Instant>,
    /// The request by which a remote UI has asked for a feed.
    feed: Option<(Reply, Request)>,
    caller: Option<Caller>,
    /// Set by `Hello`.
    session: Option<SessionHandle>,
    origin: Origin,
}

impl Connection<'_> {
    async fn run(&mut self) -> End {
        let late = tokio::time::sleep(Deadline::Handshake.scale_duration(HANDSHAKE_TIMEOUT));
        tokio::pin!(late);
        let greeted = tokio::select! {
            greeted = self.greet() => greeted,
            () = &mut late => Err(timed_out()),
        };
        let client = match greeted {
            Ok(client) => client,
            Err(end) => return end,
        };
        if client.protocol == succession::INQUIRY {
            return self.answer_inquiry().await;
        }
        if let Err(error) = Preamble::new(BUILD).check(&client) {
            return error.into();
        }

        let mut buffer = vec![0; READ_LEN];
        loop {
            // This comes first because frames may have arrived together with the preamble.
            if let Err(end) = self.route_frames().await {
                return end;
            }
            tokio::select! {
                count = self.reader.read(&mut buffer) => match count {
                    Ok(0) | Err(_) => return End::Gone,
                    Ok(count) => self.frames.push(&buffer[..count]),
                },
                () = self.drained.notified() => self.post(Input::Drained(self.id)),
                () = &mut late, if !self.has_frame => return timed_out(),
            }
            if self
                .last_heartbeat
                .is_some_and(|last| last.elapsed() >= HEARTBEAT_INTERVAL)
            {
                self.send_heartbeat();
            }
        }
    }

    /// Tells a program that may stop this daemon what that would lose. It learns of the exit from
    /// the end of the connection.
    async fn answer_inquiry(&mut self) -> End {
        self.queue
            .send_bytes(succession::encode_incumbent(Incumbent {
                process: std::process::id(),
                hands_over: self.daemon.holders.is_some(),
            }));
        let stakes = timeout(
            Deadline::Answer.scale_duration(STAKES_TIMEOUT),
            self.daemon.stakes(),
        );
        let stakes = stakes.await.ok().flatten();
        self.queue
            .send_bytes(succession::encode_stakes(stakes.as_deref()));

        drop(self.reader.read_u8().await);
        End::Gone
    }

    fn send_heartbeat(&mut self) {
        self.last_heartbeat = Some(Instant::now());
        self.queue.send(&ServerMessage::Pong(HEARTBEAT));
    }

    /// Reads the client's preamble.
    async fn greet(&mut self) -> Result<Preamble, End> {
        let mut reader = PreambleReader::default();
        let mut buffer = vec![0; READ_LEN];
        loop {
            let count = self.reader.read(&mut buffer).await.unwrap_or(0);
            if count == 0 {
                return Err(match reader.noise() {
                    [] => End::Gone,
                    noise => WireError::Magic(noise.to_vec()).into(),
                });
            }
            if let Some((preamble, noise, rest)) = reader.push(&buffer[..count])? {
                // Over ssh, a login shell may print something first. On the socket it is an error.
                if !noise.is_empty() {
                    return Err(WireError::Magic(noise).into());
                }
                self.frames = Frames::new(rest);
                return Ok(preamble);
            }
        }
    }

    /// Routes the frames that have been read. Consecutive replication messages stay together.
    async fn route_frames(&mut self) -> Result<(), End> {
        let mut batch = Vec::new();
        loop {
            let frame = self.frames.next_client();
            if self.frames.inflated_len().is_some() {
                self.queue.start_compressing();
            }
            self.has_frame |= matches!(frame, Ok(Some(_)));
            let frame = match frame {
                Ok(Some(message)) if self.is_for_session(&message) => {
                    batch.push(message);
                    continue;
                }
                other => other,
            };
            self.forward(std::mem::take(&mut batch)).await?;
            match frame? {
                None => return Ok(()),
                Some(ClientMessage::Request(_, Request::Restrict(session))) => {
                    self.serve_viewer(session).await?;
                    return Err(End::Gone);
                }
                Some(ClientMessage::Request(id, request)) => self.request(id, request).await,
                Some(message) => self.control(message).await?,
            }
            self.wait_for_room().await;
        }
    }

    /// A client that does not read its replies is not read from either. The queue may be full of
    /// messages that wait for a snapshot, so that is still requested.
    async fn wait_for_room(&self) {
        loop {
            tokio::select! {
                biased;
                () = self.queue.room() => return,
                () = self.drained.notified() => self.post(Input::Drained(self.id)),
            }
        }
    }

    /// Hands the rest of the connection to a [`Viewer`], which can reach only one session.
    async fn serve_viewer(&mut self, name: SessionName) -> Result<(), End> {
        if self.session.is_some() {
            return Err(protocol(
                "a connection can become read-only only before Hello",
            ));
        }
        let Ok(_permit) = self.daemon.viewers.try_acquire() else {
            let message = "apexd has too many read-only connections; try again later";
            return Err(End::Refused(ErrorMessage::new(ErrorCode::Limit, message)));
        };
        let found = self.daemon.find(name, IfMissing::Fail).await;
        let session = self.session.insert(found.map_err(End::Refused)?);
        let viewer = Viewer::new(self.id, self.queue.clone(), session.clone());
        let serving = viewer.serve(&mut self.reader, &mut self.frames, self.drained);
        serving.await.map_err(End::Refused)
    }

    const fn is_for_session(&self, message: &ClientMessage) -> bool {
        self.session.is_some()
            && !matches!(
                message,
                ClientMessage::Hello(_) | ClientMessage::Ping(_) | ClientMessage::Request(..)
            )
    }

    async fn forward(&self, messages: Vec<ClientMessage>) -> Result<(), End> {
        if let Some(session) = self.session.as_ref().filter(|_| !messages.is_empty()) {
            session.send(Input::Messages(self.id, messages)).await?;
            self.wait_for_room().await;
        }
        Ok(())
    }

    async fn control(&mut self, message: ClientMessage) -> Result<(), End> {
        match message {
            ClientMessage::Ping(HEARTBEAT) => self.send_heartbeat(),
            ClientMessage::Ping(number) => self.queue.send(&ServerMessage::Pong(number)),
            ClientMessage::Hello(_) if self.session.is_some() => {
                return Err(protocol("received a second Hello; open another connection"));
            }
            ClientMessage::Hello(hello) => self.attach(hello).await?,
            ClientMessage::Detach => return Err(End::Gone),
            _ => return Err(needs_hello()),
        }
        Ok(())
    }

    async fn attach(&mut self, hello: Hello) -> Result<(), End> {
        let found = self.daemon.find(hello.session.clone(), IfMissing::Create);
        let session = found.await.map_err(End::Refused)?;
        if let Some(environments) = self.daemon.environments.get(session.id) {
            environments.attach(self.id, std::mem::take(&mut self.origin), &hello);
        }
        let peer = Peer::Socket(self.queue.clone());
        session.send(Input::Connect(self.id, peer)).await?;
        if let Some(caller) = self.caller.filter(|it| it.session == session.id) {
            session.send(Input::Caller(self.id, caller)).await?;
        }
        if let Some((reply, request)) = self.feed.take() {
            session.send(Input::Request(reply, request)).await?;
        }
        self.session = Some(session);
        self.forward(vec![ClientMessage::Hello(hello)]).await
    }

    /// Routes a request. It waits until a session has handled it, so that a connection has one
    /// request in the queue at most, and keys written directly to a pty cannot overtake it.
    async fn request(&mut self, id: RequestId, request: Request) {
        let reply = Reply::new(self.id, Peer::Socket(self.queue.clone()), id);
        match request {
            Request::Login(login) => {
                self.caller = Caller::of(&login);
                self.origin.environment = Some(login.into());
            }
            Request::Interactive(directory) => {
                self.origin.directory = Some(project::resolve(&path_of(&directory)));
            }
            Request::Feed(_) if self.session.is_none() => self.feed = Some((reply, request)),
            Request::Daemon(request) => self.daemon.request(reply, request).await,
            Request::Subscribe(Topic::Sessions) => {
                self.daemon.send(daemon::Input::Subscribe(reply)).await;
            }
            request if self.type_directly(&reply, &request) => {}
            request => {
                if let Err(error) = self.call_session(&reply, request).await {
                    reply.send(Err(error));
                }
            }
        }
    }

    /// Writes keys to a pty without waking the session, if it has allowed that.
    fn type_directly(&self, reply: &Reply, request: &Request) -> bool {
        let Request::Terminal(TerminalRequest::Input(input)) = request else {
            return false;
        };
        let routes = &self.daemon.routes;
        let written = routes.with(self.id, input.term, |keys| keys.receive(input));
        written
            .map(|answer| answer.map(|answer| reply.send(answer)))
            .is_some()
    }

    async fn call_session(&self, reply: &Reply, request: Request) -> Result<(), ErrorMessage> {
        let session = match (&request, &self.session) {
            (Request::Inspect(Some(name), _), _) => {
                self.daemon.find(name.clone(), IfMissing::Fail).await?
            }
            (_, Some(session)) => session.clone(),
            (Request::Inspect(None, _), None) => {
                let message =
                    "the query does not name a session, and the client has not attached to one";
                return Err(ErrorMessage::new(ErrorCode::NotFound, message));
            }
            (_, None) => {
                let message = "this request needs a session; send Hello first";
                return Err(ErrorMessage::new(ErrorCode::Protocol, message));
            }
        };
        Ok(session.call(Input::Request(reply.clone(), request)).await?)
    }

    fn post(&self, input: Input) {
        if let Some(session) = &self.session {
            session.post(input);
        }
    }
}
