//! How the daemon's tasks reach each other and their clients.
//!
//! A module imports only the modules listed before it.

pub mod send_queue;

pub(crate) mod reply;

pub(crate) mod subscriptions;

pub(crate) mod decorations;

pub(crate) mod tool_channel;

pub(crate) mod session;

pub mod session_link;

pub(crate) mod tool_port;

pub mod tool_host;

pub(crate) mod daemon;
