//! The operating system interface of `apex` and `apexd`. Every Linux-only call is in this crate.
//!
//! A module imports only modules above it.

mod sync;

#[cfg(test)]
mod testing;

mod status;

mod kernel;

mod layer;

mod musl;

pub mod program;

pub mod xdg;

pub mod errors;

pub mod allocator;

pub mod attributes;

pub mod case;

pub mod file;

pub mod private;

mod descendants;

pub mod process;

pub mod listeners;

pub mod project;

pub mod socket;

pub mod askpass;

pub mod terminal;

pub mod watch;

/// Whether this build avoids the calls that only Linux has.
pub const IS_PORTABLE: bool = layer::IS_PORTABLE;
