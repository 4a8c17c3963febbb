//! The frames that wait to be written to one client.
//!
//! - Sending never waits, so a slow client costs bounded memory and delays nobody.
//! - Only entries may be dropped, because a snapshot replaces them. At the limit all of them are,
//!   and once the other frames are written the session sends a new snapshot.
//! - A message that the client would misread without the dropped entries waits for that snapshot.
//! - A snapshot is queued as a clone of the state, and encoded one piece at a time.
//! - Replies are bounded by not reading requests while the queue is full. A long reply waits for
//!   room before each piece.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

use apex_replica::limits;
use apex_replica::model::state::snapshot::Snapshot;
use apex_replica::protocol::{Answer, QueueFigures, ServerMessage, wire};
use tokio::sync::Notify;

use crate::config::OUTLET_LEN_MAX;
use crate::lock::lock;

/// The most bytes in one write, unless a single frame is larger.
const BATCH_LEN: usize = 256 << 10;

/// A client's outgoing frames. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct SendQueue(Arc<Shared>);

#[derive(Debug, Default)]
struct Shared {
    queue: Mutex<Queue>,
    /// Wakes the writer.
    filled: Notify,
    /// Wakes the tasks that wait for room.
    drained: Notify,
}

#[derive(Debug, Default)]
struct Queue {
    frames: VecDeque<Frame>,
    /// The dependent frames that wait for a snapshot.
    held: Vec<Frame>,
    /// The bytes of all frames, held ones included, now and at the peak.
    len: usize,
    len_max: usize,
    entries_len: usize,
    entries: Entries,
    phase: Phase,
    is_compressed: bool,
}

#[derive(Debug)]
enum Frame {
    Message(Vec<u8>),
    /// A message that must not overtake the entries before it.
    Dependent(Vec<u8>),
    /// Encoded once for all followers.
    Entries(Arc<[u8]>),
    /// The rest of a snapshot, and the length of its longest piece.
    Snapshot(Box<Snapshot>, usize),
}

impl Frame {
    fn bytes(&self) -> &[u8] {
        match self {
            Self::Message(bytes) | Self::Dependent(bytes) => bytes,
            Self::Entries(bytes) => bytes,
            Self::Snapshot(..) => &[],
        }
    }

    /// A snapshot counts as one piece, since only one is in memory at a time.
    fn len(&self) -> usize {
        match self {
            Self::Snapshot(_, len) => *len,
            _ => self.bytes().len(),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Entries {
    #[default]
    Complete,
    /// Some were dropped, so later ones are useless too.
    Dropped,
    SnapshotRequested,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    #[default]
    Open,
    /// It closes once it is empty.
    Draining,
    Closed,
}

/// The writer's next step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// Write the batch.
    Write,
    /// Tell the session that there is room for a snapshot.
    AskSnapshot,
    /// Close the connection.
    Close,
}

enum Taken {
    Next(Next),
    /// A snapshot whose next piece must be encoded.
    Snapshot(Box<Snapshot>, usize),
}

impl SendQueue {
    /// Returns an empty queue.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        lock(&self.0.queue)
    }

    /// Queues a message that is never dropped.
    pub fn send(&self, message: &ServerMessage) {
        let bytes = wire::encode_server(message);
        self.push(match message {
            ServerMessage::Propose(_)
            | ServerMessage::ProposeResult { .. }
            | ServerMessage::Reply {
                answer: Ok(Answer::Opened { .. }),
                ..
            } => Frame::Dependent(bytes),
            _ => Frame::Message(bytes),
        });
    }

    /// Queues bytes that are never dropped.
    pub(crate) fn send_bytes(&self, bytes: Vec<u8>) {
        self.push(Frame::Message(bytes));
    }

    /// Queues a frame of entries.
    pub fn send_entries(&self, frame: &Arc<[u8]>) {
        self.push(Frame::Entries(frame.clone()));
    }

    /// Queues the pieces of a snapshot, and then the messages that have waited for it.
    pub fn send_snapshot(&self, snapshot: Snapshot) {
        if snapshot.left() > 0 {
            let left = usize::try_from(snapshot.left()).unwrap_or(usize::MAX);
            let len = left.min(limits::PIECE_LEN_MAX);
            self.push(Frame::Snapshot(Box::new(snapshot), len));
        }
        let mut queue = self.queue();
        // A closing queue has refused the snapshot.
        if queue.phase == Phase::Open {
            let held = std::mem::take(&mut queue.held);
            queue.requeue(held);
        }
        drop(queue);
        self.0.filled.notify_one();
    }

    fn push(&self, frame: Frame) {
        let has_changed = self.queue().push(frame);
        if has_changed {
            self.0.filled.notify_one();
        }
    }

    /// Drops the queued entries as an overflow does, so that the writer asks for a snapshot.
    pub(crate) fn drop_entries(&self) {
        self.queue().drop_entries();
        self.0.filled.notify_one();
    }

    /// Has the writer compress its batches from now on.
    pub(crate) fn start_compressing(&self) {
        self.queue().is_compressed = true;
    }

    pub(crate) fn is_compressed(&self) -> bool {
        self.queue().is_compressed
    }

    /// Accepts entries again, because a new snapshot follows.
    pub(crate) fn resume_entries(&self) {
        self.queue().entries = Entries::Complete;
    }

    /// Closes the connection once everything queued is written.
    pub fn close(&self) {
        let mut queue = self.queue();
        if queue.phase == Phase::Open {
            queue.phase = Phase::Draining;
        }
        drop(queue);
        self.wake_all();
    }

    /// Discards the frames and closes the queue, because the client is gone.
    pub fn abort(&self) {
        let mut queue = self.queue();
        queue.frames.clear();
        queue.held.clear();
        (queue.len, queue.entries_len, queue.phase) = (0, 0, Phase::Closed);
        drop(queue);
        self.wake_all();
    }

    fn wake_all(&self) {
        self.0.filled.notify_one();
        self.0.drained.notify_waiters();
    }

    /// Returns the queued bytes, now and at the peak.
    #[must_use]
    pub fn figures(&self) -> QueueFigures {
        let queue = self.queue();
        QueueFigures {
            len: queue.len as u64,
            len_max: queue.len_max as u64,
        }
    }

    /// Returns whether new frames are discarded.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.queue().phase != Phase::Open
    }

    /// Returns whether the queue is below its limit.
    #[must_use]
    pub fn has_room(&self) -> bool {
        self.queue().len < OUTLET_LEN_MAX
    }

    /// Waits until the queue is below its limit, or closed.
    pub async fn room(&self) {
        self.shorter_than(OUTLET_LEN_MAX).await;
    }

    /// Waits until fewer than `len_max` bytes are queued, or the queue is closed.
    pub(crate) async fn shorter_than(&self, len_max: usize) {
        let is_done = |queue: &Queue| queue.len < len_max || queue.phase == Phase::Closed;
        loop {
            // Created before the check, so that a wake-up in between is not lost.
            let notified = self.0.drained.notified();
            if is_done(&self.queue()) {
                return;
            }
            notified.await;
        }
    }

    /// Waits for the next step of the only writer, and puts the bytes to write in `batch`.
    pub async fn next(&self, batch: &mut Vec<u8>) -> Next {
        batch.clear();
        let next = loop {
            let taken = self.queue().take(batch);
            match taken {
                Some(Taken::Next(next)) => break next,
                Some(Taken::Snapshot(mut snapshot, counted)) => {
                    // Without the lock, so that the session can queue entries meanwhile.
                    let len = snapshot.piece_len();
                    wire::encode_piece(len, batch, |out| snapshot.write(len, out));
                    self.queue().put_back(snapshot, counted);
                    break Next::Write;
                }
                None => self.0.filled.notified().await,
            }
        };
        self.0.drained.notify_waiters();
        next
    }
}

impl Queue {
    /// Returns whether the writer has something new to do.
    fn push(&mut self, frame: Frame) -> bool {
        if self.phase != Phase::Open {
            return false;
        }
        let old = (self.frames.len(), self.entries);
        if matches!(frame, Frame::Entries(_)) && self.entries_len + frame.len() > OUTLET_LEN_MAX {
            self.drop_entries();
        }
        self.enqueue(frame);
        old != (self.frames.len(), self.entries)
    }

    fn enqueue(&mut self, frame: Frame) {
        let is_behind = self.entries != Entries::Complete;
        match frame {
            Frame::Entries(_) if is_behind => return,
            Frame::Entries(_) => self.entries_len += frame.len(),
            Frame::Message(_) | Frame::Dependent(_) | Frame::Snapshot(..) => {}
        }
        self.len += frame.len();
        self.len_max = self.len_max.max(self.len);
        match frame {
            Frame::Dependent(_) if is_behind => self.held.push(frame),
            _ => self.frames.push_back(frame),
        }
    }

    /// Queues frames that `len` already counts.
    fn requeue(&mut self, frames: impl IntoIterator<Item = Frame>) {
        for frame in frames {
            self.len -= frame.len();
            self.enqueue(frame);
        }
    }

    fn drop_entries(&mut self) {
        if self.entries != Entries::Complete {
            return;
        }
        (self.entries, self.entries_len) = (Entries::Dropped, 0);
        let is_entries = |frame: &Frame| matches!(frame, Frame::Entries(_));
        if let Some(first) = self.frames.iter().position(is_entries) {
            let later = self.frames.split_off(first);
            self.requeue(later);
        }
    }

    fn take(&mut self, batch: &mut Vec<u8>) -> Option<Taken> {
        while let Some(frame) = self.frames.front()
            && (batch.is_empty() || batch.len() + frame.len() <= BATCH_LEN)
        {
            let frame = self.frames.pop_front()?;
            match frame {
                Frame::Snapshot(snapshot, len) => return Some(Taken::Snapshot(snapshot, len)),
                Frame::Entries(_) => self.entries_len -= frame.len(),
                Frame::Message(_) | Frame::Dependent(_) => {}
            }
            batch.extend_from_slice(frame.bytes());
            self.len -= frame.len();
        }
        let next = if !batch.is_empty() {
            Next::Write
        } else if self.phase != Phase::Open {
            self.phase = Phase::Closed;
            Next::Close
        } else if self.entries == Entries::Dropped {
            self.entries = Entries::SnapshotRequested;
            Next::AskSnapshot
        } else {
            return None;
        };
        Some(Taken::Next(next))
    }

    /// Returns the rest of a snapshot to the front.
    fn put_back(&mut self, snapshot: Box<Snapshot>, counted: usize) {
        match self.phase {
            Phase::Closed => {}
            _ if snapshot.left() > 0 => self.frames.push_front(Frame::Snapshot(snapshot, counted)),
            _ => self.len -= counted,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;
    use apex_replica::ids::{BufferId, Epoch, ProposalId, RequestId, SERVER, Shard};
    use apex_replica::model::entry::{BufferKind, BufferOp, Entry, MetaOp, Op};
    use apex_replica::model::state::State;

    fn run<F: Future>(future: F) -> F::Output {
        tokio::runtime::Builder::new_current_thread()
            .build()
            .unwrap()
            .block_on(future)
    }

    fn entries(len: usize) -> Arc<[u8]> {
        vec![b'e'; len].into()
    }

    #[test]
    fn frames_leave_in_order_and_small_ones_together() {
        run(async {
            let queue = SendQueue::new();
            queue.send_bytes(b"a".to_vec());
            queue.send_entries(&entries(1));
            queue.send_bytes(b"b".to_vec());
            let figures = |len, len_max| QueueFigures { len, len_max };
            assert_eq!(queue.figures(), figures(3, 3));
            let mut batch = Vec::new();
            assert_eq!(queue.next(&mut batch).await, Next::Write);
            assert_eq!(batch, b"aeb");
            assert_eq!(queue.figures(), figures(0, 3));
            queue.close();
            queue.send_bytes(b"late".to_vec());
            assert_eq!(queue.next(&mut batch).await, Next::Close);
            assert!(queue.is_closed());
        });
    }

    #[test]
    fn at_the_cap_entries_are_forgotten_and_answers_stay() {
        run(async {
            let queue = SendQueue::new();
            queue.send_bytes(b"answer".to_vec());
            queue.send_entries(&entries(OUTLET_LEN_MAX));
            queue.send_entries(&entries(1));
            queue.send_entries(&entries(1));
            let mut batch = Vec::new();
            assert_eq!(queue.next(&mut batch).await, Next::Write);
            assert_eq!(batch, b"answer");
            assert_eq!(queue.next(&mut batch).await, Next::AskSnapshot);
            queue.send_entries(&entries(1));
            queue.resume_entries();
            queue.send_bytes(b"snapshot".to_vec());
            queue.send_entries(&entries(1));
            assert_eq!(queue.next(&mut batch).await, Next::Write);
            assert_eq!(batch, b"snapshote");
        });
    }

    #[test]
    fn neither_an_outcome_nor_an_opened_buffer_overtakes_dropped_entries() {
        run(async {
            let [before, after] = [1, 2].map(|id| ServerMessage::Reply {
                request: RequestId::new(id),
                answer: Ok(Answer::Opened {
                    buffer: BufferId::new(id),
                    is_new: false,
                }),
            });
            let queued = ServerMessage::ProposeResult {
                id: ProposalId::new(1),
                outcome: Ok(Vec::new()),
            };
            let queue = SendQueue::new();
            queue.send(&before);
            queue.send_entries(&entries(1));
            queue.send(&queued);
            queue.send_bytes(b"pong".to_vec());
            queue.send_entries(&entries(OUTLET_LEN_MAX));
            queue.send(&after);
            let mut batch = Vec::new();
            assert_eq!(queue.next(&mut batch).await, Next::Write);
            assert_eq!(batch, [&wire::encode_server(&before)[..], b"pong"].concat());
            assert_eq!(queue.next(&mut batch).await, Next::AskSnapshot);
            let held = [queued, after].map(|it| wire::encode_server(&it)).concat();
            assert_eq!(queue.figures().len, held.len() as u64);

            queue.resume_entries();
            queue.send_snapshot(Snapshot::new(session(0)));
            // Another overflow does not delay them again.
            queue.send_entries(&entries(OUTLET_LEN_MAX));
            queue.send_entries(&entries(1));
            for _snapshot_and_replies in 0..2 {
                assert_eq!(queue.next(&mut batch).await, Next::Write);
            }
            assert_eq!(batch, held);
            assert_eq!(queue.figures().len, 0);
        });
    }

    /// A session with texts of `count` MiB.
    fn session(count: u64) -> State {
        let mut state = State::new();
        let text = "0123456789abcde\n".repeat(1 << 16);
        let shard = Shard::Buffer(BufferId::new(1));
        let first = [
            (Shard::Meta, Op::Meta(MetaOp::ShardNew(shard))),
            (
                shard,
                Op::Buffer(BufferOp::Create {
                    kind: BufferKind::File,
                    name: "/a".into(),
                }),
            ),
        ];
        let load = || (shard, Op::Buffer(BufferOp::Load { text: text.clone() }));
        let loads = (0..count).map(|_| load());
        for (shard, op) in first.into_iter().chain(loads) {
            let entry = Entry {
                seq: state.applied(shard).unwrap().next(),
                attachment: SERVER,
                epoch: Epoch::default(),
                origin: None,
                op,
            };
            state.apply(shard, &entry).unwrap();
        }
        state
    }

    #[test]
    fn three_peers_that_join_a_long_session_cost_a_piece_each() {
        run(async {
            let state = session(100);
            let whole = Snapshot::new(state.clone()).left();
            let queues = [(); 3].map(|()| SendQueue::new());
            for queue in &queues {
                queue.send_snapshot(Snapshot::new(state.clone()));
                queue.send_entries(&entries(1));
            }
            let mut written = [0; 3];
            let mut queued_max = 0;
            for _ in 0..=whole / limits::PIECE_LEN_MAX as u64 {
                for (queue, written) in queues.iter().zip(&mut written) {
                    let mut batch = Vec::new();
                    assert_eq!(queue.next(&mut batch).await, Next::Write);
                    *written += batch.len() as u64;
                    let queue = queue.queue();
                    let held = queue.frames.iter().map(|f| f.bytes().len());
                    queued_max = queued_max.max(held.sum::<usize>() + batch.capacity());
                    drop(queue);
                }
            }
            assert!(queued_max < limits::PIECE_LEN_MAX + 4096, "{queued_max}");
            for (queue, written) in queues.iter().zip(written) {
                assert!((whole..whole + 4096).contains(&written), "{written}");
                let mut batch = Vec::new();
                assert_eq!(queue.next(&mut batch).await, Next::Write);
                assert_eq!(batch, b"e", "entries come behind it");
                assert_eq!(queue.queue().len, 0);
            }
        });
    }

    #[test]
    fn a_snapshot_of_a_peer_that_is_gone_is_dropped() {
        run(async {
            let queue = SendQueue::new();
            queue.send_snapshot(Snapshot::new(session(2)));
            let mut batch = Vec::new();
            assert_eq!(queue.next(&mut batch).await, Next::Write);
            assert_eq!(queue.queue().len, limits::PIECE_LEN_MAX);
            queue.close();
            assert_eq!(queue.next(&mut batch).await, Next::Write);
            queue.abort();
            assert_eq!(queue.next(&mut batch).await, Next::Close);
            assert_eq!(queue.queue().len, 0);
        });
    }

    #[test]
    fn who_waits_for_room_goes_on_when_it_is_there_or_the_peer_is_gone() {
        run(async {
            let queue = SendQueue::new();
            queue.room().await;
            queue.send_bytes(vec![0; OUTLET_LEN_MAX]);
            let writer = async {
                let mut batch = Vec::new();
                queue.next(&mut batch).await
            };
            assert_eq!(tokio::join!(queue.room(), writer).1, Next::Write);
            queue.send_bytes(vec![0; OUTLET_LEN_MAX]);
            tokio::join!(queue.room(), async { queue.abort() });
        });
    }

    #[test]
    fn a_closing_queue_sends_no_held_frame_without_its_snapshot() {
        let queue = SendQueue::new();
        queue.drop_entries();
        queue.push(Frame::Dependent(b"proposal".to_vec()));
        queue.close();
        queue.resume_entries();
        queue.send_snapshot(Snapshot::new(session(0)));
        assert_eq!(run(queue.next(&mut Vec::new())), Next::Close);
    }

    #[test]
    fn a_wait_for_room_ends_when_the_queue_closes_with_held_frames() {
        let queue = SendQueue::new();
        queue.drop_entries();
        queue.push(Frame::Dependent(vec![0; OUTLET_LEN_MAX]));
        queue.close();
        let mut context = Context::from_waker(Waker::noop());
        let mut room = pin!(queue.room());
        assert!(room.as_mut().poll(&mut context).is_pending());
        assert_eq!(run(queue.next(&mut Vec::new())), Next::Close);
        assert!(room.poll(&mut context).is_ready());
    }
}
