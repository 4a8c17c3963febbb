//! The terminal front end, and a client's connection to the daemon.
//!
//! Read in this order; a module imports only modules above it.

pub mod path;

pub mod config;

pub mod link;

pub mod keep;

pub mod client;

pub mod tui;
