//! What a journal has after the daemon ended, however it did.
//!
//! | what is there | what is done |
//! |---|---|
//! | a whole checkpoint, its items and the files that follow | all of it is taken |
//! | a checkpoint without its name | it is passed over: nothing was promised with it |
//! | a damaged checkpoint, and whole files from the one before it on | these are taken |
//! | a damaged checkpoint that its items need, or whose own file is damaged too | refused |
//! | a file that does not follow, without its checkpoint | the end: nothing in it was promised |
//! | a file whose last bytes are no frame | the end: what was behind was not synced |
//! | the same, and later bytes or a later file say that it was synced | refused |
//!
//! Nothing is changed on the disk: a run of the daemon begins files of its own, which do not
//! follow, and old ones go when two checkpoints have come since.

use alloc::string::String;
use alloc::vec::Vec;

use super::checkpoints::{JournalError, numbers, read_checkpoint};
use super::folder::Source;
use super::frame::{self, Seed};
use super::item::{Checkpoint, Item, Kept};
use super::segment::{CHECKPOINT, ItemForm, SEGMENT, SegmentHead, checkpoint_name, segment_name};
use crate::bytes::Bytes;
use crate::ids::{Place, Shard};
use crate::limits;
use crate::log::{Record, SharedRecord};
use crate::model::entry::ChainHash;
use crate::protocol::wire;

/// What was found.
#[derive(Clone, Debug)]
pub struct Found {
    /// The session.
    pub kept: Kept,
    /// The number of the next checkpoint, and of the file behind it.
    pub number: u64,
    /// A checkpoint that was damaged and not needed.
    pub damaged: Option<String>,
}

/// Reads what is there.
///
/// # Errors
/// The disk fails, or what is there is damaged.
pub fn recover<F: Source>(folder: &F) -> Result<Found, JournalError<F::Error>> {
    let names = folder.names()?;
    let (checkpoints, segments) = (numbers(&names, CHECKPOINT), numbers(&names, SEGMENT));
    let (first, checkpoint, damaged) = newest(folder, &checkpoints)?;
    let mut reading = Reading::behind(&checkpoint);
    for number in segments.iter().filter(|number| **number >= first) {
        let has_checkpoint = *number > first && checkpoints.contains(number);
        if !reading.take_file(folder, *number, (*number == first, has_checkpoint))? {
            break;
        }
    }
    if let Some((number, offset)) = damaged.filter(|(number, _)| *number > reading.joined) {
        // What it had that is in no file before it, nobody knows.
        return Err(JournalError::Damaged(checkpoint_name(number), offset));
    }
    let items = reading.items;
    let last = segments.last().max(checkpoints.last());
    Ok(Found {
        kept: Kept { checkpoint, items },
        number: last.map_or(first, |last| *last) + 1,
        damaged: damaged.map(|(number, _)| checkpoint_name(number)),
    })
}

/// What follows without a gap, and where the next begins that does.
#[derive(Clone, Debug)]
pub struct Stretch {
    /// A state, and all that was appended to it.
    pub kept: Kept,
    /// The number of the first file that does not follow: of another run of the daemon, or one that
    /// went on after the disk had failed. None when this is the last.
    pub next: Option<u64>,
}

/// Reads from the oldest whole checkpoint on that has this number at least, as far as files follow.
/// None when there is none.
///
/// # Errors
/// The disk fails, or what is there is damaged.
pub fn read_from<F: Source>(
    folder: &F,
    first: u64,
) -> Result<Option<Stretch>, JournalError<F::Error>> {
    let names = folder.names()?;
    let checkpoints = numbers(&names, CHECKPOINT).into_iter();
    let mut damaged = None;
    for first in checkpoints.filter(|number| *number >= first) {
        match read_checkpoint(folder, first) {
            Ok(checkpoint) => {
                let segments = numbers(&names, SEGMENT);
                return stretch(folder, (first, checkpoint), &segments).map(Some);
            }
            // The next one may do.
            Err(JournalError::Damaged(name, offset)) => {
                damaged.get_or_insert((name, offset));
            }
            Err(error) => return Err(error),
        }
    }
    damaged.map_or(Ok(None), |(name, offset)| {
        Err(JournalError::Damaged(name, offset))
    })
}

fn stretch<F: Source>(
    folder: &F,
    (first, checkpoint): (u64, Checkpoint),
    segments: &[u64],
) -> Result<Stretch, JournalError<F::Error>> {
    let mut reading = Reading::behind(&checkpoint);
    let mut next = None;
    for number in segments.iter().filter(|number| **number >= first) {
        if !reading.take_file(folder, *number, (*number == first, false))? {
            next = Some(*number);
            break;
        }
    }
    let items = reading.items;
    let kept = Kept { checkpoint, items };
    Ok(Stretch { kept, next })
}

/// The number of a damaged file, and the byte where it is damaged.
type Damage = (u64, u64);

/// Returns the newest checkpoint that is whole, with its number, and a newer one that is not.
fn newest<F: Source>(
    folder: &F,
    numbers: &[u64],
) -> Result<(u64, Checkpoint, Option<Damage>), JournalError<F::Error>> {
    let mut damaged = None;
    for number in numbers.iter().rev() {
        match read_checkpoint(folder, *number) {
            Ok(checkpoint) => return Ok((*number, checkpoint, damaged)),
            Err(JournalError::Damaged(_, offset)) => {
                damaged.get_or_insert((*number, offset));
            }
            Err(error) => return Err(error),
        }
    }
    let damaged =
        damaged.map(|(number, offset)| JournalError::Damaged(checkpoint_name(number), offset));
    Err(damaged.unwrap_or(JournalError::Nothing))
}

/// The items behind a checkpoint, as far as they are read.
struct Reading<'a> {
    checkpoint: &'a Checkpoint,
    last: Place,
    items: Vec<(Place, Item)>,
    /// The number of the last file that follows for sure.
    joined: u64,
    /// Where the items ended in the middle of a file: nothing may follow.
    end: Option<(String, u64)>,
}

impl<'a> Reading<'a> {
    const fn behind(checkpoint: &'a Checkpoint) -> Self {
        Self {
            checkpoint,
            last: checkpoint.upto,
            items: Vec::new(),
            joined: 0,
            end: None,
        }
    }

    /// Takes the items of the next file. Returns whether others may follow.
    fn take_file<F: Source>(
        &mut self,
        folder: &F,
        number: u64,
        (is_first, has_checkpoint): (bool, bool),
    ) -> Result<bool, JournalError<F::Error>> {
        let name = segment_name(number);
        let bytes = read_whole(folder, &name)?;
        let session = self.checkpoint.session;
        let head = SegmentHead::decode(&bytes);
        let head = head.filter(|head| (head.session, head.number) == (session, number));
        let Some(head) = head else {
            // It was not synced, so nothing behind it was.
            self.end.get_or_insert((name, 0));
            return Ok(true);
        };
        if !is_first && !head.is_following {
            // Its checkpoint is not whole: it never was, or it is damaged.
            return match has_checkpoint {
                true => Err(JournalError::Damaged(checkpoint_name(number), 0)),
                false => Ok(false),
            };
        }
        if let Some((name, offset)) = self.end.take() {
            return Err(JournalError::Damaged(name, offset));
        }
        if head.after != self.last {
            return Err(JournalError::Damaged(name, 0));
        }
        self.joined = number;
        let end = self.take_frames((&name, &bytes), Seed::new(session, number))?;
        self.end = (end < bytes.len()).then_some((name, end as u64));
        Ok(true)
    }

    /// Takes the items of a file's bytes. Returns where they end.
    fn take_frames<E>(
        &mut self,
        (name, bytes): (&str, &[u8]),
        seed: Seed,
    ) -> Result<usize, JournalError<E>> {
        let mut offset = SegmentHead::LEN;
        while let Some(frame) = frame::read(seed, bytes, offset) {
            let item = (frame.place == self.last.next()).then(|| decode(frame.body));
            let Some(item) = item.flatten() else {
                return Err(JournalError::Damaged(name.into(), offset as u64));
            };
            self.items.push((frame.place, item));
            self.last = frame.place;
            offset = frame.end;
        }
        if frame::was_synced(seed, bytes, offset, self.last.next()) {
            return Err(JournalError::Damaged(name.into(), offset as u64));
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

/// Returns the item of a frame's body, if it is one.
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
