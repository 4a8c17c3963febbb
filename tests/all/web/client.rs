//! A user with a gateway, and a client that sends it whatever a test asks for.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use apex_core::protocol::wire::{Frames, Preamble, PreambleReader, encode_client};
use apex_core::protocol::{ClientMessage, ServerMessage};
use apex_tests::harness::{Ended, Home, PATIENCE};
use serde_json::Value;
use tokio_tungstenite::tungstenite::protocol::Role;
use tokio_tungstenite::tungstenite::{Message, WebSocket};

/// A user whose page is one small file. The gateways stop when it is dropped.
pub(super) struct User(pub(super) Home);

/// A link's parts.
pub(super) struct Link {
    pub(super) id: String,
    pub(super) host: String,
    pub(super) token: String,
}

/// The secrets that a browser keeps.
#[derive(Clone)]
pub(super) struct Login {
    pub(super) host: String,
    pub(super) cookie: String,
    pub(super) key: String,
}

pub(super) struct Response {
    pub(super) status: u16,
    /// The status line and headers, in lower case.
    pub(super) head: String,
    pub(super) body: Vec<u8>,
    stream: TcpStream,
}

/// An open WebSocket.
pub(super) struct Socket {
    pub(super) inner: WebSocket<TcpStream>,
    preamble: PreambleReader,
    frames: Option<Frames>,
}

impl User {
    pub(super) fn new() -> Self {
        let home = Home::new();
        fs::create_dir(home.path().join("page")).unwrap();
        let index = "<meta name=\"apex-version\" content=\"\">";
        fs::write(home.path().join("page/index.html"), index).unwrap();
        Self(home)
    }

    /// Runs `apex web` with these words and variables.
    pub(super) fn run(&self, words: &[&str], variables: &[(&str, &str)]) -> Ended {
        let mut command = self.0.command(&[&["web"], words].concat());
        command
            .env("APEX_WEB_ASSETS", "../page")
            .env_remove("BROWSER");
        Ended::new(command.envs(variables.iter().copied()).output().unwrap())
    }

    #[track_caller]
    pub(super) fn start(&self, options: &[&str]) -> Link {
        Link::new(&self.run(&[&["start", "--json"], options].concat(), &[]))
    }

    pub(super) fn status(&self) -> Value {
        self.0.json(&["web", "status", "--json"])
    }
}

impl Drop for User {
    fn drop(&mut self) {
        self.run(&["stop", "--all"], &[]);
    }
}

impl Link {
    /// Parses the output of `apex web start --json`.
    #[track_caller]
    pub(super) fn new(started: &Ended) -> Self {
        assert_eq!(started.code, Some(0), "{}", started.stderr);
        let json: Value = serde_json::from_slice(&started.stdout).unwrap();
        let (_, address) = json["link"].as_str().unwrap().split_once("://").unwrap();
        let (host, token) = address.split_once("/#token=").unwrap();
        Self {
            id: json["id"].as_str().unwrap().into(),
            host: host.into(),
            token: token.into(),
        }
    }

    /// Sends a body to `/login` as the gateway's own page does.
    pub(super) fn post(&self, body: &str) -> Response {
        request(&self.host, "POST /login", &own_headers(&self.host), body)
    }

    pub(super) fn body(&self) -> String {
        format!("{{\"token\":\"{}\"}}", self.token)
    }

    #[track_caller]
    pub(super) fn log_in(&self) -> Login {
        let response = self.post(&self.body());
        assert_eq!(response.status, 200);
        let json: Value = serde_json::from_slice(&response.body).unwrap();
        let (cookie, attributes) = response.header("set-cookie").split_once(';').unwrap();
        assert!(
            attributes.contains("; httponly; samesite=strict"),
            "{attributes}"
        );
        Login {
            host: self.host.clone(),
            cookie: cookie.into(),
            key: json["key"].as_str().unwrap().into(),
        }
    }
}

impl Login {
    /// Sends the login's secrets to a path, with these `Host` and `Origin` lines.
    pub(super) fn post(&self, path: &str, headers: &str) -> Response {
        let headers = format!("{headers}Cookie: {}\r\n", self.cookie);
        let body = format!("{{\"key\":\"{}\"}}", self.key);
        request(&self.host, &format!("POST {path}"), &headers, &body)
    }

    /// Asks for a WebSocket with these `Host` and `Origin` lines.
    pub(super) fn upgrade(&self, headers: &str) -> Response {
        self.upgrade_at("/ws", headers)
    }

    fn upgrade_at(&self, path: &str, headers: &str) -> Response {
        let headers = format!(
            "{headers}Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
             Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nCookie: other=\u{e9}; {}\r\n",
            self.cookie
        );
        request(&self.host, &format!("GET {path}"), &headers, "")
    }

    /// Opens a WebSocket and sends the key.
    pub(super) fn knock(&self) -> Socket {
        self.knock_at("/ws")
    }

    pub(super) fn knock_at(&self, path: &str) -> Socket {
        let response = self.upgrade_at(path, &own_headers(&self.host));
        assert_eq!(response.status, 101);
        assert_eq!(
            response.header("sec-websocket-accept"),
            "s3pplmbitxaq9kygzzhzrbk+xoo="
        );
        let mut inner = WebSocket::from_raw_socket(response.stream, Role::Client, None);
        inner.send(Message::text(&self.key)).unwrap();
        Socket {
            inner,
            preamble: PreambleReader::default(),
            frames: None,
        }
    }

    /// Returns a WebSocket on which the daemon expects a message, and the gateway's greeting.
    #[track_caller]
    pub(super) fn connect(&self) -> (Socket, Value) {
        let mut socket = self.knock();
        let Message::Text(greeting) = socket.inner.read().unwrap() else {
            panic!("the gateway refused");
        };
        socket.send(Preamble::new("apex-tests").encode());
        (socket, serde_json::from_str(&greeting).unwrap())
    }

    /// Returns the code with which the gateway closes a WebSocket before it sends anything else.
    #[track_caller]
    pub(super) fn refusal(&self) -> u16 {
        match self.knock().inner.read().unwrap() {
            Message::Close(Some(frame)) => frame.code.into(),
            other => panic!("the gateway sent {other:?}"),
        }
    }
}

impl Response {
    #[track_caller]
    pub(super) fn header(&self, name: &str) -> &str {
        find_header(&self.head, name).unwrap_or_else(|| panic!("no {name} in {}", self.head))
    }
}

impl Socket {
    pub(super) fn send(&mut self, bytes: Vec<u8>) {
        self.inner.send(Message::binary(bytes)).unwrap();
    }

    pub(super) fn say(&mut self, message: &ClientMessage) {
        self.send(encode_client(message));
    }

    /// Reads the daemon's messages until `pick` accepts one.
    #[track_caller]
    pub(super) fn wait<T>(&mut self, mut pick: impl FnMut(ServerMessage) -> Option<T>) -> T {
        loop {
            while let Some(message) = self
                .frames
                .as_mut()
                .and_then(|it| it.next_server().unwrap())
            {
                if let Some(found) = pick(message) {
                    return found;
                }
            }
            match (self.inner.read().unwrap(), &mut self.frames) {
                (Message::Binary(bytes), Some(frames)) => frames.push(&bytes),
                (Message::Binary(bytes), frames @ None) => {
                    let found = self.preamble.push(&bytes).unwrap();
                    *frames = found.map(|(_, _, rest)| Frames::new(rest));
                }
                (Message::Ping(_), _) => {}
                (other, _) => panic!("the gateway sent {other:?}"),
            }
        }
    }

    /// Sends a request of a transfer, and reads until `expected` has arrived.
    #[track_caller]
    pub(super) fn transfer(&mut self, request: &Value, bytes: &str, expected: &str) {
        self.send(format!("{request}\n{bytes}").into());
        let mut replies = String::new();
        while !replies.contains(expected) {
            match self.inner.read().unwrap() {
                Message::Binary(bytes) => replies.push_str(&String::from_utf8_lossy(&bytes)),
                Message::Close(frame) => panic!("{frame:?} after {replies}"),
                _ => {}
            }
        }
    }

    /// Proves that bytes reach the daemon and come back.
    pub(super) fn ping(&mut self) {
        self.say(&ClientMessage::Ping(7));
        self.wait(|message| (message == ServerMessage::Pong(7)).then_some(()));
    }

    /// Reads until the gateway closes the socket, and returns its code.
    pub(super) fn close_code(mut self) -> u16 {
        loop {
            if let Message::Close(frame) = self.inner.read().unwrap() {
                return frame.unwrap().code.into();
            }
        }
    }
}

pub(super) fn own_headers(host: &str) -> String {
    format!("Host: {host}\r\nOrigin: http://{host}\r\n")
}

pub(super) fn open(host: &str) -> TcpStream {
    let stream = TcpStream::connect(host).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    stream
}

/// Sends one request, such as `GET /`, to the gateway at `host`.
pub(super) fn request(host: &str, line: &str, headers: &str, body: &str) -> Response {
    let mut stream = open(host);
    let len = body.len();
    let text = format!("{line} HTTP/1.1\r\n{headers}Content-Length: {len}\r\n\r\n{body}");
    stream.write_all(text.as_bytes()).unwrap();
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        let mut byte = [0];
        stream.read_exact(&mut byte).unwrap();
        head.push(byte[0].to_ascii_lowercase().into());
    }
    let len = find_header(&head, "content-length").map_or(0, |len| len.parse().unwrap());
    let mut body = vec![0; len];
    stream.read_exact(&mut body).unwrap();
    Response {
        status: head[9..12].parse().unwrap(),
        head,
        body,
        stream,
    }
}

fn find_header<'a>(head: &'a str, name: &str) -> Option<&'a str> {
    head.lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
}
