//! Everything that the daemon reads from or writes to disk: the user's files and the journals.

pub mod disk;

pub mod files;

pub mod journal;
