//! Finds tests and the commands that run them. Paths are absolute unless a comment says otherwise,
//! and lines count from 0.
//!
//! Read in this order; a module imports only modules above it.

pub mod disk;

pub mod lenient;

mod colour;

mod lines;

mod saving;

mod trust;

mod definitions;

pub mod environment;

pub mod vscode;

pub mod cargo;

mod names;

mod runner;

mod outline;

mod package;

mod exclusion;

mod setup;

mod catalogue;

#[cfg(test)]
mod tests;

pub use catalogue::{Row, Runners};
pub use colour::plain;
pub use definitions::definitions;
pub use exclusion::exclusion;
pub use lines::LineMap;
pub use names::{ANY, NOTE, Test};
pub use outline::Item;
pub use package::{Invocation, Package, Source, python};
pub use runner::{Debugging, Format, Naming, Pattern, Runner, is_named};
pub use saving::save_project;
pub use setup::Setup;
pub use trust::{await_trust, is_undecided};
