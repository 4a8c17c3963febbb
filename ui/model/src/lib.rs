//! The model of apex's user interface, shared by all front ends. It makes no system calls.
//! [`Model`] is its entry point.
//!
//! Read in this order; a module imports only modules above it.

#[doc(hidden)]
pub mod pages;

pub mod config;

pub mod spool;

pub mod handshake;

#[doc(hidden)]
pub mod heartbeat;

pub mod backoff;

pub mod shutdown;

#[doc(hidden)]
pub mod progress;

pub mod layout;

pub mod theme;

pub mod view;

pub mod input;

pub mod win;

mod markdown;

#[doc(hidden)]
pub mod blocks;

#[doc(hidden)]
pub mod html;

#[doc(hidden)]
pub mod browser;

#[doc(hidden)]
pub mod remote;

mod app;

mod model;

pub use self::app::{
    Effect, Embed, Event, FileArgument, Media, Opening, Picture, Region, STDIN_WINDOW,
    TERMINAL_COPY_LEN_MAX, default_keymap, fresh_window, is_built_in, key_table, menu_of,
    menu_reference,
};
pub use self::model::Model;

/// The steps that [`Model`] takes, for the adapter that keeps apex-ui's released `App` working.
#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub mod compat {
    pub use crate::app::{App, Exit};
}
