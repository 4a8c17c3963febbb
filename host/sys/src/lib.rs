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

#[doc(hidden)]
pub mod program;

pub mod xdg;

pub mod errors;

#[doc(hidden)]
pub mod allocator;

pub mod attributes;

#[doc(hidden)]
pub mod case;

pub mod file;

pub mod private;

mod descendants;

pub mod process;

#[doc(hidden)]
pub mod listeners;

pub mod project;

pub mod socket;

#[doc(hidden)]
pub mod askpass;

#[doc(hidden)]
pub mod terminal;

pub mod watch;

/// Internal: whether this build avoids the calls that only Linux has.
#[doc(hidden)]
pub const IS_PORTABLE: bool = layer::IS_PORTABLE;
