//! Limits the bulk data in transit, so that other messages do not queue behind it.
//!
//! ssh and TCP buffer megabytes, so only the UI's answers show what has arrived. The window grows
//! while they take little longer than the fastest one, and shrinks otherwise.

use alloc::collections::VecDeque;

use crate::ids::Millis;

const WINDOW_LEN_MIN: u64 = 16 << 10;
/// Half of a connection's send queue.
const WINDOW_LEN_MAX: u64 = 2 << 20;
const PIECE_LEN_MIN: u64 = 4 << 10;
const PIECES_PER_WINDOW: u64 = 8;

#[derive(Debug)]
pub(super) struct Flow {
    window_len: u64,
    /// Running totals of bytes, before compression.
    sent: u64,
    received: u64,
    /// The total and the time of each unanswered probe.
    probes: VecDeque<(u64, Millis)>,
    fastest_ms: u64,
}

impl Default for Flow {
    fn default() -> Self {
        Self {
            window_len: 2 * WINDOW_LEN_MIN,
            sent: 0,
            received: 0,
            probes: VecDeque::new(),
            fastest_ms: u64::MAX,
        }
    }
}

impl Flow {
    pub(super) const fn has_room(&self) -> bool {
        self.sent - self.received < self.window_len
    }

    /// Returns the bytes in transit beyond the window, after this many more.
    pub(super) const fn excess_after(&self, len: usize) -> u64 {
        (self.sent - self.received + len as u64).saturating_sub(self.window_len)
    }

    pub(super) fn piece_len(&self) -> usize {
        let len = PIECE_LEN_MIN.max(self.window_len / PIECES_PER_WINDOW);
        usize::try_from(len).expect("the window is bounded")
    }

    pub(super) const fn note_sent(&mut self, len: usize) {
        self.sent += len as u64;
    }

    /// Returns the number of the next probe, if enough was sent since the last.
    pub(super) fn probe(&mut self, now: Millis) -> Option<u64> {
        let probed = self
            .probes
            .back()
            .map_or(self.received, |(total, _)| *total);
        if self.sent - probed < PIECE_LEN_MIN {
            return None;
        }
        self.probes.push_back((self.sent, now));
        Some(self.sent)
    }

    /// Handles an answer, and steers towards a queue that delays other messages by `delay_ms`.
    pub(super) fn note_received(&mut self, now: Millis, number: u64, delay_ms: u64) {
        let count = self.probes.partition_point(|(total, _)| *total <= number);
        let Some((total, sent_at)) = self.probes.drain(..count).next_back() else {
            return;
        };
        let is_used = self.sent - self.received >= self.window_len / 2;
        let len = total - self.received;
        self.received = total;
        let trip_ms = now.raw().saturating_sub(sent_at.raw()).max(1);
        // If even the smallest window is slow, the route has changed.
        if trip_ms < self.fastest_ms || self.window_len == WINDOW_LEN_MIN {
            self.fastest_ms = trip_ms;
        }
        // Each round trip corrects half of the error, since its effect shows only in the next.
        let target_ms = self.fastest_ms + delay_ms;
        let change = len.min(len * target_ms.abs_diff(trip_ms) / (2 * trip_ms));
        if trip_ms > target_ms {
            self.window_len = WINDOW_LEN_MIN.max(self.window_len.saturating_sub(change));
        } else if is_used {
            self.window_len = WINDOW_LEN_MAX.min(self.window_len + change);
        }
    }

    /// Stops waiting for answers, because the probes may have been dropped.
    pub(super) fn forget_probes(&mut self) {
        self.probes.clear();
        self.received = self.sent;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transfer_fills_the_link_but_not_its_queue() {
        for (bytes_per_ms, trip_ms) in [(250, 200), (250, 20), (1500, 200), (10_000, 50)] {
            let mut flow = Flow::default();
            let mut answers = VecDeque::new();
            let mut queued = 0_u64;
            for now in (0..60_000).map(Millis::new) {
                while let Some((_, number)) = answers.pop_front_if(|(at, _)| *at <= now) {
                    flow.note_received(now, number, 30);
                }
                while flow.has_room() {
                    queued += flow.piece_len() as u64;
                    flow.note_sent(flow.piece_len());
                    let at = now.after(trip_ms + queued / bytes_per_ms);
                    answers.push_back((at, flow.probe(now).unwrap()));
                }
                queued = queued.saturating_sub(bytes_per_ms);
                let delay_ms = queued / bytes_per_ms;
                assert!(
                    delay_ms <= 100 || now.raw() < 1000,
                    "{bytes_per_ms}: {delay_ms} ms"
                );
            }
            assert!(flow.received > bytes_per_ms * 50_000, "{flow:?}");
        }
    }
}
