//! Character encodings of files.
//!
//! Decoding is lossless: encoding the result gives the same bytes. A byte order mark stays in the
//! text as U+FEFF, and bytes that would not survive become the escapes of [`crate::text`].

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use encoding_rs::{EncoderResult, Encoding};

use crate::text::{self, Decoder, Text, escaped_byte};

/// Most bytes of one character in an ASCII-compatible encoding.
const SEQUENCE_LEN_MAX: usize = 4;

/// An encoding that can be both read and written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Charset(&'static Encoding);

/// A character that an encoding cannot represent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{charset} cannot represent {} on line {line}", describe(*.character))]
pub struct EncodeError {
    charset: Charset,
    character: char,
    /// Counted from 1.
    line: u64,
}

fn describe(character: char) -> String {
    match escaped_byte(character) {
        Some(byte) => alloc::format!("the raw byte {byte:#04X}"),
        None => alloc::format!("{character:?} (U+{:04X})", u32::from(character)),
    }
}

impl fmt::Display for Charset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.name())
    }
}

impl Charset {
    /// The default encoding.
    pub const UTF_8: Self = Self(&encoding_rs::UTF_8_INIT);

    /// Returns the encoding with a WHATWG label or a common variant of one, such as `latin-1`.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        let compact = name.to_ascii_lowercase().replace(['-', '_', ' '], "");
        let alias = match compact.as_str() {
            "utf16" | "utf16le" => "utf-16le",
            "utf16be" => "utf-16be",
            "latin9" => "iso-8859-15",
            "cp932" | "shiftjis" => "shift_jis",
            "cp936" => "gbk",
            "cp949" | "euckr" => "euc-kr",
            "cp950" => "big5",
            "eucjp" => "euc-jp",
            "macroman" => "macintosh",
            other => other,
        };
        let find = |label: &str| Encoding::for_label_no_replacement(label.as_bytes());
        find(name).or_else(|| find(alias)).map(Self)
    }

    /// Returns the encoding that a byte order mark announces. Four bytes are enough.
    #[must_use]
    pub fn from_bom(bytes: &[u8]) -> Option<Self> {
        let is_utf32 = bytes.starts_with(b"\xFF\xFE\0\0");
        let (encoding, _) = Encoding::for_bom(bytes).filter(|_| !is_utf32)?;
        Some(Self(encoding))
    }

    /// Returns the value of the `encoding` setting, which is absent for UTF-8.
    #[must_use]
    pub fn setting(self) -> Option<&'static str> {
        (self != Self::UTF_8).then(|| self.0.name())
    }

    /// Returns whether this is UTF-16, in either byte order.
    #[must_use]
    pub fn is_utf16(self) -> bool {
        self.0 == encoding_rs::UTF_16LE || self.0 == encoding_rs::UTF_16BE
    }

    /// Returns whether this is neither UTF-8 nor UTF-16.
    #[must_use]
    pub fn is_legacy(self) -> bool {
        self != Self::UTF_8 && !self.is_utf16()
    }

    pub(crate) fn is_single_byte(self) -> bool {
        self.0.is_single_byte()
    }

    /// Decodes a whole file. Returns `None` for UTF-16 or ISO-2022-JP that would not encode back
    /// to the same bytes: escapes cannot stand for the bytes below 0x80 that these use.
    #[must_use]
    pub fn decode(self, bytes: &[u8]) -> Option<String> {
        if self == Self::UTF_8 {
            return Some(decode_utf8(bytes));
        }
        if !self.0.is_ascii_compatible() {
            return self.decode_exact(bytes);
        }
        let lines = bytes.split_inclusive(|byte| *byte == b'\n');
        let decode = |line| {
            self.decode_exact(line)
                .unwrap_or_else(|| self.decode_escaping(line))
        };
        Some(lines.map(decode).collect())
    }

    /// Encodes a whole text.
    ///
    /// # Errors
    /// The first character that this encoding cannot represent.
    pub fn encode(self, text: &Text) -> Result<Vec<u8>, EncodeError> {
        self.encode_str(&text.to_string()).map_err(|character| {
            let found = text.find(character.encode_utf8(&mut [0; 4]), 0);
            EncodeError {
                charset: self,
                character,
                line: text.line_of(found.map_or(0, |at| at.q0)) + 1,
            }
        })
    }

    fn decode_exact(self, bytes: &[u8]) -> Option<String> {
        let text = self
            .0
            .decode_without_bom_handling_and_without_replacement(bytes)?;
        (self.encode_str(&text).ok()? == bytes).then(|| text.into_owned())
    }

    /// Decodes character by character, escaping malformed sequences and duplicate codes.
    fn decode_escaping(self, mut bytes: &[u8]) -> String {
        let mut text = String::new();
        while !bytes.is_empty() {
            let is_valid = |len: &usize| !self.0.decode_without_bom_handling(&bytes[..*len]).1;
            let len = (1..=SEQUENCE_LEN_MAX.min(bytes.len())).find(is_valid);
            let (sequence, rest) = bytes.split_at(len.unwrap_or(1));
            match self.decode_exact(sequence) {
                Some(decoded) => text.push_str(&decoded),
                None => text.extend(sequence.chunks(1).map(decode_utf8)),
            }
            bytes = rest;
        }
        text
    }

    fn encode_str(self, mut text: &str) -> Result<Vec<u8>, char> {
        if self == Self::UTF_8 {
            return Ok(text::encode(text));
        }
        let mut bytes = Vec::with_capacity(text.len());
        while let Some((at, escape)) = text.char_indices().find(|(_, c)| is_escape(*c)) {
            if !self.0.is_ascii_compatible() {
                return Err(escape);
            }
            self.encode_characters(&text[..at], &mut bytes)?;
            bytes.extend(escaped_byte(escape));
            text = &text[at + escape.len_utf8()..];
        }
        self.encode_characters(text, &mut bytes)?;
        Ok(bytes)
    }

    fn encode_characters(self, mut text: &str, bytes: &mut Vec<u8>) -> Result<(), char> {
        // encoding_rs has no UTF-16 encoders.
        if self.is_utf16() {
            let is_little = self.0 == encoding_rs::UTF_16LE;
            let order = if is_little {
                u16::to_le_bytes
            } else {
                u16::to_be_bytes
            };
            bytes.extend(text.encode_utf16().flat_map(order));
            return Ok(());
        }
        let mut encoder = self.0.new_encoder();
        let mut piece = [0; 256];
        loop {
            let (result, read, written) =
                encoder.encode_from_utf8_without_replacement(text, &mut piece, true);
            bytes.extend_from_slice(&piece[..written]);
            text = &text[read..];
            match result {
                EncoderResult::InputEmpty => return Ok(()),
                EncoderResult::OutputFull => {}
                EncoderResult::Unmappable(character) => return Err(character),
            }
        }
    }
}

/// How much of a text is outside ASCII.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NonAscii {
    /// Decoded characters.
    pub character_count: u64,
    /// Bytes that could not be decoded.
    pub raw_count: u64,
}

impl NonAscii {
    /// Counts a whole text, in linear time.
    #[must_use]
    pub fn of(text: &Text) -> Self {
        let mut counts = Self::default();
        for c in text
            .chunks()
            .filter(|chunk| !chunk.is_ascii())
            .flat_map(str::chars)
        {
            if is_escape(c) {
                counts.raw_count += 1;
            } else if !c.is_ascii() {
                counts.character_count += 1;
            }
        }
        counts
    }
}

fn is_escape(c: char) -> bool {
    escaped_byte(c).is_some()
}

fn decode_utf8(bytes: &[u8]) -> String {
    let mut decoder = Decoder::default();
    decoder.decode(bytes) + &decoder.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dice::Dice;

    #[test]
    fn arbitrary_bytes_survive_decoding_and_encoding() {
        let names = "utf8 latin-1 cp1253 koi8-r sjis euc-jp gbk gb18030 big5 euc-kr utf16 utf16be";
        let mut dice = Dice(1);
        for charset in names.split(' ').map(|name| Charset::named(name).unwrap()) {
            for _ in 0..200 {
                let len = dice.below(24);
                let byte = |_| u8::try_from(dice.below(256)).unwrap();
                let bytes: Vec<u8> = (0..len).map(byte).collect();
                match charset.decode(&bytes) {
                    Some(text) => assert_eq!(charset.encode_str(&text), Ok(bytes), "{charset}"),
                    None => assert!(charset.is_utf16(), "{charset} {bytes:?}"),
                }
            }
        }
    }

    #[test]
    fn a_duplicate_code_is_escaped_and_its_neighbours_are_decoded() {
        // 0x8790 and 0x81E0 both mean U+2252, and the encoder writes the second.
        let text = Charset::named("sjis")
            .unwrap()
            .decode(b"\x93\xFA\x87\x90\x81\xE0");
        assert_eq!(text.unwrap(), "日\u{10FE87}\u{10FE90}≒");
    }

    #[test]
    fn an_error_names_the_character_and_its_line() {
        let error = Charset::named("latin1").unwrap().encode(&"é\n漢".into());
        let expected = "windows-1252 cannot represent '漢' (U+6F22) on line 2";
        assert_eq!(error.unwrap_err().to_string(), expected);
    }
}
