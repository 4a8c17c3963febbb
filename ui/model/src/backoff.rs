//! When to reconnect to the daemon, and whether to start one.

use apex_replica::ids::Millis;
use apex_replica::protocol::{ErrorCode, ServerMessage};

/// The delay before the first attempt. Each failure doubles it.
const DELAY_MIN_MS: u64 = 50;
/// The longest delay. A connection that lasts this long resets the delay.
const DELAY_MAX_MS: u64 = 5_000;

/// An attempt to connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retry {
    /// How long to wait first.
    pub delay_ms: u64,
    /// Whether to start a daemon if none is running.
    pub may_start: bool,
}

/// The reconnection policy.
#[derive(Debug, Default)]
pub(crate) struct Backoff {
    delay_ms: u64,
    connected_at: Option<Millis>,
    /// Whether the daemon was stopped on purpose. Whoever did that starts the next one.
    is_stopped: bool,
}

impl Backoff {
    /// Notes a new connection.
    pub(crate) const fn on_connected(&mut self, now: Millis) {
        (self.connected_at, self.is_stopped) = (Some(now), false);
    }

    /// Notes a message from the daemon.
    pub(crate) fn on_message(&mut self, message: &ServerMessage) {
        if let ServerMessage::Error { error, .. } = message {
            self.is_stopped |= error.code == ErrorCode::Stopped;
        }
    }

    /// Returns the next attempt after a connection has closed or an attempt has failed.
    pub(crate) fn on_lost(&mut self, now: Millis) -> Retry {
        let since = self.connected_at.take();
        if since.is_some_and(|since| since.after(DELAY_MAX_MS) <= now) {
            self.delay_ms = 0;
        }
        self.delay_ms = (2 * self.delay_ms).clamp(DELAY_MIN_MS, DELAY_MAX_MS);
        Retry {
            delay_ms: self.delay_ms,
            may_start: !self.is_stopped,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_double_until_a_connection_lasts() {
        let (mut backoff, now) = (Backoff::default(), Millis::new(0));
        let delays = [(); 9].map(|()| backoff.on_lost(now).delay_ms);
        assert_eq!(delays, [50, 100, 200, 400, 800, 1600, 3200, 5000, 5000]);
        for (lasted_ms, delay_ms) in [(4999, 5000), (5000, 50)] {
            backoff.on_connected(now);
            assert_eq!(backoff.on_lost(now.after(lasted_ms)).delay_ms, delay_ms);
        }
    }
}
