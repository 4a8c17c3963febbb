//! The rest of a connection that has become read-only.
//!
//! This has no handle to the daemon, and gives its session only what [`admit`] allows. Each frame
//! costs time in which the socket is not read, so a viewer that floods delays only itself.

use apex_replica::ids::{AttachmentId, ConnectionId, Millis, RequestId};
use apex_replica::protocol::wire::Frames;
use apex_replica::protocol::{ClientMessage, ErrorCode, ErrorMessage, NO_REPLY, ServerMessage};
use apex_replica::replica::viewer::{ViewerRequest, admit};
use apex_replica::timeouts::Deadline;
use tokio::io::AsyncReadExt as _;
use tokio::net::unix::OwnedReadHalf;
use tokio::sync::Notify;
use tokio::time::sleep_until;

use crate::channels::reply::{Peer, Reply};
use crate::channels::send_queue::SendQueue;
use crate::channels::session::{Input, SessionHandle};
use crate::clock::Clock;
use crate::config::HANDSHAKE_TIMEOUT_MS;

/// The most bytes in one read. Each read costs as much as a frame, which allows 1 MB a second.
const READ_LEN: usize = 2 << 10;
/// The cost of a frame, in milliseconds.
const FRAME_MS: u64 = 2;
/// The cost of a snapshot, or of all decorations.
const SNAPSHOT_MS: u64 = 250;
/// The cost that a viewer may incur at once without waiting.
const BURST_MS: u64 = 1_000;

pub(super) struct Viewer {
    connection: ConnectionId,
    queue: SendQueue,
    session: SessionHandle,
    clock: Clock,
    /// The time at which all costs so far are paid.
    paid_at: Millis,
    has_joined: bool,
}

impl Viewer {
    pub(super) fn new(connection: ConnectionId, queue: SendQueue, session: SessionHandle) -> Self {
        Self {
            connection,
            queue,
            session,
            clock: Clock::start(),
            paid_at: Millis::default(),
            has_joined: false,
        }
    }

    /// Serves the viewer until it leaves, or until there is an error to close the connection with.
    pub(super) async fn serve(
        mut self,
        reader: &mut OwnedReadHalf,
        frames: &mut Frames,
        drained: &Notify,
    ) -> Result<(), ErrorMessage> {
        let mut buffer = vec![0; READ_LEN];
        let late = Millis::new(Deadline::Handshake.scale(HANDSHAKE_TIMEOUT_MS));
        loop {
            let paid_len = frames.inflated_len().unwrap_or(0);
            let frame = frames.next_client();
            if let Some(len) = frames.inflated_len() {
                self.queue.start_compressing();
                // Compressed bytes cost as much as if they had been read.
                self.pay((len - paid_len) / READ_LEN as u64 * FRAME_MS)
                    .await;
            }
            let invalid = |error| ErrorMessage::new(ErrorCode::Protocol, format!("{error}"));
            if let Some(frame) = frame.map_err(invalid)? {
                if !self.handle(frame).await? {
                    return Ok(());
                }
            } else {
                tokio::select! {
                    count = reader.read(&mut buffer) => match count {
                        Ok(0) | Err(_) => return Ok(()),
                        Ok(count) => frames.push(&buffer[..count]),
                    },
                    () = drained.notified() => {
                        self.request(NO_REPLY, ViewerRequest::Resync).await?;
                    }
                    () = sleep_until(self.clock.instant_of(late)), if !self.has_joined => {
                        let message = "timed out waiting for Hello; try again";
                        return Err(ErrorMessage::new(ErrorCode::Retry, message));
                    }
                }
            }
            self.pay(FRAME_MS).await;
            self.queue.room().await;
        }
    }

    /// Returns whether the viewer stays.
    async fn handle(&mut self, frame: ClientMessage) -> Result<bool, ErrorMessage> {
        match admit(frame) {
            Err(None) => {}
            Err(Some(refusal)) => self.queue.send(&refusal),
            Ok((_, ViewerRequest::Detach)) => return Ok(false),
            Ok((_, ViewerRequest::Ping(number))) => self.queue.send(&ServerMessage::Pong(number)),
            Ok((id, request)) => {
                if matches!(request, ViewerRequest::Hello(_)) == self.has_joined {
                    let message = "send Hello first, and only once";
                    return Err(ErrorMessage::new(ErrorCode::Protocol, message));
                }
                self.has_joined = true;
                self.request(id, request).await?;
            }
        }
        Ok(true)
    }

    /// Waits until the session has handled a request, so that its queue holds one at most.
    async fn request(&mut self, id: RequestId, request: ViewerRequest) -> Result<(), ErrorMessage> {
        if matches!(request, ViewerRequest::Resync | ViewerRequest::Decorations) {
            self.pay(SNAPSHOT_MS).await;
        }
        let mut reply = Reply::new(self.connection, Peer::Socket(self.queue.clone()), id);
        reply.attachment = AttachmentId::of_viewer(self.connection);
        Ok(self.session.call(Input::Viewer(reply, request)).await?)
    }

    async fn pay(&mut self, ms: u64) {
        let now = self.clock.now();
        self.paid_at = self.paid_at.max(now).after(ms);
        if self.paid_at > now.after(BURST_MS) {
            let until = Millis::new(self.paid_at.raw() - BURST_MS);
            sleep_until(self.clock.instant_of(until)).await;
        }
    }
}
