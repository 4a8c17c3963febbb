//! The contents of a journal: checkpoints, and the items after them.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, Epoch, Incarnation, Place, SecretHash, Seq, SessionId, Shard};
use crate::log::SharedRecord;
use crate::model::entry::Origin;
use crate::model::state::State;
use crate::stored::Mark;

/// The unit that is stored atomically.
#[derive(Clone, Debug)]
pub enum Item {
    /// Entries that were appended in one step, those of Meta first; at least one.
    Entries(Vec<SharedRecord>),
    /// The current record of an attachment that may resume.
    Party(KeptParty),
    /// Numbers that may be used from now on.
    Reserved(Reserved),
}

impl Item {
    /// Returns the log entries in it.
    #[must_use]
    pub fn records(&self) -> &[SharedRecord] {
        match self {
            Self::Entries(records) => records,
            Self::Party(_) | Self::Reserved(_) => &[],
        }
    }
}

/// The part of an attachment's record that is not in the metalog, which every client can read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptParty {
    /// The attachment that this describes.
    pub attachment: AttachmentId,
    /// The hash of the secret that it presents to resume.
    pub secret_hash: SecretHash,
    /// Whether it watches only.
    pub is_watcher: bool,
    /// The first counter that its process may use for ids.
    pub counter_floor: u64,
    /// The settings that are removed when it detaches.
    pub settings: BTreeMap<String, String>,
}

/// The first unused numbers. They stay unused until a later item reserves them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reserved {
    /// First attachment.
    pub attachment: AttachmentId,
    /// First counter of SERVER's ids.
    pub counter: u64,
    /// First epoch, of any shard.
    pub epoch: Epoch,
}

impl Reserved {
    /// Returns the larger of both, number by number.
    #[must_use]
    pub fn max(self, other: Self) -> Self {
        Self {
            attachment: self.attachment.max(other.attachment),
            counter: self.counter.max(other.counter),
            epoch: self.epoch.max(other.epoch),
        }
    }
}

/// A snapshot of a session, which replaces all items before it.
#[derive(Clone, Debug)]
pub struct Checkpoint {
    /// Its identity.
    pub session: SessionId,
    /// The runs of the authority that a client may resume from. The last and newest wrote this.
    pub incarnations: Vec<Incarnation>,
    /// The last item that it includes.
    pub upto: Place,
    /// Which numbers are free.
    pub reserved: Reserved,
    /// The attachments that may resume.
    pub parties: Vec<KeptParty>,
    /// The recent proposals that were applied, and to which shard. Their authors may resend them.
    pub landed: Vec<(Origin, Shard)>,
    /// The last entry received from each attachment that may resume, which it may not know.
    pub arrived: Vec<(Shard, AttachmentId, Seq)>,
    /// The end of each log.
    pub marks: Vec<Mark>,
    /// The state at that point. The writer encodes it.
    pub state: State,
}

/// The last items that are stored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// The last item that survives a crash of the daemon.
    pub written: Place,
    /// The last item that survives a power loss. It is never after `written`.
    pub synced: Place,
}

/// The contents of a journal after a restart.
#[derive(Clone, Debug)]
pub struct Kept {
    /// The newest valid checkpoint.
    pub checkpoint: Checkpoint,
    /// The items after it, in order and without gaps.
    pub items: Vec<(Place, Item)>,
}

impl Kept {
    pub(super) fn last(&self) -> Place {
        self.items
            .last()
            .map_or(self.checkpoint.upto, |item| item.0)
    }
}
