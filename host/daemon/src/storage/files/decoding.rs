//! Chooses the encoding in which a file is read.

use std::os::unix::fs::FileExt as _;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::format;
use apex_replica::text::Text;
use apex_replica::text::charset::Charset;
use apex_replica::text::lines::BOM;

use super::{Loaded, PIECE_BYTES_LEN, Reader};
use crate::storage::disk::{self, Digest, DiskError};

/// An open file whose encoding has been chosen.
#[derive(Debug)]
pub enum TextFile {
    /// UTF-8 or binary data, decoded while it is read.
    Streamed(Reader),
    /// A file that had to be read completely to check that decoding loses nothing.
    Decoded {
        text: String,
        charset: Charset,
        loaded: Loaded,
    },
}

impl Reader {
    /// Returns the encoding that the file's byte order mark announces.
    pub(crate) fn bom(&self) -> Option<Charset> {
        let mut head = [0; 4];
        let len = self.file.read_at(&mut head, 0).ok()?;
        Charset::from_bom(&head[..len])
    }
}

impl TextFile {
    /// Chooses by the byte order mark, else by the buffer that is being reloaded.
    pub(crate) fn reload(reader: Reader, buffer: &Buffer) -> Result<Self, DiskError> {
        // A file that has lost its BOM is no longer in the encoding that the BOM announced.
        let chosen = (buffer.text().char_at(0) != Some(BOM)).then(|| format::charset_of(buffer));
        let charset = reader.bom().or(chosen);
        Self::decode(reader, charset, |bytes, digest, charset| {
            buffer.saved().is_some_and(|saved| saved.digest != digest)
                && is_utf8_instead(bytes, charset)
        })
    }

    /// Chooses by the byte order mark, else as the project has declared, else UTF-8.
    pub fn detect(reader: Reader, declared: Option<Charset>) -> Result<Self, DiskError> {
        let charset = reader.bom().or(declared);
        Self::decode(reader, charset, |bytes, _, charset| {
            let is_binary = charset.is_legacy() && bytes.contains(&0);
            is_binary || !bytes.is_empty() && is_utf8_instead(bytes, charset)
        })
    }

    /// Falls back on UTF-8 if the contents show that `charset` is wrong.
    fn decode(
        mut reader: Reader,
        charset: Option<Charset>,
        is_wrong: impl FnOnce(&[u8], Digest, Charset) -> bool,
    ) -> Result<Self, DiskError> {
        let Some(charset) = charset.filter(|charset| *charset != Charset::UTF_8) else {
            return Ok(Self::Streamed(reader));
        };
        let mut bytes = Vec::new();
        let digest = disk::read_pieces(&reader.path, &mut reader.file, PIECE_BYTES_LEN, |piece| {
            bytes.extend_from_slice(piece);
            true
        })?;
        let digest = digest.expect("nothing stopped the reading");
        let (text, charset) = [charset, Charset::UTF_8]
            .into_iter()
            .skip(usize::from(is_wrong(&bytes, digest, charset)))
            .find_map(|charset| Some((charset.decode(&bytes)?, charset)))
            .expect("any bytes decode as UTF-8 with escapes");
        let loaded = Loaded {
            digest,
            stamp: reader.stamp,
        };
        Ok(Self::Decoded {
            text,
            charset,
            loaded,
        })
    }

    /// Gives an empty file a byte order mark, which its first save writes.
    pub(crate) fn with_bom_if_empty(mut self) -> Self {
        match &mut self {
            Self::Streamed(reader) if reader.stamp.len == 0 => {
                let loaded = Loaded {
                    digest: *blake3::hash(&[]).as_bytes(),
                    stamp: reader.stamp,
                };
                return Self::Decoded {
                    text: BOM.into(),
                    charset: Charset::UTF_8,
                    loaded,
                };
            }
            Self::Decoded { text, .. } if text.is_empty() => text.push(BOM),
            Self::Streamed(_) | Self::Decoded { .. } => {}
        }
        self
    }

    pub(crate) const fn charset(&self) -> Charset {
        match self {
            Self::Streamed(_) => Charset::UTF_8,
            Self::Decoded { charset, .. } => *charset,
        }
    }

    /// Returns whether the file was no longer than one piece when it was opened.
    pub(crate) const fn is_short(&self) -> bool {
        let stamp = match self {
            Self::Streamed(reader) => reader.stamp,
            Self::Decoded { loaded, .. } => loaded.stamp,
        };
        stamp.len <= PIECE_BYTES_LEN as u64
    }

    /// As [`Reader::read`].
    pub(crate) fn read(
        self,
        mut take: impl FnMut(String) -> bool,
    ) -> Result<Option<Loaded>, DiskError> {
        let (text, loaded) = match self {
            Self::Streamed(reader) => return reader.read(take),
            Self::Decoded { text, loaded, .. } => (text, loaded),
        };
        let mut rest = text.as_str();
        while !rest.is_empty() {
            let (piece, after) = rest.split_at(rest.floor_char_boundary(PIECE_BYTES_LEN));
            if !take(piece.to_owned()) {
                return Ok(None);
            }
            rest = after;
        }
        Ok(Some(loaded))
    }

    /// As [`Reader::read_all`].
    pub fn read_all(self) -> Result<(Text, Loaded), DiskError> {
        match self {
            Self::Streamed(reader) => reader.read_all(),
            Self::Decoded { text, loaded, .. } => Ok((text.as_str().into(), loaded)),
        }
    }
}

/// Returns whether a file is evidently in UTF-8, and not in the expected encoding.
fn is_utf8_instead(bytes: &[u8], expected: Charset) -> bool {
    let is_unexpected = if expected.is_utf16() {
        !bytes.contains(&0)
    } else {
        !bytes.is_ascii()
    };
    is_unexpected && str::from_utf8(bytes).is_ok()
}
