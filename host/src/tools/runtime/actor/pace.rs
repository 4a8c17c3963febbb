//! How fast a tool may propose: whoever leads a text decides on each proposal, in time that is the
//! user's.

use std::time::Duration;

use tokio::time::Instant;

use crate::tools::limits;

/// How long each proposal counts.
const EACH: Duration = Duration::from_micros(1_000_000 / limits::PROPOSALS_PER_SECOND);

/// Meters the proposals of a tool: the generic cell rate algorithm.
#[derive(Debug)]
pub(super) struct Pace {
    /// When all proposals until now would have been made one by one.
    even_at: Instant,
    /// Whether the tool had to wait before.
    pub(super) has_waited: bool,
}

impl Pace {
    pub(super) const fn new(now: Instant) -> Self {
        Self {
            even_at: now,
            has_waited: false,
        }
    }

    /// Takes note of proposals. Returns until when they have to wait, if they do.
    pub(super) fn take(&mut self, count: usize, now: Instant) -> Option<Instant> {
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        self.even_at = self.even_at.max(now) + EACH * count;
        let ahead = self.even_at.duration_since(now);
        let wait = ahead.checked_sub(EACH * limits::PROPOSAL_BURST_COUNT)?;
        (count > 0 && !wait.is_zero()).then(|| now + wait)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_at_once_pass_and_then_as_many_as_the_pace_allows() {
        let now = Instant::now();
        let mut pace = Pace::new(now);
        let burst = usize::try_from(limits::PROPOSAL_BURST_COUNT).unwrap();
        assert_eq!(pace.take(burst, now), None);
        assert_eq!(pace.take(0, now), None);
        assert_eq!(pace.take(2, now), Some(now + EACH * 2));
        // Whoever waited for that goes on at the pace.
        let then = now + EACH * 2;
        assert_eq!(pace.take(1, then), Some(then + EACH));
        let later = then + EACH * limits::PROPOSAL_BURST_COUNT * 2;
        assert_eq!(
            pace.take(burst, later),
            None,
            "what is not used does not add up"
        );
        assert_eq!(pace.take(1, later), Some(later + EACH));
    }
}
