//! The contents of the spool: edits that the daemon has not stored yet, kept by the front end so
//! that a later UI can restore them.
//!
//! A [`Recorder`] decides what to write and when, and a [`Recording`] reads it back. The spool has
//! checksummed frames for the client's drafts and for text that has no place yet, and none for
//! private buffers. Spools before version 3 have log entries instead of drafts.

mod frame;
mod recorder;
mod recording;
mod typed;

pub use self::frame::Frame;
pub(crate) use self::recorder::Stranded;
pub use self::recorder::{Change, HeldTexts, Recorder};
pub use self::recording::Recording;
