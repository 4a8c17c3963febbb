//! The daemon without its tool host: sessions, files and commands behind one socket.
//!
//! This crate is internal. Other programs use its items through `apex-host`.
//!
//! Read in this order; a module imports only modules above it.
pub mod clock;

#[doc(hidden)]
pub mod tasks;

pub mod logging;

pub mod durations;

pub mod systemd;

pub mod config;

#[doc(hidden)]
pub mod lock;

#[doc(hidden)]
pub mod mailbox;

#[doc(hidden)]
pub mod diff;

pub mod storage;

#[doc(hidden)]
pub mod project;

mod locate;

#[doc(hidden)]
pub mod caller;

#[doc(hidden)]
pub mod environment;

#[doc(hidden)]
pub mod trust;

pub mod process;

pub mod terminal;

pub mod channels;

pub mod session;

pub mod server;

#[cfg(not(apex_without_compat))]
mod compat;
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use self::compat::*;
