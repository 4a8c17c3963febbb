//! Brings a UI up to date in one deferred shard, a piece at a time.

use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::vec::Vec;

use crate::bytes::Bytes;
use crate::ids::{Millis, Shard};
use crate::model::state::State;
use crate::model::state::snapshot::Snapshot;
use crate::protocol::ServerMessage;
use crate::protocol::feed::Delivery;
use crate::replica::node::Node;

#[derive(Debug)]
enum Stage {
    /// The UI has a placeholder. Entries are dropped, since a later copy will include them.
    Waiting,
    /// The UI has a placeholder, and this is the rest of its copy. Later entries are queued.
    Copying(Box<Snapshot>),
    /// The UI has an earlier state of the shard, and this many bytes of the next queued entry.
    CatchingUp(usize),
}

#[derive(Debug)]
pub(super) struct Transfer {
    shard: Shard,
    stage: Stage,
    queue: VecDeque<Bytes>,
    queued_len: u64,
    /// Whether the shard has changed since the UI's placeholder was made, and when that was.
    is_stale: bool,
    refreshed_at: Millis,
}

impl Transfer {
    pub(super) fn of_copy(shard: Shard) -> Self {
        Self {
            shard,
            stage: Stage::Waiting,
            queue: VecDeque::new(),
            queued_len: 0,
            is_stale: false,
            refreshed_at: Millis::default(),
        }
    }

    pub(super) fn of_entries(shard: Shard) -> Self {
        Self {
            stage: Stage::CatchingUp(0),
            ..Self::of_copy(shard)
        }
    }

    pub(super) const fn has_placeholder(&self) -> bool {
        !matches!(self.stage, Stage::CatchingUp(_))
    }

    pub(super) fn is_done(&self) -> bool {
        !self.has_placeholder() && self.queue.is_empty()
    }

    /// Takes a new entry. Returns false if the queue is full and only a snapshot can replace it.
    pub(super) fn push(&mut self, entry: &Bytes, len_max: u64) -> bool {
        self.is_stale = true;
        if matches!(self.stage, Stage::Waiting) {
            return true;
        }
        self.queued_len += entry.len() as u64;
        if self.queued_len <= len_max {
            self.queue.push_back(entry.clone());
            return true;
        }
        if self.has_placeholder() {
            self.stage = Stage::Waiting;
            self.queue.clear();
            self.queued_len = 0;
        }
        self.has_placeholder()
    }

    /// Returns when the placeholder was made, if it is out of date.
    pub(super) fn stale_since(&self) -> Option<Millis> {
        (self.is_stale && self.has_placeholder()).then_some(self.refreshed_at)
    }

    /// Sends a new placeholder, and returns its length.
    pub(super) fn refresh(
        &mut self,
        now: Millis,
        state: &State,
        out: &mut Vec<ServerMessage>,
    ) -> usize {
        self.is_stale = false;
        self.refreshed_at = now;
        let mut state = state.only(self.shard);
        state.reduce(self.shard);
        let bytes = state.to_snapshot();
        let len = bytes.len();
        out.push(ServerMessage::Delivery(Delivery::Placeholder(
            self.shard,
            bytes.into(),
        )));
        len
    }

    /// Sends about `room` bytes at most, and returns their number.
    pub(super) fn step(&mut self, node: &Node, room: usize, out: &mut Vec<ServerMessage>) -> usize {
        let shard = self.shard;
        match &mut self.stage {
            Stage::Waiting => {
                let copy = Snapshot::new(node.state().only(shard));
                let mark = node
                    .log()
                    .mark(shard)
                    .expect("a transfer ends with its shard");
                out.push(ServerMessage::Delivery(Delivery::Begin(mark, copy.left())));
                self.stage = Stage::Copying(Box::new(copy));
                self.step(node, room, out)
            }
            Stage::Copying(copy) => {
                let mut bytes = Vec::new();
                copy.write(room, &mut bytes);
                let mut len = bytes.len();
                out.push(ServerMessage::Delivery(Delivery::Piece(
                    shard,
                    bytes.into(),
                )));
                if copy.left() == 0 {
                    self.stage = Stage::CatchingUp(0);
                    // The copy has an older screen than the placeholder that it replaces.
                    if matches!(shard, Shard::Term(_)) {
                        len += self.send_entries(usize::MAX, out);
                    }
                }
                len
            }
            Stage::CatchingUp(0) if self.queue[0].len() <= room => self.send_entries(room, out),
            Stage::CatchingUp(start) => {
                let rest = &self.queue[0][*start..];
                let len = rest.len().min(room);
                let is_last = len == rest.len();
                let bytes = rest[..len].into();
                out.push(ServerMessage::Delivery(Delivery::Fragment {
                    shard,
                    bytes,
                    is_last,
                }));
                *start += len;
                self.queued_len -= len as u64;
                if is_last {
                    *start = 0;
                    self.queue.pop_front();
                }
                len
            }
        }
    }

    fn send_entries(&mut self, room: usize, out: &mut Vec<ServerMessage>) -> usize {
        let mut entries = Vec::new();
        let mut len = 0;
        while let Some(entry) = self.queue.pop_front_if(|it| len + it.len() <= room) {
            len += entry.len();
            entries.push((self.shard, entry));
        }
        self.queued_len -= len as u64;
        out.push(ServerMessage::Entries(entries));
        len
    }
}
