//! The core of apex: pure, deterministic, without clock, I/O, threads or randomness.
//!
//! This crate only gathers its three parts: `replica/` is the replicated model, `editing/` has the
//! edits as functions of text, and `commands/` is the command engine.
#![no_std]

pub use apex_commands::{exec, sam as edit_language};
pub use apex_editing as editing;
pub use apex_replica::*;
