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
mod item;
mod memory;
mod recovery;
mod salvage;
mod segment;
mod stop_marker;

pub use self::checkpoints::{JournalError, write_checkpoint};
pub use self::export::{Export, ExportError, Exported};
pub use self::folder::{Folder, Source};
pub use self::item::{Checkpoint, Item, Kept, KeptParty, Marks, Reserved};
pub use self::memory::{Fault, MemoryError, MemoryFolder};
pub use self::recovery::{Found, Stretch, read_from, recover};
pub use self::salvage::{Damage, Salvage, salvage};
pub use self::segment::Writer;

#[cfg(test)]
mod tests;

#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use crate::compat::records::journal::*;
