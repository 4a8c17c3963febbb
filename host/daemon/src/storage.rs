//! Everything that the daemon reads from or writes to disk: files, their history and the journals.

pub mod disk;

pub mod files;

#[path = "../../history/src/service/handle.rs"]
pub(crate) mod history;

pub mod journal;

pub(crate) mod receipts;
