//! One connection: its first frame, then its messages, each handed to whom it concerns.
//!
//! What a peer does wrong ends its own connection, after an error that says what it was.

use std::io::Write as _;
use std::time::Duration;

use apex_core::ids::{ConnectionId, RequestId, SessionId};
use apex_core::protocol::features::{self, Features};
use apex_core::protocol::v2::extension::shell::ShellRequest;
use apex_core::protocol::v2::extension::{self, ClientFrame, Request};
use apex_core::protocol::v2::{
    Answer, ClientMessage, ErrorCode, ErrorMessage, Hello, Query, ServerMessage, SessionName,
};
use apex_core::protocol::wire::{self, Frames, Preamble, PreambleReader, WireError};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::time::timeout;

use crate::config::{HANDSHAKE_TIMEOUT_MS, READ_LEN};
use crate::desk::{Ask, Desk, SessionDoor};
use crate::environment::Origin;
use crate::extensions::SessionRequest;
use crate::locate;
use crate::outlet::{Next, Outlet};
use crate::project;
use crate::seam::{Asker, Peer, SessionInput};
use crate::storage::files::{path_of, paths};

/// What this build calls itself in the first frame.
pub const BUILD: &str = concat!("apexd ", env!("CARGO_PKG_VERSION"));

const HANDSHAKE_TIMEOUT: Duration = Duration::from_millis(HANDSHAKE_TIMEOUT_MS);

/// Why a connection ends.
enum End {
    /// The peer left.
    Gone,
    /// The peer is told this.
    Refused(ErrorMessage),
}

impl From<WireError> for End {
    fn from(error: WireError) -> Self {
        Self::Refused(ErrorMessage::new(ErrorCode::Protocol, error.to_string()))
    }
}

fn protocol(message: &str) -> End {
    End::Refused(ErrorMessage::new(ErrorCode::Protocol, message))
}

/// A slow link is not a protocol error, which would make a reconnecting UI exit.
fn timed_out() -> End {
    let message = "timed out waiting for the handshake; check the connection and try again";
    End::Refused(ErrorMessage::new(ErrorCode::Retry, message))
}

/// Tells a peer why it is not served, and ends the connection, on which nothing was said yet: there
/// is room for these words, and nobody waits for the peer.
pub fn refuse(stream: UnixStream, error: ErrorMessage) {
    let shards = Vec::new();
    let mut words = Preamble::new(BUILD).encode();
    words.extend(wire::encode_server(&ServerMessage::Error { error, shards }));
    // Who has gone already wants to hear nothing.
    drop(stream.into_std().and_then(|mut to| to.write_all(&words)));
}

/// Serves a connection to its end.
pub async fn serve(stream: UnixStream, desk: Desk) {
    let id = desk.connections.next();
    let outlet = Outlet::new();
    outlet.send_bytes(Preamble::new(&[BUILD, features::BUILD_SUFFIX].concat()).encode());
    outlet.send_bytes(wire::encode_features(Features::ALL));
    let (reader, writer) = stream.into_split();
    let asked = Notify::new();
    let mut connection = Connection {
        id,
        desk,
        outlet: outlet.clone(),
        reader,
        frames: Frames::default(),
        build: String::new(),
        has_spoken: false,
        has_sent_extension: false,
        joined: None,
        origin: Origin::default(),
    };
    let writing = write(writer, outlet.clone(), &asked);
    tokio::pin!(writing);
    let end = tokio::select! {
        end = connection.run(&asked) => end,
        () = &mut writing => End::Gone,
    };
    connection.leave().await;
    match end {
        End::Gone => outlet.abort(),
        End::Refused(error) => {
            // Its words may quote what the peer sent.
            tracing::info!(connection = %id, code = ?error.code, "a connection was refused");
            outlet.send(&ServerMessage::Error {
                error,
                shards: Vec::new(),
            });
            outlet.close();
            // A peer that does not read its last words is left alone.
            drop(timeout(HANDSHAKE_TIMEOUT, writing).await);
        }
    }
}

/// Writes what the outlet holds until it closes or the peer is gone.
async fn write(mut writer: OwnedWriteHalf, outlet: Outlet, asked: &Notify) {
    let mut batch = Vec::new();
    loop {
        match outlet.next(&mut batch).await {
            Next::Write => {
                if writer.write_all(&batch).await.is_err() {
                    return outlet.abort();
                }
            }
            Next::AskSnapshot => asked.notify_one(),
            Next::Close => {
                drop(writer.shutdown().await);
                return;
            }
        }
        // One large frame must not hold its memory for the life of the connection.
        batch.shrink_to(READ_LEN);
    }
}

struct Connection {
    id: ConnectionId,
    desk: Desk,
    outlet: Outlet,
    reader: OwnedReadHalf,
    frames: Frames,
    /// The build string in the peer's preamble.
    build: String,
    /// Whether a message of the peer came.
    has_spoken: bool,
    has_sent_extension: bool,
    joined: Option<SessionDoor>,
    origin: Origin,
}

impl Connection {
    async fn run(&mut self, asked: &Notify) -> End {
        let late = tokio::time::sleep(HANDSHAKE_TIMEOUT);
        tokio::pin!(late);
        let greeted = tokio::select! {
            greeted = self.greet() => greeted,
            () = &mut late => Err(timed_out()),
        };
        if let Err(end) = greeted {
            return end;
        }
        let mut buffer = vec![0; READ_LEN];
        loop {
            // At first what came behind the peer's first frame: a peer that waits for an answer
            // sends nothing that would wake this connection again.
            if let Err(end) = self.take_messages().await {
                return end;
            }
            tokio::select! {
                count = self.reader.read(&mut buffer) => match count {
                    Ok(0) | Err(_) => return End::Gone,
                    Ok(count) => self.frames.push(&buffer[..count]),
                },
                () = asked.notified() => self.tell_room().await,
                () = &mut late, if !self.has_spoken => return timed_out(),
            }
        }
    }

    /// Reads the peer's first frame.
    async fn greet(&mut self) -> Result<(), End> {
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
            if let Some((preamble, noise, behind)) = reader.push(&buffer[..count])? {
                // Noise comes from shells between two programs; on the socket nobody else speaks.
                if !noise.is_empty() {
                    return Err(WireError::Magic(noise).into());
                }
                Preamble::new(BUILD).check(&preamble)?;
                self.build = preamble.build;
                self.frames = Frames::new(behind);
                return Ok(());
            }
        }
    }

    /// Takes what was read. Messages for the session go to it together, as they came.
    async fn take_messages(&mut self) -> Result<(), End> {
        let mut batch = Vec::new();
        loop {
            let next = self.frames.next_client_frame();
            self.has_spoken |= matches!(next, Ok(Some(_)));
            match next {
                Ok(Some(ClientFrame::Message(message)))
                    if self.joined.is_some() && is_for_session(&message) =>
                {
                    batch.push(message);
                    continue;
                }
                _ => self.pass_on(std::mem::take(&mut batch)).await?,
            }
            match next? {
                None => return Ok(()),
                Some(ClientFrame::Message(message)) => self.take(message).await?,
                Some(ClientFrame::Extension(id, request)) => self.take_extension(id, request).await,
            }
            // A peer that asks and does not read is not listened to meanwhile.
            self.outlet.room().await;
        }
    }

    async fn take(&mut self, message: ClientMessage) -> Result<(), End> {
        match message {
            ClientMessage::Ping(number) => self.outlet.send(&ServerMessage::Pong(number)),
            ClientMessage::Query {
                request,
                session,
                query,
            } => {
                self.query(request, session, query).await;
            }
            ClientMessage::SessionNew { request, label } => {
                self.ask(request, Ask::SessionNew(label)).await;
            }
            ClientMessage::SessionRename {
                request,
                label,
                new_label,
            } => {
                self.ask(request, Ask::SessionRename { label, new_label })
                    .await;
            }
            ClientMessage::SessionDelete { request, label } => {
                self.ask(request, Ask::SessionDelete(label)).await;
            }
            ClientMessage::SessionImport {
                request,
                path,
                label,
            } => {
                self.ask(request, Ask::SessionImport { path, label }).await;
            }
            ClientMessage::Tool { request, order } => self.ask(request, Ask::Tool(order)).await,
            ClientMessage::Hello(_) if self.joined.is_some() => {
                return Err(protocol("received a second Hello; open another connection"));
            }
            ClientMessage::Hello(hello) => {
                self.join(hello).await?;
            }
            ClientMessage::Detach if self.joined.is_none() => return Err(End::Gone),
            message => self.pass_on(vec![message]).await?,
        }
        Ok(())
    }

    /// Answers the requests that need no session, and forwards the others.
    async fn take_extension(&mut self, id: RequestId, request: Request) {
        self.has_sent_extension = true;
        let taken = match request {
            Request::Unknown => Err(extension::unsupported()),
            Request::Shell(ShellRequest::Login(login)) => {
                self.origin.environment = Some(login.into());
                Ok(())
            }
            Request::Shell(ShellRequest::Interactive(directory)) => {
                self.origin.directory = Some(project::resolve(&path_of(&directory)));
                Ok(())
            }
            Request::Shell(request @ ShellRequest::Project(_)) => {
                let answer = tokio::task::spawn_blocking(move || locate::answer(&request)).await;
                return self
                    .asker()
                    .reply(id, answer.unwrap_or_else(|_| Err(ended())));
            }
            Request::ResolvePaths(names) => {
                let resolving = tokio::task::spawn_blocking(move || paths::canonical_names(&names));
                let answer = resolving.await.map(Answer::Lines).map_err(|_| ended());
                return self.asker().reply(id, answer);
            }
            Request::ListTrust | Request::SetTrust { .. } => {
                let answer = match self.desk.trust.clone() {
                    Some(store) => store.answer(request).await,
                    None => Err(extension::unsupported()),
                };
                return self.asker().reply(id, answer);
            }
            Request::TerminalInput(ref input) => {
                match self
                    .desk
                    .routes
                    .with(self.id, input.term, |keys| keys.receive(input))
                {
                    Some(Some(answer)) => return self.asker().reply(id, answer),
                    Some(None) => Ok(()),
                    None => self.forward_extension(id, request).await,
                }
            }
            Request::Excerpt { ref session, .. } => {
                match self.desk.find(session.clone(), false).await {
                    Ok(door) => self.queue_extension(door.session, id, request).await,
                    Err(error) => Err(error),
                }
            }
            Request::UnsavedPrivate(session) => self.queue_extension(session, id, request).await,
            request => self.forward_extension(id, request).await,
        };
        if let Err(error) = taken {
            self.asker().reply(id, Err(error));
        }
    }

    async fn forward_extension(&self, id: RequestId, request: Request) -> Result<(), ErrorMessage> {
        let Some(door) = &self.joined else {
            let message = "this request needs a session; send Hello first";
            return Err(ErrorMessage::new(ErrorCode::Protocol, message));
        };
        // Requests have their own queue, so wait until the session has taken earlier messages.
        let (reply, drained) = oneshot::channel();
        drop(door.inputs.send(SessionInput::Kept { reply }).await);
        drained.await.map_err(|_| ended())?;
        self.queue_extension(door.session, id, request).await
    }

    async fn queue_extension(
        &self,
        session: SessionId,
        id: RequestId,
        request: Request,
    ) -> Result<(), ErrorMessage> {
        let (taken, done) = oneshot::channel();
        let request = SessionRequest {
            client: self.asker(),
            id,
            request,
            taken,
        };
        self.desk.extensions.send(session, request);
        done.await.map_err(|_| ended())
    }

    fn asker(&self) -> Asker {
        let session = self.joined.as_ref().map_or_else(nil, |door| door.session);
        Asker {
            session,
            connection: self.id,
            peer: Peer::Socket(self.outlet.clone()),
        }
    }

    async fn ask(&self, request: RequestId, ask: Ask) {
        self.desk.ask(self.asker(), request, ask).await;
    }

    async fn query(&self, request: RequestId, session: Option<SessionName>, query: Query) {
        if let Some(ask) = Ask::from_query(&query) {
            return self.ask(request, ask).await;
        }
        let asker = self.asker();
        let door = match (session, &self.joined) {
            (None, Some(door)) => Ok(door.clone()),
            (None, None) => Err(ErrorMessage::new(
                ErrorCode::NotFound,
                "the query does not name a session, and the client has not attached to one",
            )),
            (Some(name), _) => self.desk.find(name, false).await,
        };
        match door {
            Err(error) => asker.reply(request, Err(error)),
            Ok(door) => {
                let input = SessionInput::Query {
                    asker: asker.clone(),
                    request,
                    query,
                };
                if let Err(mpsc::error::SendError(_)) = door.inputs.send(input).await {
                    asker.reply(request, Err(ended()));
                }
            }
        }
    }

    async fn join(&mut self, hello: Hello) -> Result<(), End> {
        let door = self
            .desk
            .find(hello.session.clone(), true)
            .await
            .map_err(End::Refused)?;
        let connection = self.id;
        if let Some(environments) = self.desk.environments.get(door.session) {
            environments.attach(connection, std::mem::take(&mut self.origin), &hello);
        }
        let inferred = Features::of_client(&self.build, self.has_sent_extension);
        self.outlet
            .set_peer_features(self.frames.announced().unwrap_or(inferred));
        let peer = Peer::Socket(self.outlet.clone());
        for input in [
            SessionInput::Connect { connection, peer },
            SessionInput::Messages {
                connection,
                messages: vec![ClientMessage::Hello(hello)],
            },
        ] {
            door.inputs
                .send(input)
                .await
                .map_err(|_| End::Refused(ended()))?;
        }
        self.joined = Some(door);
        Ok(())
    }

    async fn pass_on(&self, messages: Vec<ClientMessage>) -> Result<(), End> {
        if messages.is_empty() {
            return Ok(());
        }
        let Some(door) = &self.joined else {
            return Err(protocol("the first message must be Hello or a query"));
        };
        let input = SessionInput::Messages {
            connection: self.id,
            messages,
        };
        // A session that has ended has told this peer why, and closed the outlet.
        let sent = door.inputs.send(input).await;
        sent.map_err(|_| End::Refused(ended()))?;
        self.outlet.room().await;
        Ok(())
    }

    async fn tell_room(&self) {
        if let Some(door) = &self.joined {
            drop(
                door.inputs
                    .send(SessionInput::Room {
                        connection: self.id,
                    })
                    .await,
            );
        }
    }

    async fn leave(&mut self) {
        if let Some(door) = self.joined.take() {
            drop(
                door.inputs
                    .send(SessionInput::Disconnect {
                        connection: self.id,
                    })
                    .await,
            );
        }
    }
}

/// Returns whether a message of a peer that has joined is the session's alone to answer.
const fn is_for_session(message: &ClientMessage) -> bool {
    matches!(
        message,
        ClientMessage::Append(_)
            | ClientMessage::Propose(_)
            | ClientMessage::Decided { .. }
            | ClientMessage::Ack(_)
            | ClientMessage::CreateShard(_)
            | ClientMessage::DeleteShard(_)
            | ClientMessage::MetaRequest { .. }
            | ClientMessage::HashMark { .. }
            | ClientMessage::HashMarks(_)
    )
}

const fn nil() -> SessionId {
    SessionId(uuid::Uuid::nil())
}

fn ended() -> ErrorMessage {
    ErrorMessage::new(ErrorCode::NotFound, "the session has been closed")
}
