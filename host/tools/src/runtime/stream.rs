//! The bytes between an instance and one of its programs, responses or connections.
//!
//! Both directions are bounded: output stays with its sender until the tool has taken the earlier
//! pieces, and a write reports how much of the input was accepted.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::{Mutex, OnceLock};

use apex_daemon::lock::lock;
use apex_replica::ids::TermId;
use rustix::process::{Pid, Signal};
use tokio::io::{AsyncWrite, AsyncWriteExt as _};
use tokio::sync::{Notify, mpsc, watch};

use super::bindings::Result;
use super::bindings::wit::streams::ResponseHead;
use crate::limits;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum ChildEvent {
    /// Bytes from standard output (1) or standard error (2).
    Output(u32, Vec<u8>),
    /// It has opened, or accepts input again after a short write.
    Writable,
    /// The exit code or -1, and the signal or 0.
    Exited(i32, i32),
}

/// The other end of a stream.
#[derive(Debug)]
pub(super) enum Source {
    Program(Pid),
    /// A terminal, its reaper, and its program unless that has exited at once.
    Terminal(TermId, Pid, Option<Pid>),
    Response(ResponseHead),
    Connection,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flow {
    Running,
    Paused,
    /// It was killed, or has exited.
    Ended,
}

/// Shared by the instance and the task that serves the other end.
#[derive(Debug)]
pub(super) struct Stream {
    id: u64,
    /// The project that must stay trusted while it runs.
    pub(super) trusted_root: Option<PathBuf>,
    /// Set once it has opened.
    pub(super) source: OnceLock<Source>,
    events: mpsc::Sender<(u64, ChildEvent)>,
    flow: watch::Sender<Flow>,
    input: Mutex<Input>,
    input_changed: Notify,
}

/// The bytes that were accepted but not yet written.
#[derive(Debug, Default)]
struct Input {
    pieces: VecDeque<Vec<u8>>,
    len: usize,
    is_closed: bool,
    /// A write was short, so the tool waits for [`ChildEvent::Writable`].
    is_blocked: bool,
}

impl Stream {
    pub(super) fn new(
        id: u64,
        trusted_root: Option<PathBuf>,
        events: mpsc::Sender<(u64, ChildEvent)>,
    ) -> Self {
        Self {
            id,
            trusted_root,
            source: OnceLock::new(),
            events,
            flow: watch::Sender::new(Flow::Running),
            input: Mutex::default(),
            input_changed: Notify::new(),
        }
    }

    pub(super) fn set_flow(&self, new: Flow) {
        self.flow.send_modify(|flow| {
            if *flow != Flow::Ended {
                *flow = new;
            }
        });
    }

    pub(super) async fn unpaused(&self) {
        drop(
            self.flow
                .subscribe()
                .wait_for(|it| *it != Flow::Paused)
                .await,
        );
    }

    pub(super) async fn ended(&self) {
        drop(
            self.flow
                .subscribe()
                .wait_for(|it| *it == Flow::Ended)
                .await,
        );
    }

    /// Tells the tool that the stream is open.
    pub(super) async fn open(&self, source: Source) {
        self.source.get_or_init(|| source);
        self.send(ChildEvent::Writable).await;
    }

    /// Runs `work` unless the tool kills the stream first, and returns the exit.
    pub(super) async fn until_killed(&self, work: impl Future<Output = Result>) -> ChildEvent {
        let result = tokio::select! {
            biased;
            () = self.ended() => return ChildEvent::Exited(-1, Signal::KILL.as_raw()),
            result = work => result,
        };
        let Err(error) = result else {
            return ChildEvent::Exited(0, 0);
        };
        self.send(ChildEvent::Output(2, error.message.into())).await;
        ChildEvent::Exited(error.code.cast_signed(), 0)
    }

    /// Passes output to the tool, as fast as it takes it.
    pub(super) async fn deliver(&self, bytes: &[u8]) {
        for piece in bytes.chunks(limits::CHILD_PIECE_LEN_MAX) {
            self.unpaused().await;
            self.send(ChildEvent::Output(1, piece.to_vec())).await;
        }
    }

    /// Queues as much input as fits, and returns its length.
    pub(super) fn write(&self, bytes: &[u8]) -> usize {
        let mut input = lock(&self.input);
        if input.is_closed {
            return 0;
        }
        let len = bytes.len().min(limits::CHILD_INPUT_LEN_MAX - input.len);
        input.is_blocked |= len < bytes.len();
        if len > 0 {
            input.len += len;
            input.pieces.push_back(bytes[..len].to_vec());
            self.input_changed.notify_one();
        }
        len
    }

    /// Closes the input after the queued bytes.
    pub(super) fn close_input(&self) {
        lock(&self.input).is_closed = true;
        self.input_changed.notify_one();
    }

    /// Writes the input. It is not an error if the other end stops reading.
    pub(super) async fn feed(&self, mut writer: impl AsyncWrite + Unpin) {
        while let Some(piece) = self.next_input().await {
            if writer.write_all(&piece).await.is_err() {
                return self.close_input();
            }
            let is_unblocked = {
                let mut input = lock(&self.input);
                input.len <= limits::CHILD_INPUT_LEN_MAX / 2
                    && std::mem::take(&mut input.is_blocked)
            };
            if is_unblocked {
                self.send(ChildEvent::Writable).await;
            }
        }
    }

    async fn next_input(&self) -> Option<Vec<u8>> {
        loop {
            {
                let mut input = lock(&self.input);
                let piece = input.pieces.pop_front();
                if piece.is_some() || input.is_closed {
                    return piece.inspect(|piece| input.len -= piece.len());
                }
            }
            self.input_changed.notified().await;
        }
    }

    /// Waits for room in the instance's queue. After the instance has stopped, drops the event.
    pub(super) async fn send(&self, event: ChildEvent) {
        drop(self.events.send((self.id, event)).await);
    }
}
