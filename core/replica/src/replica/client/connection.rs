//! The two state machines of a client's connection.
//!
//! [`Link`] says whether the daemon can be reached, and [`Phase`] whether the replica is usable.
//! They are independent: a connection can drop during a resync, which then starts again.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::mem;

use super::arrivals::{Arrivals, resume_marks};
use super::continuity::{Continuity, Link};
use super::missed::Missed;
use crate::bytes::Bytes;
use crate::ids::Shard;
use crate::model::entry::AttachmentKind;
use crate::model::state::State;
use crate::model::state::snapshot::SnapshotReader;
use crate::protocol::{
    ClientMessage, ErrorCode, ErrorMessage, Hello, Resume, SessionName, Standing, Takeover, Welcome,
};
use crate::replica::node::Node;

#[derive(Debug)]
enum Phase {
    /// Waiting for the first `Welcome`.
    Greeting,
    /// Receiving the first snapshot, or one that the daemon sends because the client fell behind.
    /// The client keeps sending meanwhile, so the snapshot may lack entries that will be accepted.
    Loading(Download),
    Live,
    /// `Resync` was sent, and the client sends no more entries. A snapshot that is already in
    /// transit is ignored: it may lack accepted entries, which would then be applied twice.
    ResyncRequested,
    /// The daemon has answered `Anew`: it has handled everything that the client sent before.
    ResyncAccepted,
    /// Receiving a snapshot that has every entry of this client that will ever be accepted.
    Reloading(Download),
}

#[derive(Debug)]
struct Download {
    welcome: Welcome,
    reader: SnapshotReader,
    remaining_len: u64,
}

/// A complete snapshot, and the facts needed to replace the old node with it.
pub(super) struct Snapshot {
    pub(super) welcome: Welcome,
    pub(super) state: State,
    pub(super) missed: Missed,
    pub(super) continuity: Continuity,
}

/// The end of a download, or `None` while there is nothing to install.
pub(super) type Progress = Option<Result<Snapshot, ErrorMessage>>;

#[derive(Debug)]
pub(super) struct Connection {
    hello: Hello,
    /// The header of the last complete snapshot.
    welcome: Option<Welcome>,
    link: Link,
    phase: Phase,
    /// Collected for the next snapshot.
    missed: Missed,
    continuity: Continuity,
    pub(super) arrivals: Arrivals,
}

impl Connection {
    pub(super) fn new(hello: Hello) -> Self {
        Self {
            hello,
            welcome: None,
            link: Link::Connected,
            phase: Phase::Greeting,
            missed: Missed::default(),
            continuity: Continuity::default(),
            arrivals: Arrivals::default(),
        }
    }

    pub(super) fn hello(&self) -> Hello {
        self.hello.clone()
    }

    pub(super) const fn welcome(&self) -> Option<&Welcome> {
        self.welcome.as_ref()
    }

    pub(super) const fn is_disconnected(&self) -> bool {
        self.link.is_down()
    }

    /// Returns whether the replica is about to be replaced, and must not be relied on.
    pub(super) const fn is_resyncing(&self) -> bool {
        matches!(
            self.phase,
            Phase::ResyncRequested | Phase::ResyncAccepted | Phase::Reloading(_)
        )
    }

    /// Returns whether the client may send entries, release leases and decide on proposals.
    pub(super) const fn is_ready(&self) -> bool {
        !self.is_disconnected() && !self.is_resyncing()
    }

    pub(super) const fn disconnect(&mut self) {
        self.link = Link::Disconnected;
    }

    /// Returns the hello for a new connection. It says how far each log is confirmed.
    pub(super) fn reconnect(&mut self, node: Option<&Node>) -> Hello {
        self.link = Link::Resuming;
        self.take_download();
        self.arrivals = Arrivals::default();
        self.continuity = node.map(Continuity::at_reconnection).unwrap_or_default();
        let mut hello = self.hello();
        hello.resume = None;
        if let Some((welcome, node)) = self.welcome.as_ref().zip(node) {
            // The label may have changed, and a deleted session must not be created again.
            hello.session = SessionName::Id(welcome.session);
            hello.resume = Some(Resume {
                attachment: welcome.attachment,
                secret: welcome.secret,
                incarnation: welcome.incarnation,
                marks: resume_marks(node),
            });
        }
        hello
    }

    /// Handles a `Resumed` that lists logs which cannot continue. A snapshot follows it.
    pub(super) fn expect_snapshot(&mut self, shards: &[(Shard, Standing)]) {
        self.continuity.record_losses(shards);
    }

    /// Handles a `Resumed` that no snapshot follows.
    pub(super) fn resume(&mut self, do_logs_match: bool, out: &mut Vec<ClientMessage>) {
        // The daemon has not restarted, so it has lost nothing.
        self.continuity = Continuity::default();
        self.arrivals = Arrivals::default();
        if do_logs_match && !self.is_resyncing() {
            self.link = Link::Connected;
            out.push(ClientMessage::Ack(Vec::new()));
        } else {
            // A request made on the old connection has to be repeated.
            (self.link, self.phase) = (Link::Forked, Phase::ResyncRequested);
            out.push(ClientMessage::Resync);
        }
    }

    pub(super) fn request_resync(&mut self, out: &mut Vec<ClientMessage>) {
        if !self.is_resyncing() {
            self.phase = Phase::ResyncRequested;
            out.push(ClientMessage::Resync);
        }
    }

    pub(super) fn accept_resync(&mut self) {
        if matches!(self.phase, Phase::ResyncRequested) {
            self.phase = Phase::ResyncAccepted;
        }
    }

    /// Stores an entry that arrives during a resync, when the replica cannot apply it.
    pub(super) fn miss(&mut self, shard: Shard, bytes: &Bytes) {
        self.missed.push(shard, bytes);
    }

    pub(super) fn begin_snapshot(&mut self, welcome: Welcome) -> Progress {
        if matches!(self.phase, Phase::ResyncRequested) && !self.is_disconnected() {
            return None;
        }
        // Nothing is in transit on a new connection, so its snapshot is as good as a requested one.
        let is_final = self.is_resyncing() || (self.is_disconnected() && self.welcome.is_some());
        let remaining_len = welcome.snapshot_len;
        let download = Download {
            welcome,
            reader: SnapshotReader::new(),
            remaining_len,
        };
        self.phase = if is_final {
            Phase::Reloading(download)
        } else {
            Phase::Loading(download)
        };
        (remaining_len == 0).then(|| self.finish_snapshot())?
    }

    pub(super) fn continue_snapshot(&mut self, piece: &Bytes) -> Progress {
        let (Phase::Loading(download) | Phase::Reloading(download)) = &mut self.phase else {
            return None;
        };
        download.remaining_len = download.remaining_len.saturating_sub(piece.len() as u64);
        let is_over = download.reader.push(piece).is_err() || download.remaining_len == 0;
        is_over.then(|| self.finish_snapshot())?
    }

    fn finish_snapshot(&mut self) -> Progress {
        let Download {
            mut welcome,
            reader,
            ..
        } = self.take_download()?;
        let state = match welcome.snapshot_len {
            0 => Ok(State::new()),
            _ => reader.finish(),
        };
        let state = state.and_then(|state| self.arrivals.complete(state, &mut welcome.marks));
        let state =
            state.map_err(|error| ErrorMessage::new(ErrorCode::Protocol, error.to_string()));
        Some(state.map(|state| Snapshot {
            continuity: self.go_live(&welcome),
            missed: mem::take(&mut self.missed),
            welcome,
            state,
        }))
    }

    /// Returns the facts about the snapshot that has just arrived.
    fn go_live(&mut self, welcome: &Welcome) -> Continuity {
        let mut continuity = mem::take(&mut self.continuity);
        continuity.is_final = self.is_resyncing();
        continuity.link = self.link;
        if let Some(previous) = self.welcome.replace(welcome.clone()) {
            continuity.compare_runs(&previous, welcome);
        }
        (self.link, self.phase) = (Link::Connected, Phase::Live);
        continuity
    }

    /// Ends the download, if there is one, and returns to the phase before it.
    fn take_download(&mut self) -> Option<Download> {
        let download;
        (self.phase, download) = match mem::replace(&mut self.phase, Phase::Live) {
            Phase::Loading(download) if self.welcome.is_none() => (Phase::Greeting, Some(download)),
            Phase::Loading(download) => (Phase::Live, Some(download)),
            Phase::Reloading(download) => (Phase::ResyncAccepted, Some(download)),
            phase => (phase, None),
        };
        download
    }
}

/// Returns the hello of a UI.
#[must_use]
pub const fn ui_hello(session: SessionName, name: String, takeover: Takeover) -> Hello {
    Hello {
        session,
        kind: AttachmentKind::Ui,
        name,
        takeover,
        is_follower: true,
        resume: None,
    }
}
