//! The files that items go to, one after another.
//!
//! 1. With each checkpoint a new file begins. Its head says whether it follows: all before it was
//!    synced in the files before. One that does not follow counts only with its own checkpoint:
//!    that of a new run of the daemon, or of one that went on after the disk had failed. Until then
//!    nothing in it is promised.
//! 2. Nothing is written behind damage: who comes back begins a new file.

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

/// What the files of a journal begin with: its format is the last byte.
pub(super) const MAGIC: [u8; 8] = *b"apexlog\x01";

/// How the names of whole checkpoints end.
pub(super) const CHECKPOINT: &str = ".checkpoint";

/// How the names of files of items end.
pub(super) const SEGMENT: &str = ".log";

/// What a file of items begins with, before a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct SegmentHead {
    pub(super) session: SessionId,
    pub(super) number: u64,
    /// The items in it are those behind this one.
    pub(super) after: Place,
    /// Whether all before it was synced in the files before.
    pub(super) is_following: bool,
}

impl SegmentHead {
    /// Bytes with the check.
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

    /// Returns the head of a file's bytes, if it is whole.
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

/// Returns the name of a whole checkpoint.
pub(super) fn checkpoint_name(number: u64) -> String {
    alloc::format!("{number:012}{CHECKPOINT}")
}

/// Returns the name of a file of items.
pub(super) fn segment_name(number: u64) -> String {
    alloc::format!("{number:012}{SEGMENT}")
}

/// An item as it lies in a frame. New forms come at the end.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ItemForm {
    /// The entries of one step: shard, chain hash behind it, and the entry's own bytes.
    Entries(Vec<(Shard, ChainHash, Bytes)>),
    Party(KeptParty),
    Reserved(Reserved),
}

impl From<&Item> for ItemForm {
    fn from(item: &Item) -> Self {
        match item {
            Item::Entries(records) => {
                let forms = records.iter();
                let form = |record: &crate::log::SharedRecord| {
                    (record.shard, record.chain, record.bytes.clone())
                };
                Self::Entries(forms.map(form).collect())
            }
            Item::Party(party) => Self::Party(party.clone()),
            Item::Reserved(reserved) => Self::Reserved(*reserved),
        }
    }
}

/// The file that items go to now. After an error it is done with: another one begins, with a fresh
/// checkpoint.
#[derive(Debug)]
pub struct Writer<F> {
    folder: F,
    session: SessionId,
    number: u64,
    /// Bytes of the file.
    len: usize,
    /// Frames that are not written.
    unwritten: Vec<u8>,
    /// The last item that was handed over, the last that is written, the last that is synced.
    last: Place,
    written: Place,
    synced: Place,
    /// Whether the file's name is synced.
    is_named: bool,
    /// The number of the newest finished checkpoint.
    checkpoint: Option<u64>,
    /// The checkpoint without which nothing here counts, and what is promised until it is whole.
    promised: Option<(u64, Marks)>,
}

impl<F: Folder> Writer<F> {
    /// Begins the file `number`, which counts only with the checkpoint of that number; `after` is
    /// the last item in that. `promised` is what is kept already: no more is, until the checkpoint
    /// is whole.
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
            is_named: false,
            checkpoint: None,
            promised: Some((number, promised)),
        };
        match writer.begin_file(canary::is_on(Canary::TornFollowed)) {
            Ok(()) => Ok(writer),
            Err(error) => {
                writer.fail();
                Err(error)
            }
        }
    }

    /// Ends it after an error, and returns how far items are kept. Its file goes if nothing in it
    /// counts: a disk that stays full is tried again and again.
    pub fn fail(mut self) -> Marks {
        if self.promised.is_some() {
            // One that stays does not count either.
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
        self.len = SegmentHead::LEN;
        self.is_named = false;
        Ok(())
    }

    /// Takes the next item, which is to be written.
    ///
    /// # Panics
    /// Never: an item always encodes.
    pub fn put(&mut self, place: Place, item: &Item) {
        let body = postcard::to_allocvec(&ItemForm::from(item)).expect("an item always encodes");
        let offset = self.len + self.unwritten.len();
        let seed = Seed::new(self.session, self.number);
        frame::write(
            seed,
            offset,
            (place, self.synced),
            &body,
            &mut self.unwritten,
        );
        self.last = place;
    }

    /// Writes what was taken.
    ///
    /// # Errors
    /// The disk fails, or is full.
    pub fn write(&mut self) -> Result<(), F::Error> {
        if !self.unwritten.is_empty() {
            let name = segment_name(self.number);
            self.folder.append(&name, &self.unwritten)?;
            self.len += self.unwritten.len();
            self.unwritten.clear();
            // What one long text needed is not held for ever.
            self.unwritten.shrink_to(limits::PIECE_LEN_MAX);
        }
        self.written = self.last;
        Ok(())
    }

    /// Waits until what is written survives a loss of power.
    ///
    /// # Errors
    /// The disk fails: nobody knows what of it does.
    pub fn sync(&mut self) -> Result<(), F::Error> {
        self.folder.sync(&segment_name(self.number))?;
        if !self.is_named && !canary::is_on(Canary::NamesUnsynced) {
            self.folder.sync_names()?;
        }
        self.is_named = true;
        self.synced = self.written;
        Ok(())
    }

    /// Goes on in the next file, behind all that was taken: a checkpoint of that place is about to
    /// be made. Returns the number of both.
    ///
    /// # Errors
    /// The disk fails, or is full.
    pub fn rotate(&mut self) -> Result<u64, F::Error> {
        self.write()?;
        self.sync()?;
        self.number += 1;
        self.begin_file(true)?;
        Ok(self.number)
    }

    /// The checkpoint of this number is whole.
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

    /// Returns how far items are kept.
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

    /// Returns whether something that was taken is not written yet.
    #[must_use]
    pub const fn is_written(&self) -> bool {
        self.unwritten.is_empty()
    }

    /// Returns whether all that is written is synced.
    #[must_use]
    pub fn is_synced(&self) -> bool {
        self.synced == self.written && self.is_named
    }

    /// Returns whether all that was taken survives a loss of power.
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
