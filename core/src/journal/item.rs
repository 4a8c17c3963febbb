//! The contents of a journal: checkpoints, and the items after them.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, Epoch, Incarnation, Place, SecretHash, Seq, SessionId, Shard};
use crate::log::SharedRecord;
use crate::model::entry::Origin;
use crate::model::state::State;
use crate::protocol::v2::Mark;

/// Something to keep, in one piece.
#[derive(Clone, Debug)]
pub enum Item {
    /// Entries that were appended in one step, those of Meta first; at least one.
    Entries(Vec<SharedRecord>),
    /// An attachment that may come back, as it is by now.
    Party(KeptParty),
    /// Numbers that may be used from now on.
    Reserved(Reserved),
}

/// What is to be known of an attachment beside the metalog: the metalog is for everybody.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptParty {
    /// Which.
    pub attachment: AttachmentId,
    /// Of what it shows to resume.
    pub secret_hash: SecretHash,
    /// Whether it watches only.
    pub is_watcher: bool,
    /// The first counter that its process may use for ids.
    pub counter_floor: u64,
    /// The settings that go when it leaves, with their values.
    pub settings: BTreeMap<String, String>,
}

/// The first numbers that were never used, nor will be before a later item says so.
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

/// A session as a value, in place of all items before it.
#[derive(Clone, Debug)]
pub struct Checkpoint {
    /// Its identity.
    pub session: SessionId,
    /// The runs of its authority that a client may come back to, oldest first; the last is the one
    /// that made this.
    pub incarnations: Vec<Incarnation>,
    /// The last item that it stands for.
    pub upto: Place,
    /// Which numbers are free.
    pub reserved: Reserved,
    /// Who may come back.
    pub parties: Vec<KeptParty>,
    /// Which of the newest proposals are in the logs, and where: their authors may ask again.
    pub landed: Vec<(Origin, Shard)>,
    /// Up to where the entries of each party arrived that may come back: it may not know.
    pub arrived: Vec<(Shard, AttachmentId, Seq)>,
    /// Where the logs stand.
    pub marks: Vec<Mark>,
    /// The state there: a clone, which is encoded by whoever writes it.
    pub state: State,
}

/// How far items are kept; the items up to and including these places.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// What survives the end of the daemon's process, however it comes.
    pub written: Place,
    /// What survives loss of power; never behind `written`.
    pub synced: Place,
}

/// What a journal has after a restart.
#[derive(Clone, Debug)]
pub struct Kept {
    /// The newest whole checkpoint.
    pub checkpoint: Checkpoint,
    /// The items behind it, in order and without gaps, as far as they are there.
    pub items: Vec<(Place, Item)>,
}
