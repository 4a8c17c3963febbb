//! A cursor that steps through a text one character at a time.

use apex_replica::text::reader::Reader;

use super::lines;
use crate::cells;
use crate::context::Context;

/// Steps over grapheme clusters, and stops at the end of each line too.
pub(super) struct Walk<'a> {
    cx: &'a Context<'a>,
    reader: Reader<'a>,
    start: u64,
    /// The end of the last line.
    end: u64,
    pub(super) q: u64,
}

impl<'a> Walk<'a> {
    pub(super) fn new(cx: &'a Context<'a>, q: u64) -> Self {
        let end = lines::around(&cx.text, cx.text.len()).q1;
        Self {
            cx,
            reader: Reader::new(&cx.text),
            start: cx.text.content_start(),
            end,
            q: q.min(end),
        }
    }

    /// Returns the character here, or `None` at the end of a line.
    pub(super) fn character(&self) -> Option<char> {
        let mut chars = self.reader.chars_from(self.q);
        let is_ending =
            |c: &char| *c == '\n' || *c == '\r' && self.cx.text.is_inside_crlf(self.q + 1);
        chars.next().filter(|c| !is_ending(c))
    }

    pub(super) fn is_line_end(&self) -> bool {
        self.character().is_none()
    }

    pub(super) fn is_line_start(&self) -> bool {
        self.q <= self.start || self.reader.chars_before(self.q).next() == Some('\n')
    }

    pub(super) fn is_empty_line(&self) -> bool {
        self.is_line_end() && self.is_line_start()
    }

    pub(super) const fn is_text_start(&self) -> bool {
        self.q <= self.start
    }

    pub(super) const fn is_text_end(&self) -> bool {
        self.q >= self.end
    }

    /// Returns whether only spaces and tabs are here and earlier in the line.
    pub(super) fn is_in_indent(&self) -> bool {
        self.q < cells::skip_blanks(&self.cx.text, self.reader.line_content(self.q).q0)
    }

    /// Steps forward. Returns `None` at the end of the last line.
    pub(super) fn forward(&mut self) -> Option<()> {
        (self.q < self.end).then(|| self.q = cells::next_in(self.cx, &self.reader, self.q))
    }

    /// Steps back. Returns `None` at the start of the text.
    pub(super) fn back(&mut self) -> Option<()> {
        (self.q > self.start).then(|| self.q = cells::previous_in(self.cx, &self.reader, self.q))
    }

    /// Steps forward, past the end of a line that is not empty.
    pub(super) fn next_character(&mut self) -> Option<()> {
        self.forward()?;
        if self.is_line_end() && !self.is_line_start() {
            self.forward()?;
        }
        Some(())
    }

    /// Steps back, past the end of a line that is not empty.
    pub(super) fn previous_character(&mut self) -> Option<()> {
        self.back()?;
        if self.is_line_end() && !self.is_line_start() {
            self.back()?;
        }
        Some(())
    }

    /// Steps back within the line.
    pub(super) fn left(&mut self) -> Option<()> {
        (!self.is_line_start()).then(|| self.back())?
    }
}
