//! What a tool is on disk: its manifest, and how it is found, installed, shared and cached.
//!
//! Read in this order; a module imports only modules above it.

pub(super) mod keys;

pub(crate) mod start;

pub(crate) mod roles;

pub(crate) mod program;

pub mod manifest;

mod sections;

pub(crate) mod diagnosis;

pub(crate) mod receipts;

pub(crate) mod bundled;

pub(crate) mod script;

pub mod watch;

pub(crate) mod strays;

pub mod filters;

pub(crate) mod package;

pub mod install;

mod grant_history;

pub(super) mod request;

pub(crate) mod owner;

pub(super) mod manager;

pub mod share;

pub mod test_grant;

pub mod cache;
