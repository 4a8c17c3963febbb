//! The user's configuration, as the daemon, the UI and the CLI all understand it. This crate makes
//! no system calls.
//!
//! Read in this order; a module imports only modules above it.

pub mod spelling;

pub mod keys;

#[doc(hidden)]
pub mod icons;

#[doc(hidden)]
pub mod actions;

#[doc(hidden)]
pub mod presets;

#[doc(hidden)]
pub mod commands;

#[doc(hidden)]
pub mod fallbacks;

pub mod statements;

pub mod servers;

#[doc(hidden)]
pub mod history;

pub mod settings;

pub mod settings_file;
