//! Reads a text at many nearby positions, such as the cursors of one edit.

use core::cell::Cell;
use core::iter::once_with;

use memchr::{memchr, memrchr};
use ropey::str_utils::char_to_byte_idx;

use super::lines::LineEnding;
use super::{Span, Text, count, index};

/// Gives the same answers as the methods of [`Text`] with the same names. Each of those descends
/// the rope, some several times, whereas a reader remembers the last chunk that it was in.
#[derive(Debug)]
pub struct Reader<'a> {
    text: &'a Text,
    chunk: Cell<(&'a str, Span)>,
}

impl<'a> Reader<'a> {
    pub const fn new(text: &'a Text) -> Self {
        Self {
            text,
            chunk: Cell::new(("", Span::at(0))),
        }
    }

    pub fn chars_from(&self, q: u64) -> impl Iterator<Item = char> + use<'a> {
        let (text, (_, after, chunk)) = (self.text, self.split(q));
        let rest = once_with(move || text.chars_from(chunk.q1));
        after.chars().chain(rest.flatten())
    }

    pub fn chars_before(&self, q: u64) -> impl Iterator<Item = char> + use<'a> {
        let (text, (before, _, chunk)) = (self.text, self.split(q));
        let rest = once_with(move || text.chars_before(chunk.q0));
        before.chars().rev().chain(rest.flatten())
    }

    pub(crate) fn align_span(&self, span: Span) -> Span {
        let is_aligned = |q| self.chars_before(q).next().is_some_and(|c| c != '\r');
        if is_aligned(span.q0) && is_aligned(span.q1) {
            return span;
        }
        self.text.align_span(span)
    }

    pub fn line_content(&self, q: u64) -> Span {
        self.line_in_chunk(q)
            .map_or_else(|| self.text.line_content(q), |(content, _)| content)
    }

    pub fn line_ending_at(&self, q: u64) -> Option<LineEnding> {
        let ending = self.line_in_chunk(q).map(|(_, ending)| ending);
        ending.or_else(|| self.text.line_ending_at(q))
    }

    /// Returns the line at `q`, if the line breaks before and after it are in one chunk.
    fn line_in_chunk(&self, q: u64) -> Option<(Span, LineEnding)> {
        let (before, after, _) = self.split(q);
        let head = &before[memrchr(b'\n', before.as_bytes())? + 1..];
        let tail = &after[..memchr(b'\n', after.as_bytes())?];
        let (start, end) = (q - count(head), q + count(tail));
        Some(match if tail.is_empty() { head } else { tail } {
            last if last.ends_with('\r') => (Span::new(start, end - 1), LineEnding::Crlf),
            _ => (Span::new(start, end), LineEnding::Lf),
        })
    }

    /// Returns the parts of the chunk at `q` that are before and after it, and the chunk's span.
    fn split(&self, q: u64) -> (&'a str, &'a str, Span) {
        let (q, (mut chunk, mut span)) = (q.min(self.text.len()), self.chunk.get());
        if !(span.q0..span.q1).contains(&q) {
            let (found, _, start, _) = self.text.rope.chunk_at_char(index(q));
            (chunk, span) = (found, Span::new(start as u64, start as u64 + count(found)));
            self.chunk.set((chunk, span));
        }
        let mut offset = index(q - span.q0);
        if chunk.len() as u64 != span.len() {
            offset = char_to_byte_idx(chunk, offset);
        }
        let (before, after) = chunk.split_at(offset);
        (before, after, span)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reader_agrees_with_its_text_in_both_directions() {
        let lines = "ab\r\n\n漢 é\rx\n\r\n".repeat(200) + &"plain\n".repeat(400);
        for source in ["", "a", "\u{feff}a\r\n", &(lines + &"x".repeat(2500))] {
            let text = Text::from(source);
            let (reader, all) = (Reader::new(&text), 0..=text.len() + 1);
            for q in all.clone().chain(all.rev()) {
                assert!(reader.chars_from(q).take(3).eq(text.chars_from(q).take(3)));
                let before = text.chars_before(q).take(3);
                assert!(reader.chars_before(q).take(3).eq(before));
                assert_eq!(reader.line_content(q), text.line_content(q), "{q}");
                assert_eq!(reader.line_ending_at(q), text.line_ending_at(q), "{q}");
                for span in [Span::at(q), Span::new(q, q + 3)] {
                    assert_eq!(reader.align_span(span), text.align_span(span));
                }
            }
        }
    }
}
