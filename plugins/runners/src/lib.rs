//! Finds tests and the commands that run them. Paths are absolute unless a comment says otherwise,
//! and lines count from 0.
//!
//! Read in this order; a module imports only modules above it.

pub mod disk;

mod colour;

mod lines;

mod saving;

mod trust;

pub mod cargo;

mod names;

mod runner;

mod outline;

mod package;

mod catalogue;

#[cfg(test)]
mod tests;

pub use catalogue::Runners;
pub use colour::plain;
pub use lines::LineMap;
pub use names::{ANY, Test};
pub use outline::Item;
pub use package::{Invocation, Package, Source, python};
pub use runner::{Format, Naming, Pattern, Runner};
pub use saving::save_project;
pub use trust::{await_trust, is_undecided};
