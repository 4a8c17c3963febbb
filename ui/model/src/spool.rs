//! The contents of the spool: edits that the daemon has not stored yet, kept by the front end so
//! that a later UI can show them.
//!
//! A [`Recorder`] decides what to write and when, and a [`Recording`] reads it back. The spool has
//! one checksummed frame for each entry of a buffer, and none for private buffers.

mod frame;
mod typed;

use std::collections::{BTreeMap, BTreeSet};

use apex_core::bytes::Bytes;
use apex_core::ids::{BufferId, Epoch, GroupId, Seq, SessionId, Shard};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferOp, Entry, Op};
use apex_core::protocol::v2::{Mark, Query};
use apex_core::protocol::wire::{WireError, decode_entry, encode_entry};
use apex_core::replica::client::Client;
use apex_core::replica::node::Node;
use apex_core::text::Text;
use apex_core::text::edit::difference;

pub use self::frame::Frame;
pub(crate) use self::typed::Typed;

/// The sequence number of queued text, which is in no log yet.
const HELD: Seq = Seq::new(u64::MAX);

/// Text that is queued for buffers that another client leads.
pub type HeldTexts = BTreeMap<BufferId, String>;

/// A change to the stored spool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Append all of these bytes, or none of them.
    Append(Vec<u8>),
    /// Empty the spool, because the daemon has stored everything.
    Clear,
}

/// What the stored spool holds.
#[derive(Clone, Debug)]
struct Written {
    has_frames: bool,
    /// How far each log has been recorded.
    marks: BTreeMap<Shard, Mark>,
    held: HeldTexts,
}

/// Keeps a spool in step with a client.
#[derive(Debug)]
pub struct Recorder {
    written: Written,
    /// What was written before the last [`Change::Append`], in case that fails.
    before: Option<Written>,
    /// After a failure, writing stops until the daemon has stored everything, so that the user is
    /// told once.
    is_suspended: bool,
}

impl Default for Recorder {
    fn default() -> Self {
        Self::new()
    }
}

impl Recorder {
    /// Returns the recorder of an empty spool.
    #[must_use]
    pub const fn new() -> Self {
        Self {
            written: Written {
                has_frames: false,
                marks: BTreeMap::new(),
                held: HeldTexts::new(),
            },
            before: None,
            is_suspended: false,
        }
    }

    /// Returns the change that brings the spool up to date.
    pub fn follow(&mut self, client: &Client, held: &HeldTexts) -> Option<Change> {
        if client.unsynced_count() == 0 && held.is_empty() {
            self.is_suspended = false;
            if !self.written.has_frames || client.is_recovering() {
                return None;
            }
            (self.written.has_frames, self.before) = (false, None);
            self.written.held.clear();
            return Some(Change::Clear);
        }
        let (node, session) = (client.node()?, client.welcome()?.session);
        if self.is_suspended {
            return None;
        }
        let (before, mut bytes) = (self.written.clone(), Vec::new());
        self.written.record_entries(node, session, &mut bytes);
        self.written.record_held(node, session, held, &mut bytes);
        if bytes.is_empty() {
            return None;
        }
        (self.written.has_frames, self.before) = (true, Some(before));
        Some(Change::Append(bytes))
    }

    /// Notes that the last [`Change::Append`] failed, and stops writing.
    pub fn suspend(&mut self) {
        if let Some(before) = self.before.take() {
            (self.written, self.is_suspended) = (before, true);
        }
    }

    /// Writes again after a failure.
    pub const fn resume(&mut self) {
        self.is_suspended = false;
    }
}

impl Written {
    fn record_entries(&mut self, node: &Node, session: SessionId, bytes: &mut Vec<u8>) {
        let log = node.log();
        for shard in log.occupied_shards() {
            let Shard::Buffer(buffer) = shard else {
                continue;
            };
            let (mark, written) = (log.mark(shard), self.marks.get(&shard).copied());
            if written == mark {
                continue;
            }
            // A snapshot may have replaced the log.
            let is_same = |written: &Mark| log.chain_at(shard, written.seq) == Some(written.chain);
            let after = written.filter(is_same).map_or(Seq::default(), |w| w.seq);
            self.marks.extend(mark.map(|mark| (shard, mark)));
            if node.state().buffer(buffer).is_none_or(Buffer::is_private) {
                continue;
            }
            let records = log.after(shard, after);
            for record in records.filter(|record| record.entry.attachment == node.attachment()) {
                let frame = Frame {
                    session,
                    buffer,
                    name: node.state().shown_name(buffer).to_owned(),
                    seq: record.entry.seq,
                    entry: record.bytes.clone(),
                };
                bytes.extend(frame.encode());
            }
        }
    }

    /// Records how each queued text has changed, as edits to a buffer that began empty.
    fn record_held(
        &mut self,
        node: &Node,
        session: SessionId,
        held: &HeldTexts,
        bytes: &mut Vec<u8>,
    ) {
        if self.held == *held {
            return;
        }
        let buffers: BTreeSet<BufferId> = self.held.keys().chain(held.keys()).copied().collect();
        for buffer in buffers {
            let text = |held: &HeldTexts| Text::from(held.get(&buffer).map_or("", String::as_str));
            let splice = difference(&text(&self.held), &text(held));
            let Some(splice) = splice else { continue };
            let op = BufferOp::Edit {
                splices: splice.into(),
                group: Some(GroupId::default()),
                dot: None,
            };
            let entry = Entry {
                seq: HELD,
                attachment: node.attachment(),
                epoch: Epoch::default(),
                origin: None,
                op: Op::Buffer(op),
            };
            let frame = Frame {
                session,
                buffer,
                name: node.state().shown_name(buffer).to_owned(),
                seq: HELD,
                entry: encode_entry(&entry),
            };
            bytes.extend(frame.encode());
        }
        self.held.clone_from(held);
    }
}

/// The frames of a stored spool.
#[derive(Debug)]
pub struct Recording {
    frames: Vec<Frame>,
    is_damaged: bool,
    /// The entries of each buffer that have not been compared with the daemon's log.
    unchecked: BTreeMap<BufferId, (Seq, Seq)>,
}

impl Recording {
    /// Reads every frame that is intact.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Self {
        let (mut frames, mut is_damaged) = (Vec::new(), false);
        for encoded in bytes.split_inclusive(|byte| *byte == 0) {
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
            frames,
            is_damaged,
            unchecked: BTreeMap::new(),
        };
        recording.unchecked = recording.buffers();
        recording
    }

    /// Returns the next query that finds out which of the entries reached the daemon.
    #[must_use]
    pub fn next_query(&self) -> Option<Query> {
        let (&buffer, &(from, _)) = self.unchecked.first_key_value()?;
        let shard = Shard::Buffer(buffer);
        Some(Query::Entries { shard, from })
    }

    /// Forgets the entries in the answer to [`Self::next_query`]. Pass none if the daemon does not
    /// have the buffer.
    ///
    /// # Errors
    /// The last entry is invalid.
    pub fn forget_arrived(&mut self, entries: &[Bytes]) -> Result<(), WireError> {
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
        self.frames.first().map(|frame| frame.session)
    }

    /// Returns each buffer with the first and the last of its entries, as far as they are in a log.
    #[must_use]
    pub fn buffers(&self) -> BTreeMap<BufferId, (Seq, Seq)> {
        let mut buffers = BTreeMap::new();
        for frame in self.frames.iter().filter(|frame| frame.seq != HELD) {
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

    /// Returns what was typed in the entries that are left, with the name of each text.
    #[must_use]
    pub fn typed(&self) -> Vec<(String, String)> {
        let mut texts: BTreeMap<(BufferId, bool), (String, Typed)> = BTreeMap::new();
        for frame in &self.frames {
            let text = (frame.buffer, frame.seq == HELD);
            let (name, typed) = texts.entry(text).or_default();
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
