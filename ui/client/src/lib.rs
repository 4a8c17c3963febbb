//! The terminal front end, and a client's connection to the daemon.
//!
//! This crate is internal. Other programs use its items through `apex-ui`.
//!
//! Read in this order; a module imports only modules above it.

#[doc(hidden)]
pub mod path;

#[doc(hidden)]
pub mod config;

pub mod link;

pub mod keep;

#[doc(hidden)]
pub mod client;

pub mod tui;

#[cfg(not(apex_without_compat))]
mod compat;
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use self::compat::*;
