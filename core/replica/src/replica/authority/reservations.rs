//! Numbers that must never be reused: attachment ids, epochs and the daemon's id counter.
//!
//! A power failure can lose the end of the journal, and with it the record that a number was used.
//! So ranges are reserved in the journal ahead of time, a number is used only once its reservation
//! is synced, and a restarted daemon continues after the last reservation.

use alloc::collections::VecDeque;

use super::durability::Durability;
use crate::ids::{AttachmentId, Epoch, Place, SERVER, Shard};
use crate::journal::{Item, Reserved};
use crate::limits;
use crate::replica::node::Node;

#[derive(Debug)]
pub(super) struct Reservations {
    /// The first numbers that this run may use.
    first: Reserved,
    /// The first numbers that it may not use yet. Without a journal there is no limit.
    limit: Reserved,
    unsynced: VecDeque<(Place, Reserved)>,
    /// One past the highest epoch of any shard.
    next_epoch: Epoch,
}

impl Reservations {
    pub(super) const fn new() -> Self {
        Self::starting_at(Reserved {
            attachment: AttachmentId::new(1),
            counter: 1,
            epoch: Epoch::new(1),
        })
    }

    pub(super) const fn starting_at(first: Reserved) -> Self {
        Self {
            first,
            limit: Reserved {
                attachment: AttachmentId::new(u64::MAX),
                counter: u64::MAX,
                epoch: Epoch::new(u64::MAX),
            },
            unsynced: VecDeque::new(),
            next_epoch: first.epoch,
        }
    }

    /// Makes the first reservation, which the checkpoint at `place` stores. A new session can use
    /// it at once: if that checkpoint is lost, so is the whole session.
    pub(super) fn begin(&mut self, node: &Node, place: Place, is_new_session: bool) {
        let reserved = self.ahead(node, 1);
        self.limit = match is_new_session {
            true => reserved,
            false => Reserved::default(),
        };
        self.unsynced = VecDeque::from([(place, reserved)]);
    }

    /// Reserves more numbers once half of any range is used.
    pub(super) fn renew(&mut self, node: &Node, durability: &mut Durability) {
        if self.latest().max(self.ahead(node, 2)) != self.latest() {
            let reserved = self.ahead(node, 1);
            let place = durability.push(Item::Reserved(reserved));
            self.unsynced.extend(place.map(|place| (place, reserved)));
        }
    }

    pub(super) fn note_synced(&mut self, synced: Place) {
        while let Some((_, reserved)) = self.unsynced.pop_front_if(|(place, _)| *place <= synced) {
            self.limit = self.limit.max(reserved);
        }
    }

    /// Returns the newest reservation, synced or not.
    pub(super) fn latest(&self) -> Reserved {
        self.unsynced.back().map_or(self.limit, |(_, last)| *last)
    }

    /// Returns the id for a new attachment, if it is reserved.
    pub(super) fn next_attachment(&self, node: &Node) -> Option<AttachmentId> {
        Some(self.unused_attachment(node)).filter(|id| *id < self.limit.attachment)
    }

    /// Returns a shard's epoch after `epoch`, if it is reserved. A shard that a client creates
    /// always starts at 1: the client appends to it at once, and nobody else can use its id.
    pub(super) fn next_epoch(&mut self, shard: Shard, epoch: Epoch) -> Option<Epoch> {
        let next = if epoch == Epoch::default() && shard.issuer() != SERVER {
            epoch.next()
        } else {
            Some(epoch.next().max(self.first.epoch)).filter(|next| *next < self.limit.epoch)?
        };
        self.next_epoch = self.next_epoch.max(next.next());
        Some(next)
    }

    fn unused_attachment(&self, node: &Node) -> AttachmentId {
        let next = node.state().meta().next_attachment();
        next.max(self.first.attachment)
    }

    /// Returns the numbers that lie `1 / divisor` of a reservation beyond those in use.
    fn ahead(&self, node: &Node, divisor: u64) -> Reserved {
        let attachment = self.unused_attachment(node).raw();
        Reserved {
            attachment: AttachmentId::new(attachment + limits::RESERVED_ATTACHMENT_COUNT / divisor),
            counter: node.counter() + limits::RESERVED_COUNTER_COUNT / divisor,
            epoch: Epoch::new(self.next_epoch.raw() + limits::RESERVED_EPOCH_COUNT / divisor),
        }
    }
}
