//! The operating system interface of `apex` and `apexd`. Every Linux-only call is in this crate.
//!
//! A module imports only modules above it.

mod sync;

#[cfg(test)]
mod testing;

pub mod xdg;

pub mod errors;

#[doc(hidden)]
pub mod allocator;

pub mod attributes;

pub mod file;

pub mod private;

pub mod process;

#[doc(hidden)]
pub mod listeners;

pub mod project;

pub mod socket;

pub mod watch;
