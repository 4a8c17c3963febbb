//! The daemon of apex: sessions, files, commands and tools behind one socket.
//!
//! Read in this order; a module imports only modules above it.

pub mod clock;

pub mod diary;

pub mod durations;

pub mod systemd;

pub mod disk;

pub mod config;

mod lock;

mod diff;

mod private_file;

pub mod files;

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

pub mod journal;

pub mod session;

pub mod link;

pub mod tools;

pub mod daemon;
