//! The connection to the daemon: all sockets of this crate.
//!
//! 1. No task and no channel: whoever waits for a message reads the socket in place, so that a
//!    message costs one wake-up and one read, and a key press is on its way when `send` returns.
//! 2. What the socket does not take at once is kept here, in order, and goes out while somebody
//!    receives. Much of it waits as it is: its entries are in the log anyway, however long a text
//!    is that was pasted. A daemon that reads nothing is an error at [`OUT_COUNT_MAX`].
//! 3. A peer that hangs up may have said why. So a failed write is not reported by `send`: what
//!    the peer sent before is received first, and then the end.

use std::collections::VecDeque;
use std::fmt;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use apex_replica::bytes::Bytes;
use apex_replica::ids::Shard;
use apex_replica::protocol::wire::{self, Frames, Preamble, WireError};
use apex_replica::protocol::{ClientMessage, HEARTBEAT, ServerMessage};
use apex_replica::timeouts::Deadline;
use apex_ui_model::handshake::Handshake;
use tokio::io::Interest;
use tokio::net::UnixStream;
use tokio::time::{sleep, timeout};

use control::Control;
pub(crate) use error::CONNECT_MS;
pub use error::LinkError;
use heartbeat::Heartbeat;
use runtime::RuntimeDir;

pub mod runtime;

mod destination;
mod error;
mod forward;
mod heartbeat;

mod control;

pub mod start;

pub mod login;
mod masters;
mod noise;
pub mod ssh;

pub mod remote;

pub mod route;

mod attempt;
mod forwarder;

pub mod connection;

#[cfg(test)]
pub(crate) mod scratch;

/// Messages that may wait for the daemon to read them.
pub(crate) const OUT_COUNT_MAX: usize = 1 << 16;
/// Bytes that are encoded ahead, and a message.
const OUT_LEN_MAX: usize = 4 << 20;
/// Bytes read at once: what a Unix socket holds by default.
const READ_LEN: usize = 208 << 10;
/// The metalog's entries after which no further message is joined to them.
const JOINED_COUNT_MAX: usize = 4096;
/// How often to come again to a daemon that ended before it said a word, and after how many
/// milliseconds each time: another one may be taking its place.
const ENDED_COUNT_MAX: u32 = 25;
const ENDED_POLL_MS: u64 = 20;
/// How long to wait when the daemon's queue of connections is full, in milliseconds.
const BACKLOG_POLL_MS: u64 = 10;

/// A connection to a daemon that speaks our protocol.
pub struct Link {
    stream: UnixStream,
    peer: Preamble,
    frames: Frames,
    chunk: Box<[u8]>,
    /// The next message, if it has been read but could not be joined to the previous one.
    ahead: Option<Result<ServerMessage, LinkError>>,
    /// Empty only if nothing waits at all.
    out: VecDeque<u8>,
    /// What comes behind that.
    waiting: VecDeque<ClientMessage>,
    write_error: Option<io::Error>,
    heartbeat: Option<Heartbeat>,
    is_compressed: bool,
    /// A warning from `apex proxy` about the server's login scripts.
    warning: Option<String>,
    /// The control socket of its ssh, if it is a UI's.
    control: Option<Arc<Control>>,
}

impl Link {
    /// Connects to the daemon of a runtime directory and checks that both sides understand each
    /// other; all of it within [`CONNECT_MS`].
    ///
    /// # Errors
    /// [`LinkError::NoDaemon`] when none runs; otherwise why there is no connection.
    pub async fn connect(dir: &RuntimeDir) -> Result<Self, LinkError> {
        let open = async {
            let mut ended = 0;
            loop {
                let opened = match connect_bare(dir).await {
                    Ok(stream) => Self::open(stream, &[]).await,
                    Err(error) => Err(error),
                };
                match &opened {
                    Err(LinkError::Wire(WireError::Magic(said))) if said.is_empty() => {}
                    Err(LinkError::NoDaemon { .. }) if ended > 0 => {}
                    _ => return opened,
                }
                ended += 1;
                if ended > ENDED_COUNT_MAX {
                    return opened;
                }
                sleep(Duration::from_millis(ENDED_POLL_MS)).await;
            }
        };
        let socket = || dir.socket();
        let limit = Duration::from_millis(Deadline::Handshake.scale(CONNECT_MS));
        match timeout(limit, open).await {
            Ok(Err(LinkError::Wire(WireError::Magic(_)))) => {
                Err(LinkError::NotApexd { socket: socket() })
            }
            Ok(result) => result,
            Err(_) => Err(LinkError::Silent { socket: socket() }),
        }
    }

    /// Exchanges first frames with a peer. One that ends before, or says too much else, is refused
    /// with [`WireError::Magic`] and what it said. `start` has been read already.
    async fn open(stream: UnixStream, start: &[u8]) -> Result<Self, LinkError> {
        let mut link = Self {
            stream,
            peer: Preamble::new(""),
            frames: Frames::default(),
            chunk: vec![0; READ_LEN].into_boxed_slice(),
            ahead: None,
            out: VecDeque::new(),
            waiting: VecDeque::new(),
            write_error: None,
            heartbeat: None,
            is_compressed: false,
            warning: None,
            control: None,
        };
        let mut handshake = Handshake::default();
        let mut pushed = handshake.push(start);
        let agreed = loop {
            match pushed {
                Ok(Some(agreed)) => break agreed,
                Ok(None) => {}
                Err(WireError::Version { ours, theirs }) => {
                    return Err(LinkError::Mismatch { ours, theirs });
                }
                Err(error) => return Err(error.into()),
            }
            pushed = match link.try_read()? {
                Some(0) => return Err(WireError::Magic(handshake.noise().to_vec()).into()),
                Some(len) => handshake.push(&link.chunk[..len]),
                None => {
                    link.wait().await?;
                    Ok(None)
                }
            };
        };
        (link.peer, link.frames) = (agreed.peer, agreed.frames);
        link.out.extend(agreed.answer);
        link.flush().await?;
        Ok(link)
    }

    /// Makes [`Self::receive`] fail once the daemon stops answering.
    fn start_heartbeat(&mut self) -> Result<(), LinkError> {
        if self.heartbeat.is_some() {
            return Ok(());
        }
        self.heartbeat = Some(Heartbeat::start());
        self.send(&ClientMessage::Ping(HEARTBEAT))
    }

    /// Compresses long frames in both directions from now on.
    fn start_compressing(&mut self) {
        if !self.is_compressed {
            self.is_compressed = true;
            self.out.extend(wire::request_compression());
            self.write_queued();
        }
    }

    fn pack(&self, frame: Vec<u8>) -> Vec<u8> {
        if self.is_compressed {
            wire::compress(frame)
        } else {
            frame
        }
    }

    /// Takes the warning about the login on another machine.
    pub const fn take_warning(&mut self) -> Option<String> {
        self.warning.take()
    }

    /// Returns what the daemon said of itself.
    #[must_use]
    pub const fn peer(&self) -> &Preamble {
        &self.peer
    }

    /// Waits for the next message, and writes what waits to be written meanwhile. Nothing is lost
    /// when the future is dropped before it is done.
    ///
    /// # Errors
    /// [`LinkError::Closed`] at the end, [`LinkError::Io`] and [`LinkError::Wire`] when the
    /// connection is of no use any more.
    pub async fn receive(&mut self) -> Result<ServerMessage, LinkError> {
        loop {
            if let Some(message) = self.try_receive()? {
                return Ok(message);
            }
            self.wait().await?;
        }
    }

    /// Returns the next message if it is there already, as far as the runtime has looked at the
    /// socket: a loop that never waits must yield before.
    ///
    /// # Errors
    /// As [`Self::receive`].
    fn try_receive(&mut self) -> Result<Option<ServerMessage>, LinkError> {
        if let Some(ahead) = self.ahead.take() {
            return ahead.map(Some);
        }

        loop {
            match self.frames.next_server()? {
                Some(ServerMessage::Pong(HEARTBEAT)) => continue,
                Some(message) => return Ok(Some(message)),
                None => {}
            }
            match self.try_read()? {
                Some(0) => return Err(LinkError::Closed(self.write_error.take())),
                Some(len) => self.frames.push(&self.chunk[..len]),
                None => return Ok(None),
            }
            if let Some(heartbeat) = &mut self.heartbeat {
                *heartbeat = Heartbeat::start();
            }
        }
    }

    /// Like [`Self::try_receive`], but joins consecutive messages with entries of the metalog.
    ///
    /// When another UI takes the lead, each window's leases move in messages of their own. A UI
    /// examines every window after such a message, so one at a time they take quadratic time.
    pub(crate) fn try_receive_joined(&mut self) -> Result<Option<ServerMessage>, LinkError> {
        let mut entries = match self.try_receive()? {
            Some(ServerMessage::Entries(entries)) if is_metalog(&entries) => entries,
            other => return Ok(other),
        };

        while entries.len() < JOINED_COUNT_MAX {
            match self.try_receive() {
                Ok(Some(ServerMessage::Entries(more))) if is_metalog(&more) => entries.extend(more),
                other => {
                    self.ahead = other.transpose();
                    break;
                }
            }
        }
        Ok(Some(ServerMessage::Entries(entries)))
    }

    /// Sends a message: at once as far as the socket takes it, the rest while somebody receives
    /// or flushes. A connection that ended is reported by [`Self::receive`].
    ///
    /// # Errors
    /// [`LinkError::Stalled`] when the daemon has not read for [`OUT_COUNT_MAX`] messages.
    pub fn send(&mut self, message: &ClientMessage) -> Result<(), LinkError> {
        if self.write_error.is_some() {
            return Ok(());
        }
        if !self.waiting.is_empty() || self.out.len() > OUT_LEN_MAX {
            return self.enqueue(message.clone());
        }
        let bytes = self.pack(wire::encode_client(message));
        let mut rest = bytes.as_slice();
        while self.out.is_empty() && !rest.is_empty() {
            match self.stream.try_write(rest) {
                Ok(len) => rest = &rest[len..],
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                Err(error) => {
                    self.write_error = Some(error);
                    return Ok(());
                }
            }
        }
        self.out.extend(rest);
        self.write_queued();
        Ok(())
    }

    fn enqueue(&mut self, message: ClientMessage) -> Result<(), LinkError> {
        let count = self.waiting.len();
        if count >= OUT_COUNT_MAX {
            return Err(LinkError::Stalled { count });
        }
        if self.out.is_empty() {
            self.out.extend(self.pack(wire::encode_client(&message)));
        } else {
            self.waiting.push_back(message);
        }
        self.write_queued();
        Ok(())
    }

    /// Waits until everything sent is with the system, or the connection has ended.
    ///
    /// # Errors
    /// [`LinkError::Io`] when the system cannot wait for the socket.
    pub async fn flush(&mut self) -> Result<(), LinkError> {
        while !self.out.is_empty() {
            self.stream.writable().await.map_err(LinkError::Io)?;
            self.write_queued();
        }
        Ok(())
    }

    async fn wait(&mut self) -> Result<(), LinkError> {
        let interest = if self.out.is_empty() {
            Interest::READABLE
        } else {
            Interest::READABLE | Interest::WRITABLE
        };
        let beat = async { Some(self.heartbeat.as_mut()?.beat().await) };
        let ready = tokio::select! {
            biased;
            ready = self.stream.ready(interest) => ready.map_err(LinkError::Io)?,
            Some(beat) = beat => {
                beat.map_err(LinkError::Io)?;
                return self.send(&ClientMessage::Ping(HEARTBEAT));
            }
        };
        if ready.is_writable() {
            self.write_queued();
        }
        Ok(())
    }

    fn write_queued(&mut self) {
        while !self.out.is_empty() {
            match self.stream.try_write(self.out.as_slices().0) {
                Ok(len) => drop(self.out.drain(..len)),
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return,
                Err(error) => {
                    self.out.clear();
                    self.waiting.clear();
                    self.write_error = Some(error);
                }
            }
            if self.out.is_empty()
                && let Some(message) = self.waiting.pop_front()
            {
                self.out.extend(self.pack(wire::encode_client(&message)));
            }
        }
    }

    /// Reads what is there into the chunk and returns its length; 0 is the end.
    fn try_read(&mut self) -> Result<Option<usize>, LinkError> {
        match self.stream.try_read(&mut self.chunk) {
            Ok(len) => Ok(Some(len)),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(None),
            // A peer that ends with our bytes unread resets the connection; it is its end.
            Err(error) if error.kind() == io::ErrorKind::ConnectionReset => Ok(Some(0)),
            Err(error) => Err(LinkError::Io(error)),
        }
    }
}

impl fmt::Debug for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Link")
            .field("peer", &self.peer)
            .field("out_len", &self.out.len())
            .finish_non_exhaustive()
    }
}

fn is_metalog(entries: &[(Shard, Bytes)]) -> bool {
    entries.iter().all(|(shard, _)| *shard == Shard::Meta)
}

/// Connects to whatever listens in a runtime directory, without a word.
///
/// # Errors
/// [`LinkError::NoDaemon`] when nobody does; otherwise why there is no connection.
pub async fn connect_bare(dir: &RuntimeDir) -> Result<UnixStream, LinkError> {
    let socket = dir.socket();
    if !dir.check()? {
        return Err(LinkError::NoDaemon { socket });
    }
    loop {
        match UnixStream::connect(&socket).await {
            Ok(stream) => return Ok(stream),
            Err(error) => match error.kind() {
                io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => {
                    return Err(LinkError::NoDaemon { socket });
                }
                // Its queue of connections is full: it is busy, or it hangs.
                io::ErrorKind::WouldBlock => sleep(Duration::from_millis(BACKLOG_POLL_MS)).await,
                _ => {
                    return Err(LinkError::Connect {
                        socket,
                        source: error,
                    });
                }
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::RequestId;
    use apex_replica::protocol::request::Inspection;

    use super::runtime::Surroundings;
    use super::scratch::Scratch;
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::UnixListener;

    /// A runtime directory with a socket in it, for a peer that is no daemon.
    struct Fake {
        dir: RuntimeDir,
        listener: UnixListener,
        _scratch: Scratch,
    }

    impl Fake {
        fn new() -> Self {
            let scratch = Scratch::new();
            let dir = RuntimeDir::find(&Surroundings {
                apex_runtime_dir: Some(scratch.path().into()),
                xdg_runtime_dir: None,
                uid: rustix::process::geteuid().as_raw(),
            })
            .unwrap();
            let listener = UnixListener::bind(dir.socket()).unwrap();
            Self {
                dir,
                listener,
                _scratch: scratch,
            }
        }

        /// Connects to a peer that says `greeting` and stays.
        async fn connect(&self, greeting: &[u8]) -> (Result<Link, LinkError>, UnixStream) {
            let accept = async {
                let (mut stream, _) = self.listener.accept().await.unwrap();
                stream.write_all(greeting).await.unwrap();
                stream
            };
            tokio::join!(Link::connect(&self.dir), accept)
        }
    }

    fn theirs() -> Preamble {
        Preamble::new("apexd test")
    }

    #[tokio::test]
    async fn a_peer_of_another_version_is_refused_naming_both() {
        let fake = Fake::new();
        for other in [
            Preamble {
                protocol: 9,
                ..theirs()
            },
            Preamble {
                apply_version: 77,
                ..theirs()
            },
        ] {
            let (result, _stream) = fake.connect(&other.encode()).await;
            let error = result.unwrap_err();
            assert!(matches!(error, LinkError::Mismatch { .. }), "{error}");
            let words = error.to_string();
            assert!(words.contains(&other.to_string()), "{words}");
            assert!(words.contains(&Preamble::new("").to_string()), "{words}");
        }
    }

    #[tokio::test]
    async fn a_silent_link_is_dead_but_one_that_trickles_is_not() {
        let fake = Fake::new();
        let (link, mut stream) = fake.connect(&theirs().encode()).await;
        let mut link = link.unwrap();
        link.start_heartbeat().unwrap();
        tokio::time::pause();
        for byte in wire::encode_server(&ServerMessage::Pong(HEARTBEAT)) {
            timeout(Duration::from_secs(9), link.receive())
                .await
                .unwrap_err();
            stream.write_all(&[byte]).await.unwrap();
            link.stream.readable().await.unwrap();
        }
        let ended = timeout(Duration::from_secs(15), link.receive()).await;
        let error = format!("{:?}", ended.unwrap().unwrap_err());
        assert!(error.contains("no answer for 12 s"), "{error}");
    }

    #[tokio::test]
    async fn a_peer_that_is_no_apexd_is_refused() {
        let fake = Fake::new();
        let noise = vec![b'x'; wire::NOISE_LEN_MAX + 100];
        let (result, _stream) = fake.connect(&noise).await;
        assert!(
            matches!(result, Err(LinkError::NotApexd { .. })),
            "{result:?}"
        );
        let hang_up = async {
            loop {
                drop(fake.listener.accept().await.unwrap());
            }
        };
        let result = tokio::select! {
            result = Link::connect(&fake.dir) => result,
            () = hang_up => unreachable!("it goes on"),
        };
        assert!(
            matches!(result, Err(LinkError::NotApexd { .. })),
            "{result:?}"
        );
    }

    #[tokio::test]
    async fn a_peer_that_says_nothing_or_half_is_given_up_in_time() {
        let whole = theirs().encode();
        for len in [0, whole.len() - 1] {
            let fake = Fake::new();
            let stall = async {
                let (mut stream, _) = fake.listener.accept().await.unwrap();
                stream.write_all(&whole[..len]).await.unwrap();
                // Virtual time would not wait for the socket, so it starts only now.
                tokio::time::pause();
                stream
            };
            let (result, _stream) = tokio::join!(Link::connect(&fake.dir), stall);
            tokio::time::resume();
            assert!(
                matches!(result, Err(LinkError::Silent { .. })),
                "{result:?}"
            );
        }
    }

    #[tokio::test]
    async fn a_socket_that_nobody_listens_at_means_that_no_daemon_runs() {
        let Fake {
            dir,
            listener,
            _scratch,
        } = Fake::new();
        drop(listener);
        let refused = Link::connect(&dir).await;
        assert!(
            matches!(refused, Err(LinkError::NoDaemon { .. })),
            "{refused:?}"
        );
        std::fs::remove_file(dir.socket()).unwrap();
        let missing = Link::connect(&dir).await;
        assert!(
            matches!(missing, Err(LinkError::NoDaemon { .. })),
            "{missing:?}"
        );
    }

    #[tokio::test]
    async fn messages_behind_the_preamble_and_in_pieces_arrive_in_order() {
        let fake = Fake::new();
        let mut greeting = theirs().encode();
        greeting.extend(wire::encode_server(&ServerMessage::Pong(1)));
        let second = wire::encode_server(&ServerMessage::Pong(2));
        greeting.extend(&second[..5]);
        let (link, mut stream) = fake.connect(&greeting).await;
        let mut link = link.unwrap();
        assert_eq!(link.peer(), &theirs());
        assert_eq!(link.receive().await.unwrap(), ServerMessage::Pong(1));
        assert_eq!(link.try_receive().unwrap(), None);
        stream.write_all(&second[5..]).await.unwrap();
        drop(stream);
        assert_eq!(link.receive().await.unwrap(), ServerMessage::Pong(2));
        assert!(matches!(link.receive().await, Err(LinkError::Closed(None))));
    }

    #[tokio::test]
    async fn a_run_of_the_metalogs_entries_is_one_message_and_nothing_overtakes_it() {
        let entries = |shard, numbers: std::ops::Range<u8>| {
            let all = numbers.map(|number| (shard, Bytes::from(vec![number])));
            ServerMessage::Entries(all.collect())
        };
        let mut sent = Vec::from_iter((0..50).map(|index| entries(Shard::Meta, index..index + 1)));
        let rest = [entries(Shard::Layout, 0..1), entries(Shard::Meta, 50..51)];
        sent.extend(rest.clone());

        let fake = Fake::new();
        let mut greeting = theirs().encode();
        greeting.extend(sent.iter().flat_map(wire::encode_server));
        let (link, _stream) = fake.connect(&greeting).await;
        let mut link = link.unwrap();

        let received = Vec::from_iter(std::iter::from_fn(|| link.try_receive_joined().unwrap()));
        assert_eq!(received[0], entries(Shard::Meta, 0..50));
        assert_eq!(received[1..], rest);
    }

    #[tokio::test]
    async fn what_the_socket_does_not_take_goes_out_in_order_while_receiving() {
        let fake = Fake::new();
        let (link, mut stream) = fake.connect(&theirs().encode()).await;
        let mut link = link.unwrap();
        let text = |byte: char| {
            ClientMessage::request(
                RequestId::new(1),
                Inspection::Text(byte.to_string().repeat(1 << 20)),
            )
        };
        let ping = [ClientMessage::Ping(3)];
        let sent: Vec<ClientMessage> = ('a'..='h').map(text).chain(ping).collect();
        for message in &sent {
            link.send(message).unwrap();
        }
        assert!(!link.out.is_empty() && !link.waiting.is_empty());
        let read = async {
            let mut skipped = vec![
                0;
                Preamble::new(concat!("apex ", env!("CARGO_PKG_VERSION")))
                    .encode()
                    .len()
            ];
            stream.read_exact(&mut skipped).await.unwrap();
            let mut frames = Frames::default();
            let mut chunk = vec![0; 64 << 10];
            let mut got = Vec::new();
            while got.len() < sent.len() {
                let len = stream.read(&mut chunk).await.unwrap();
                frames.push(&chunk[..len]);
                while let Some(message) = frames.next_client().unwrap() {
                    got.push(message);
                }
            }
            stream
                .write_all(&wire::encode_server(&ServerMessage::Pong(3)))
                .await
                .unwrap();
            got
        };
        let (answer, got) = tokio::join!(link.receive(), read);
        assert_eq!(answer.unwrap(), ServerMessage::Pong(3));
        assert_eq!(got, sent);
        assert!(link.out.is_empty());
    }

    #[tokio::test]
    async fn a_peer_that_hangs_up_is_heard_out_before_the_end_is_told() {
        let fake = Fake::new();
        let (link, mut stream) = fake.connect(&theirs().encode()).await;
        let mut link = link.unwrap();
        stream
            .write_all(&wire::encode_server(&ServerMessage::Pong(9)))
            .await
            .unwrap();
        drop(stream);
        for number in 0..3 {
            link.send(&ClientMessage::Ping(number)).unwrap();
        }
        assert_eq!(link.receive().await.unwrap(), ServerMessage::Pong(9));
        assert!(matches!(link.receive().await, Err(LinkError::Closed(_))));
    }

    #[tokio::test]
    async fn a_peer_that_does_not_read_is_an_error_and_not_endless_memory() {
        let fake = Fake::new();
        let (link, _stream) = fake.connect(&theirs().encode()).await;
        let mut link = link.unwrap();
        let message = ClientMessage::request(
            RequestId::new(1),
            Inspection::Text("x".repeat(OUT_LEN_MAX + (1 << 20))),
        );
        link.send(&message).unwrap();
        let ping = ClientMessage::Ping(1);
        let refused = (0..OUT_COUNT_MAX).find_map(|_| link.send(&ping).err());
        assert!(refused.is_none(), "{refused:?}");
        let error = link.send(&ping).unwrap_err();
        assert!(matches!(error, LinkError::Stalled { .. }), "{error}");
    }
}
