//! Runs tools: the engine, instances and their imports, actors and the supervisor.
//!
//! Read in this order; a module imports only modules above it.

#[cfg(test)]
mod testing;

pub mod clock;

pub mod engine;

mod bindings;

pub mod filter;

pub mod events;

mod changes;

mod children;

mod files;

mod callbacks;

mod deferred;

mod requests;

mod overlays;

mod decorator;

mod repositories;

pub mod guest;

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

mod allocator;

mod supervisor;

pub mod check;

pub mod dry_run;

#[cfg(test)]
mod tests;

pub use self::supervisor::ToolHost;
