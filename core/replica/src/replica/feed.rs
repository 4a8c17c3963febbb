//! Decides which shards a remote UI gets late, and sends them when its link has room.
//!
//! Everything else is sent at once, and so overtakes them. These shards are deferred:
//!
//! 1. In a snapshot: hidden files that the UI has never had, and terminals with long scrollback.
//! 2. A file that is being loaded, after its first piece.
//! 3. A terminal that prints much while it is hidden, or more than the link carries.

mod flow;
mod transfer;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use self::flow::Flow;
use self::transfer::Transfer;
use super::node::Node;
use crate::bytes::Bytes;
use crate::ids::{Millis, SERVER, Shard, ViewId};
use crate::limits;
use crate::log::{Record, SharedRecord};
use crate::model::entry::{BufferKind, BufferOp, MetaOp, Op, TermOp};
use crate::model::state::State;
use crate::model::state::snapshot::Snapshot;
use crate::model::term::Term;
use crate::protocol::feed::{Delivery, FeedRequest, Inventory, Omitted};
use crate::protocol::{ServerMessage, Welcome};
use crate::sort::{Gather, Sort};

/// The error of anything that needs the text of a placeholder and cannot wait for it.
pub const NOT_ARRIVED: &str = "the file has not arrived yet; try again when it has";

/// A shard of this size costs little more than its placeholder.
pub(super) const SMALL_LEN: u64 = 1 << 10;
/// The bytes of hidden files and scrollback that a snapshot includes, the smallest first.
const INCLUDED_LEN_MAX: u64 = 64 << 10;
/// The bytes that a terminal may send after it was hidden.
const HIDDEN_LEN_MAX: usize = 16 << 10;
/// The bytes that may be sent at once although the link has no room.
const BURST_LEN_MAX: u64 = 64 << 10;
/// The least time between two placeholders of a wanted shard, and of another.
const WANTED_REFRESH_MS: u64 = 30;
const HIDDEN_REFRESH_MS: u64 = 1000;
/// How much a wanted shard may delay other messages, and how much another may.
const WANTED_DELAY_MS: u64 = 150;
const HIDDEN_DELAY_MS: u64 = 30;

/// The daemon's state for one connection.
#[derive(Debug, Default)]
pub struct Feed {
    /// For the next snapshot.
    inventory: Option<Inventory>,
    wanted: BTreeSet<Shard>,
    deferred: BTreeMap<Shard, Transfer>,
    /// The bytes that each terminal has sent since it was hidden.
    hidden_lens: BTreeMap<Shard, usize>,
    /// The files whose first piece has been sent.
    loaded: BTreeSet<Shard>,
    flow: Flow,
}

impl Feed {
    pub fn request(&mut self, now: Millis, request: FeedRequest) {
        match request {
            FeedRequest::Inventory(inventory) => self.inventory = Some(inventory),
            FeedRequest::Want(shards) => {
                self.hidden_lens.retain(|shard, _| !shards.contains(shard));
                self.wanted = shards;
            }
            FeedRequest::Received(number) => {
                let is_awaited = self.deferred.keys().any(|it| self.wanted.contains(it));
                let delay_ms = if is_awaited {
                    WANTED_DELAY_MS
                } else {
                    HIDDEN_DELAY_MS
                };
                self.flow.note_received(now, number, delay_ms);
            }
        }
    }

    /// Notes that the UI has resumed without a snapshot, so that its inventory goes out of date.
    pub fn note_resumed(&mut self) {
        self.inventory = None;
    }

    /// Reduces a snapshot. Returns the message that must precede its `Welcome`.
    pub fn reduce(&mut self, welcome: &mut Welcome, snapshot: &mut Snapshot) -> ServerMessage {
        let mut state = snapshot.state().clone();
        let inventory = self
            .inventory
            .take()
            .unwrap_or_else(|| self.assume_inventory(&state));
        let copies: BTreeMap<_, _> = inventory.copies.iter().map(|it| (it.shard, it)).gather();
        let unchanged = welcome
            .marks
            .iter()
            .filter(|it| copies.get(&it.shard) == Some(it));
        let omitted = Omitted {
            deferred: choose_deferred(&state, &inventory),
            unchanged: unchanged.map(|mark| mark.shard).collect(),
            whole_len: snapshot.left(),
        };
        for shard in omitted.deferred.iter().chain(&omitted.unchanged) {
            state.reduce(*shard);
        }
        *snapshot = Snapshot::new(state);
        welcome.snapshot_len = snapshot.left();
        let transfers = omitted
            .deferred
            .iter()
            .map(|it| (*it, Transfer::of_copy(*it)));
        self.deferred = transfers.gather();
        self.flow.forget_probes();
        ServerMessage::Delivery(Delivery::Omitted(omitted))
    }

    /// Returns all that a UI can have which has not asked for its snapshot.
    fn assume_inventory(&self, state: &State) -> Inventory {
        let is_absent = |id| {
            self.deferred
                .get(&Shard::Buffer(id))
                .is_some_and(Transfer::has_placeholder)
        };
        let buffers = state.buffers().map(|(id, _)| id);
        Inventory {
            present: buffers.filter(|id| !is_absent(*id)).collect(),
            ..Inventory::default()
        }
    }

    /// Returns the new entries to send now, or `None` if the UI needs a snapshot instead.
    pub fn filter(
        &mut self,
        state: &State,
        records: &[SharedRecord],
    ) -> Option<Vec<(Shard, Bytes)>> {
        let mut entries = Vec::new();
        for record in records {
            let shard = record.shard;
            if !self.deferred.contains_key(&shard) {
                self.admit(record);
            }
            let Some(transfer) = self.deferred.get_mut(&shard) else {
                entries.push((shard, record.bytes.clone()));
                continue;
            };
            // A longer queue would cost more than a new copy.
            let len_max = match shard {
                Shard::Buffer(_) => len_of(state, shard) + limits::ENTRY_LEN_MAX as u64,
                _ => BURST_LEN_MAX,
            };
            if !transfer.push(&record.bytes, len_max) {
                self.deferred.remove(&shard);
                return None;
            }
        }
        Some(entries)
    }

    /// Counts an entry, or defers its shard if it is bulk data.
    fn admit(&mut self, record: &Record) {
        let shard = record.shard;
        let len = record.bytes.len();
        match &record.entry.op {
            Op::Meta(MetaOp::ShardDel(shard)) => {
                self.hidden_lens.remove(shard);
                self.loaded.remove(shard);
            }
            Op::Buffer(BufferOp::Load { .. }) if record.entry.attachment == SERVER => {
                let is_first = self.loaded.insert(shard);
                if !is_first && len as u64 > BURST_LEN_MAX {
                    self.deferred.insert(shard, Transfer::of_entries(shard));
                }
            }
            Op::Term(op) if !matches!(op, TermOp::Create { .. }) => {
                let hidden_len = self.hidden_lens.entry(shard).or_default();
                if !self.wanted.contains(&shard) {
                    *hidden_len += len;
                }
                if *hidden_len > HIDDEN_LEN_MAX || self.flow.excess_after(len) > BURST_LEN_MAX {
                    self.deferred.insert(shard, Transfer::of_copy(shard));
                } else {
                    self.flow.note_sent(len);
                }
            }
            _ => {}
        }
    }

    /// Returns the messages that the link has room for. Like entries, a snapshot replaces them.
    pub fn advance(&mut self, now: Millis, node: &Node) -> Vec<ServerMessage> {
        self.deferred
            .retain(|shard, _| node.log().mark(*shard).is_some());
        let mut out = Vec::new();
        let mut has_room = self.flow.has_room();
        for (shard, transfer) in &mut self.deferred {
            let due = refresh_time(transfer, self.wanted.contains(shard));
            if has_room && due.is_some_and(|due| due <= now) {
                self.flow
                    .note_sent(transfer.refresh(now, node.state(), &mut out));
            }
        }
        // One piece goes even if the placeholders took the room, so they cannot starve a file.
        while has_room
            && let Some(shard) = self.most_urgent(node.state())
            && let Some(transfer) = self.deferred.get_mut(&shard)
        {
            let len = transfer.step(node, self.flow.piece_len(), &mut out);
            if transfer.is_done() {
                self.deferred.remove(&shard);
            }
            self.flow.note_sent(len);
            out.extend(self.probe(now));
            has_room = self.flow.has_room();
        }
        out.extend(self.probe(now));
        out
    }

    fn probe(&mut self, now: Millis) -> Option<ServerMessage> {
        Some(ServerMessage::Delivery(Delivery::Probe(
            self.flow.probe(now)?,
        )))
    }

    /// Wanted files go first, then wanted scrollback, then hidden files: each the smallest first.
    fn most_urgent(&self, state: &State) -> Option<Shard> {
        let ranked = self.deferred.keys().filter_map(|&shard| {
            let rank = match (shard, self.wanted.contains(&shard)) {
                (Shard::Buffer(_), true) => 0,
                (_, true) => 1,
                (Shard::Buffer(_), false) => 2,
                (_, false) => return None,
            };
            Some((rank, len_of(state, shard), shard))
        });
        ranked.min().map(|(.., shard)| shard)
    }

    /// Returns when [`Self::advance`] is needed, even if nothing else happens.
    #[must_use]
    pub fn next_deadline(&self) -> Option<Millis> {
        if !self.flow.has_room() {
            return None;
        }
        let due = |(shard, transfer)| refresh_time(transfer, self.wanted.contains(shard));
        self.deferred.iter().filter_map(due).min()
    }

    /// Returns the shards that the UI cannot lead yet.
    #[must_use]
    pub fn deferred(&self) -> BTreeSet<Shard> {
        self.deferred
            .keys()
            .copied()
            .filter(|shard| !shard.is_pinned())
            .collect()
    }
}

fn refresh_time(transfer: &Transfer, is_wanted: bool) -> Option<Millis> {
    let interval = if is_wanted {
        WANTED_REFRESH_MS
    } else {
        HIDDEN_REFRESH_MS
    };
    Some(transfer.stale_since()?.after(interval))
}

fn choose_deferred(state: &State, inventory: &Inventory) -> Vec<Shard> {
    let mut needed = inventory.present.clone();
    if !inventory.defers_visible {
        let bodies = state.visible_windows().into_iter().map(ViewId::Body);
        needed.extend(bodies.filter_map(|view| state.buffer_of(view)));
    }
    // After a restart of the daemon, a UI has the only copy of a private buffer.
    let files = state.buffers().filter(|(id, buffer)| {
        buffer.kind() == BufferKind::File && !buffer.is_private() && !needed.contains(id)
    });
    let terminals = state.terms().map(|(id, _)| Shard::Term(id));
    let mut shards: Vec<_> = files
        .map(|(id, _)| Shard::Buffer(id))
        .chain(terminals)
        .collect();
    shards.order_by_key(|shard| len_of(state, *shard));
    let mut total = 0;
    shards.retain(|shard| {
        let len = len_of(state, *shard);
        total += len;
        len > SMALL_LEN && total > INCLUDED_LEN_MAX
    });
    shards
}

/// Returns about how many bytes a shard's placeholder lacks.
pub(super) fn len_of(state: &State, shard: Shard) -> u64 {
    let len = match shard {
        Shard::Buffer(id) => state
            .buffer(id)
            .map(|it| it.text().len_bytes() + it.undo_len()),
        Shard::Term(id) => state.term(id).map(Term::screen),
        Shard::Meta | Shard::Layout | Shard::Window(_) => None,
    };
    len.unwrap_or(0)
}
