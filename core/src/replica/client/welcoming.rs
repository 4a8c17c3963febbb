//! Snapshots: a fresh node in place of the old one, and what the old one had that it lacks.

use alloc::vec::Vec;

use super::missed::Missed;
use super::rejoining::Forks;
use super::tails::keep_unsafe;
use super::{Client, ClientEvent};
use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::Shard;
use crate::model::state::State;
use crate::model::state::snapshot::SnapshotReader;
use crate::protocol::v2::{ClientMessage, ErrorCode, ErrorMessage, Welcome};
use crate::replica::node::Node;

impl Client {
    pub(super) fn begin_snapshot(
        &mut self,
        welcome: Welcome,
        out: &mut Vec<ClientMessage>,
        events: &mut Vec<ClientEvent>,
    ) {
        if self.is_resyncing && !self.missed.is_heard && !self.is_away {
            // The one that was asked for follows.
            return;
        }
        // On a new connection nothing is under way.
        self.is_resyncing |= self.is_away && self.node.is_some();
        let len = welcome.snapshot_len;
        self.incoming = Some((welcome, SnapshotReader::new(), len));
        if len == 0 {
            self.end_snapshot(out, events);
        }
    }

    pub(super) fn take_piece(
        &mut self,
        piece: &Bytes,
        out: &mut Vec<ClientMessage>,
        events: &mut Vec<ClientEvent>,
    ) {
        let Some((_, reader, left)) = &mut self.incoming else {
            return;
        };
        *left = left.saturating_sub(piece.len() as u64);
        let is_last = *left == 0;
        if reader.push(piece).is_err() || is_last {
            self.end_snapshot(out, events);
        }
    }

    fn end_snapshot(&mut self, out: &mut Vec<ClientMessage>, events: &mut Vec<ClientEvent>) {
        let Some((welcome, reader, _)) = self.incoming.take() else {
            return;
        };
        let state = match finished(reader, welcome.snapshot_len) {
            Ok(state) => state,
            Err(error) => return events.push(ClientEvent::Error(error)),
        };
        let counter = self.node.as_ref().map_or(1, Node::counter);
        let counter = counter.max(welcome.counter_floor);
        let mut node = Node::mirror(welcome.attachment, state, &welcome.marks, counter);
        node.salt.mix(welcome.secret);
        node.has_old_daemon = self.has_old_daemon;
        let missed = core::mem::replace(&mut self.missed, Missed::new());
        // Another run of the daemon that knows this client has said which shards lost something.
        let is_known = self.lost.is_some();
        let is_same = self.welcome.as_ref().is_some_and(|old| {
            old.session == welcome.session && (is_known || old.incarnation == welcome.incarnation)
        });
        self.trust(&welcome);
        let mut unsafe_marks = Vec::new();
        let mut forks = Forks::new();
        let has_old = self.node.is_some();
        if let Some(mut old) = self.node.take() {
            unsafe_marks = keep_unsafe(&old, &mut node);
            let records = missed.records(&old, &node);
            node.learn(&records);
            self.make_again(&mut old, &mut node);
            self.keep_shipped(&old, &node);
            forks = self.gather_tails(&old, &mut node, is_same);
            if old.attachment() != node.attachment() {
                self.give_up_asked(events);
            }
            // Positions of the old text go back over the tails, then forward over what was missed.
            self.tell_tails(events);
            if !records.is_empty() {
                events.push(ClientEvent::Entries(records));
            }
        }
        self.pace.clear_all();
        self.checker.restart(&node.state);
        self.unconfirmed.settle(&node, self.is_resyncing);
        self.deciding.forget_decided();
        self.lost = None;
        self.overtaken.clear();
        node.touched = node.state.buffers().map(|(id, _)| id).collect();
        self.node = Some(node);
        self.welcome = Some(welcome);
        self.is_resyncing = false;
        if has_old {
            out.push(self.stands());
        }
        let was_away = core::mem::take(&mut self.is_away);
        self.acked = unsafe_marks.iter().copied().collect();
        for (shard, seq) in unsafe_marks {
            self.shipped.get_or_insert_with(shard, || seq);
        }
        self.begin_leading();
        events.push(ClientEvent::Welcome);
        self.flush(out);
        if core::mem::take(&mut self.unconfirmed.is_unsaid) || was_away {
            self.unconfirmed.unbase(&forks);
            self.ask_again(out);
        }
        self.retry(out);
        self.answer_requests(out);
        self.decide_waiting(out, events);
        self.tell_untold(out, events);
    }

    /// One run of the daemon loses nothing, also where its log begins late.
    fn trust(&mut self, welcome: &Welcome) {
        let old = self.welcome.as_ref().map(|old| old.incarnation);
        self.former_run = old.filter(|old| *old != welcome.incarnation);
        if old == Some(welcome.incarnation) {
            self.unsure.clear();
        }
    }

    /// Returns the word that this client goes on behind the snapshot.
    fn stands(&self) -> ClientMessage {
        let marks = self.welcome.iter().flat_map(|welcome| &welcome.marks);
        let meta = marks.filter(|mark| mark.shard == Shard::Meta);
        ClientMessage::Ack(meta.map(|mark| (mark.shard, mark.seq)).collect())
    }

    /// Forgets what was shipped where it goes again. What a snapshot that nobody asked for does not
    /// have yet is on its way and arrives; what made this client ask for one was refused.
    fn keep_shipped(&mut self, old: &Node, fresh: &Node) {
        if canary::is_on(Canary::ShippedKept) {
            return;
        }
        let is_resyncing = self.is_resyncing;
        self.shipped.retain(|shard, _| {
            !is_resyncing && fresh.leads(*shard) && old.log.epoch(*shard) == fresh.log.epoch(*shard)
        });
    }
}

/// Returns the state of a snapshot of this many bytes.
fn finished(reader: SnapshotReader, len: u64) -> Result<State, ErrorMessage> {
    if len == 0 {
        return Ok(State::new());
    }
    let state = reader.finish();
    state.map_err(|error| ErrorMessage::new(ErrorCode::Protocol, alloc::format!("{error}")))
}
