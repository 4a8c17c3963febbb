//! What a tool is on disk: its manifest, and how it is found, installed, shared and cached.
//!
//! Read in this order; a module imports only modules above it.

pub(super) mod keys;

pub(crate) mod start;

pub(crate) mod roles;

pub(crate) mod program;

pub(crate) mod installs;

pub(crate) mod grammar;

pub(crate) mod conventions;

pub(crate) mod data;

pub mod manifest;

pub(crate) mod sections;

pub(crate) mod packing;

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

pub(crate) mod built_in;

pub(crate) mod depot;

pub(crate) mod supplies;

pub mod share;

pub mod test_grant;

pub mod cache;
