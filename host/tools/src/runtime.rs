//! Runs tools: the engine, instances and their imports, actors and the supervisor.
//!
//! Read in this order; a module imports only modules above it.

pub mod clock;

pub mod engine;

mod bindings;

mod postmortem;

pub mod filter;

mod side_event;

pub mod events;

#[cfg(test)]
mod testing;

mod changes;

pub mod reaper;

mod stream;

mod children;

mod files;

mod exports;

mod listeners;

mod transcript;

mod consoles;

mod edit_causes;
mod effects;

mod line_edits;
mod requests;

mod overlays;

mod askpass;

mod segments;

mod questions;

mod calls;

mod keymaps;

mod input;

mod decorator;

mod panels;

mod repositories;

mod services;

mod storage;

mod scratch;

mod descriptors;

mod suspects;

pub mod guest;

mod imports;

mod script;

mod grammars;

pub mod loader;

pub mod precompile;

mod call_timer;

mod delivery;

mod instance;

pub mod ask;

mod code;

pub mod replica;

mod status;

mod subscription;

mod starting;

mod actor;

mod supervisor;

pub mod check;

pub mod doctor;

pub mod dry_run;

#[cfg(test)]
mod tests;

pub use self::supervisor::ToolHost;
