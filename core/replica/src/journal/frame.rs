//! Frames: the checksummed envelope of each item in a segment.
//!
//! 1. Checksums cover the session, the segment's number and the offset, so stale blocks of another
//!    file are never valid frames.
//! 2. The header has its own checksum, so frames can be found after damaged bytes.
//! 3. Each frame names the last item that was synced when it was written. A power loss may keep
//!    later blocks and lose earlier ones, but never synced ones. That tells a torn end from damage.

use alloc::vec::Vec;

use crate::canary::{self, Canary};
use crate::ids::{Place, SessionId};

/// A header holds the body's length, the place, the synced place, and two checksums.
const HEAD_LEN: usize = 4 + 8 + 8 + 4 + 4;
/// The smallest part of a disk that is written whole, in bytes.
pub(super) const SECTOR_LEN: usize = 512;

/// The initial value of all checksums in one segment.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seed(u32);

impl Seed {
    pub(super) fn new(session: SessionId, number: u64) -> Self {
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(session.0.as_bytes());
        hasher.update(&number.to_le_bytes());
        Self(hasher.finalize())
    }

    /// Returns the checksum of bytes at an offset of the file.
    pub(super) fn check(self, offset: usize, bytes: &[u8]) -> u32 {
        let mut hasher = crc32fast::Hasher::new_with_initial(self.0);
        hasher.update(&(offset as u64).to_le_bytes());
        hasher.update(bytes);
        hasher.finalize()
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Frame<'a> {
    pub(super) place: Place,
    pub(super) body: &'a [u8],
    /// Where the next one begins.
    pub(super) end: usize,
}

/// A header with a valid checksum.
#[derive(Clone, Copy, Debug)]
struct Head {
    len: usize,
    place: Place,
    synced: Place,
    body_check: u32,
}

/// Appends the frame of an item, which goes to `offset` of its file.
pub(super) fn write(
    seed: Seed,
    offset: usize,
    (place, synced): (Place, Place),
    body: &[u8],
    out: &mut Vec<u8>,
) {
    let start = out.len();
    let len = u32::try_from(body.len()).expect("limits keep items far below 4 GiB");
    out.extend_from_slice(&len.to_le_bytes());
    out.extend_from_slice(&place.raw().to_le_bytes());
    out.extend_from_slice(&synced.raw().to_le_bytes());
    out.extend_from_slice(&seed.check(offset, body).to_le_bytes());
    let check = seed.check(offset, &out[start..]);
    out.extend_from_slice(&check.to_le_bytes());
    out.extend_from_slice(body);
}

/// Returns the frame at `offset` of a file's bytes, if it is valid.
pub(super) fn read(seed: Seed, bytes: &[u8], offset: usize) -> Option<Frame<'_>> {
    let head = head_at(seed, bytes, offset)?;
    let start = offset + HEAD_LEN;
    let end = start.checked_add(head.len)?;
    let body = bytes.get(start..end)?;
    let is_whole = seed.check(offset, body) == head.body_check;
    (is_whole || canary::is_on(Canary::DamageTaken)).then_some(Frame {
        place: head.place,
        body,
        end,
    })
}

/// Returns whether a header at or after `offset` says that the item `place` was synced.
pub(super) fn was_synced(seed: Seed, bytes: &[u8], offset: usize, place: Place) -> bool {
    (offset..bytes.len()).any(|at| {
        let head = head_at(seed, bytes, at);
        // One in 2^32 offsets has a valid checksum by chance, so check the numbers too.
        head.is_some_and(|head| head.synced >= place && head.synced < head.place)
    })
}

/// Returns the first valid frame at or after `offset`.
pub(super) fn find(seed: Seed, bytes: &[u8], offset: usize) -> Option<Frame<'_>> {
    (offset..bytes.len()).find_map(|at| read(seed, bytes, at))
}

/// Returns whether the file ends before the frame at `offset` does.
pub(super) fn is_cut_short(seed: Seed, bytes: &[u8], offset: usize) -> bool {
    let len = head_at(seed, bytes, offset).map_or(0, |head| head.len);
    bytes.len() - offset < HEAD_LEN.saturating_add(len)
}

/// Returns whether the invalid bytes from `offset` on were written in full and changed later. A
/// crash leaves a file that is too short, or blocks of zeros.
pub(super) fn is_overwritten(seed: Seed, bytes: &[u8], offset: usize) -> bool {
    let is_complete = |at| head_at(seed, bytes, at).is_some() && !is_cut_short(seed, bytes, at);
    !has_lost_block(bytes, offset) && (offset..bytes.len()).any(is_complete)
}

/// Returns whether the bytes from `offset` on include zeros that a power loss can explain.
fn has_lost_block(bytes: &[u8], offset: usize) -> bool {
    let mut runs = bytes[offset..].windows(HEAD_LEN);

    // The tail's share of its first and last sectors can be shorter than such a run.
    let boundary = offset.next_multiple_of(SECTOR_LEN).min(bytes.len());
    let mut shares = bytes[boundary..]
        .chunks(SECTOR_LEN)
        .chain([&bytes[offset..boundary]]);
    let is_zeroed = |part: &[u8]| !part.is_empty() && part.iter().all(|byte| *byte == 0);

    runs.any(is_zeroed) || shares.any(is_zeroed)
}

fn head_at(seed: Seed, bytes: &[u8], offset: usize) -> Option<Head> {
    let head = bytes.get(offset..offset.checked_add(HEAD_LEN)?)?;
    let (head, check) = head.split_last_chunk::<4>()?;
    if seed.check(offset, head) != u32::from_le_bytes(*check) {
        return None;
    }
    let (len, rest) = head.split_first_chunk::<4>()?;
    let (place, rest) = rest.split_first_chunk::<8>()?;
    let (synced, rest) = rest.split_first_chunk::<8>()?;
    Some(Head {
        len: usize::try_from(u32::from_le_bytes(*len)).ok()?,
        place: Place::new(u64::from_le_bytes(*place)),
        synced: Place::new(u64::from_le_bytes(*synced)),
        body_check: u32::from_le_bytes(*rest.first_chunk::<4>()?),
    })
}
