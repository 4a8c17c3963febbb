//! Gathers a flood of requests, so that one job serves many.
//!
//! `Putall` and a replacement send a request for each file, and nothing says how many will follow.
//! The first few therefore start at once, and the others together when the flood pauses. None
//! waits for an earlier one to finish, because that may hang on a dead disk.

use std::mem;

use apex_replica::ids::Millis;

/// Requests are a flood once this many have started without a long pause.
const FLOOD_COUNT_MIN: usize = 32;
/// The waiting requests start at this number, after a pause, or after the longest wait.
const WAITING_COUNT_MAX: usize = 256;
const PAUSE_MS: u64 = 25;
const WAIT_MS_MAX: u64 = 200;

#[derive(Debug)]
pub(super) struct Bursts<T> {
    waiting: Vec<T>,
    /// When the first waiting request came.
    first_at: Millis,
    last_at: Millis,
    started_count: usize,
}

impl<T> Bursts<T> {
    pub(super) fn new() -> Self {
        Self {
            waiting: Vec::new(),
            first_at: Millis::default(),
            last_at: Millis::default(),
            started_count: 0,
        }
    }

    pub(super) fn push(&mut self, now: Millis, request: T) {
        if self.waiting.is_empty() {
            self.first_at = now;
            if now >= self.last_at.after(WAIT_MS_MAX) {
                self.started_count = 0;
            }
        }
        self.last_at = now;
        self.waiting.push(request);
    }

    /// Returns the requests that start now, in their order.
    pub(super) fn take_due(&mut self, now: Millis) -> Vec<T> {
        if self.deadline().is_none_or(|deadline| now < deadline) {
            return Vec::new();
        }

        // A client that waits for each answer sends no more meanwhile, and must not be slowed.
        let was_in_vain = self.is_flood() && self.waiting.len() < FLOOD_COUNT_MIN;
        if was_in_vain {
            self.started_count = 0;
        } else {
            self.started_count += self.waiting.len();
        }
        self.take_all()
    }

    pub(super) fn take_all(&mut self) -> Vec<T> {
        mem::take(&mut self.waiting)
    }

    /// Returns when the waiting requests are due.
    pub(super) fn deadline(&self) -> Option<Millis> {
        if self.waiting.is_empty() {
            return None;
        }
        if !self.is_flood() || self.waiting.len() >= WAITING_COUNT_MAX {
            return Some(self.first_at);
        }

        let paused_at = self.last_at.after(PAUSE_MS);
        Some(paused_at.min(self.first_at.after(WAIT_MS_MAX)))
    }

    const fn is_flood(&self) -> bool {
        self.started_count >= FLOOD_COUNT_MIN
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns how many requests start together, if they come this far apart.
    fn group_sizes(count: u64, gap_ms: u64) -> Vec<usize> {
        let mut bursts = Bursts::new();
        let mut sizes = Vec::new();
        for number in 0..count {
            let now = Millis::new(number * gap_ms);
            sizes.push(bursts.take_due(now).len());
            bursts.push(now, ());
            sizes.push(bursts.take_due(now).len());
        }
        sizes.extend(bursts.deadline().map(|at| bursts.take_due(at).len()));
        sizes.retain(|size| *size > 0);
        sizes
    }

    #[test]
    fn the_first_requests_start_alone_and_a_flood_in_groups() {
        let alone = [1; FLOOD_COUNT_MIN].as_slice();
        assert_eq!(group_sizes(332, 0), [alone, &[256, 44]].concat());
        assert_eq!(group_sizes(122, 5), [alone, &[40, 40, 10]].concat());
    }

    #[test]
    fn a_client_that_waits_for_each_answer_is_seldom_delayed() {
        let mut bursts = Bursts::new();
        let mut now = Millis::default();
        for _ in 0..100 {
            bursts.push(now, ());
            now = bursts.deadline().unwrap();
            assert_eq!(bursts.take_due(now).len(), 1);
        }
        assert_eq!(now, Millis::new(3 * PAUSE_MS));
    }
}
