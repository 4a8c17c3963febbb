//! apex: the terminal user interface and the command line.
//!
//! Read in this order; a module imports only modules above it.

mod path;

mod config;

pub mod link;

pub mod keep;

mod rescue;

pub mod spool;

pub mod layout;

pub mod theme;

pub mod view;

pub mod input;

mod win;

pub mod app;

pub mod term;

pub mod desktop;

pub mod run;

pub mod cli;
