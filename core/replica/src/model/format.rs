//! A buffer's file format: its encoding and line ending, and the edits that change them.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::model::buffer::Buffer;
use crate::model::records;
use crate::text::charset::{Charset, EncodeError, NonAscii};
use crate::text::edit::Splice;
use crate::text::lines::BOM;
use crate::text::{Span, Text, diff};

/// The buffer setting that names the encoding. Absent for UTF-8.
pub const ENCODING: &str = records::ENCODING.key();
/// The buffer setting that is `crlf` when most lines end that way. Absent for LF.
pub const EOL: &str = records::EOL.key();

/// Returns the encoding in which a buffer is saved.
#[must_use]
pub fn charset_of(buffer: &Buffer) -> Charset {
    let named = buffer.setting(ENCODING).and_then(Charset::named);
    named.unwrap_or(Charset::UTF_8)
}

/// A line ending.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Eol {
    /// Line feed.
    Lf,
    /// Carriage return and line feed.
    Crlf,
}

impl Eol {
    /// Returns the value of the `eol` setting.
    #[must_use]
    pub const fn setting(self) -> Option<&'static str> {
        match self {
            Self::Lf => None,
            Self::Crlf => Some("crlf"),
        }
    }
}

/// Counts the line endings of a text that arrives in pieces.
#[derive(Clone, Copy, Debug, Default)]
pub struct EolCounts {
    total: usize,
    crlf: usize,
    is_after_cr: bool,
}

impl EolCounts {
    /// Counts a whole text.
    #[must_use]
    pub fn of(text: &Text) -> Self {
        let count = |count: u64| usize::try_from(count).unwrap_or(usize::MAX);
        Self {
            total: count(text.line_count() - 1),
            crlf: count(text.crlf_count()),
            is_after_cr: text.chars_before(text.len()).next() == Some('\r'),
        }
    }

    /// Counts the next piece, which is not empty.
    pub fn add(&mut self, piece: &str) {
        let bytes = piece.as_bytes();
        let is_crlf = |at: &usize| bytes.get(at + 1) == Some(&b'\n');
        self.total += memchr::memchr_iter(b'\n', bytes).count();
        self.crlf += memchr::memchr_iter(b'\r', bytes).filter(is_crlf).count();
        self.crlf += usize::from(self.is_after_cr && piece.starts_with('\n'));
        self.is_after_cr = piece.ends_with('\r');
    }

    /// Returns the more common ending: LF in a tie, and `None` if no line has ended.
    #[must_use]
    pub fn majority(self) -> Option<Eol> {
        (self.total > 0).then_some(if self.crlf * 2 > self.total {
            Eol::Crlf
        } else {
            Eol::Lf
        })
    }
}

impl fmt::Display for EolCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} LF, {} CRLF", self.total - self.crlf, self.crlf)
    }
}

/// An edit and a setting that together change a buffer's format.
#[derive(Clone, Debug)]
pub struct Reformat {
    pub(crate) splices: Vec<Splice>,
    pub(crate) key: &'static str,
    pub(crate) value: Option<&'static str>,
    is_conversion: bool,
}

/// Why the encoding cannot be changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FormatError {
    /// No encoding has this name.
    #[error("unknown encoding {0:?}; try utf-8, utf-8-bom, utf-16le, latin1 or shift_jis")]
    Unknown(String),
    /// The text does not fit the encoding.
    #[error("{0}; remove it or choose another encoding")]
    Encode(EncodeError),
    /// The bytes cannot be decoded without loss.
    #[error("the file cannot be read as {0} without loss; choose another encoding")]
    Malformed(Charset),
    /// Typed characters cannot be told apart from bytes that were decoded wrongly.
    #[error("the buffer has both undecoded bytes and unsaved edits; Undo the edits first")]
    Modified,
}

impl Reformat {
    /// Ends every line with `eol`. A carriage return elsewhere is left alone, and so is a CRLF
    /// after one, which as LF would make it a part of the ending.
    #[must_use]
    pub fn eol(text: &Text, eol: Eol) -> Self {
        let mut splices = Vec::new();
        let mut cr_count = 0_u64;
        for (q, c) in (0..).zip(text.chars_from(0)) {
            match (c, eol, cr_count) {
                ('\n', Eol::Lf, 1) => splices.push(Splice::new(Span::new(q - 1, q), "")),
                // Replacing the LF keeps a cursor at the end of the line before the CR.
                ('\n', Eol::Crlf, 0) => splices.push(Splice::new(Span::new(q, q + 1), "\r\n")),
                _ => {}
            }
            cr_count = if c == '\r' { cr_count + 1 } else { 0 };
        }
        Self {
            is_conversion: !splices.is_empty(),
            splices,
            key: EOL,
            value: eol.setting(),
        }
    }

    /// Changes the encoding. Text that was evidently decoded wrongly, or by a guess that the user
    /// now corrects, is decoded again from the same bytes. Other text is converted.
    ///
    /// # Errors
    /// See [`FormatError`].
    pub fn encoding(buffer: &Buffer, name: &str) -> Result<Self, FormatError> {
        let wants_bom = name.eq_ignore_ascii_case("utf-8-bom");
        let to = Charset::named(if wants_bom { "utf-8" } else { name });
        let to = to.ok_or_else(|| FormatError::Unknown(name.into()))?;
        let (from, text) = (charset_of(buffer), buffer.text());
        let counts = NonAscii::of(text);
        // UTF-16 without a BOM often reads as ASCII with NULs, and ISO-2022-JP always as ASCII.
        let is_undecided = !from.is_utf16()
            && if to.is_utf16() {
                text.find("\0", 0).is_some()
            } else {
                to.is_legacy() && counts.character_count == 0
            };
        let is_new_guess = from.is_legacy() && to.is_legacy() && !buffer.is_modified();
        let is_reread = from != to && (counts.raw_count > 0 || is_undecided || is_new_guess);
        let splices = if is_reread {
            decode_again(buffer, to, counts)?
        } else {
            Vec::from_iter(convert(text, from, to, wants_bom || to.is_utf16())?)
        };
        Ok(Self {
            is_conversion: !is_reread && !splices.is_empty(),
            splices,
            key: ENCODING,
            value: to.setting(),
        })
    }

    /// Returns whether the bytes that Put writes change.
    #[must_use]
    pub const fn is_conversion(&self) -> bool {
        self.is_conversion
    }
}

fn decode_again(
    buffer: &Buffer,
    to: Charset,
    counts: NonAscii,
) -> Result<Vec<Splice>, FormatError> {
    let from = charset_of(buffer);
    let source = if !buffer.is_modified() || counts.character_count == 0 {
        from
    } else if from == Charset::UTF_8 && to.is_single_byte() {
        // Typed characters keep their meaning, and only the raw bytes are decoded.
        to
    } else {
        return Err(FormatError::Modified);
    };
    let bytes = source.encode(buffer.text()).map_err(FormatError::Encode)?;
    let decoded = to.decode(&bytes).ok_or(FormatError::Malformed(to))?;
    Ok(diff::splices(buffer.text(), &decoded.as_str().into()))
}

/// Returns the edit of the BOM. Even an empty one marks the buffer modified and can be undone.
fn convert(
    text: &Text,
    from: Charset,
    to: Charset,
    wants_bom: bool,
) -> Result<Option<Splice>, FormatError> {
    let has_bom = text.char_at(0) == Some(BOM);
    let splice = match (has_bom, wants_bom) {
        (true, false) => Splice::new(Span::new(0, 1), ""),
        (false, true) => Splice::new(Span::at(0), BOM.to_string()),
        _ if from == to => return Ok(None),
        _ => Splice::new(Span::at(0), ""),
    };
    let mut converted = text.clone();
    converted.replace(splice.at, &splice.text);
    to.encode(&converted).map_err(FormatError::Encode)?;
    Ok(Some(splice))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_carriage_return_that_is_data_does_not_become_a_line_ending() {
        let change = Reformat::eol(&Text::from("a\r\r\nb\rc\r\n"), Eol::Lf);
        assert_eq!(change.splices, [Splice::new(Span::new(7, 8), "")]);
    }

    #[test]
    fn the_majority_decides_the_line_ending_wherever_pieces_are_cut() {
        for (pieces, expected) in [
            ("a\rb", None),
            ("a\n", Some(Eol::Lf)),
            ("a\r|\n", Some(Eol::Crlf)),
            ("a\r\nb\n", Some(Eol::Lf)),
            ("a\n|b\r\nc\r|\n", Some(Eol::Crlf)),
        ] {
            let mut counts = EolCounts::default();
            pieces.split('|').for_each(|piece| counts.add(piece));
            assert_eq!(counts.majority(), expected, "{pieces:?}");
        }
    }
}
