//! The tool host: WebAssembly components that follow sessions and propose changes.
//!
//! What it is not: a part of the daemon that anybody waits for. Its guests run on threads of their
//! own, it speaks to sessions as any other peer does, and whatever a tool does is an outcome of
//! that tool.
//! Read in this order; a module imports only modules above it.

pub mod limits;

pub mod follow;

#[cfg(test)]
mod testing;

pub mod log;

pub mod programs;

mod keys;

pub mod manifest;

pub mod prompt;

mod bundled;

pub mod grants;

mod system;

pub mod clock;

pub mod engine;

mod bindings;

pub mod cache;

mod sections;

pub mod watch;

pub mod filter;

pub mod install;

pub mod events;

mod changes;

mod children;

mod files;

mod callbacks;

mod deferred;

mod requests;

mod overlays;

mod decorator;

pub mod guest;

mod trust_gate;

mod imports;

pub mod loader;

mod call_timer;

mod instance;

pub mod replica;

mod status;

mod membership;

mod restarts;

mod starting;

mod actor;

mod slot;

mod supervisor;

pub mod check;

pub mod rehearsal;

pub mod share;

pub use self::supervisor::ToolHost;

#[cfg(test)]
mod tests;
