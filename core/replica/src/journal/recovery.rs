//! Reads a journal after a crash, and refuses one that is damaged. No file is changed.
//!
//! | On disk | Result |
//! |---|---|
//! | a valid checkpoint, its segment and the segments that follow | all of it is read |
//! | a checkpoint that was never renamed | ignored: no promise depended on it |
//! | a damaged checkpoint, with valid files from the previous one on | those are read |
//! | a damaged checkpoint that its segment needs, or whose segment is damaged too | refused |
//! | a segment that does not follow, without its checkpoint | the end: nothing in it was promised |
//! | a segment whose last bytes are not a frame | the end: the rest was not synced |
//! | the same, but a later frame or segment says that they were synced | refused |

use alloc::string::String;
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
use crate::protocol::wire;

/// The result of [`recover`].
#[derive(Clone, Debug)]
pub struct Found {
    /// The newest valid checkpoint and the items after it.
    pub kept: Kept,
    /// The number for the next checkpoint and its segment.
    pub number: u64,
    /// The name of a checkpoint that was damaged but not needed.
    pub damaged: Option<String>,
}

/// A checkpoint and the unbroken run of items after it.
#[derive(Clone, Debug)]
pub struct Stretch {
    /// The checkpoint and the items.
    pub kept: Kept,
    /// The first segment that does not follow, because of a restart or a disk failure.
    pub next: Option<u64>,
}

/// Reads the latest state of a journal.
///
/// # Errors
/// A file cannot be read, or is damaged.
pub fn recover<F: Source>(folder: &F) -> Result<Found, JournalError<F::Error>> {
    let names = folder.names()?;
    let (checkpoints, segments) = (numbers(&names, CHECKPOINT), numbers(&names, SEGMENT));
    let reader = Reader::at_first_valid(folder, checkpoints.iter().copied().rev())?;
    let mut reader = reader.ok_or(JournalError::Nothing)?;
    reader.read_segments(folder, &segments, &checkpoints)?;
    if let Some((number, offset)) = reader.skipped.filter(|(number, _)| *number > reader.linked) {
        // That checkpoint may have held something that no earlier file has.
        return Err(JournalError::Damaged(checkpoint_name(number), offset));
    }
    let last = segments.last().max(checkpoints.last());
    Ok(Found {
        kept: reader.kept,
        number: last.unwrap_or(&reader.first) + 1,
        damaged: reader.skipped.map(|(number, _)| checkpoint_name(number)),
    })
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
    let next = reader.read_segments(folder, &numbers(&names, SEGMENT), &[])?;
    let kept = reader.kept;
    Ok(Some(Stretch { kept, next }))
}

/// Collects the items after one checkpoint.
struct Reader {
    /// The checkpoint's number.
    first: u64,
    /// The number of the first damaged checkpoint that was tried before, and the damage's offset.
    skipped: Option<(u64, u64)>,
    kept: Kept,
    /// The number of the last segment that is known to follow.
    linked: u64,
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
                    return Ok(Some(Self {
                        first,
                        skipped,
                        kept: Kept { checkpoint, items },
                        linked: 0,
                    }));
                }
                Err(JournalError::Damaged(_, offset)) => _ = skipped.get_or_insert((first, offset)),
                Err(error) => return Err(error),
            }
        }
        skipped.map_or(Ok(None), |(number, offset)| {
            Err(JournalError::Damaged(checkpoint_name(number), offset))
        })
    }

    /// Reads segments up to the first that does not follow, and returns its number. That is an
    /// error if `checkpoints` has the number: its checkpoint was finished, and is damaged.
    fn read_segments<F: Source>(
        &mut self,
        folder: &F,
        segments: &[u64],
        checkpoints: &[u64],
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
                if checkpoints.contains(&number) {
                    return Err(JournalError::Damaged(checkpoint_name(number), 0));
                }
                return Ok(Some(number));
            }
            if let Some((name, offset)) = torn {
                return Err(JournalError::Damaged(name, offset));
            }
            if head.after != self.kept.last() {
                return Err(JournalError::Damaged(name, 0));
            }
            self.linked = number;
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
        let entry = wire::decode_entry(&bytes).ok()?;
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
