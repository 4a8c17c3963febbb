//! Interprets a session's settings for one buffer: its language, its indentation and its tools.
//! The conventions of other programs are read from them too.
//!
//! These depend only on the replicated state, so every attachment comes to the same answers.

pub mod conventions;

pub mod language;

mod buffer;

pub mod roles;

pub mod claims;

pub mod indent;

pub use self::buffer::BufferSettings;
