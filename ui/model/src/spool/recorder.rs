//! Decides what to append to the spool, and when to empty it.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{BufferId, SessionId};
use apex_replica::replica::client::Client;
use apex_replica::replica::draft::stored::Writer;
use apex_replica::replica::node::Node;
use apex_replica::text::Text;
use apex_replica::text::edit::difference;

use super::frame::{self, Frame, Loose};

/// Text that has no place in its buffer yet.
pub type HeldTexts = BTreeMap<BufferId, String>;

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

type LooseTexts = BTreeMap<Loose, String>;

/// What the stored spool holds.
#[derive(Clone, Debug)]
struct Written {
    has_frames: bool,
    drafts: Writer,
    /// Whether the client was offline when the spool was last brought up to date.
    was_offline: bool,
    loose: LooseTexts,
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
                loose: LooseTexts::new(),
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
        held: HeldTexts,
        stranded: Option<Stranded>,
        waiting_saves: &[&str],
    ) -> Option<Change> {
        let queued = held.into_iter().map(|(id, text)| (Loose::Queued(id), text));
        let mut loose = LooseTexts::from_iter(queued);
        let Stranded { target, text } = stranded.unwrap_or_default();
        if !text.is_empty() {
            loose.insert(Loose::Stranded, text);
        }
        for name in waiting_saves {
            loose
                .entry(Loose::WaitingSaves)
                .or_default()
                .extend([name, "\0"]);
        }

        let is_offline = client.is_disconnected();
        if client.unsynced_count() == 0 && loose.is_empty() && !client.is_delivering() {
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
            .record_loose(node, session, loose, &target, &mut bytes);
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
    /// Records how each loose text has changed. `target` is what stranded text was typed for.
    fn record_loose(
        &mut self,
        node: &Node,
        session: SessionId,
        now: LooseTexts,
        target: &str,
        bytes: &mut Vec<u8>,
    ) {
        if self.loose == now {
            return;
        }

        for &owner in BTreeSet::from_iter(self.loose.keys().chain(now.keys())) {
            let text = |all: &LooseTexts| Text::from(all.get(&owner).map_or("", String::as_str));
            let Some(splice) = difference(&text(&self.loose), &text(&now)) else {
                continue;
            };
            let name = match owner {
                Loose::Queued(buffer) => node.state().shown_name(buffer),
                Loose::Stranded => target,
                Loose::WaitingSaves => "",
            };
            let frame = Frame::of_loose(session, node.attachment(), owner, name, splice);
            bytes.extend(frame.encode());
        }
        self.loose = now;
    }
}
