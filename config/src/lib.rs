//! The user's configuration, as the daemon, the UI and the CLI all understand it. This crate makes
//! no system calls.
//!
//! Read in this order; a module imports only modules above it.

pub mod spelling;

pub mod keys;

pub mod icons;

pub mod actions;

pub mod presets;

pub mod commands;

pub mod bundled;

pub mod statements;

pub mod servers;

pub mod conventions;

pub mod history;

pub mod settings;

pub mod settings_file;
