//! The history of a session: file versions, project snapshots, and taking operations back.
//!
//! This crate is internal to the daemon, which it reaches only through `apply::host::Host`.
//! See `docs/internals/history.md`.
//!
//! Read in this order; a module imports only modules above it.

#[cfg(test)]
mod testing;

#[doc(hidden)]
pub mod error;

#[doc(hidden)]
pub mod model;

pub mod names;

mod plan;

mod clock;

mod store;

#[doc(hidden)]
pub mod apply;

#[doc(hidden)]
pub mod service;

#[doc(hidden)]
pub mod timeline;
