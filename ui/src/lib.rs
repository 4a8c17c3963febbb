//! apex: the terminal user interface and the command line.
//!
//! Read in this order; a module imports only modules above it.

pub use apex_ui_model::{app, layout, theme, view};

mod path;

mod config;

pub mod link;

pub mod keep;

mod rescue;

pub mod spool;

pub mod input;

pub mod term;

pub mod desktop;

pub mod run;

pub mod cli;

#[cfg(not(apex_without_compat))]
mod compat;
