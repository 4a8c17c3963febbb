//! Decides when to look at a terminal's echo mode, jobs and directory. The kernel reports no change
//! of them, so they are polled for a while after anything that may cause one.
//!
//! 1. A key that may start or end a command is followed by fast polling. That slows down once a job
//!    is running, because the next prompt will show its end.
//! 2. Output is followed by slow polling.
//! 3. A key that only edits text, in a steady terminal, is followed by one look after the typing
//!    pauses. If the terminal turns out not to be steady, the key counts as one of the first kind.

use std::time::Duration;

use tokio::time::Instant;

use super::keys::KeyKind;

const FAST_POLL: Duration = Duration::from_millis(25);
const SLOW_POLL: Duration = Duration::from_millis(250);
/// For how long after a key or output. UIs stop predicting after a shorter pause.
const POLL_SPAN: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub(super) struct Polling {
    polled_at: Instant,
    /// When the last key came that needs fast polling.
    entered_at: Instant,
    /// Whether a job has been seen in the foreground since then.
    has_seen_job: bool,
    /// When the last key came that only edits text.
    edited_at: Option<Instant>,
    /// When the last echo of such a key came, unless it has had its look.
    echoed_at: Option<Instant>,
    /// When other output came last, and when it last came after a pause of [`SLOW_POLL`].
    printed_at: Option<Instant>,
    resumed_at: Option<Instant>,
}

impl Polling {
    /// A new terminal is polled as if its command had just been entered.
    pub(super) const fn new(now: Instant) -> Self {
        Self {
            polled_at: now,
            entered_at: now,
            has_seen_job: false,
            edited_at: None,
            echoed_at: None,
            printed_at: None,
            resumed_at: None,
        }
    }

    /// Returns when to look next. `is_settling` means that the last look has to be confirmed.
    pub(super) fn next(&self, is_settling: bool) -> Option<Instant> {
        let last = self.polled_at;
        if is_settling || self.is_fast() {
            return Some(last + FAST_POLL);
        }
        if let Some(resumed_at) = self.resumed_at
            && last < resumed_at
        {
            return Some(resumed_at + FAST_POLL);
        }
        let active_at = self.printed_at.unwrap_or(self.entered_at);
        if last < active_at.max(self.entered_at) + POLL_SPAN {
            return Some(last + SLOW_POLL);
        }
        Some(self.echoed_at? + SLOW_POLL)
    }

    /// Returns whether a key that may start or end a command is still followed closely.
    pub(super) fn is_fast(&self) -> bool {
        !self.has_seen_job && self.polled_at < self.entered_at + POLL_SPAN
    }

    pub(super) const fn note_job(&mut self) {
        self.has_seen_job = true;
    }

    pub(super) fn note_poll(&mut self, now: Instant) {
        self.polled_at = now;
        self.echoed_at.take_if(|at| now >= *at + SLOW_POLL);
    }

    pub(super) const fn note_key(&mut self, kind: KeyKind, now: Instant) {
        match kind {
            KeyKind::Editing => self.edited_at = Some(now),
            KeyKind::Control => {
                self.entered_at = now;
                self.has_seen_job = false;
            }
        }
    }

    /// Notes that the last key may have done more than edit text.
    pub(super) fn note_unsteady(&mut self) {
        if let Some(edited_at) = self.edited_at.take() {
            self.entered_at = self.entered_at.max(edited_at);
            self.has_seen_job = false;
        }
    }

    /// Notes output without a newline, which is an echo if a key has just edited text.
    pub(super) fn note_output_in_line(&mut self, now: Instant) {
        let is_echo = self.edited_at.is_some_and(|at| now < at + SLOW_POLL);
        if is_echo {
            self.echoed_at = Some(now);
        } else {
            self.note_output(now);
        }
    }

    pub(super) fn note_output(&mut self, now: Instant) {
        if self.printed_at.is_none_or(|at| now > at + SLOW_POLL) {
            self.resumed_at = Some(now);
        }
        self.printed_at = Some(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns how many looks follow some events in a terminal that was at rest.
    fn look_count(events: impl FnOnce(&mut Polling, Instant)) -> usize {
        let start = Instant::now();
        let mut polling = Polling::new(start);
        let now = start + POLL_SPAN * 2;
        polling.note_poll(start + POLL_SPAN);
        assert_eq!(polling.next(false), None);

        events(&mut polling, now);
        let mut count = 0;
        while let Some(next) = polling.next(false) {
            polling.note_poll(next.max(now));
            count += 1;
        }
        count
    }

    fn edit(polling: &mut Polling, now: Instant) {
        polling.note_key(KeyKind::Editing, now);
        polling.note_output_in_line(now);
    }

    #[test]
    fn a_burst_of_echoed_keys_is_followed_by_one_look() {
        assert_eq!(look_count(edit), 1);
        let burst = |polling: &mut Polling, now| {
            for index in 0..20 {
                edit(polling, now + FAST_POLL * index);
            }
        };
        assert_eq!(look_count(burst), 1);
    }

    #[test]
    fn a_key_in_an_unsteady_terminal_is_polled_like_enter() {
        let enter = look_count(|polling, now| polling.note_key(KeyKind::Control, now));
        let unsteady = look_count(|polling, now| {
            edit(polling, now);
            polling.note_unsteady();
        });
        assert_eq!((enter, unsteady), (121, 121));
    }

    #[test]
    fn a_running_job_slows_the_polling_after_enter() {
        let count = look_count(|polling, now| {
            polling.note_key(KeyKind::Control, now);
            polling.note_poll(now);
            polling.note_job();
        });
        assert_eq!(count, 12);
    }

    #[test]
    fn steady_output_does_not_put_off_the_next_look() {
        let start = Instant::now();
        let mut polling = Polling::new(start);
        let polled_at = start + POLL_SPAN;
        polling.note_output(polled_at);
        polling.note_poll(polled_at);

        polling.note_output(polled_at + SLOW_POLL - FAST_POLL);
        assert_eq!(polling.next(false), Some(polled_at + SLOW_POLL));
    }

    #[test]
    fn output_that_is_no_echo_is_polled_slowly() {
        assert_eq!(look_count(Polling::note_output_in_line), 13);
        let late = look_count(|polling, now| {
            edit(polling, now);
            polling.note_output_in_line(now + SLOW_POLL);
        });
        assert_eq!(late, 13);
    }
}
