//! Exponential backoff for a tool that crashes, and the limit at which it is disabled.

use std::time::Duration;

use tokio::time::Instant;

use crate::limits;

pub(super) const WINDOW: Duration = Duration::from_millis(limits::RESTART_WINDOW_MS);

/// The times of the restarts within the last [`WINDOW`].
#[derive(Debug, Default)]
pub(super) struct Restarts(Vec<Instant>);

impl Restarts {
    /// Records a restart, and returns its number within the window and its delay. Returns `None`
    /// if there have been too many.
    pub(super) fn next(&mut self, now: Instant, first_ms: u64) -> Option<(usize, Duration)> {
        self.0.retain(|at| now.duration_since(*at) <= WINDOW);
        let count = self.0.len();
        (count < limits::RESTART_COUNT_MAX).then(|| {
            self.0.push(now);
            (count + 1, Duration::from_millis(first_ms << count))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the delays in seconds for crashes at these seconds, with 0 for a disabled tool.
    fn check(crashes: &[u64]) -> Vec<u64> {
        let (start, mut restarts) = (Instant::now(), Restarts::default());
        let delay = |second: &u64| {
            let restart = restarts.next(start + Duration::from_secs(*second), 1_000);
            restart.map_or(0, |(_, delay)| delay.as_secs())
        };
        crashes.iter().map(delay).collect()
    }

    #[test]
    fn the_delay_doubles_and_the_sixth_crash_within_the_window_is_the_last() {
        assert_eq!(check(&[0, 1, 3, 7, 15, 31]), [1, 2, 4, 8, 16, 0]);
        assert_eq!(check(&[0, 0, 0, 0, 0, 60]), [1, 2, 4, 8, 16, 0]);
    }

    #[test]
    fn crashes_before_the_window_do_not_count() {
        assert_eq!(check(&[0, 1, 3, 7, 15, 61]), [1, 2, 4, 8, 16, 16]);
        assert_eq!(check(&[0, 1, 3, 7, 15, 99]), [1, 2, 4, 8, 16, 1]);
        assert_eq!(check(&[0, 61, 122, 183, 244, 305, 366]), [1; 7]);
    }
}
