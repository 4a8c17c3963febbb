//! Decides when an instance should release free memory, and when it must be replaced.
//!
//! Linear memory never shrinks, so a tool that leaks would eventually trap in a call. It is
//! replaced between two calls instead, and passes its state on through `transfer`.

use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::Instant;

use crate::limits;
use crate::runtime::status::Status;

/// The growth in bytes from which free memory is worth releasing, and the idle time before that.
const PEAK_LEN_MIN: u64 = 16 << 20;
const RELEASE_DELAY: Duration = Duration::from_secs(3);

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Usage {
    calls: u64,
    memory_len: u64,
}

impl Usage {
    pub(super) fn of(status: &Status) -> Self {
        Self {
            calls: status.calls.load(Ordering::Relaxed),
            memory_len: status.memory_len.load(Ordering::Relaxed),
        }
    }

    /// Returns when to ask the tool for its free memory, if no call comes first.
    pub(super) fn release_at(self, at_start: Self) -> Option<Instant> {
        let has_grown = self.memory_len >= at_start.memory_len + PEAK_LEN_MIN;
        has_grown.then(|| Instant::now() + RELEASE_DELAY)
    }

    /// A busy instance stays longer, because its successor would receive its proposals' outcomes.
    pub(super) fn needs_renewal(self, at_start: Self, len_max: u64, is_busy: bool) -> bool {
        let eighths = if is_busy { 7 } else { 6 };
        self.memory_len >= len_max / 8 * eighths
            // A tool that needs this much from the start would gain nothing.
            && self.memory_len >= 2 * at_start.memory_len
            && self.calls - at_start.calls >= limits::RENEWAL_CALL_COUNT_MIN
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instance_is_renewed_once_it_has_filled_most_of_its_memory() {
        let renews = |first_mib: u64, calls: u64, mib: u64, is_busy| {
            let usage = |calls, memory_len| Usage { calls, memory_len };
            let at_start = usage(7, first_mib << 20);
            usage(7 + calls, mib << 20).needs_renewal(at_start, 32 << 20, is_busy)
        };
        let long = limits::RENEWAL_CALL_COUNT_MIN;
        assert!(!renews(4, long, 23, false));
        assert!(renews(4, long, 24, false));
        assert!(!renews(4, long - 1, 32, false), "not again at once");
        assert!(!renews(4, long, 27, true), "outcomes come first");
        assert!(renews(4, long, 28, true));
        assert!(!renews(20, u64::MAX - 7, 32, false), "it began nearly full");
    }
}
