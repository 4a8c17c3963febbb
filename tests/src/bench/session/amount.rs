//! The size of each step, so that the tests can run the same session tiny.

use std::time::Duration;

/// How much work a session does.
#[derive(Clone, Copy, Debug)]
pub struct Amount {
    /// How often a file is saved, staged and committed.
    pub rounds: usize,
    /// The statements that are typed at each pace.
    pub statement_count: usize,
    /// The lines that a program prints.
    pub line_count: usize,
    /// The files in which a name is replaced.
    pub replaced_count: usize,
    /// The checkouts after which memory is first measured.
    pub early_checkout_count: usize,
    /// The checkouts in all, after which it is measured again.
    pub checkout_count: usize,
    /// The length of the user's second. Keys and lines come at so many in this time.
    pub second: Duration,
    /// How long all processes must do nothing to count as idle.
    pub quiet: Duration,
}

impl Amount {
    /// The amount for real figures.
    pub const FULL: Self = Self {
        rounds: 3,
        statement_count: 1,
        line_count: 250,
        replaced_count: 776,
        early_checkout_count: 80,
        checkout_count: 800,
        second: Duration::from_secs(1),
        // The longest timers that put off work have three seconds.
        quiet: Duration::from_millis(3500),
    };
}
