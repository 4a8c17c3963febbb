//! The socket on which `apex web` controls the gateway.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;
use std::time::Duration;

use apex_gateway_control::{Answer, Directory, Reply, Request, encode};
use apex_sys::socket::with_short_path;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{UnixListener, UnixStream};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::{interval, timeout};

use crate::error::GatewayError;
use crate::gateway::Gateway;
use crate::limits::REQUEST_TIME;

/// The interval between checks for expired links and for a deleted socket.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);

/// The bound control socket, and the lock that gives this process the right to it.
pub(crate) struct Socket {
    listener: UnixListener,
    path: PathBuf,
    inode: u64,
    terminate: Signal,
    lock: File,
}

impl Socket {
    pub(crate) fn bind(directory: &Directory, lock: File) -> Result<Self, GatewayError> {
        let path = directory.socket();
        fs::remove_file(&path).ok();
        let bound = with_short_path(&path, UnixListener::bind)
            .and_then(|listener| Ok((listener, fs::metadata(&path)?.ino())));
        let (listener, inode) = bound.map_err(GatewayError::file("create", &path))?;
        let terminate = signal(SignalKind::terminate()).map_err(GatewayError::System)?;
        Ok(Self {
            listener,
            path,
            inode,
            terminate,
            lock,
        })
    }

    /// Runs the web server and answers requests, until the gateway has to stop. A request to stop
    /// is answered once the port and the lock are free for the next gateway.
    pub(crate) async fn serve(
        mut self,
        gateway: &Gateway,
        server: impl Future<Output = ()> + 'static,
    ) {
        let server = tokio::task::spawn_local(server);
        let mut checks = interval(CHECK_INTERVAL);
        let requester = loop {
            tokio::select! {
                Ok((stream, _)) = self.listener.accept() => {
                    if let Some(requester) = answer(stream, gateway).await {
                        break Some(requester);
                    }
                }
                _ = self.terminate.recv() => break None,
                _ = checks.tick() => {
                    gateway.expire();
                    // Without its socket, the gateway could be neither listed nor stopped.
                    if !fs::metadata(&self.path).is_ok_and(|it| it.ino() == self.inode) {
                        break None;
                    }
                }
            }
        };
        let logins = gateway.stop();
        server.abort();
        server.await.ok();
        drop((self.listener, self.lock));
        if let Some(mut stream) = requester {
            reply(&mut stream, &Ok(Answer::Stopped(logins))).await;
        }
    }
}

/// Answers one request, or returns the connection of a request to stop.
async fn answer(mut stream: UnixStream, gateway: &Gateway) -> Option<UnixStream> {
    if stream.peer_cred().ok()?.uid() != rustix::process::geteuid().as_raw() {
        return None;
    }
    let mut line = String::new();
    let mut reader = BufReader::new(&mut stream);
    timeout(REQUEST_TIME, reader.read_line(&mut line))
        .await
        .ok()?
        .ok()?;
    let answer = match serde_json::from_str(&line) {
        Ok(Request::Link(options)) => gateway.add_link(options, None).map(Answer::Link),
        Ok(Request::Status) => Ok(Answer::Status(gateway.status())),
        Ok(Request::Revoke(id)) => gateway.revoke(id.as_deref()).map(Answer::Revoked),
        Ok(Request::Stop) => return Some(stream),
        Err(_) => Err(GatewayError::UnknownRequest),
    };
    reply(&mut stream, &answer.map_err(|error| error.to_string())).await;
    None
}

async fn reply(stream: &mut UnixStream, reply: &Reply) {
    stream
        .write_all(&encode(reply).unwrap_or_default())
        .await
        .ok();
}
