//! A daemon without tools, and clients for it at three levels: messages, a replica, one open file.

use apex_replica::protocol::Asking;
use apex_replica::protocol::request::{FileRequest, Inspection, ProcessRequest, Save};
use apex_replica::replica::buffers;
use apex_replica::replica::undo;
use apex_replica::replica::undo::Direction;
use apex_replica::replica::windows;
use std::fs;
use std::time::Duration;

use apex_replica::ids::{BufferId, Epoch, RequestId, Shard, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{AttachmentKind, SaveCause};
use apex_replica::model::state::State;
use apex_replica::protocol::request::Request;
use apex_replica::protocol::wire::{self, Frames, Preamble, PreambleReader};
use apex_replica::protocol::{
    Answer, ClientMessage, ErrorMessage, Hello, Run, ServerMessage, SessionName, Takeover,
};
use apex_replica::replica::client::{Client, ClientEvent};
use apex_replica::replica::node::Node;
use apex_replica::replica::windows::Placement;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

use crate::channels::reply::Response;
use crate::channels::tool_host::ToolHandle;
use crate::config::Paths;
use crate::server::daemon::{DaemonConfig, run};
use crate::server::socket::Listener;
use crate::storage::disk::testing::TempDir;

/// A wait this long is a hang.
pub(super) const HANG: Duration = Duration::from_secs(30);

pub(super) struct TestDaemon {
    dir: TempDir,
    pub(super) paths: Paths,
    shutdown: oneshot::Sender<()>,
    pub(super) task: JoinHandle<()>,
}

impl TestDaemon {
    pub(super) fn start() -> Self {
        Self::start_in(TempDir::new())
    }

    /// Starts a daemon in a directory that already has one file.
    pub(super) fn start_with(name: &str, contents: &str) -> Self {
        let dir = TempDir::new();
        dir.write(name, contents);
        Self::start_in(dir)
    }

    pub(super) fn start_in(dir: TempDir) -> Self {
        Self::bind(dir, None, |_| {}).0
    }

    /// Starts a daemon that exits as soon as it is idle, with a client that is already connected.
    pub(super) fn start_idle() -> (Self, std::os::unix::net::UnixStream) {
        let connect = |paths: &Paths| std::os::unix::net::UnixStream::connect(paths.socket());
        let (daemon, early) = Self::bind(TempDir::new(), Some(Duration::from_millis(1)), connect);
        (daemon, early.unwrap())
    }

    /// Calls `bound` when the socket exists but the daemon does not run yet.
    fn bind<T>(dir: TempDir, idle_exit: Option<Duration>, bound: fn(&Paths) -> T) -> (Self, T) {
        dir.write("home/a file", "");
        let variable = |name: &str| match name {
            "HOME" => Some(dir.join("home").into()),
            "XDG_CONFIG_HOME" | "XDG_STATE_HOME" | "XDG_RUNTIME_DIR" => Some(dir.join(name).into()),
            _ => None,
        };
        let paths = Paths::new(variable, 0).unwrap();
        let listener = Listener::bind(&paths).unwrap();
        let result = bound(&paths);
        let (shutdown, requested) = oneshot::channel();
        let config = DaemonConfig {
            paths: paths.clone(),
            tools: ToolHandle::new().0,
            idle_exit,
        };
        let task = tokio::spawn(run(config, listener, async { drop(requested.await) }));
        let daemon = Self {
            dir,
            paths,
            shutdown,
            task,
        };
        (daemon, result)
    }

    /// Stops the daemon as SIGTERM does.
    pub(super) async fn stop(self) -> TempDir {
        self.shutdown.send(()).unwrap();
        self.task.await.unwrap();
        self.dir
    }

    pub(super) fn root(&self) -> String {
        self.dir.path().display().to_string()
    }

    pub(super) fn path(&self, name: &str) -> String {
        self.dir.join(name).display().to_string()
    }

    /// Writes a file and returns its path.
    pub(super) fn write(&self, name: &str, contents: impl AsRef<[u8]>) -> String {
        self.dir.write(name, contents).display().to_string()
    }

    pub(super) fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).unwrap()
    }

    /// Connects and reads the daemon's preamble, without sending one.
    pub(super) async fn raw(&self) -> Peer {
        let mut stream = UnixStream::connect(self.paths.socket()).await.unwrap();
        let (mut reader, frames) = (PreambleReader::default(), Frames::default());
        loop {
            let byte = stream.read_u8().await.unwrap();
            if let Some((preamble, noise, rest)) = reader.push(&[byte]).unwrap() {
                assert_eq!((noise, rest), (Vec::new(), Vec::new()));
                assert!(preamble.build.starts_with("apexd"));
                let received = Vec::new();
                return Peer {
                    stream,
                    frames,
                    received,
                };
            }
        }
    }

    pub(super) async fn peer(&self) -> Peer {
        let mut peer = self.raw().await;
        peer.write(&Preamble::new("test").encode()).await;
        peer
    }

    pub(super) async fn join(&self, kind: AttachmentKind, session: &str) -> Attachment {
        let client = Client::new(Hello {
            session: SessionName::Label(session.into()),
            kind,
            name: "test".into(),
            takeover: Takeover::Transfer,
            is_follower: true,
            resume: None,
        });
        Attachment::join(self.peer().await, client).await
    }

    pub(super) async fn ui(&self) -> Attachment {
        self.join(AttachmentKind::Ui, "main").await
    }

    /// Attaches a UI that asks the others for every lease.
    pub(super) async fn take_over(&self) -> Attachment {
        let mut ui = self.ui().await;
        ui.send(Client::take_over(false)).await;
        ui
    }

    pub(super) async fn tool(&self) -> Attachment {
        self.join(AttachmentKind::Tool, "main").await
    }
}

/// A connection that sends and receives single messages.
pub(super) struct Peer {
    stream: UnixStream,
    frames: Frames,
    /// Every byte since the preamble.
    pub(super) received: Vec<u8>,
}

impl Peer {
    pub(super) async fn write(&mut self, bytes: &[u8]) {
        self.stream.write_all(bytes).await.unwrap();
    }

    pub(super) async fn send(&mut self, message: &ClientMessage) {
        self.write(&wire::encode_client(message)).await;
    }

    pub(super) async fn send_request(&mut self, id: RequestId, request: impl Asking) {
        self.send(&request.into_message(id)).await;
    }

    /// Skips hash marks, which arrive whenever the session is idle, and the empty proposals that
    /// measure a link. Returns `None` at the end.
    pub(super) async fn receive(&mut self) -> Option<ServerMessage> {
        loop {
            match self.frames.next_server().unwrap() {
                Some(ServerMessage::HashMarks(_)) => continue,
                Some(ServerMessage::Propose(it)) if it.id.raw() == 0 => continue,
                Some(message) => return Some(message),
                None => {}
            }
            let mut buffer = vec![0; 64 << 10];
            let reading = tokio::time::timeout(HANG, self.stream.read(&mut buffer));
            match reading.await.expect("the daemon answers").unwrap_or(0) {
                0 => return None,
                count => {
                    self.frames.push(&buffer[..count]);
                    self.received.extend(&buffer[..count]);
                }
            }
        }
    }

    /// Checks that the daemon sends an error and then closes the connection.
    pub(super) async fn refusal(&mut self) -> ErrorMessage {
        let Some(ServerMessage::Error { error, .. }) = self.receive().await else {
            panic!("no error before the close");
        };
        assert_eq!(self.receive().await, None);
        error
    }

    /// Skips messages up to the next error.
    pub(super) async fn next_error(&mut self) -> ErrorMessage {
        loop {
            if let ServerMessage::Error { error, .. } = self.receive().await.unwrap() {
                return error;
            }
        }
    }

    /// Checks that the next message is a reply.
    pub(super) async fn reply(&mut self) -> Response {
        match self.receive().await {
            Some(ServerMessage::Reply { answer, .. }) => answer,
            other => panic!("not a reply: {other:?}"),
        }
    }

    pub(super) async fn ask(&mut self, message: ClientMessage) -> Response {
        self.send(&message).await;
        loop {
            if let ServerMessage::Reply { answer, .. } = self.receive().await.unwrap() {
                return answer;
            }
        }
    }

    /// Returns the bytes that answer a query about the session `main`.
    pub(super) async fn bytes(&mut self, about: Inspection) -> Result<Vec<u8>, ErrorMessage> {
        let mut answer = self.ask(query(Some("main"), about)).await?;
        let mut all = Vec::new();
        loop {
            let Answer::Piece { bytes, is_last } = answer else {
                panic!("not a piece")
            };
            all.extend_from_slice(&bytes);
            if is_last {
                return Ok(all);
            }
            answer = self.reply().await?;
        }
    }

    pub(super) async fn is_served(&mut self) -> bool {
        self.send(&ClientMessage::Ping(7)).await;
        self.receive().await == Some(ServerMessage::Pong(7))
    }
}

/// The core's client on a connection.
pub(super) struct Attachment {
    pub(super) peer: Peer,
    pub(super) client: Client,
    replies: Vec<(RequestId, Response)>,
    /// How often the client has reported an error, such as an entry that does not apply.
    pub(super) error_count: usize,
}

impl Attachment {
    pub(super) async fn join(peer: Peer, client: Client) -> Self {
        let mut joined = Self {
            peer,
            client,
            replies: Vec::new(),
            error_count: 0,
        };
        joined.peer.send(&joined.client.hello()).await;
        joined.until(|it| it.client.node().is_some()).await;
        joined
    }

    pub(super) fn node(&mut self) -> &mut Node {
        self.client.node_mut().unwrap()
    }

    pub(super) fn state(&self) -> &State {
        self.client.node().unwrap().state()
    }

    pub(super) fn buffer(&self, id: BufferId) -> &Buffer {
        self.state().buffer(id).unwrap()
    }

    /// Returns an empty string for a buffer that does not exist yet.
    pub(super) fn text(&self, id: BufferId) -> String {
        let buffer = self.state().buffer(id);
        buffer.map(|it| it.text().to_string()).unwrap_or_default()
    }

    /// Returns the text of the error window of the daemon's directory.
    pub(super) fn errors(&self, daemon: &TestDaemon) -> String {
        let id = self.state().buffer_named(&daemon.path("+Errors"));
        id.map(|id| self.text(id)).unwrap_or_default()
    }

    pub(super) fn has_notice(&self, parts: &[&str]) -> bool {
        let mut notices = self.state().meta().notices.values();
        notices.any(|notice| parts.iter().all(|part| notice.text.contains(part)))
    }

    pub(super) fn leads(&self, id: BufferId) -> bool {
        self.client.node().unwrap().leads(Shard::Buffer(id))
    }

    pub(super) fn version_and_epoch(&self, id: BufferId) -> (Version, Epoch) {
        let lease = self.client.node().unwrap().log().lease(Shard::Buffer(id));
        (self.buffer(id).version(), lease.unwrap().epoch)
    }

    /// Sends a message after the pending entries.
    pub(super) async fn send(&mut self, message: ClientMessage) {
        self.flush(Vec::new()).await;
        self.peer.send(&message).await;
    }

    async fn flush(&mut self, mut out: Vec<ClientMessage>) {
        self.client.flush(&mut out);
        for message in out {
            self.peer.send(&message).await;
        }
    }

    /// Handles one message from the daemon.
    pub(super) async fn step(&mut self) {
        let message = self.peer.receive().await.expect("the connection is open");
        let mut out = Vec::new();
        for event in self.client.receive(message, &mut out) {
            self.error_count += usize::from(matches!(event, ClientEvent::Error(_)));
            if let ClientEvent::Reply { request, answer } = event {
                self.replies.push((request, answer));
            }
        }
        self.flush(out).await;
    }

    pub(super) async fn until(&mut self, is_done: impl Fn(&Self) -> bool) {
        while !is_done(self) {
            self.step().await;
        }
    }

    /// Waits until the daemon has synced this client's entries.
    pub(super) async fn sync(&mut self) {
        self.send(ClientMessage::Ping(1)).await;
        self.until(|it| it.client.unsynced_count() == 0).await;
    }

    /// Sends a request. The client handles no message until it waits for something.
    pub(super) async fn request(&mut self, message: impl Asking) -> RequestId {
        let request = self.client.next_request();
        self.send(message.into_message(request)).await;
        request
    }

    /// Returns the next reply to a request.
    pub(super) async fn reply(&mut self, request: RequestId) -> Response {
        loop {
            match self.replies.iter().position(|(to, _)| *to == request) {
                Some(at) => return self.replies.remove(at).1,
                None => self.step().await,
            }
        }
    }

    pub(super) async fn ask(&mut self, message: impl Asking) -> Response {
        let request = self.request(message).await;
        self.reply(request).await
    }

    pub(super) async fn request_open(&mut self, directory: &str, path: &str) -> RequestId {
        let message = FileRequest::Open {
            directory: directory.into(),
            path: path.into(),
        };
        self.request(message).await
    }

    /// Returns the buffer, and whether its file is new.
    pub(super) async fn open(&mut self, path: &str) -> Result<(BufferId, bool), ErrorMessage> {
        let request = self.request_open("/", path).await;
        match self.reply(request).await? {
            Answer::Opened { buffer, is_new } => Ok((buffer, is_new)),
            other => panic!("not opened: {other:?}"),
        }
    }

    /// Opens a file in a window, once this UI leads its buffer.
    pub(super) async fn open_window(&mut self, path: &str) -> (BufferId, ViewId) {
        let (buffer, _) = self.open(path).await.unwrap();
        self.until(|ui| ui.leads(buffer)).await;
        let column = Placement::Column(windows::active_column(self.node()).unwrap().id);
        let window = windows::new_window(self.node(), buffer, column).unwrap();
        (buffer, ViewId::Body(window))
    }

    pub(super) fn insert(&mut self, view: ViewId, at: u64, text: &str) {
        let (node, at) = (self.node(), Span::at(at));
        let group = node.new_group();
        buffers::replace(node, view, Splice::new(at, text), at, group).unwrap();
    }

    pub(super) async fn request_get(&mut self, buffer: BufferId) -> RequestId {
        let message = FileRequest::Reload(buffer);
        self.request(message).await
    }

    pub(super) async fn put(&mut self, buffer: BufferId, is_forced: bool) -> Response {
        let at = self.version_and_epoch(buffer);
        self.put_at(buffer, at, None, is_forced).await
    }

    pub(super) async fn put_at(
        &mut self,
        buffer: BufferId,
        (version, epoch): (Version, Epoch),
        path: Option<String>,
        is_forced: bool,
    ) -> Response {
        let message = FileRequest::Save(Save {
            path,
            is_forced,
            ..Save::new(buffer, version, epoch, SaveCause::Put)
        });
        self.ask(message).await
    }

    pub(super) async fn run(&mut self, directory: &str, command: &str) -> Response {
        let run = Run {
            directory: directory.into(),
            command: command.into(),
            input: String::new(),
            environment: Vec::new(),
        };
        self.ask(ProcessRequest::Run(run)).await
    }
}

/// A daemon with a leading UI that has the file `file` in a window.
pub(super) struct Editor {
    pub(super) daemon: TestDaemon,
    pub(super) ui: Attachment,
    pub(super) id: BufferId,
    pub(super) view: ViewId,
}

impl Editor {
    pub(super) async fn open(contents: impl AsRef<[u8]>) -> Self {
        let daemon = TestDaemon::start();
        daemon.write("file", contents);
        Self::attach(daemon).await
    }

    pub(super) async fn attach(daemon: TestDaemon) -> Self {
        let mut ui = daemon.ui().await;
        let (id, view) = ui.open_window(&daemon.path("file")).await;
        Self {
            daemon,
            ui,
            id,
            view,
        }
    }

    pub(super) fn buffer(&self) -> &Buffer {
        self.ui.buffer(self.id)
    }

    pub(super) fn text(&self) -> String {
        self.ui.text(self.id)
    }

    pub(super) fn on_disk(&self) -> Vec<u8> {
        self.daemon.read("file")
    }

    pub(super) fn insert(&mut self, at: usize, text: &str) {
        self.ui.insert(self.view, at as u64, text);
    }

    pub(super) fn undo(&mut self) {
        undo::step(self.ui.node(), self.view, Direction::Back).unwrap();
    }

    pub(super) async fn get(&mut self) -> Response {
        let request = self.ui.request_get(self.id).await;
        self.ui.reply(request).await
    }

    /// Saves the file, waits until the buffer is unmodified, and returns the file's bytes.
    pub(super) async fn put(&mut self) -> Result<Vec<u8>, ErrorMessage> {
        assert_eq!(self.ui.put(self.id, false).await?, Answer::Done);
        let bytes = self.on_disk();
        self.ui.until(|ui| !ui.buffer(self.id).is_modified()).await;
        Ok(bytes)
    }

    /// Writes part of the buffer to another file.
    pub(super) async fn write_part(&mut self, at: Span, path: String) -> Response {
        let (version, epoch) = self.ui.version_and_epoch(self.id);
        let message = FileRequest::Save(Save {
            path: Some(path),
            part: Some(at),
            ..Save::new(self.id, version, epoch, SaveCause::Put)
        });
        self.ui.ask(message).await
    }
}

pub(super) fn query(session: Option<&str>, inspection: Inspection) -> ClientMessage {
    let session = session.map(|label| SessionName::Label(label.into()));
    ClientMessage::request(RequestId::new(77), Request::Inspect(session, inspection))
}
