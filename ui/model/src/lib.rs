//! The model of apex's user interface, shared by all front ends. It makes no system calls.
//! [`Model`] is its entry point.
//!
//! Read in this order; a module imports only modules above it.

pub mod pages;

pub mod config;

pub mod spool;

pub mod handshake;

pub mod heartbeat;

pub mod backoff;

pub mod progress;

pub mod layout;

pub mod theme;

pub mod view;

pub mod input;

pub mod shutdown;

pub mod win;

mod markdown;

pub mod blocks;

pub mod html;

pub mod browser;

pub mod remote;

mod app;

mod model;

pub use self::app::{
    Effect, Embed, Event, FileArgument, Media, Opening, Picture, Region, STDIN_WINDOW,
    TERMINAL_COPY_LEN_MAX, default_keymap, fresh_window, is_built_in, menu_of,
};
pub use self::model::Model;
