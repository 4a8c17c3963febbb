//! The stored form of a session.
//!
//! 1. A journal is a [`Checkpoint`] followed by numbered [`Item`]s. What survives a crash is a
//!    checkpoint and a prefix of the items after it, never an item without its predecessors.
//! 2. The authority does no I/O and never waits. Its driver passes the items to a [`Writer`] and
//!    reports the progress back. Followers get entries at once, but a message that promises
//!    durability waits for that report.
//! 3. Numbers that must never be reused are reserved before their use, so a journal that lost its
//!    last items still knows which are free.
//! 4. Items go into segment files, with checkpoint files beside them, in a [`Folder`] that the
//!    driver provides. [`salvage()`] reads them after a stop, a crash or damage.

mod checkpoints;
mod export;
mod folder;
mod frame;
mod item;
mod memory;
mod salvage;
mod segment;
mod stop_marker;
mod stretch;

pub use self::checkpoints::{JournalError, write_checkpoint};
pub use self::export::{Export, ExportError, Exported};
pub use self::folder::{Folder, Source};
pub use self::item::{Checkpoint, Item, Kept, KeptParty, Marks, Reserved};
pub use self::memory::{Fault, MemoryError, MemoryFolder};
pub use self::salvage::{Damage, Salvage, salvage};
pub use self::segment::Writer;
pub use self::stretch::{Stretch, read_from};

#[cfg(test)]
mod tests;
