//! The daemon without its tool host: sessions, files and commands behind one socket.
//!
//! Read in this order; a module imports only modules above it.
pub mod clock;

pub mod tasks;

pub mod logging;

pub mod durations;

pub mod systemd;

pub mod config;

pub mod lock;

pub mod mailbox;

pub mod diff;

pub mod storage;

pub mod project;

mod locate;

mod choice;

mod separation;

pub mod caller;

pub mod environment;

pub mod trust;

pub mod process;

pub mod terminal;

pub mod channels;

pub mod session;

pub mod server;
