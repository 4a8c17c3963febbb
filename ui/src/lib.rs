//! apex: the terminal user interface and the command line.
//!
//! Read in this order; a module imports only modules above it.

mod path;

mod config;

pub mod link;

pub mod keep;

mod client;

pub mod tui;

pub mod cli;

#[cfg(not(apex_without_compat))]
mod compat;
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use self::compat::*;
