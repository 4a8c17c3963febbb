//! Everything that the daemon reads from or writes to disk: files and the journals.

pub mod disk;

pub mod files;

pub mod journal;

pub(crate) mod receipts;
