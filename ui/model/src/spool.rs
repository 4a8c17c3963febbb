//! The contents of the spool: edits that the daemon has not stored yet, kept by the front end so
//! that a later UI can restore them.
//!
//! A [`Recorder`] decides what to write and when, and a [`Recording`] reads it back. The spool has
//! checksummed frames for the client's drafts and for text that has no place yet, and none for
//! private buffers. Spools before version 3 have log entries instead of drafts.

mod frame;
mod typed;

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::bytes::Bytes;
use apex_replica::ids::{BufferId, Epoch, GroupId, Seq, SessionId, Shard};
use apex_replica::model::entry::{BufferOp, Entry, Op};
use apex_replica::replica::client::Client;
use apex_replica::replica::draft::stored::{Stored, Writer};
use apex_replica::replica::node::Node;
use apex_replica::stored::{InvalidEntry, decode_entry, encode_entry};
use apex_replica::text::Text;
use apex_replica::text::edit::difference;

pub use self::frame::Frame;
use self::typed::Typed;

/// The sequence number of queued text, which is in no log yet.
const HELD: Seq = Seq::new(u64::MAX);

/// Text that has no place in its buffer yet.
pub type HeldTexts = BTreeMap<BufferId, String>;

/// The id under which [`Stranded`] text is stored. No buffer has it.
const STRANDED: BufferId = BufferId::new(u64::MAX);

/// The id of the text that names the files whose saves wait for the connection, each before a NUL.
const WAITING_SAVES: BufferId = BufferId::new(u64::MAX - 1);

/// Text that was typed for a target that has not been reached.
#[derive(Debug, Default)]
pub(crate) struct Stranded {
    pub(crate) target: String,
    pub(crate) text: String,
}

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
    drafts: Writer,
    /// Whether the client was offline when the spool was last brought up to date.
    was_offline: bool,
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
                drafts: Writer::new(),
                was_offline: false,
                held: HeldTexts::new(),
            },
            before: None,
            is_suspended: false,
        }
    }

    /// Returns the change that brings the spool up to date.
    pub fn follow(&mut self, client: &Client, held: &HeldTexts) -> Option<Change> {
        self.follow_all(client, held.clone(), None, &[])
    }

    /// Like [`Self::follow`], and also stores text that has no buffer, and the waiting saves.
    pub(crate) fn follow_all(
        &mut self,
        client: &Client,
        mut held: HeldTexts,
        stranded: Option<Stranded>,
        waiting_saves: &[&str],
    ) -> Option<Change> {
        let Stranded { target, text } = stranded.unwrap_or_default();
        if !text.is_empty() {
            held.insert(STRANDED, text);
        }
        for name in waiting_saves {
            held.entry(WAITING_SAVES).or_default().extend([name, "\0"]);
        }
        let is_offline = client.is_disconnected();
        if client.unsynced_count() == 0 && held.is_empty() && !client.is_delivering() {
            let had_frames = self.written.has_frames;
            if !had_frames || !client.is_recovering() {
                *self = Self::new();
                self.written.was_offline = is_offline;
                return had_frames.then_some(Change::Clear);
            }
        }
        let node = client.node()?;
        let session = client.welcome()?.session;
        self.written.was_offline &= is_offline;
        if self.is_suspended {
            return None;
        }
        let before = self.written.clone();
        let mut bytes = Vec::new();
        // A conflict is stored as held text before its draft is stored without it.
        self.written
            .record_held(node, session, &held, &target, &mut bytes);
        for update in client.store_drafts(&mut self.written.drafts, !before.was_offline) {
            bytes.extend(frame::encode_update(session, &update));
        }
        self.written.was_offline = is_offline;
        if bytes.is_empty() {
            return None;
        }
        self.written.has_frames = true;
        self.before = Some(before);
        Some(Change::Append(bytes))
    }

    /// Returns whether a failure has stopped the writing.
    pub(crate) const fn is_suspended(&self) -> bool {
        self.is_suspended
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
    /// Records how each queued text has changed, as edits to a buffer that began empty.
    fn record_held(
        &mut self,
        node: &Node,
        session: SessionId,
        held: &HeldTexts,
        target: &str,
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
                name: match buffer {
                    STRANDED => target.into(),
                    _ => node.state().shown_name(buffer).into(),
                },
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
        let texts = self.texts(|buffer| buffer == WAITING_SAVES);
        let names = texts
            .iter()
            .flat_map(|(_, text)| text.split_terminator('\0'));
        names.map(String::from).collect()
    }

    /// Returns the text that is in no draft, with the name of each buffer.
    pub(crate) fn unplaced(&self) -> Vec<(String, String)> {
        self.texts(|buffer| buffer != WAITING_SAVES)
    }

    fn texts(&self, is_wanted: fn(BufferId) -> bool) -> Vec<(String, String)> {
        let mut texts: BTreeMap<(BufferId, bool), (String, Typed)> = BTreeMap::new();
        for frame in self.frames.iter().filter(|frame| is_wanted(frame.buffer)) {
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
