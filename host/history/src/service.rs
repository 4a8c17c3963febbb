//! The thread that owns the store, turns edits into versions, and answers requests about them.
//!
//! It follows the entries that go to the journal, so it never sees private text, and the journal
//! can repeat whatever a crash kept it from storing. It never writes the user's files.

mod follower;
mod handle;
mod keeper;
mod moment;
mod recorder;
pub(crate) mod requests;
#[cfg(test)]
mod tests;
pub(crate) mod timeline;

pub use self::handle::History;
pub use self::timeline::Timeline;
pub use crate::store::{Report, is_store_file};
