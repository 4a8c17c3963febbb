//! The values that are both stored and sent.
//!
//! Stored data must open in every later release, and postcard encodes by position. Therefore,
//! never reorder a field or a variant here, and add variants only at the end. The wire may use
//! these types, but code that reads stored data never uses the wire's.

pub mod history;
pub mod terminal;
pub mod warning;

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;
use crate::ids::{Seq, Shard};
use crate::model::entry::{ChainHash, Entry};

/// Where a log stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    /// Which log.
    pub shard: Shard,
    /// Its last entry.
    pub seq: Seq,
    /// The chain hash there.
    pub chain: ChainHash,
}

/// Bytes that are not exactly one entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("an entry is invalid")]
pub struct InvalidEntry;

/// Returns an entry's bytes: what is hashed, sent and stored.
///
/// # Panics
/// Never: an entry always encodes.
#[must_use]
pub fn encode_entry(entry: &Entry) -> Bytes {
    let bytes = postcard::to_vec(entry).expect("an entry always encodes");
    Bytes::from(bytes)
}

/// Returns the entry that such bytes hold.
///
/// # Errors
/// [`InvalidEntry`].
pub fn decode_entry(bytes: &[u8]) -> Result<Entry, InvalidEntry> {
    match postcard::take_from_bytes(bytes) {
        Ok((entry, [])) => Ok(entry),
        _ => Err(InvalidEntry),
    }
}
