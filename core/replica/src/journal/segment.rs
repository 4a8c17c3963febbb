//! Segments: the files that items are appended to.
//!
//! 1. Each checkpoint starts a segment. Its header says whether it *follows*: whether every earlier
//!    item was synced in the earlier segments. After a restart or a disk failure it does not. It is
//!    then valid only with its own checkpoint, and nothing in it is promised until that exists.
//! 2. Such a segment gets no item before its checkpoint is finished. Items without their checkpoint
//!    therefore prove that a file was lost, and a crash cannot leave them behind.
//! 3. A header is synced before anything else depends on it, for the same reason.
//! 4. Nothing is appended after damage, because recovery always starts a new segment.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::folder::Folder;
use super::frame::{self, Seed};
use super::item::{Item, KeptParty, Marks, Reserved};
use super::stop_marker::StopMarker;
use crate::bytes::Bytes;
use crate::canary::{self, Canary};
use crate::ids::{Place, SessionId, Shard};
use crate::limits;
use crate::model::entry::ChainHash;

/// The first bytes of a journal's files. The last one is the format's version.
pub(super) const MAGIC: [u8; 8] = *b"apexlog\x01";

pub(super) const CHECKPOINT: &str = ".checkpoint";
pub(super) const SEGMENT: &str = ".log";

/// A segment's header. A checksum follows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SegmentHead {
    pub(super) session: SessionId,
    pub(super) number: u64,
    /// The last item before this segment.
    pub(super) after: Place,
    /// Whether every earlier item was synced in the earlier segments.
    pub(super) is_following: bool,
}

impl SegmentHead {
    /// The encoded length, including the checksum.
    pub(super) const LEN: usize = 8 + 16 + 8 + 8 + 1 + 4;

    fn encode(self) -> Vec<u8> {
        let mut bytes = Vec::from(MAGIC);
        bytes.extend_from_slice(self.session.0.as_bytes());
        bytes.extend_from_slice(&self.number.to_le_bytes());
        bytes.extend_from_slice(&self.after.raw().to_le_bytes());
        bytes.push(u8::from(self.is_following));
        let check = Seed::new(self.session, self.number).check(0, &bytes);
        bytes.extend_from_slice(&check.to_le_bytes());
        bytes
    }

    /// Returns the header at the start of a file, if it is valid.
    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        let rest = bytes.strip_prefix(&MAGIC)?;
        let (session, rest) = rest.split_first_chunk::<16>()?;
        let (number, rest) = rest.split_first_chunk::<8>()?;
        let (after, rest) = rest.split_first_chunk::<8>()?;
        let head = Self {
            session: SessionId(uuid::Uuid::from_bytes(*session)),
            number: u64::from_le_bytes(*number),
            after: Place::new(u64::from_le_bytes(*after)),
            is_following: *rest.first()? == 1,
        };
        bytes.starts_with(&head.encode()).then_some(head)
    }
}

pub(super) fn checkpoint_name(number: u64) -> String {
    alloc::format!("{number:012}{CHECKPOINT}")
}

pub(super) fn segment_name(number: u64) -> String {
    alloc::format!("{number:012}{SEGMENT}")
}

/// The stored form of an item. New variants go at the end.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ItemForm {
    /// The entries of one step: shard, chain hash after the entry, and its bytes.
    Entries(Vec<(Shard, ChainHash, Bytes)>),
    Party(KeptParty),
    Reserved(Reserved),
}

impl From<&Item> for ItemForm {
    fn from(item: &Item) -> Self {
        match item {
            Item::Entries(records) => {
                let forms = records
                    .iter()
                    .map(|it| (it.shard, it.chain, it.bytes.clone()));
                Self::Entries(forms.collect())
            }
            Item::Party(party) => Self::Party(party.clone()),
            Item::Reserved(reserved) => Self::Reserved(*reserved),
        }
    }
}

/// Appends to the current segment. After an error, start a new one with a fresh checkpoint.
#[derive(Debug)]
pub struct Writer<F> {
    folder: F,
    session: SessionId,
    number: u64,
    /// The file's length in bytes.
    len: usize,
    /// Frames that are not written.
    unwritten: Vec<u8>,
    /// The last items that were buffered, written and synced.
    last: Place,
    written: Place,
    synced: Place,
    is_name_synced: bool,
    /// The number of the newest finished checkpoint.
    checkpoint: Option<u64>,
    /// The checkpoint that this segment needs to be valid, and the marks to report until then.
    promised: Option<(u64, Marks)>,
}

impl<F: Folder> Writer<F> {
    /// Starts segment `number`, which is valid only with the checkpoint of that number. `after` is
    /// the checkpoint's last item. Until [`Self::note_checkpoint`], items stay in memory and the
    /// marks stay at `promised`.
    ///
    /// # Errors
    /// The disk fails, or is full.
    pub fn begin(
        folder: F,
        session: SessionId,
        (number, after): (u64, Place),
        promised: Marks,
    ) -> Result<Self, F::Error> {
        let mut writer = Self {
            folder,
            session,
            number,
            len: 0,
            unwritten: Vec::new(),
            last: after,
            written: after,
            synced: after,
            is_name_synced: false,
            checkpoint: None,
            promised: Some((number, promised)),
        };
        if let Err(error) = writer.begin_file(canary::is_on(Canary::TornFollowed)) {
            writer.fail();
            return Err(error);
        }
        Ok(writer)
    }

    /// Returns the folder, with the segment as far as it is written.
    pub fn into_folder(self) -> F {
        self.folder
    }

    /// Gives up after an error, and returns the final marks. A segment that never became valid is
    /// removed, because a full disk is retried again and again.
    pub fn fail(mut self) -> Marks {
        // A checkpoint can fail after it has got its name, and then it needs its segment.
        let has_checkpoint = self.folder.len(&checkpoint_name(self.number)).is_ok();
        if self.promised.is_some() && !has_checkpoint {
            // If it stays, recovery ignores it.
            drop(self.folder.remove(&segment_name(self.number)));
        }
        self.marks()
    }

    fn begin_file(&mut self, is_following: bool) -> Result<(), F::Error> {
        let head = SegmentHead {
            session: self.session,
            number: self.number,
            after: self.last,
            is_following,
        };
        let name = segment_name(self.number);
        self.folder.create(&name)?;
        self.folder.append(&name, &head.encode())?;
        self.folder.sync(&name)?;
        self.len = SegmentHead::LEN;
        self.is_name_synced = false;
        Ok(())
    }

    /// Buffers the next item.
    ///
    /// # Panics
    /// Never: an item always encodes.
    pub fn put(&mut self, place: Place, item: &Item) {
        let body = postcard::to_vec(&ItemForm::from(item)).expect("an item always encodes");
        let offset = self.len + self.unwritten.len();
        let seed = Seed::new(self.session, self.number);
        let places = (place, self.synced);
        frame::write(seed, offset, places, &body, &mut self.unwritten);
        self.last = place;
    }

    /// Writes the buffered items, unless the segment still waits for its checkpoint.
    ///
    /// # Errors
    /// The disk fails, or is full.
    pub fn write(&mut self) -> Result<(), F::Error> {
        if self.promised.is_some() {
            return Ok(());
        }

        if !self.unwritten.is_empty() {
            let name = segment_name(self.number);
            self.folder.append(&name, &self.unwritten)?;
            self.len += self.unwritten.len();
            self.unwritten.clear();
            // Release the memory that a large item needed.
            self.unwritten.shrink_to(limits::PIECE_LEN_MAX);
        }
        self.written = self.last;
        Ok(())
    }

    /// Makes the written items durable.
    ///
    /// # Errors
    /// The disk fails. It is then unknown which items are durable.
    pub fn sync(&mut self) -> Result<(), F::Error> {
        self.folder.sync(&segment_name(self.number))?;
        if !self.is_name_synced && !canary::is_on(Canary::NamesUnsynced) {
            self.folder.sync_names()?;
        }
        self.is_name_synced = true;
        self.synced = self.written;
        Ok(())
    }

    /// Syncs and starts the next segment. Returns its number, for the checkpoint to be written.
    ///
    /// # Errors
    /// The disk fails, or is full.
    ///
    /// # Panics
    /// This segment still waits for its checkpoint.
    pub fn rotate(&mut self) -> Result<u64, F::Error> {
        assert!(self.promised.is_none(), "only a valid segment is followed");
        self.write()?;
        self.sync()?;
        self.number += 1;
        self.begin_file(true)?;
        Ok(self.number)
    }

    /// Records that a checkpoint is finished.
    pub fn note_checkpoint(&mut self, number: u64) {
        self.promised = self.promised.filter(|(needed, _)| number < *needed);
        self.checkpoint = Some(number);
    }

    /// Returns whether the files are still in the folder. Writes to a removed file succeed.
    #[must_use]
    pub fn has_files(&self) -> bool {
        let exists = |number| self.folder.len(&checkpoint_name(number)).is_ok();
        self.folder.len(&segment_name(self.number)).ok() == Some(self.file_len())
            && self.checkpoint.is_none_or(exists)
    }

    /// Records a clean stop, so that [`super::salvage()`] reports any later truncation.
    ///
    /// # Errors
    /// The disk fails, or is full. The journal is then read as after a crash.
    pub fn close(mut self) -> Result<(), F::Error> {
        let marker = StopMarker {
            segment: self.number,
            last: self.synced,
        };
        marker.write(&mut self.folder)
    }

    /// Returns the last items that recovery would find.
    #[must_use]
    pub fn marks(&self) -> Marks {
        let (written, synced) = (self.written, self.synced);
        let promised = self.promised.map(|(_, marks)| marks);
        promised.unwrap_or(Marks { written, synced })
    }

    /// Returns how many bytes wait to be written.
    #[must_use]
    pub const fn unwritten_len(&self) -> usize {
        self.unwritten.len()
    }

    /// Returns whether every item is written.
    #[must_use]
    pub const fn is_written(&self) -> bool {
        self.unwritten.is_empty()
    }

    /// Returns whether all that is written is synced.
    #[must_use]
    pub fn is_synced(&self) -> bool {
        self.synced == self.written && self.is_name_synced
    }

    /// Returns whether every item would survive a power loss.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.promised.is_none() && self.is_written() && self.is_synced()
    }

    /// Returns how long the file is, in bytes.
    #[must_use]
    pub const fn file_len(&self) -> u64 {
        self.len as u64
    }
}
