//! Interprets a session's settings for one buffer: its language, its indentation and its tools.
//!
//! These depend only on the replicated state, so every attachment comes to the same answers.

pub mod language;

mod buffer;

pub mod roles;

pub mod claims;

pub mod indent;

pub use self::buffer::BufferSettings;
