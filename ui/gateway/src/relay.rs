//! A page's WebSocket: its key, the greeting, and then the bytes to and from `apex proxy`.
//!
//! Each direction waits for its receiver before it reads more, so a slow page or daemon costs no
//! memory here.

use std::ffi::OsString;
use std::io;
use std::process::Stdio;
use std::rc::Rc;

use futures_util::{Sink, SinkExt as _, Stream, StreamExt as _};
use serde_json::{Map, Value};
use tokio::io::{
    AsyncBufReadExt as _, AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader,
};
use tokio::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command};
use tokio::time::{Instant, interval_at, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message};

use crate::credentials::Grant;
use crate::gateway::{Admission, Close, Gateway};
use crate::limits::{
    CLOSE_TIME, MESSAGE_LEN_MAX, PING_INTERVAL, REQUEST_TIME, SILENCE_TIME, SOCKET_COUNT_MAX,
};

/// The number of bytes read at once. A page sees only whole messages, so a long one would be
/// silence on a slow link.
const READ_LEN: usize = 16 << 10;
/// The longest reason that fits in a close frame.
const REASON_LEN_MAX: usize = 123;

type WebSocket = WebSocketStream<Box<dyn Transport>>;

/// A plain or encrypted connection. With one type for both, hyper is compiled only once.
pub(crate) trait Transport: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Transport for T {}

/// An accepted request for a WebSocket.
pub(crate) struct Upgrade {
    pub(crate) cookies: Vec<String>,
    pub(crate) purpose: Purpose,
}

/// What a page wants its socket connected to.
#[derive(Clone, Copy)]
pub(crate) enum Purpose {
    /// The daemon, which is started if necessary.
    Start,
    /// A running daemon.
    Join,
    /// `apex web transfer`, which then takes the place of the proxy.
    Transfer,
}

/// Checks the page's key, and then starts a task that relays its bytes. A refusal is a close code,
/// because a page cannot see the HTTP status of a failed handshake.
pub(crate) async fn open(
    stream: Box<dyn Transport>,
    already_read: Vec<u8>,
    upgrade: Upgrade,
    gateway: Rc<Gateway>,
) {
    let config = WebSocketConfig::default()
        .max_frame_size(Some(MESSAGE_LEN_MAX))
        .max_message_size(Some(MESSAGE_LEN_MAX));
    let mut socket =
        WebSocket::from_partially_read(stream, already_read, Role::Server, Some(config)).await;
    match authenticate(&mut socket, &upgrade.cookies, &gateway).await {
        Ok(admission) => {
            tokio::task::spawn_local(relay(socket, admission, upgrade.purpose, gateway));
        }
        Err(reason) => close(socket, reason).await,
    }
}

async fn authenticate(
    socket: &mut WebSocket,
    cookies: &[String],
    gateway: &Gateway,
) -> Result<Admission, Close> {
    let cookies: Vec<&str> = cookies.iter().map(String::as_str).collect();
    match timeout(REQUEST_TIME, socket.next()).await {
        Ok(Some(Ok(Message::Text(key)))) => gateway.admit(&cookies, &key),
        Ok(Some(Ok(_))) => Err(Close::Unauthorized),
        Ok(Some(Err(Error::Capacity(_)))) => Err(Close::TooLong),
        _ => Err(Close::Gone),
    }
}

async fn relay(
    mut socket: WebSocket,
    mut admission: Admission,
    purpose: Purpose,
    gateway: Rc<Gateway>,
) {
    let (config, grant) = (&gateway.config, &admission.grant);
    let command = match (grant.read_only, purpose) {
        (true, Purpose::Transfer) => return close(socket, Close::ReadOnly).await,
        (true, _) => &config.proxies.read_only,
        (false, Purpose::Start) => &config.proxies.starting,
        (false, Purpose::Join) => &config.proxies.joining,
        (false, Purpose::Transfer) => &gateway.config.transfer,
    };
    let mut proxy = match spawn(command) {
        Ok(proxy) => proxy,
        Err(error) => {
            return close(
                socket,
                Close::Proxy(format!("cannot run apex proxy: {error}")),
            )
            .await;
        }
    };
    let grant = grant.clone();
    let serving = async {
        let greeting = greeting(&grant, &gateway).await;
        copy(&mut socket, greeting, &mut proxy).await
    };
    let reason = tokio::select! {
        biased;
        reason = admission.withdrawn() => reason,
        reason = serving => reason,
    };
    // The proxy's input is closed. ssh may still be delivering the page's last edits.
    tokio::join!(close(socket, reason), timeout(CLOSE_TIME, proxy.wait()))
        .1
        .ok();
}

/// Returns the first message to a page. A viewer does not get the user's own files.
async fn greeting(grant: &Grant, gateway: &Gateway) -> String {
    let config = &gateway.config;
    let mut greeting = serde_json::json!({
        "session": config.target.session,
        "directory": config.working_directory,
        "remote": config.target.ssh.is_some(),
        "name": grant.name,
        "readOnly": grant.read_only,
        "version": gateway.assets.version,
    });
    if !grant.read_only {
        for (name, value) in preferences(&config.preferences).await.unwrap_or_default() {
            greeting[name] = value;
        }
    }
    greeting.to_string()
}

async fn preferences(command: &[OsString]) -> Option<Map<String, Value>> {
    let output = spawn(command).ok()?.wait_with_output().await.ok()?;
    serde_json::from_slice(&output.stdout).ok()
}

fn spawn(command: &[OsString]) -> io::Result<Child> {
    let (program, arguments) = command.split_first().ok_or(io::ErrorKind::InvalidInput)?;
    Command::new(program)
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
}

/// Copies in both directions until one side ends.
async fn copy(socket: &mut WebSocket, greeting: String, proxy: &mut Child) -> Close {
    let input = proxy.stdin.take().expect("the input is a pipe");
    let output = proxy.stdout.take().expect("the output is a pipe");
    let errors = proxy.stderr.take().expect("the error output is a pipe");
    if socket.send(Message::text(greeting)).await.is_err() {
        return Close::Gone;
    }
    let (to_page, from_page) = socket.split();
    let mut last_error = String::new();
    let from_daemon = async {
        let reading = read_errors(errors, &mut last_error);
        let sending = send_output(output, to_page);
        tokio::pin!(reading, sending);
        tokio::select! {
            () = &mut sending => drop(timeout(CLOSE_TIME, reading).await),
            () = &mut reading => sending.await,
        }
    };
    let reason = tokio::select! {
        reason = receive_input(from_page, input) => Some(reason),
        () = from_daemon => None,
    };
    reason.unwrap_or(Close::Proxy(last_error))
}

async fn receive_input(
    mut page: impl Stream<Item = Result<Message, Error>> + Unpin,
    mut input: ChildStdin,
) -> Close {
    loop {
        match timeout(SILENCE_TIME, page.next()).await {
            // If the proxy has exited, its output says why.
            Ok(Some(Ok(Message::Binary(bytes)))) => drop(input.write_all(&bytes).await),
            Ok(Some(Ok(Message::Ping(_) | Message::Pong(_)))) => {}
            Ok(Some(Err(Error::Capacity(_)))) => return Close::TooLong,
            _ => return Close::Gone,
        }
    }
}

async fn send_output(mut output: ChildStdout, mut page: impl Sink<Message> + Unpin) {
    let mut chunk = vec![0; READ_LEN];
    let mut pings = interval_at(Instant::now() + PING_INTERVAL, PING_INTERVAL);
    loop {
        let message = tokio::select! {
            read = output.read(&mut chunk) => match read {
                Ok(len @ 1..) => Message::binary(chunk[..len].to_vec()),
                _ => return,
            },
            _ = pings.tick() => Message::Ping(Vec::new().into()),
        };
        if page.send(message).await.is_err() {
            return;
        }
    }
}

/// Keeps the line that best explains an exit. apex gives the reason first, and ssh gives it last.
async fn read_errors(errors: ChildStderr, reason: &mut String) {
    let (mut lines, mut is_from_apex) = (BufReader::new(errors).split(b'\n'), false);
    while let Ok(Some(line)) = lines.next_segment().await {
        let line = String::from_utf8_lossy(&line).replace(char::is_control, "");
        if !is_from_apex && !line.is_empty() {
            let of_apex = line.strip_prefix("apex: ").or(line.strip_prefix("error: "));
            is_from_apex = of_apex.is_some();
            of_apex.unwrap_or(&line).clone_into(reason);
        }
    }
}

async fn close(mut socket: WebSocket, reason: Close) {
    let (code, mut text): (u16, String) = match reason {
        Close::Gone => (1000, String::new()),
        Close::Stopped => (1001, "the gateway was stopped".into()),
        Close::TooLong => (
            1009,
            format!("a message is longer than {MESSAGE_LEN_MAX} bytes"),
        ),
        Close::Renewed => (1012, "this browser has logged in again".into()),
        Close::TooManySockets => (
            1013,
            format!("the limit of {SOCKET_COUNT_MAX} open pages is reached; close one"),
        ),
        Close::Unauthorized => (4401, "the login is not valid".into()),
        Close::ReadOnly => (4403, "a viewer cannot upload or download".into()),
        Close::Proxy(line) if line.is_empty() => (4502, "the daemon closed the connection".into()),
        Close::Proxy(line) => (4502, line),
    };
    text.truncate(text.floor_char_boundary(REASON_LEN_MAX));
    let frame = CloseFrame {
        code: code.into(),
        reason: text.into(),
    };
    let closing = async {
        socket.close(Some(frame)).await.ok();
        socket.flush().await.ok();
        // Closing with unread input would reset the connection, and the page might miss the frame.
        let connection = socket.get_mut();
        connection.shutdown().await.ok();
        tokio::io::copy(connection, &mut tokio::io::sink())
            .await
            .ok();
    };
    timeout(CLOSE_TIME, closing).await.ok();
}
