//! Reads a stored spool back.

use std::collections::BTreeMap;

use apex_replica::bytes::Bytes;
use apex_replica::ids::{BufferId, Seq, SessionId, Shard};
use apex_replica::replica::draft::stored::Stored;
use apex_replica::stored::{InvalidEntry, decode_entry};

use super::frame::{self, Frame, Loose};
use super::typed::Typed;

/// The frames of a stored spool.
#[derive(Debug)]
pub struct Recording {
    session: Option<SessionId>,
    drafts: Vec<Stored>,
    frames: Vec<Frame>,
    is_damaged: bool,
    /// The entries of each buffer that have not been compared with the daemon's log.
    unchecked: BTreeMap<BufferId, (Seq, Seq)>,
}

impl Recording {
    /// Reads every frame that is intact.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Self {
        let mut session = None;
        let mut updates = Vec::new();
        let mut frames = Vec::new();
        let mut is_damaged = false;
        for encoded in bytes.split_inclusive(|byte| *byte == 0) {
            if let Some((id, update)) = frame::decode_update(encoded) {
                session = Some(id);
                updates.push(update);
                continue;
            }
            match Frame::decode(encoded) {
                Some(frame) => {
                    is_damaged |= decode_entry(&frame.entry).is_err();
                    frames.push(frame);
                }
                // A killed UI may leave the last frame unfinished, and a power loss leaves zeros.
                None if !encoded.ends_with(&[0]) || encoded == [0] => {}
                None => is_damaged = true,
            }
        }
        let mut recording = Self {
            session,
            drafts: Stored::collect(updates),
            frames,
            is_damaged,
            unchecked: BTreeMap::new(),
        };
        recording.unchecked = recording.buffers();
        recording
    }

    /// Returns the shard and the first entry to ask for next, to find out which entries reached
    /// the daemon.
    #[must_use]
    pub fn next_unchecked(&self) -> Option<(Shard, Seq)> {
        let (&buffer, &(from, _)) = self.unchecked.first_key_value()?;
        Some((Shard::Buffer(buffer), from))
    }

    /// Forgets the entries that the daemon has from [`Self::next_unchecked`] on. Pass none if it
    /// does not have the buffer.
    ///
    /// # Errors
    /// The last entry is invalid.
    pub fn forget_arrived(&mut self, entries: &[Bytes]) -> Result<(), InvalidEntry> {
        let Some((buffer, (_, last))) = self.unchecked.pop_first() else {
            return Ok(());
        };
        entries.iter().for_each(|entry| self.forget(buffer, entry));
        if let Some(entry) = entries.last() {
            let from = decode_entry(entry)?.seq.next();
            self.unchecked
                .extend((from <= last).then_some((buffer, (from, last))));
        }
        Ok(())
    }

    /// Returns whether some frames could not be read.
    #[must_use]
    pub const fn is_damaged(&self) -> bool {
        self.is_damaged
    }

    /// Returns the session that it is of; none when nothing is in it.
    #[must_use]
    pub fn session(&self) -> Option<SessionId> {
        self.frames
            .first()
            .map(|frame| frame.session)
            .or(self.session)
    }

    /// Returns each buffer with the first and the last of its entries, as far as they are in a log.
    #[must_use]
    pub fn buffers(&self) -> BTreeMap<BufferId, (Seq, Seq)> {
        let mut buffers = BTreeMap::new();
        for frame in self.frames.iter().filter(|frame| frame.loose().is_none()) {
            let (first, last) = buffers
                .entry(frame.buffer)
                .or_insert((frame.seq, frame.seq));
            (*first, *last) = (frame.seq.min(*first), frame.seq.max(*last));
        }
        buffers
    }

    /// Forgets an entry that the daemon has.
    pub fn forget(&mut self, buffer: BufferId, entry: &[u8]) {
        self.frames
            .retain(|frame| frame.buffer != buffer || *frame.entry != *entry);
    }

    /// Returns all the inserted text, with the name of each buffer.
    #[must_use]
    pub fn typed(&self) -> Vec<(String, String)> {
        let drafted = self
            .drafts
            .iter()
            .map(|it| (it.name().to_owned(), it.typed()));
        drafted
            .filter(|(_, text)| !text.is_empty())
            .chain(self.unplaced())
            .collect()
    }

    /// Returns whether there is nothing to restore or report, not even a deletion.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.drafts.is_empty() && self.unplaced().is_empty() && self.waiting_saves().is_empty()
    }

    pub(crate) fn drafts(&self) -> impl Iterator<Item = (SessionId, Stored)> {
        self.drafts
            .iter()
            .filter_map(|it| Some((self.session?, it.clone())))
    }

    /// Returns the names of the files whose saves were still waiting for the connection.
    pub(crate) fn waiting_saves(&self) -> Vec<String> {
        let texts = self.texts(|loose| loose == Some(Loose::WaitingSaves));
        let names = texts
            .iter()
            .flat_map(|(_, text)| text.split_terminator('\0'));
        names.map(String::from).collect()
    }

    /// Returns the text that is in no draft, with the name of each buffer.
    pub(crate) fn unplaced(&self) -> Vec<(String, String)> {
        self.texts(|loose| loose != Some(Loose::WaitingSaves))
    }

    fn texts(&self, is_wanted: fn(Option<Loose>) -> bool) -> Vec<(String, String)> {
        let mut texts: BTreeMap<_, (String, Typed)> = BTreeMap::new();
        for frame in self.frames.iter().filter(|frame| is_wanted(frame.loose())) {
            // The entries of a buffer's log and its queued text have unrelated positions.
            let (name, typed) = texts.entry((frame.buffer, frame.loose())).or_default();
            name.clone_from(&frame.name);
            if let Ok(entry) = decode_entry(&frame.entry) {
                typed.take(&entry.op);
            }
        }
        let texts = texts.into_values();
        let texts = texts.map(|(name, typed)| (name, typed.finish()));
        texts.filter(|(_, text)| !text.is_empty()).collect()
    }
}
