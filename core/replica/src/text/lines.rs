//! Line endings and the byte order mark (BOM), as a user sees them.
//!
//! A [`Text`] stores each CR and a leading BOM as code points, so a file round-trips exactly and
//! positions count them. To the user, a CRLF is one line ending and the BOM is not part of the
//! content. This module maps between the two views.

use alloc::borrow::Cow;
use alloc::string::String;

use super::{Span, Text};

/// The byte order mark.
pub const BOM: char = '\u{FEFF}';

/// The characters that end a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineEnding {
    /// `\n`.
    Lf,
    /// `\r\n`.
    Crlf,
}

impl LineEnding {
    /// Returns the ending that a buffer's `eol` setting names.
    #[must_use]
    pub fn from_setting(value: Option<&str>) -> Self {
        if value == Some("crlf") {
            Self::Crlf
        } else {
            Self::Lf
        }
    }

    /// Returns its characters.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Lf => "\n",
            Self::Crlf => "\r\n",
        }
    }

    /// Returns `text` with this ending on every line. A CR without an LF is kept.
    #[must_use]
    pub fn convert(self, text: &str) -> Cow<'_, str> {
        if endings(text).all(|ending| ending == self) {
            return Cow::Borrowed(text);
        }
        Cow::Owned(text.replace("\r\n", "\n").replace('\n', self.as_str()))
    }
}

impl Text {
    /// Returns the first position after the BOM: 1 if there is a BOM, otherwise 0.
    #[must_use]
    pub fn content_start(&self) -> u64 {
        u64::from(self.char_at(0) == Some(BOM))
    }

    /// Returns `span` with both ends moved past the BOM.
    #[must_use]
    pub fn after_bom(&self, span: Span) -> Span {
        if span.q0 > 0 {
            return span;
        }
        let start = self.content_start();
        Span::new(start, span.q1.max(start))
    }

    /// Returns whether `q` is between the CR and the LF of a line ending.
    #[must_use]
    pub fn is_inside_crlf(&self, q: u64) -> bool {
        self.crlf_count() > 0
            && q > 0
            && self.char_at(q - 1) == Some('\r')
            && self.char_at(q) == Some('\n')
    }

    /// Returns the cursor position for `q`: after the BOM, and before a CRLF that `q` is inside.
    #[must_use]
    pub fn align(&self, q: u64) -> u64 {
        match q {
            0 => self.content_start(),
            _ => q - u64::from(self.is_inside_crlf(q)),
        }
    }

    /// Like [`Self::align`], but a position inside a CRLF moves after it.
    #[must_use]
    pub(crate) fn align_forward(&self, q: u64) -> u64 {
        match q {
            0 => self.content_start(),
            _ => q + u64::from(self.is_inside_crlf(q)),
        }
    }

    /// Returns a selection without the BOM and with the whole of each CRLF that it partly covers.
    #[must_use]
    pub fn align_span(&self, span: Span) -> Span {
        let q0 = self.align(span.q0);
        if span.is_empty() {
            Span::at(q0)
        } else {
            Span::new(q0, self.align_forward(span.q1))
        }
    }

    /// Returns the line that contains `q`, without its ending and without the BOM.
    #[must_use]
    pub fn line_content(&self, q: u64) -> Span {
        let line = self.line_at(q);
        Span::new(self.align(line.q0), self.align(line.q1))
    }

    /// Returns the ending of the line that contains `q`. The last line has none, so the line before
    /// it is used. Returns `None` if the text has no line ending at all.
    #[must_use]
    pub fn line_ending_at(&self, q: u64) -> Option<LineEnding> {
        let line = self.line_of(q).min(self.line_count().checked_sub(2)?);
        let is_crlf = self.is_inside_crlf(self.line_start(line + 1) - 1);
        Some(if is_crlf {
            LineEnding::Crlf
        } else {
            LineEnding::Lf
        })
    }

    /// Returns `new` as it should be inserted at `q`: with the line ending used there (`fallback`
    /// if there is none), and without a leading BOM unless that becomes this text's BOM.
    ///
    /// Binary data is not converted. Mixed endings are converted only if this text's endings are
    /// uniform, so that moving lines within a mixed file does not change them. Only that check
    /// scans the whole text.
    #[must_use]
    pub fn adapt<'a>(&self, q: u64, new: &'a str, fallback: LineEnding) -> Cow<'a, str> {
        let new = self.strip_extra_bom(q, new);
        let is_uniform = || self.line_count() > 1 && !is_mixed(self.chunks().flat_map(endings));
        if !new.contains('\n') || new.contains('\0') || is_mixed(endings(new)) && !is_uniform() {
            return Cow::Borrowed(new);
        }
        self.line_ending_at(q).unwrap_or(fallback).convert(new)
    }

    /// Like [`Self::adapt`], for a program's output that replaces `span`. A program that
    /// writes CRs means to, and so does one whose only change is to remove them.
    pub fn adapt_output(&self, span: Span, output: &str, fallback: LineEnding) -> String {
        let is_lf = self.line_ending_at(span.q0).unwrap_or(fallback) == LineEnding::Lf;
        if is_lf || LineEnding::Lf.convert(&self.slice(span)) == output {
            return self.strip_extra_bom(span.q0, output).into();
        }
        self.adapt(span.q0, output, fallback).into_owned()
    }

    /// Returns `new` without its leading BOM, unless inserting it at `q` gives this text its BOM.
    #[must_use]
    pub fn strip_extra_bom<'a>(&self, q: u64, new: &'a str) -> &'a str {
        match new.strip_prefix(BOM) {
            Some(rest) if self.align(q) > 0 => rest,
            _ => new,
        }
    }
}

fn endings(text: &str) -> impl Iterator<Item = LineEnding> {
    text.match_indices('\n').map(|(at, _)| {
        if text[..at].ends_with('\r') {
            LineEnding::Crlf
        } else {
            LineEnding::Lf
        }
    })
}

fn is_mixed(mut endings: impl Iterator<Item = LineEnding>) -> bool {
    let first = endings.next();
    endings.any(|ending| Some(ending) != first)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dice::Dice;
    use crate::text::TextBuilder;

    #[test]
    fn inserted_text_takes_the_ending_of_its_line() {
        for (text, q, new, expected) in [
            ("a\r\nb\nc", 0, "x\n", "x\r\n"),
            ("a\r\nb\nc", 3, "x\r\n", "x\n"),
            ("a\r\nb\nc", 6, "x\r\n", "x\n"),
            ("a\r\nb\nc", 0, "x\ny\r\n", "x\ny\r\n"),
            ("a\r\n", 3, "x\ny\r\nz\r", "x\r\ny\r\nz\r"),
            ("a\r\n", 0, "\0\n", "\0\n"),
            ("a", 0, "\n", "\r\n"),
            ("", 0, "x\ny\r\n", "x\ny\r\n"),
            ("a", 0, "\u{FEFF}x", "\u{FEFF}x"),
            ("a", 1, "\u{FEFF}x", "x"),
            ("\u{FEFF}a", 0, "\u{FEFF}x", "x"),
        ] {
            let adapted = Text::from(text).adapt(q, new, LineEnding::Crlf);
            assert_eq!(adapted, expected, "{new:?} at {q} in {text:?}");
        }
    }

    /// Layout and regular expressions look for a CRLF within one chunk.
    #[test]
    fn a_crlf_is_never_split_between_chunks() {
        let check = |text: &Text| {
            let mut pairs = text.chunks().zip(text.chunks().skip(1));
            assert!(!pairs.any(|(a, b)| a.ends_with('\r') && b.starts_with('\n')));
        };
        let source = "\r\n".repeat(4000);
        for len in (1..9).chain(970..1030) {
            let mut builder = TextBuilder::default();
            for piece in source.as_bytes().chunks(len) {
                builder.push(piece).unwrap();
            }
            check(&builder.finish().unwrap());
        }
        let (mut text, mut dice) = (Text::from(source.as_str()), Dice(1));
        for _ in 0..20_000 {
            let scale = if dice.below(20) == 0 { 3000 } else { 3 };
            let q = dice.below(text.len() + 1);
            let span = Span::new(q, q + dice.below(scale)).clamped(text.len());
            let [from, len] = [2, scale].map(|end| usize::try_from(dice.below(end)).unwrap());
            text.replace(span, &source[from..from + len]);
            check(&text);
        }
    }
}
