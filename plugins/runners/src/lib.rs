//! Finds a project's tests and tasks, and the commands that run them. Paths are absolute unless a
//! comment says otherwise, and lines count from 0.
//!
//! Read in this order; a module imports only modules above it.

// `lenient_types!` names the crate in a string.
extern crate self as runners;

pub mod disk;

pub mod lenient;

mod colour;

mod lines;

mod saving;

mod trust;

mod definitions;

pub mod doctor;

pub mod environment;

pub mod shell;

pub mod managers;

pub mod vscode;

pub mod fields;

pub mod variables;

pub mod inputs;

pub mod tasks_file;

pub mod cargo;

mod names;

pub mod java;

mod runner;

pub mod scripts;

mod test_script;

mod outline;

mod package;

mod exclusion;

mod setup;

mod evidence;

mod catalogue;

#[cfg(test)]
mod tests;

pub use catalogue::{Row, Runners};
pub use colour::plain;
pub use definitions::{BuiltIn, definitions};
pub use exclusion::exclusion;
pub use lines::LineMap;
pub use managers::python;
pub use names::{ANY, NOTE, Test};
pub use outline::Item;
pub use package::{Invocation, Package, Source};
pub use runner::{Debugging, Format, Naming, Pattern, Runner, is_named};
pub use saving::save_project;
pub use setup::{Setup, with_options};
pub use test_script::Extent;
pub use trust::{await_trust, check_trust, is_undecided};
