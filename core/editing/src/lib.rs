//! Editing as pure functions from a text and its selections to a
//! [`Plan`](apex_replica::plan::Plan).
//!
//! The same function serves one cursor or many, in time that is linear in their number. A function
//! that only selects returns [`Selections`](apex_replica::selection::Selections). Nothing here
//! knows about the screen, so the UI supplies the rows for vertical motion.
#![no_std]

extern crate alloc;
#[cfg(test)]
extern crate std;

#[cfg(test)]
#[path = "../../replica/src/dice.rs"]
mod dice;

mod planning;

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

pub mod conversion;

pub mod vi;

#[cfg(test)]
mod tests;

pub use self::context::Context;
pub use self::context::{Kept, Shelf};
pub use self::planning::PlanError;
