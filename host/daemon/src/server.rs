//! The daemon's edge: its socket, its connections and its table of sessions.
//!
//! A module imports only the modules listed before it.

mod catalogue;

mod settings_file;

pub mod socket;

pub mod gate;

mod viewer;

pub mod connection;

mod sessions;

mod neighbours;

mod import;

pub mod daemon;
