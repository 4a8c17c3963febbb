//! A contiguous copy of a part of a text, with LF for CRLF, and the way back to its positions.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use regex_automata::Input;

use crate::text::{Span, Text};

/// A copy of a span of text, with one more character on each side for assertions to look at.
#[derive(Debug)]
pub(super) struct Haystack {
    pub(super) copy: String,
    /// The span's bytes in `copy`.
    pub(super) bytes: Range<usize>,
    pub(super) span: Span,
    /// The byte offset of the span in the text.
    text_start: usize,
    /// In order.
    crlfs: Vec<Crlf>,
}

/// A newline in the copy that is a CRLF in the text.
#[derive(Debug)]
struct Crlf {
    offset: usize,
    text_offset: usize,
}

impl Haystack {
    pub(super) fn new(text: &Text, span: Span, keeps_cr: bool) -> Self {
        let end = if keeps_cr {
            span.q1
        } else {
            text.align(span.q1)
        };
        let mut copy = String::new();
        if span.q0 > text.content_start() {
            copy.extend(text.chars_before(span.q0).next());
        }
        let from = copy.len();
        let mut crlfs = Vec::new();
        let text_start = text.byte_of(span.q0);
        let mut text_offset = text_start;
        // A rope never splits a CRLF between chunks.
        for chunk in text.chunks_of(Span::new(span.q0, end)) {
            let mut copied = 0;
            for (at, _) in chunk.match_indices('\r') {
                if !keeps_cr && chunk[at..].starts_with("\r\n") {
                    copy += &chunk[copied..at];
                    crlfs.push(Crlf {
                        offset: copy.len(),
                        text_offset: text_offset + at,
                    });
                    copied = at + 1;
                }
            }
            copy += &chunk[copied..];
            text_offset += chunk.len();
        }
        let bytes = from..copy.len();
        copy.extend(text.char_at(if keeps_cr {
            end
        } else {
            end + u64::from(text.is_inside_crlf(end + 1))
        }));
        Self {
            copy,
            bytes,
            span,
            text_start,
            crlfs,
        }
    }

    pub(super) fn input(&self) -> Input<'_> {
        Input::new(&self.copy).range(self.bytes.clone())
    }

    /// Returns the offset in the copy of a position in its span.
    pub(super) fn offset_of(&self, text: &Text, q: u64) -> usize {
        let text_offset = text.byte_of(q);
        let cr_count = (self.crlfs).partition_point(|crlf| crlf.text_offset < text_offset);
        let offset = self.bytes.start + (text_offset - self.text_start) - cr_count;

        // A span that ends inside a CRLF is copied without that CR.
        offset.min(self.bytes.end)
    }

    /// Returns a function that maps ascending byte offsets to positions in the text.
    pub(super) fn positions(&self) -> impl FnMut(usize) -> u64 {
        self.positions_from(self.bytes.start, self.span.q0)
    }

    /// Like [`Self::positions`], from an offset whose position `q` is known.
    pub(super) fn positions_from(&self, start: usize, q: u64) -> impl FnMut(usize) -> u64 {
        let cr_count = |end: usize| self.crlfs.partition_point(|crlf| crlf.offset < end) as u64;
        let mut counted = start;
        let mut without_crs = q - cr_count(start);
        move |offset| {
            without_crs += self.copy[counted..offset].chars().count() as u64;
            counted = offset;
            without_crs + cr_count(offset)
        }
    }
}
