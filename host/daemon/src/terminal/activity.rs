//! Decides which of a terminal's commands and notifications are worth telling the user about.

use std::time::Duration;

use apex_replica::model::term::mode;
use tokio::time::Instant;

/// How long a change of the foreground job must last. Otherwise a title would flicker with each
/// `ls`, and a shell's loop would seem to finish between its commands.
const SETTLE: Duration = Duration::from_millis(200);
/// The least time between two notifications of a terminal.
const NOTIFICATION_INTERVAL: Duration = Duration::from_secs(1);

/// Follows the program that a shell runs in the foreground.
#[derive(Debug)]
pub(super) struct Foreground {
    name: Option<String>,
    /// A different observation, and when it was first made.
    candidate: Option<(Option<String>, Instant)>,
    finished_count: u16,
}

impl Foreground {
    /// Continues the count of finished commands in a terminal's modes.
    pub(super) const fn new(modes: u64) -> Self {
        Self {
            name: None,
            candidate: None,
            finished_count: mode::finished_count(modes),
        }
    }

    pub(super) fn name(&self) -> Option<String> {
        self.name.clone()
    }

    pub(super) const fn has_job(&self) -> bool {
        self.name.is_some()
    }

    /// Returns the count of finished commands as mode bits.
    pub(super) fn modes(&self) -> u64 {
        u64::from(self.finished_count) << mode::FINISHED_SHIFT
    }

    /// Notes which program is in the foreground. Returns whether [`Self::name`] has changed.
    pub(super) fn observe(&mut self, name: Option<String>, now: Instant) -> bool {
        let candidate = self.candidate.take().filter(|(old, _)| *old == name);
        if name == self.name {
            return false;
        }
        let since = candidate.map_or(now, |(_, since)| since);
        if now < since + SETTLE {
            self.candidate = Some((name, since));
            return false;
        }
        self.finished_count = self.finished_count.wrapping_add(name.is_none().into());
        self.name = name;
        true
    }

    /// Returns whether the last observation has yet to be confirmed.
    pub(super) const fn is_settling(&self) -> bool {
        self.candidate.is_some()
    }
}

/// Limits the rate of notifications.
#[derive(Debug, Default)]
pub(super) struct Throttle {
    passed_at: Option<Instant>,
}

impl Throttle {
    /// Returns whether a notification may be sent now, and if so counts it.
    pub(super) fn admit(&mut self, now: Instant) -> bool {
        let is_due = self
            .passed_at
            .is_none_or(|at| now >= at + NOTIFICATION_INTERVAL);
        if is_due {
            self.passed_at = Some(now);
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Observes a program every 100 ms, or the shell for `-`, and returns the changes.
    fn changes(observations: &str) -> String {
        let (mut foreground, mut now) = (Foreground::new(0), Instant::now());
        let mut changes = Vec::new();
        for name in observations.split(' ') {
            now += Duration::from_millis(100);
            if foreground.observe((name != "-").then(|| name.into()), now) {
                let count = mode::finished_count(foreground.modes());
                changes.push(format!("{}:{count}", foreground.name().unwrap_or_default()));
            }
        }
        changes.join(" ")
    }

    #[test]
    fn a_command_finishes_once_the_shell_stays_idle() {
        assert_eq!(changes("- cc cc cc - - - -"), "cc:0 :1");
        assert_eq!(changes("- ls - - - ls ls - - -"), "");
        assert_eq!(changes("cc cc cc - cc - ld ld ld - - -"), "cc:0 ld:0 :1");
    }

    #[test]
    fn one_notification_passes_each_second() {
        let (mut throttle, start) = (Throttle::default(), Instant::now());
        let passed =
            [0, 1, 999, 1000, 1500].map(|ms| throttle.admit(start + Duration::from_millis(ms)));
        assert_eq!(passed, [true, false, false, true, false]);
    }
}
