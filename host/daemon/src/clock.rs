//! The one place of the daemon where time comes in.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use apex_replica::ids::Millis;
use tokio::time::Instant;

/// A clock that never goes back, in milliseconds since it was made.
///
/// It follows tokio's clock, so a test can pause and advance it.
#[derive(Clone, Copy, Debug)]
pub struct Clock {
    start: Instant,
}

impl Clock {
    /// Starts a clock at 0.
    #[must_use]
    pub fn start() -> Self {
        Self {
            start: Instant::now(),
        }
    }

    /// Returns the time.
    #[must_use]
    pub fn now(self) -> Millis {
        let ms = self.start.elapsed().as_millis();
        Millis::new(u64::try_from(ms).unwrap_or(u64::MAX))
    }

    /// Returns the time in microseconds, for what is measured.
    #[must_use]
    pub fn now_us(self) -> u64 {
        u64::try_from(self.start.elapsed().as_micros()).unwrap_or(u64::MAX)
    }

    /// Returns the instant at which this clock shows `at`, for timers.
    #[must_use]
    pub(crate) fn instant_of(self, at: Millis) -> Instant {
        let far = Duration::from_secs(365 * 24 * 3600);
        self.start + Duration::from_millis(at.raw()).min(far)
    }
}

/// Returns the wall clock's time in seconds since 1970, for file names.
#[must_use]
pub(crate) fn unix_seconds() -> u64 {
    unix_time().as_secs()
}

/// Returns the wall clock's time since 1970.
#[expect(
    clippy::disallowed_methods,
    reason = "this is the place where time comes in"
)]
pub fn unix_time() -> Duration {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_clock_follows_virtual_time() {
        let clock = Clock::start();
        let deadline = clock.now().after(3_600_000);
        tokio::time::sleep_until(clock.instant_of(deadline)).await;
        assert!(clock.now() >= deadline);
    }
}
