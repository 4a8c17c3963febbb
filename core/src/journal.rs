//! What outlives the daemon: what an authority hands to a journal, and what it wants back.
//!
//! 1. A journal begins with a [`Checkpoint`] and goes on with numbered [`Item`]s. What is kept is a
//!    checkpoint and the items behind it up to some place: never one without all before it.
//! 2. The authority does no I/O and waits for nothing: whoever drives it takes its items, gives
//!    them to a [`Writer`], and tells it how far they have come. Entries go to followers
//!    meanwhile; what promises that something is kept is said when it is.
//! 3. Numbers that may never be used twice are reserved ahead of their use, so that a journal that
//!    lost its last items still knows which are free.
//! 4. Files hold it: those of items one after another, and checkpoints beside them. What a
//!    [`Folder`] is, whoever drives it says; what its files mean after a crash, [`recover`] does.
//!    [`salvage()`] also reads damaged journals.

mod checkpoints;
mod export;
mod folder;
mod frame;
mod memory;
mod recovery;
mod salvage;
mod segment;
mod stop_marker;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

pub use self::checkpoints::{JournalError, write_checkpoint};
pub use self::export::{Export, ExportError, Exported};
pub use self::folder::{Folder, Source};
pub use self::memory::{Fault, MemoryError, MemoryFolder};
pub use self::recovery::{Found, Stretch, read_from, recover};
pub use self::salvage::{Damage, Salvage, salvage};
pub use self::segment::Writer;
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

#[cfg(test)]
mod tests;

#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use crate::compat::records::journal::*;
