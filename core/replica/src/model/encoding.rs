//! Encodings that go elsewhere than into one piece of memory: into a hash, or a piece at a time.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::convert::Infallible;

use postcard::ser_flavors::Flavor;
use postcard::{BufferFull, DecodeError, DeserializerError, UnexpectedEnd};
use serde::{Deserialize, Serialize};

use crate::model::entry::APPLY_VERSION;

/// Bytes gathered before the hash function sees them.
const GATHERED_LEN: usize = 16 << 10;

/// Feeds an encoding to blake3 instead of to memory.
struct HashFlavor {
    /// Made for a long encoding only: it is large, and most are short.
    hasher: Option<Box<blake3::Hasher>>,
    gathered: Vec<u8>,
}

impl HashFlavor {
    fn new() -> Self {
        Self {
            hasher: None,
            gathered: APPLY_VERSION.to_le_bytes().into(),
        }
    }

    fn pass_on(&mut self) -> &mut blake3::Hasher {
        let hasher = self.hasher.get_or_insert_default();
        hasher.update(&self.gathered);
        self.gathered.clear();
        hasher
    }
}

impl Flavor for HashFlavor {
    type Output = [u8; 32];
    type PushError = Infallible;
    type FinalizeError = Infallible;

    fn try_push(&mut self, byte: u8) -> Result<(), Infallible> {
        self.gathered.push(byte);
        if self.gathered.len() >= GATHERED_LEN {
            self.pass_on();
        }
        Ok(())
    }

    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
        if bytes.len() >= GATHERED_LEN {
            self.pass_on().update(bytes);
        } else {
            self.gathered.extend_from_slice(bytes);
            if self.gathered.len() >= GATHERED_LEN {
                self.pass_on();
            }
        }
        Ok(())
    }

    fn finalize(mut self) -> Result<[u8; 32], Infallible> {
        let hash = match self.hasher {
            None => blake3::hash(&self.gathered),
            Some(_) => self.pass_on().finalize(),
        };
        Ok(*hash.as_bytes())
    }
}

/// Returns the hash of a value's encoding, the version of `apply` mixed in.
///
/// # Panics
/// Never: what is hashed always encodes.
#[must_use]
pub fn hash_of<T: Serialize>(value: &T) -> [u8; 32] {
    postcard::serialize_with_flavor(value, HashFlavor::new()).expect("a state always encodes")
}

/// Where an encoding is written: a part of it, from a byte on and as far as there is room.
#[derive(Debug)]
pub struct Window<'a> {
    /// Bytes of the encoding that went elsewhere before.
    skip: usize,
    room: usize,
    out: &'a mut Vec<u8>,
}

impl<'a> Window<'a> {
    /// Returns a window that appends to `out` at most `room` bytes, from byte `skip` on.
    pub const fn new(skip: usize, room: usize, out: &'a mut Vec<u8>) -> Self {
        Self { skip, room, out }
    }

    /// Writes bytes as they are; `from` returns those from a byte on, in pieces. Returns whether
    /// all of them are written.
    pub fn write<'b, I>(mut self, from: impl FnOnce(usize) -> I) -> bool
    where
        I: Iterator<Item = &'b [u8]>,
    {
        let skip = core::mem::take(&mut self.skip);
        from(skip).all(|piece| self.try_extend(piece).is_ok())
    }
}

impl Flavor for Window<'_> {
    type Output = ();
    type PushError = BufferFull;
    type FinalizeError = Infallible;

    fn try_push(&mut self, byte: u8) -> Result<(), BufferFull> {
        self.try_extend(&[byte])
    }

    fn try_extend(&mut self, bytes: &[u8]) -> Result<(), BufferFull> {
        let skipped = self.skip.min(bytes.len());
        self.skip -= skipped;
        let bytes = &bytes[skipped..];
        let len = bytes.len().min(self.room);
        self.room -= len;
        self.out.extend_from_slice(&bytes[..len]);
        if len < bytes.len() {
            return Err(BufferFull);
        }
        Ok(())
    }

    fn finalize(self) -> Result<(), Infallible> {
        Ok(())
    }
}

/// Encodes a value into `flavor`. Returns `None` if that has no room for all of it.
pub(crate) fn encode<F: Flavor>(value: &impl Serialize, flavor: F) -> Option<F::Output> {
    postcard::serialize_with_flavor(value, flavor).ok()
}

/// Why a value was not decoded.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unread {
    #[error("the rest of the bytes is missing")]
    Incomplete,
    #[error("the bytes are damaged")]
    Damaged,
}

/// Decodes a value and advances `bytes` past it. After an error they are unchanged, so that the
/// caller can try again with more.
pub(crate) fn take<'a, T: Deserialize<'a>>(bytes: &mut &'a [u8]) -> Result<T, Unread> {
    let (value, rest) = postcard::take_from_bytes(bytes).map_err(|error| match error {
        DeserializerError::Decode(DecodeError::Pop(UnexpectedEnd)) => Unread::Incomplete,
        _ => Unread::Damaged,
    })?;
    *bytes = rest;
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_on_an_encoding_make_the_whole() {
        let value = (7_u8, "é and more", alloc::vec![300_u64; 5], Some(true));
        let whole = postcard::to_vec(&value).unwrap();
        for room in 1..=whole.len() + 1 {
            let mut out = Vec::new();
            let mut is_done = false;
            while !is_done {
                let skip = out.len();
                let window = Window::new(skip, room, &mut out);
                is_done = postcard::serialize_with_flavor(&value, window).is_ok();
                assert_eq!(is_done, out.len() == whole.len(), "room {room}");
            }
            assert_eq!(out, whole);
            let mut out = Vec::new();
            while !Window::new(out.len(), room, &mut out).write(|from| whole[from..].chunks(3)) {}
            assert_eq!(out, whole);
        }
    }
}
