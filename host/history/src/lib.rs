//! The history of a session: file versions, project snapshots, and taking operations back.
//!
//! This crate is internal to the daemon, which it reaches only through `apply::host::Host`.
//! See `docs/internals/history.md`.
//!
//! Read in this order; a module imports only modules above it.

#[cfg(test)]
mod testing;

pub mod error;

pub mod model;

pub mod names;

mod patterns;

pub mod secrets;

mod plan;

mod clock;

mod store;

pub mod apply;

pub mod service;

pub mod timeline;
