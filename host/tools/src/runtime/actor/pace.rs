//! Limits the rate of proposals, because the UI that leads a buffer must decide on each one.

use std::time::Duration;

use tokio::time::Instant;

use crate::limits;

/// The interval between proposals at the sustained rate.
const EACH: Duration = Duration::from_micros(1_000_000 / limits::PROPOSALS_PER_SECOND);

/// The generic cell rate algorithm. It holds the time at which the proposals so far would have been
/// made at the sustained rate.
pub(super) struct Pace(pub(super) Instant);

impl Pace {
    /// Counts proposals. Returns the time until which they must wait, if any.
    pub(super) fn take(&mut self, count: usize, now: Instant) -> Option<Instant> {
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        self.0 = self.0.max(now) + EACH * count;
        let ahead = self.0.duration_since(now);
        let wait = ahead.checked_sub(EACH * limits::PROPOSAL_BURST_COUNT)?;
        (count > 0 && !wait.is_zero()).then(|| now + wait)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_passes_and_later_proposals_wait() {
        let now = Instant::now();
        let mut pace = Pace(now);
        let burst = usize::try_from(limits::PROPOSAL_BURST_COUNT).unwrap();
        assert_eq!(pace.take(burst, now), None);
        assert_eq!(pace.take(0, now), None);
        assert_eq!(pace.take(2, now), Some(now + EACH * 2));
        // After the burst, proposals continue at the sustained rate.
        let then = now + EACH * 2;
        assert_eq!(pace.take(1, then), Some(then + EACH));
        let later = then + EACH * limits::PROPOSAL_BURST_COUNT * 2;
        // Unused time does not add up.
        assert_eq!(pace.take(burst, later), None);
        assert_eq!(pace.take(1, later), Some(later + EACH));
    }
}
