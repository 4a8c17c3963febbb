//! Reads a journal from its oldest checkpoint on, for a replay. No file is changed.
//!
//! A restart or a disk failure ends a stretch, because the next checkpoint holds changes that are
//! in no item. A daemon needs only the newest state, and reads it with [`super::salvage()`].

use alloc::vec::Vec;

use super::checkpoints::{JournalError, numbers, read_checkpoint};
use super::folder::Source;
use super::frame::{self, Seed};
use super::item::{Item, Kept};
use super::segment::{CHECKPOINT, ItemForm, SEGMENT, SegmentHead, checkpoint_name, segment_name};
use crate::bytes::Bytes;
use crate::ids::Shard;
use crate::limits;
use crate::log::{Record, SharedRecord};
use crate::model::entry::ChainHash;
use crate::stored;

/// A checkpoint and the unbroken run of items after it.
#[derive(Clone, Debug)]
pub struct Stretch {
    /// The checkpoint and the items.
    pub kept: Kept,
    /// The first segment that does not follow, because of a restart or a disk failure.
    pub next: Option<u64>,
}

/// Reads from the oldest valid checkpoint whose number is at least `first`, if there is one.
///
/// # Errors
/// A file cannot be read, or is damaged.
pub fn read_from<F: Source>(
    folder: &F,
    first: u64,
) -> Result<Option<Stretch>, JournalError<F::Error>> {
    let names = folder.names()?;
    let checkpoints = numbers(&names, CHECKPOINT).into_iter();
    let candidates = checkpoints.filter(|number| *number >= first);
    let Some(mut reader) = Reader::at_first_valid(folder, candidates)? else {
        return Ok(None);
    };
    let next = reader.read_segments(folder, &numbers(&names, SEGMENT))?;
    let kept = reader.kept;
    Ok(Some(Stretch { kept, next }))
}

/// Collects the items after one checkpoint.
struct Reader {
    /// The checkpoint's number.
    first: u64,
    kept: Kept,
}

impl Reader {
    /// Tries these checkpoints in order. If all are damaged, returns the error of the first.
    fn at_first_valid<F: Source>(
        folder: &F,
        checkpoints: impl Iterator<Item = u64>,
    ) -> Result<Option<Self>, JournalError<F::Error>> {
        let mut skipped = None;
        for first in checkpoints {
            match read_checkpoint(folder, first) {
                Ok(checkpoint) => {
                    let items = Vec::new();
                    let kept = Kept { checkpoint, items };
                    return Ok(Some(Self { first, kept }));
                }
                Err(JournalError::Damaged(_, offset)) => _ = skipped.get_or_insert((first, offset)),
                Err(error) => return Err(error),
            }
        }
        skipped.map_or(Ok(None), |(number, offset)| {
            Err(JournalError::Damaged(checkpoint_name(number), offset))
        })
    }

    /// Reads segments up to the first that does not follow, and returns its number.
    fn read_segments<F: Source>(
        &mut self,
        folder: &F,
        segments: &[u64],
    ) -> Result<Option<u64>, JournalError<F::Error>> {
        let (first, session) = (self.first, self.kept.checkpoint.session);
        // Where the items ended before the end of a file. No segment may follow that.
        let mut torn = None;
        for &number in segments.iter().filter(|number| **number >= first) {
            let name = segment_name(number);
            let bytes = read_whole(folder, &name)?;
            let head = SegmentHead::decode(&bytes);
            let Some(head) = head.filter(|it| (it.session, it.number) == (session, number)) else {
                // The header was not synced, so nothing after it was.
                torn.get_or_insert((name, 0));
                continue;
            };
            if number != first && !head.is_following {
                return Ok(Some(number));
            }
            if let Some((name, offset)) = torn {
                return Err(JournalError::Damaged(name, offset));
            }
            if head.after != self.kept.last() {
                return Err(JournalError::Damaged(name, 0));
            }
            match self.read_frames(Seed::new(session, number), &bytes) {
                Ok(end) => torn = (end < bytes.len()).then_some((name, end as u64)),
                Err(offset) => return Err(JournalError::Damaged(name, offset as u64)),
            }
        }
        Ok(None)
    }

    /// Returns the offset where a segment's frames end, or as an error that of the damage.
    fn read_frames(&mut self, seed: Seed, bytes: &[u8]) -> Result<usize, usize> {
        let mut offset = SegmentHead::LEN;
        while let Some(frame) = frame::read(seed, bytes, offset) {
            let is_next = frame.place == self.kept.last().next();
            let item = decode(frame.body).filter(|_| is_next).ok_or(offset)?;
            self.kept.items.push((frame.place, item));
            offset = frame.end;
        }
        if frame::was_synced(seed, bytes, offset, self.kept.last().next()) {
            return Err(offset);
        }
        Ok(offset)
    }
}

pub(super) fn read_whole<F: Source>(
    folder: &F,
    name: &str,
) -> Result<Vec<u8>, JournalError<F::Error>> {
    let mut bytes = Vec::new();
    loop {
        let piece = folder.read(name, bytes.len() as u64, limits::PIECE_LEN_MAX)?;
        if piece.is_empty() {
            return Ok(bytes);
        }
        bytes.extend_from_slice(&piece);
    }
}

/// Decodes a frame's body.
pub(super) fn decode(body: &[u8]) -> Option<Item> {
    let record = |(shard, chain, bytes): (Shard, ChainHash, Bytes)| {
        let entry = stored::decode_entry(&bytes).ok()?;
        Some(SharedRecord::new(Record {
            shard,
            entry,
            bytes,
            chain,
        }))
    };
    Some(match postcard::from_bytes(body).ok()? {
        ItemForm::Entries(forms) => {
            let records = forms.into_iter().map(record);
            Item::Entries(records.collect::<Option<_>>()?)
        }
        ItemForm::Party(party) => Item::Party(party),
        ItemForm::Reserved(reserved) => Item::Reserved(reserved),
    })
}
