//! Everything that the daemon reads from or writes to disk: files and the journals.

pub mod disk;

pub mod files;

pub mod journal;

pub(crate) mod projects;

pub(crate) mod receipts;

pub(crate) mod summary;
