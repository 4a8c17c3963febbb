//! Measures how far away each sharing UI is, so that a slow link is not taken for a frozen UI.
//!
//! A measurement is a few empty proposals in a row, which every client answers. The
//! second slowest answer counts, because one download or stall says nothing about the link. A UI is
//! measured when it connects, and again after each missed deadline, in case its link is slower now.

use alloc::vec::Vec;

use crate::ids::{AttachmentId, Millis, ProposalId};
use crate::limits;
use crate::small_map::SmallMap;
use crate::timeouts::Deadline;

/// The id of every probe. Allocating one would make the ids of buffers depend on timing.
pub(super) const PROBE: ProposalId = ProposalId::new(0);
const PROBE_COUNT: usize = 5;
/// The round trips that a UI may take on top of [`limits::TRANSFER_MS`].
const TRIP_COUNT: u64 = 3;
/// The longest round trip that is believed.
const TRIP_MS_MAX: u64 = 3_000;

#[derive(Debug, Default)]
pub(super) struct RoundTrips {
    pub(super) is_enabled: bool,
    links: SmallMap<AttachmentId, Link>,
}

#[derive(Debug, Default)]
struct Link {
    trip_ms: u64,
    /// The round trips of the current measurement, in ascending order.
    samples: Vec<u64>,
    /// When the unanswered probe was sent.
    probe: Option<Millis>,
}

impl RoundTrips {
    /// Returns how long a connected attachment may keep others waiting.
    pub(super) fn patience_ms(&self, id: AttachmentId) -> u64 {
        let trip_ms = self.links.get(&id).map_or(0, |link| link.trip_ms);
        Deadline::Leader.scale(limits::TRANSFER_MS + TRIP_COUNT * trip_ms)
    }

    /// Returns how much longer a proposal can take on these links, if each UI has a turn first.
    pub(super) fn slack_ms(&self) -> u64 {
        let trips_ms: u64 = self.links.values().map(|link| link.trip_ms).sum();
        Deadline::Leader.scale(TRIP_COUNT * trips_ms)
    }

    /// Starts a measurement. The last result applies until the first answer.
    pub(super) fn measure(&mut self, ui: AttachmentId) {
        if self.is_enabled {
            let link = self.links.get_or_default(ui);
            link.samples.clear();
        }
    }

    pub(super) fn needs_probe(&self, ui: AttachmentId) -> bool {
        let link = self.links.get(&ui);
        link.is_some_and(|it| it.probe.is_none() && it.samples.len() < PROBE_COUNT)
    }

    pub(super) fn note_probe(&mut self, now: Millis, ui: AttachmentId) {
        self.links.get_or_default(ui).probe = Some(now);
    }

    /// Notes that a UI has decided on a proposal, which may be a probe.
    pub(super) fn note_answer(&mut self, now: Millis, ui: AttachmentId, id: ProposalId) {
        let Some(link) = self.links.get_mut(&ui) else {
            return;
        };
        let Some(sent) = link.probe.take_if(|_| id == PROBE) else {
            return;
        };
        let trip_ms = now.raw().saturating_sub(sent.raw());
        link.samples.push(trip_ms.min(TRIP_MS_MAX));
        link.samples.sort_unstable();
        link.trip_ms = link.samples[link.samples.len().saturating_sub(2)];
    }

    /// Forgets a connection that has ended.
    pub(super) fn forget(&mut self, ui: AttachmentId) {
        self.links.remove(&ui);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_second_slowest_answer_of_the_latest_measurement_counts() {
        let ui = AttachmentId::new(1);
        let mut trips = RoundTrips {
            is_enabled: true,
            ..RoundTrips::default()
        };
        for (samples, expected) in [
            ([9000, 0, 0, 0, 0], 500),
            ([700, 600, 9000, 20, 600], 2600),
            ([9000; 5], 9500),
        ] {
            trips.measure(ui);
            for ms in samples {
                assert!(trips.needs_probe(ui));
                trips.note_probe(Millis::new(0), ui);
                trips.note_answer(Millis::new(ms), ui, PROBE);
            }
            assert!(!trips.needs_probe(ui));
            assert_eq!(trips.patience_ms(ui), expected);
        }
    }
}
