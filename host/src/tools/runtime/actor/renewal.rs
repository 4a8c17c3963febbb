//! A new instance for a tool whose memory is nearly full: what leaks goes with the old one.
//!
//! Linear memory never shrinks, so a tool that leaks a little in each call would end in the middle
//! of one. It makes room between two calls instead, and leaves what it knows to the next instance
//! by `transfer`. That is no failure, and is not counted as one.

use std::sync::atomic::Ordering;

use crate::tools::limits;
use crate::tools::runtime::status::Status;

/// How an instance began.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Wear {
    /// Calls into the tool before.
    calls: u64,
    /// Bytes of its memories after its start.
    memory_len: u64,
}

impl Wear {
    /// Returns that it begins now.
    pub(super) fn of(status: &Status) -> Self {
        Self {
            calls: status.calls.load(Ordering::Relaxed),
            memory_len: status.memory_len.load(Ordering::Relaxed),
        }
    }

    /// Returns whether the memory of an instance that began so has filled up since. `cap` is in
    /// bytes; `is_busy`: it waits for what became of proposals, which the next one would hear of.
    pub(super) fn is_worn(self, now: Self, cap: u64, is_busy: bool) -> bool {
        let eighths = if is_busy { 7 } else { 6 };
        now.memory_len >= cap / 8 * eighths
            // One that needs as much from the start gains nothing.
            && now.memory_len >= 2 * self.memory_len
            && now.calls - self.calls >= limits::RENEWAL_CALL_COUNT_MIN
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns whether an instance that began with 4 MiB of 32 makes room after these calls with
    /// this many MiB.
    fn is_worn(calls: u64, mib: u64, is_busy: bool) -> bool {
        let of = |calls, mib| Wear {
            calls,
            memory_len: mib << 20,
        };
        of(7, 4).is_worn(of(7 + calls, mib), 32 << 20, is_busy)
    }

    #[test]
    fn an_instance_makes_room_once_most_of_its_memory_is_full() {
        let long = limits::RENEWAL_CALL_COUNT_MIN;
        assert!(!is_worn(long, 23, false));
        assert!(is_worn(long, 24, false));
        assert!(!is_worn(long - 1, 32, false), "not again at once");
        assert!(!is_worn(long, 27, true), "outcomes come first");
        assert!(is_worn(long, 28, true));
    }

    #[test]
    fn one_that_needs_its_memory_from_the_start_stays() {
        let began = Wear {
            calls: 0,
            memory_len: 20 << 20,
        };
        let now = Wear {
            calls: u64::MAX,
            memory_len: 32 << 20,
        };
        assert!(!began.is_worn(now, 32 << 20, false));
    }
}
