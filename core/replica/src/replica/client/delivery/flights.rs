//! The proposals that carry drafts' strokes, from when they are sent until they land or fail.
//!
//! A buffer has at most one flight. It ends when its entries arrive, so that the next can start
//! without waiting for the disk. Its outcome needs a sync, and usually comes later.

use alloc::collections::BTreeMap;

use crate::ids::{AttachmentId, BufferId, ProposalId};
use crate::model::proposal::Refusal;
use crate::replica::client::outbox::Outbox;
use crate::replica::draft::history::Stage;
use crate::replica::node::Node;
use crate::replica::projection::following::Sent;

/// How often in a row strokes are proposed again for a reason that this client cannot see.
const REFUSAL_COUNT_MAX: u8 = 8;

#[derive(Debug, Default)]
pub(in crate::replica::client) struct Flights {
    current: BTreeMap<BufferId, Flight>,
    /// How often in a row each buffer's strokes have been refused.
    refusal_counts: BTreeMap<BufferId, u8>,
}

/// The proposal that a buffer's next strokes wait for.
#[derive(Clone, Copy, Debug)]
struct Flight {
    id: ProposalId,
    stroke_count: usize,
    state: FlightState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FlightState {
    /// The leader may yet refuse it.
    Undecided,
    /// The daemon has stored it, but this replica may not have its entries yet.
    Accepted,
}

/// The fate of strokes that have been refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AfterRefusal {
    ProposeAgain,
    GiveUp,
}

impl Flights {
    /// Returns whether a buffer has a flight.
    pub(in crate::replica::client) fn has(&self, buffer: BufferId) -> bool {
        self.current.contains_key(&buffer)
    }

    /// Returns whether this proposal is a buffer's flight.
    pub(super) fn is_current(&self, buffer: BufferId, id: ProposalId) -> bool {
        let flight = self.current.get(&buffer);
        flight.is_some_and(|flight| flight.id == id)
    }

    /// Returns a buffer's flight, if the daemon has stored it.
    pub(in crate::replica::client) fn accepted(&self, buffer: BufferId) -> Option<ProposalId> {
        let flight = self.current.get(&buffer)?;
        (flight.state == FlightState::Accepted).then_some(flight.id)
    }

    /// Returns whether a buffer has a flight that may still be either accepted or refused.
    pub(super) fn is_undecided(&self, buffer: BufferId) -> bool {
        let flight = self.current.get(&buffer);
        flight.is_some_and(|flight| flight.state == FlightState::Undecided)
    }

    /// Returns how many strokes of a buffer's projection are on their way.
    pub(in crate::replica::client) fn stroke_count(&self, buffer: BufferId) -> usize {
        let flight = self.current.get(&buffer);
        flight.map_or(0, |flight| flight.stroke_count)
    }

    /// Returns where a buffer's sent strokes are, or `None` if only their outcome can tell.
    pub(super) fn progress(&self, node: &Node, outbox: &Outbox, buffer: BufferId) -> Option<Sent> {
        let Some(flight) = self.current.get(&buffer) else {
            return Some(Sent::Nothing);
        };

        // A buffer records each author's latest proposal, and an author's ids only rise. That says
        // nothing of a flight that this client sent under an attachment that has since expired.
        let latest = node.state.buffer(buffer)?.accepted(node.attachment);
        let has_expired = AttachmentId::issuer_of(flight.id.raw()) != node.attachment;
        if latest < Some(flight.id) && !has_expired {
            return Some(Sent::UnderWay(flight.stroke_count));
        }

        if flight.state == FlightState::Accepted {
            return Some(Sent::Arrived(flight.stroke_count, Stage::Settled));
        }

        // If this client has applied it as the leader, the daemon may yet reject the entries.
        let is_unacked = outbox.has_unacked(node, flight.id);
        if latest != Some(flight.id) || is_unacked {
            return None;
        }
        Some(Sent::Arrived(
            flight.stroke_count,
            Stage::Arrived(flight.id),
        ))
    }

    pub(super) fn start(&mut self, buffer: BufferId, id: ProposalId, stroke_count: usize) {
        let flight = Flight {
            id,
            stroke_count,
            state: FlightState::Undecided,
        };
        self.current.insert(buffer, flight);
    }

    /// Notes that the daemon has stored a buffer's flight.
    pub(super) fn accept(&mut self, buffer: BufferId) {
        if let Some(flight) = self.current.get_mut(&buffer) {
            flight.state = FlightState::Accepted;
        }
    }

    /// Ends a buffer's flight, whose entries are in the log.
    pub(super) fn land(&mut self, buffer: BufferId) {
        self.current.remove(&buffer);
        self.refusal_counts.remove(&buffer);
    }

    /// Ends a buffer's flight, which its leader has refused.
    pub(super) fn refuse(&mut self, buffer: BufferId, refusal: &Refusal) -> AfterRefusal {
        self.current.remove(&buffer);
        if matches!(refusal, Refusal::Retry(_)) {
            return AfterRefusal::ProposeAgain;
        }

        // The entries that caused a conflict, or the snapshot that a stale base needs, come before
        // the refusal. The next proposal thus normally fits, and one that never does must stop.
        let count = self.refusal_counts.entry(buffer).or_default();
        *count += 1;
        if *count >= REFUSAL_COUNT_MAX {
            AfterRefusal::GiveUp
        } else {
            AfterRefusal::ProposeAgain
        }
    }

    /// Ends a buffer's flight without waiting for its entries.
    pub(in crate::replica::client) fn abandon(&mut self, buffer: BufferId) {
        self.current.remove(&buffer);
    }

    /// Forgets the refusals of strokes that no longer wait.
    pub(super) fn trim(&mut self, node: &Node) {
        self.refusal_counts.retain(|id, _| node.has_draft(*id));
    }
}
