//! Measures how far away each sharing UI is, so that a slow link is not taken for a frozen UI.
//!
//! A measurement is a few empty proposals in a row, which every released client answers. The
//! fastest answer counts, because a download or a stall says nothing about the link. A UI is
//! measured when it connects, and again after each missed deadline, in case its link is slower now.

use alloc::collections::BTreeMap;

use crate::ids::{AttachmentId, Millis, ProposalId};
use crate::limits;
use crate::timeouts::Deadline;

/// The id of every probe. Allocating one would make the ids of buffers depend on timing.
pub(super) const PROBE: ProposalId = ProposalId::new(0);
const PROBE_COUNT: u8 = 3;
/// The round trips that a UI may take on top of [`limits::TRANSFER_MS`].
const TRIP_COUNT: u64 = 3;
const PATIENCE_MS_MAX: u64 = 4_000;
// A script's proposal must outlast a frozen leader.
const _: () = assert!(PATIENCE_MS_MAX < limits::PROPOSAL_WAIT_MS);

#[derive(Debug, Default)]
pub(super) struct RoundTrips {
    pub(super) is_enabled: bool,
    links: BTreeMap<AttachmentId, Link>,
}

#[derive(Debug, Default)]
struct Link {
    trip_ms: u64,
    answer_count: u8,
    /// When the unanswered probe was sent.
    probe: Option<Millis>,
}

impl RoundTrips {
    /// Returns how long a connected attachment may keep others waiting.
    pub(super) fn patience_ms(&self, id: AttachmentId) -> u64 {
        let trip_ms = self.links.get(&id).map_or(0, |link| link.trip_ms);
        Deadline::Leader.scale(PATIENCE_MS_MAX.min(limits::TRANSFER_MS + TRIP_COUNT * trip_ms))
    }

    /// Starts a measurement. The last result applies until the first answer.
    pub(super) fn measure(&mut self, ui: AttachmentId) {
        if self.is_enabled {
            let link = self.links.entry(ui).or_default();
            link.answer_count = 0;
        }
    }

    pub(super) fn needs_probe(&self, ui: AttachmentId) -> bool {
        let link = self.links.get(&ui);
        link.is_some_and(|it| it.probe.is_none() && it.answer_count < PROBE_COUNT)
    }

    pub(super) fn note_probe(&mut self, now: Millis, ui: AttachmentId) {
        self.links.entry(ui).or_default().probe = Some(now);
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
        if link.answer_count == 0 || trip_ms < link.trip_ms {
            link.trip_ms = trip_ms;
        }
        link.answer_count += 1;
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
    fn the_fastest_answer_of_the_latest_measurement_counts() {
        let ui = AttachmentId::new(1);
        let mut trips = RoundTrips {
            is_enabled: true,
            ..RoundTrips::default()
        };
        for (samples, expected) in [
            ([9000, 0, 70], 500),
            ([700, 600, 9000], 2300),
            ([9000; 3], 4000),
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
