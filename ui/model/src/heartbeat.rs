//! Notices a remote link that has died without closing.
//!
//! Any byte from the daemon is a sign of life, so a long download is not silence. During a long
//! upload, the daemon repeats its answer to the first ping. Silence is counted in beats, which
//! leaves out the time in which the UI was suspended or busy.

use apex_replica::ids::Millis;
use apex_replica::timeouts::Deadline;

/// The time between two beats. `ui/web/page/connection.ts` has a copy.
pub const INTERVAL_MS: u64 = 2000;
const SILENT_COUNT_MAX: u64 = 6;

/// The silence since the last sign of life. Replace it with the default at each one.
#[derive(Debug, Default)]
pub struct Heartbeat {
    /// Whether to wait twice as long.
    pub is_patient: bool,
    silent_count: u64,
    /// Beats before this time have piled up behind other work, and do not count.
    counts_from: Millis,
}

impl Heartbeat {
    /// Counts a beat, after which the caller pings the daemon.
    ///
    /// # Errors
    /// Too many pings were not answered.
    pub fn beat(&mut self, now: Millis) -> Result<(), String> {
        if now >= self.counts_from {
            self.counts_from = now.after(INTERVAL_MS / 2);
            self.silent_count += 1;
        }
        let factor = if self.is_patient { 2 } else { 1 };
        if self.silent_count < Deadline::Answer.scale(factor * SILENT_COUNT_MAX) {
            return Ok(());
        }
        let seconds = self.silent_count * INTERVAL_MS / 1000;
        Err(format!("no answer for {seconds} s"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beats_that_piled_up_count_once() {
        let mut heartbeat = Heartbeat::default();
        let mut beat = |count| heartbeat.beat(Millis::new(count * INTERVAL_MS));
        for count in [30; 30].into_iter().chain(31..35) {
            assert_eq!(beat(count), Ok(()));
        }
        assert_eq!(beat(35), Err("no answer for 12 s".into()));
    }
}
