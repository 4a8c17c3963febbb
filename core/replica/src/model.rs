//! The replicated data: entries, the proposals that ask for them, and the state that they produce.
//!
//! A module imports only the modules listed before it.

pub mod entry;

pub mod role;

pub mod reserved;

pub mod rule;

pub mod panel;

pub mod table;

pub mod console;

pub mod comparison;

pub mod keymap;

mod alerts;

pub mod tool;

pub mod card;

pub mod packaged;

pub mod bundled_tools;

pub mod access;

pub mod place;

pub mod panes;

pub mod records;

pub mod dock_order;

pub mod proposal;

pub mod registry;

pub mod decoration;

pub mod encoding;

pub mod buffer;

pub mod labels;

pub mod format;

pub mod mru;

pub mod window;

pub mod layout;

pub mod term;

pub mod meta;

pub mod plumb;

pub mod state;

pub mod preset;

pub mod switch;
