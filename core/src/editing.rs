//! Editing as pure functions from a text and its selections to a [`Plan`].
//!
//! The same function serves one cursor or many, in time that is linear in their number. A function
//! that only selects returns [`Selections`]. Nothing here knows about the screen, so the UI
//! supplies the rows for vertical motion.

pub mod word;

pub mod language;

mod settings;

#[doc(hidden)]
pub mod roles;

pub mod claims;

pub mod indent;

mod selection;

mod plan;

mod planning;

#[doc(hidden)]
pub mod markdown;

mod context;

mod cells;

mod syntax;

mod code;

mod delimiters;

pub mod enclosed;

mod tags;

pub mod pairs;

pub mod motion;

mod prefix;

pub mod lines;

pub mod comment;

pub mod reflow;

mod reindent;

pub mod typing;

pub mod clip;

pub mod cursors;

pub mod case;

#[doc(hidden)]
pub mod conversion;

pub mod vi;

#[cfg(test)]
mod tests;

pub use self::context::Context;
#[doc(hidden)]
pub use self::context::{Kept, Shelf};
pub use self::plan::Plan;
pub use self::planning::PlanError;
pub use self::selection::{Selection, Selections};
pub use self::settings::BufferSettings;
