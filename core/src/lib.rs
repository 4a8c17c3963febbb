//! The core of apex: pure, deterministic, without clock, I/O, threads or randomness.
//!
//! This crate gives the public paths. The code is in three crates: `replica/` is the replicated
//! model, `editing/` has the edits as functions of text, and `commands/` is the command engine.
#![no_std]

pub use apex_commands::exec;
pub use apex_replica::{bytes, canary, ids, journal, limits, log, model, protocol, replica, text};
#[doc(hidden)]
pub use apex_replica::{small_map, sort, timeouts};

/// Editing as pure functions from a text and its selections to a plan.
pub mod editing {
    pub use apex_editing::*;
    pub use apex_replica::plan::Plan;
    pub use apex_replica::selection::{Selection, Selections};
    #[doc(hidden)]
    pub use apex_replica::settings::roles;
    pub use apex_replica::settings::{BufferSettings, claims, indent, language};
    pub use apex_replica::word;
}

/// The sam editor's language: regular expressions, addresses and the commands of `Edit`.
pub mod sam {
    pub use apex_commands::sam as command;
    pub use apex_replica::sam::{address, regexp};
}

#[cfg(not(apex_without_compat))]
mod compat;
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use self::compat::*;
