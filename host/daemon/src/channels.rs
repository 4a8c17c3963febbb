//! How the daemon's tasks reach each other and their clients.
//!
//! A module imports only the modules listed before it.

pub mod send_queue;

pub mod reply;

pub(crate) mod subscriptions;

pub mod decorations;

pub mod tool_channel;

pub mod session;

pub mod typing;

pub mod shared_buffers;

pub mod terminal_readers;

pub mod session_link;

pub mod tool_port;

pub mod tool_host;

pub(crate) mod daemon;
