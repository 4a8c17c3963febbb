//! The messages and files that `apex web` and `apex-gateway` share.
//!
//! This is a crate of its own so that building `apex` does not build a web server.
//!
//! `apex web start` writes a [`Config`] to the new gateway's standard input, and reads a
//! [`Reply`] from its standard output. After that, each connection to [`Directory::socket`] carries
//! one [`Request`] and one [`Reply`]. Every message is a line of JSON. A gateway may outlive an
//! upgrade of `apex`, so later releases must keep reading and writing these messages.

use std::ffi::OsString;
use std::io::Read as _;
use std::net::{IpAddr, TcpListener};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_sys::socket::{receive_descriptors, with_short_path};
use serde::{Deserialize, Serialize};

/// The name of the gateway's program.
pub const PROGRAM: &str = "apex-gateway";
/// The time that a reservation has to end.
const RELEASE_TIME: Duration = Duration::from_secs(5);

/// The private directory of one session's gateway.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Directory(pub PathBuf);

impl Directory {
    /// Returns the directory in `parent` for a session.
    #[must_use]
    pub fn of(parent: &Path, target: &Target) -> Self {
        let ssh = target.ssh.as_deref().unwrap_or_default();
        let hash = blake3::hash(format!("{ssh}\0{}", target.session).as_bytes());
        Self(parent.join(&hash.to_hex()[..16]))
    }

    /// Returns the control socket.
    #[must_use]
    pub fn socket(&self) -> PathBuf {
        self.0.join("socket")
    }

    /// Returns the file that a running gateway keeps locked.
    #[must_use]
    pub fn lock(&self) -> PathBuf {
        self.0.join("lock")
    }

    /// Returns the file with the port that was used last.
    #[must_use]
    pub fn port(&self) -> PathBuf {
        self.0.join("port")
    }

    /// Returns the socket of the process that reserves a port, which all gateways share.
    #[must_use]
    pub fn reservation(&self, port: u16) -> PathBuf {
        self.0.with_file_name(format!("port-{port}"))
    }

    /// Returns the port that was used last.
    #[must_use]
    pub fn previous_port(&self) -> Option<u16> {
        std::fs::read_to_string(self.port())
            .ok()?
            .trim()
            .parse()
            .ok()
    }

    /// Ends the reservation of a stopped gateway's port, and returns the socket that has kept it.
    /// The port is free once that is dropped.
    #[must_use]
    pub fn reclaim(&self, port: u16) -> Option<TcpListener> {
        let mut stream = with_short_path(&self.reservation(port), UnixStream::connect).ok()?;
        stream.set_read_timeout(Some(RELEASE_TIME)).ok()?;
        let [socket] = receive_descriptors(&stream, &mut [0]).ok()?;

        // The other process has the socket too, until the connection closes.
        stream.read_to_end(&mut Vec::new()).ok();
        Some(socket.into())
    }

    /// Returns the file with the hashes of the logins that survive a restart.
    #[must_use]
    pub fn logins(&self) -> PathBuf {
        self.0.join("logins.json")
    }
}

/// The session that a gateway serves.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Target {
    /// The session's label.
    pub session: String,
    /// The ssh destination, if the session is on another machine.
    pub ssh: Option<String>,
}

/// The settings of a new gateway.
#[derive(Debug, Serialize, Deserialize)]
pub struct Config {
    /// The gateway's own directory.
    pub directory: Directory,
    /// The session to serve.
    pub target: Target,
    /// The directory that an empty session shows, on the daemon's machine.
    pub working_directory: String,
    /// The address and certificate.
    pub listen: Listen,
    /// The commands that connect to the daemon.
    pub proxies: Proxies,
    /// The command that prints the user's key bindings and snippets as a JSON object.
    pub preferences: Vec<OsString>,
    /// The command that uploads and downloads files on the daemon's machine.
    pub transfer: Vec<OsString>,
    /// The logins of the gateway that this one replaces.
    pub logins: Option<Logins>,
}

/// The hashes of a gateway's logins, in the format of [`Directory::logins`].
#[derive(Debug, Serialize, Deserialize)]
pub struct Logins(pub String);

/// The options of `apex web start` that cannot change while a gateway runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listen {
    /// The address to bind. The default is 127.0.0.1.
    pub address: Option<IpAddr>,
    /// The port to bind. The default is the previous one, or else any free one.
    pub port: Option<u16>,
    /// The certificate and key, if the gateway speaks TLS.
    pub tls: Option<Tls>,
    /// The address that browsers use, if it is not the bound one.
    pub url: Option<String>,
}

/// The absolute paths of two PEM files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tls {
    /// The certificate chain.
    pub cert: PathBuf,
    /// The private key.
    pub key: PathBuf,
}

/// Programs with their arguments. Each connects its standard input and output to the daemon.
#[derive(Debug, Serialize, Deserialize)]
pub struct Proxies {
    /// Full access. Starts the daemon if necessary.
    pub starting: Vec<OsString>,
    /// Full access to a daemon that is already running.
    pub joining: Vec<OsString>,
    /// The daemon's read-only role in the one session.
    pub read_only: Vec<OsString>,
}

/// A request to a running gateway.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Request {
    /// Creates a link. The answer is [`Answer::Link`].
    Link(LinkOptions),
    /// The answer is [`Answer::Status`].
    Status,
    /// Revokes the link or login with this id, or all of them. The answer is [`Answer::Revoked`].
    Revoke(Option<String>),
    /// Closes every connection and exits. The answer is [`Answer::Stopped`].
    Stop,
}

/// The properties of a new link.
#[derive(Debug, Serialize, Deserialize)]
pub struct LinkOptions {
    /// Whether the link is for a viewer.
    pub read_only: bool,
    /// The name that other UIs see.
    pub name: String,
    /// The number of seconds for which the link can be used.
    pub seconds: u32,
    /// A private directory for a page that redirects to the link, if one is wanted.
    pub redirect_directory: Option<PathBuf>,
}

/// An answer, or an error message for the user.
pub type Reply = Result<Answer, String>;

/// The result of a request.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Answer {
    /// The gateway listens, and has these warnings for the user.
    Started(Vec<String>),
    /// A new link.
    Link(Link),
    /// The gateway's state.
    Status(Status),
    /// The ids of the revoked links and logins.
    Revoked(Vec<String>),
    /// The gateway has stopped. The next one can take over these logins.
    Stopped(Logins),
    /// Release 0.6.0 answers [`Request::Stop`] with this while it is being replaced.
    Done,
}

/// A link that can be used once.
#[derive(Debug, Serialize, Deserialize)]
pub struct Link {
    /// The id to revoke it by. The login that it is exchanged for has the same id.
    pub id: String,
    /// The address with the token.
    pub link: String,
    /// The page that redirects to it. It is deleted when the link is used, revoked or expired.
    pub redirect: Option<PathBuf>,
}

/// The state of a running gateway.
#[derive(Debug, Serialize, Deserialize)]
pub struct Status {
    /// The session that it serves.
    #[serde(flatten)]
    pub target: Target,
    /// The address of the page.
    pub url: String,
    /// The process id.
    pub pid: u32,
    /// The options that it was started with.
    pub options: Listen,
    /// The links that have not been used yet.
    pub links: Vec<Access>,
    /// The browsers that have logged in.
    pub logins: Vec<Access>,
}

/// A link or a login, without its secrets.
#[derive(Debug, Serialize, Deserialize)]
pub struct Access {
    /// The id to revoke it by.
    pub id: String,
    /// The name that other UIs see.
    pub name: String,
    /// Whether it is a viewer's.
    pub read_only: bool,
    /// The number of seconds until it expires.
    pub expires_in: u64,
    /// The number of open WebSockets.
    pub connections: usize,
}

/// Encodes a message as one line.
///
/// # Errors
/// The message contains a path that is not UTF-8.
pub fn encode(message: &impl Serialize) -> serde_json::Result<Vec<u8>> {
    let mut line = serde_json::to_vec(message)?;
    line.push(b'\n');
    Ok(line)
}
