//! The model of apex's user interface, shared by all front ends. It makes no system calls.
//!
//! Read in this order; a module imports only modules above it.

pub mod config;

pub mod spool;

pub mod layout;

pub mod theme;

pub mod view;

pub mod input;

pub mod win;

pub mod app;
