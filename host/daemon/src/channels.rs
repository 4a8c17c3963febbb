//! How the daemon's tasks reach each other and their clients.
//!
//! A module imports only the modules listed before it.

pub mod send_queue;

#[doc(hidden)]
pub mod reply;

pub(crate) mod subscriptions;

#[doc(hidden)]
pub mod decorations;

#[doc(hidden)]
pub mod tool_channel;

#[doc(hidden)]
pub mod session;

#[doc(hidden)]
pub mod typing;

#[doc(hidden)]
pub mod shared_buffers;

#[doc(hidden)]
pub mod terminal_readers;

pub mod session_link;

#[doc(hidden)]
pub mod tool_port;

pub mod tool_host;

pub(crate) mod daemon;
