//! Decides when a terminal's next frame may come. Each costs a layout and a paint in every UI.
//!
//! The echo of a key does not wait for any of this.

use std::time::Duration;

use tokio::time::Instant;

/// The least time between two frames.
pub(super) const FRAME_INTERVAL: Duration = Duration::from_millis(5);
/// The same while the program prints as fast as it can.
pub(super) const FLOOD_INTERVAL: Duration = Duration::from_millis(16);
/// The same while lines scroll by, as in a log. Nobody can read them any faster.
const SCROLL_INTERVAL: Duration = Duration::from_millis(50);
/// For how long after a key the output counts as its response, which the user is waiting for.
const RESPONSE_SPAN: Duration = Duration::from_millis(250);
/// How long an unfinished line waits for more. Many programs write its end separately.
const GATHER_DELAY: Duration = Duration::from_millis(1);

#[derive(Debug)]
pub(super) struct Pace {
    framed_at: Instant,
    /// Whether the last frame has added to the scrollback.
    has_scrolled: bool,
    echoed_at: Instant,
    /// When the first output came that no frame has shown yet, unless a line has ended after it.
    unfinished_since: Option<Instant>,
}

impl Pace {
    /// `long_ago` must be early enough to delay nothing.
    pub(super) const fn new(long_ago: Instant) -> Self {
        Self {
            framed_at: long_ago,
            has_scrolled: false,
            echoed_at: long_ago,
            unfinished_since: None,
        }
    }

    pub(super) fn next_frame(&self, is_flooding: bool) -> Instant {
        let is_response = self.framed_at < self.echoed_at + RESPONSE_SPAN;
        let interval = if is_flooding {
            FLOOD_INTERVAL
        } else if self.has_scrolled && !is_response {
            SCROLL_INTERVAL
        } else {
            FRAME_INTERVAL
        };

        let paced = self.framed_at + interval;
        match self.unfinished_since {
            Some(since) => paced.max(since + GATHER_DELAY),
            None => paced,
        }
    }

    pub(super) fn note_output(&mut self, now: Instant, output: &[u8]) {
        if output.ends_with(b"\n") {
            self.unfinished_since = None;
        } else {
            self.unfinished_since.get_or_insert(now);
        }
    }

    pub(super) const fn note_echo(&mut self, now: Instant) {
        self.echoed_at = now;
    }

    pub(super) const fn note_frame(&mut self, now: Instant, has_scrolled: bool) {
        self.framed_at = now;
        self.has_scrolled = has_scrolled;
        self.unfinished_since = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns how long output waits that comes right after a frame, some time after a key.
    fn wait(since_key: Duration, has_scrolled: bool) -> Duration {
        let typed_at = Instant::now();
        let mut pace = Pace::new(typed_at);
        pace.note_echo(typed_at);

        let now = typed_at + since_key;
        pace.note_frame(now, has_scrolled);
        pace.note_output(now, b"a");
        pace.next_frame(false) - now
    }

    #[test]
    fn only_scrolling_that_answers_no_key_is_slowed() {
        assert_eq!(wait(RESPONSE_SPAN, true), SCROLL_INTERVAL);
        assert_eq!(wait(RESPONSE_SPAN, false), FRAME_INTERVAL);
        assert_eq!(wait(RESPONSE_SPAN / 2, true), FRAME_INTERVAL);
    }

    #[test]
    fn an_unfinished_line_waits_briefly_for_its_end() {
        let start = Instant::now();
        let mut pace = Pace::new(start);
        let now = start + Duration::from_secs(1);
        pace.note_output(now, b"a");
        pace.note_output(now + GATHER_DELAY / 2, b"b");
        assert_eq!(pace.next_frame(false), now + GATHER_DELAY);

        pace.note_output(now + GATHER_DELAY / 2, b"\r\n");
        assert!(pace.next_frame(false) < now);
    }
}
