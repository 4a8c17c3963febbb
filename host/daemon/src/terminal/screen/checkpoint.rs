//! Saves and restores a screen, keeping its lines aligned with the session's scrollback.

use alacritty_terminal::grid::Dimensions as _;
use apex_replica::model::term::Term;
use vte::ansi::CharsetIndex;

use super::redraw::Redraw;
use super::reprint::reprint;
use super::{KEPT_COUNT, Screen};
use crate::terminal::screen_log::Checkpoint;

impl Screen {
    pub(in crate::terminal) fn checkpoint(&mut self) -> Checkpoint {
        let skipped = self.taken.saturating_sub(KEPT_COUNT);
        let mut bytes = Redraw::all(&mut self.term, self.tracked.region, skipped).into_bytes();
        if self.tracked.charset == CharsetIndex::G1 {
            bytes.push(0x0e);
        }
        bytes.extend(self.unfinished.bytes());
        Checkpoint {
            first_line: self
                .scrollback_end(true)
                .saturating_sub((self.taken - skipped + self.hidden_count) as u64),
            columns: u16::try_from(self.term.columns()).unwrap_or(u16::MAX),
            rows: u16::try_from(self.term.screen_lines()).unwrap_or(u16::MAX),
            bytes,
        }
    }

    /// Returns whether the first frame of a restored screen moved its lines to other numbers.
    pub(in crate::terminal) const fn is_renumbered(&self) -> bool {
        self.top != self.reported.end
    }

    /// Returns a screen for a new program, whose output follows the text that `shown` has.
    pub(in crate::terminal) fn following(
        shown: &Term,
        size: (u16, u16),
        line_count: usize,
    ) -> Self {
        let mut screen = Self::new(size, line_count);
        screen.reported = shown.first_line..shown.first_line + shown.scrollback.len() as u64;
        screen.top = screen.reported.end;
        screen.feed(reprint(shown).as_bytes());
        screen
    }

    /// Replays a checkpoint. The next frame replaces the lines that `shown` already has of it.
    pub(in crate::terminal) fn restore(
        saved: &Checkpoint,
        shown: &Term,
        line_count: usize,
    ) -> Self {
        let mut screen = Self::new((saved.columns, saved.rows), line_count);
        screen.reported = shown.first_line..shown.first_line + shown.scrollback.len() as u64;
        screen.recalled = screen.reported.end.saturating_sub(saved.first_line);
        screen.top = saved.first_line;
        // Scrollback is collected between pieces.
        for line in saved
            .bytes
            .split_inclusive(|byte| matches!(byte, b'\n' | b'?'))
        {
            screen.feed(line);
        }
        // The previous daemon has already acted on these.
        screen
            .prompts
            .retain(|line| Some(line) > shown.prompts.last());
        (screen.bells, screen.copied, screen.notification) = (0, None, None);
        screen.replies.clear();
        screen
    }
}
