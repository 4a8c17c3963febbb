//! A new instance for a tool whose memory is nearly full: what leaks goes with the old one.
//!
//! Linear memory never shrinks, so a tool that leaks a little in each call would end in the middle
//! of one. It makes room between two calls instead, and leaves what it knows to the next instance
//! by `transfer`. That is no failure, and is not counted as one.

use std::sync::atomic::Ordering;

use super::{Actor, End, Life};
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
    fn is_worn(self, now: Self, cap: u64, is_busy: bool) -> bool {
        let eighths = if is_busy { 7 } else { 6 };
        now.memory_len >= cap / 8 * eighths
            // One that needs as much from the start gains nothing.
            && now.memory_len >= 2 * self.memory_len
            && now.calls - self.calls >= limits::RENEWAL_CALL_COUNT_MIN
    }
}

impl Actor {
    /// Returns whether the instance had better make room for a new one now. One that runs programs
    /// or has commands to answer stays: the next one could not go on with them.
    pub(super) fn is_worn(&self, life: &mut Life) -> bool {
        let cap = self.part.loaded.manifest.memory_len;
        let is_busy = self.desk.undecided() > 0;
        life.wear.is_worn(Wear::of(&self.part.status), cap, is_busy)
            && life.execs.is_empty()
            && life.looks.is_empty()
            && life.instance.guest().inputs.is_empty()
            && life.instance.guest().requests.is_idle()
            && !self.desk.has_running()
    }

    /// Ends an instance whose memory is nearly full; the next one takes over what it knows.
    pub(super) async fn renew(&mut self, life: Life) -> End {
        let mib = self.part.status.memory_len.load(Ordering::Relaxed) >> 20;
        let words = format!("restarted to reclaim {mib} MiB of memory");
        self.part.log.push_host(&words);
        self.history = words;
        self.part.inherited = self.retire(life).await;
        End::Renewed
    }

    /// Lets an instance end, and returns what it knows.
    pub(super) async fn retire(&self, mut life: Life) -> Option<Vec<u8>> {
        // Nothing may depend on either, so nothing is made of their failure.
        let known = life.instance.suspend().await.unwrap_or_default();
        drop(life.instance.stop().await);
        let most = limits::KNOWN_LEN_MAX;
        let len = known.as_ref().map_or(0, Vec::len);
        if len > most {
            let words = format!("dropped {len} bytes of saved state; the limit is {most}");
            self.part.log.push_host(&words);
            return None;
        }
        known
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
