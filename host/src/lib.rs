//! The daemon of apex: sessions, files, commands and tools behind one socket.
//!
//! Read in this order; a module imports only modules above it.

pub mod clock;

pub mod diary;

pub mod durations;

pub mod systemd;

pub mod config;

mod lock;

mod diff;

pub mod storage;

mod project;

mod locate;

mod environment;

mod trust;

pub mod process;

pub mod terminal;

pub mod outlet;

mod decorations;

mod channel;

pub mod seam;

pub mod registry;

mod extensions;

pub mod desk;

pub mod session;

pub mod link;

pub mod tools;

pub mod daemon;

#[cfg(not(apex_without_compat))]
mod compat;
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use self::compat::*;
