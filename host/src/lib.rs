//! The daemon of apex: sessions, files, commands and tools behind one socket.
//!
//! Read in this order; a module imports only modules above it.
pub mod clock;

pub mod logging;

pub mod durations;

pub mod systemd;

pub mod config;

mod lock;

mod mailbox;

mod diff;

pub mod storage;

mod project;

mod locate;

mod environment;

mod trust;

pub mod process;

pub mod terminal;

pub mod channels;

pub mod session;

pub mod tools;

pub mod server;

#[cfg(not(apex_without_compat))]
mod compat;
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use self::compat::*;
