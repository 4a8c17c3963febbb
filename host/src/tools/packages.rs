//! What a tool is on disk: its manifest, and how it is found, installed, shared and cached.
//!
//! Read in this order; a module imports only modules above it.

pub(super) mod keys;

pub mod manifest;

pub(super) mod bundled;

pub(super) mod sections;

pub mod cache;

pub mod watch;

pub mod install;

pub mod share;
