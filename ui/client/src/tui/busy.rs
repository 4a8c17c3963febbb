//! Shows the progress of the model's long work in the last row, and lets Esc cancel it.
//!
//! The event loop does not run meanwhile, so this reads the terminal itself and keeps the bytes.

use std::time::Duration;

use apex_ui_model::progress::Stage;
use crossterm::event::{Event, KeyCode, KeyModifiers};
use tokio::time::Instant;

use super::decode::Decoder;

/// The delay before progress is shown, and between its updates.
const INTERVAL: Duration = Duration::from_millis(100);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Reaction {
    None,
    Show(String),
    Cancel,
}

#[derive(Debug, Default)]
pub(super) struct Busy {
    /// When the work first reported, or its row was last written.
    since: Option<Instant>,
    /// Whether the row covers a part of the last frame.
    is_shown: bool,
    /// Input that the event loop has yet to handle.
    pub(super) typed: Vec<u8>,
}

impl Busy {
    /// Ends the work. Returns whether the screen must be written again.
    pub(super) fn finish(&mut self) -> bool {
        self.since = None;
        std::mem::take(&mut self.is_shown)
    }

    /// Takes a report of the work. `read` appends the input that has arrived.
    pub(super) fn report(
        &mut self,
        work: &str,
        stage: Stage,
        read: impl FnOnce(&mut Vec<u8>),
    ) -> Reaction {
        let since = *self.since.get_or_insert_with(Instant::now);
        let Stage::Percent(percent) = stage else {
            self.is_shown = true;
            return Reaction::Show(work.into());
        };
        if since.elapsed() < INTERVAL {
            return Reaction::None;
        }
        // People type Esc ahead, so only the first key after the offer cancels.
        let is_offered = self.is_shown && keys(&self.typed).is_empty();
        let len = self.typed.len();
        read(&mut self.typed);
        let keys = keys(&self.typed);
        if is_offered && !keys.is_empty() && keys.iter().all(cancels) {
            self.typed.truncate(len);
            return Reaction::Cancel;
        }
        (self.since, self.is_shown) = (Some(Instant::now()), true);
        let offer = if keys.is_empty() {
            " (Esc cancels)"
        } else {
            ""
        };
        Reaction::Show(format!("{work}: {percent}%{offer}"))
    }
}

fn keys(bytes: &[u8]) -> Vec<Event> {
    let (mut decoder, mut events) = (Decoder::default().expecting_escapes(true), Vec::new());
    decoder.push(bytes, &mut events);
    decoder.flush(&mut events);
    events.retain(|event| matches!(event, Event::Key(_) | Event::Paste(_)));
    events
}

fn cancels(event: &Event) -> bool {
    let Event::Key(key) = event else { return false };
    key.code == KeyCode::Esc
        || (key.code, key.modifiers) == (KeyCode::Char('c'), KeyModifiers::CONTROL)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_key_after_the_offer_cancels_and_other_input_is_kept() {
        for (before, after, kept) in [
            ("", "\x1b", Some("")),
            ("", "\x1b[99;5u", Some("")),
            ("\x1b[I", "\x03", Some("\x1b[I")),
            ("\x1b", "", None),
            ("x", "\x1b", None),
            ("", "x\x1b", None),
            ("", "\x1b[A", None),
        ] {
            let mut busy = Busy::default();
            let mut report = |input: &str| {
                busy.since = Instant::now().checked_sub(INTERVAL);
                busy.report("searching", Stage::Percent(7), |all| {
                    all.extend(input.bytes());
                })
            };
            assert!(matches!(report(before), Reaction::Show(text) if text.contains("7%")));
            assert_eq!(
                report(after) == Reaction::Cancel,
                kept.is_some(),
                "{after:?}"
            );
            let all = format!("{before}{after}");
            assert_eq!(busy.typed, kept.unwrap_or(&all).as_bytes());
            assert!(busy.finish() && !busy.finish());
        }
    }
}
