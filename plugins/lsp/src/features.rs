//! The commands, and the features that react to typing and saving.

mod context;
mod outline;
mod places;
mod several;
pub mod switches;

pub mod moves;

pub mod rename;

pub mod actions;
pub mod calls;
pub mod completion;
pub mod diagnostics;
pub mod fallback;
pub mod format;
pub mod freshness;
pub mod highlights;
pub mod hints;
pub mod hover;
pub mod lenses;
pub mod libraries;
pub mod navigation;
pub mod questions;
pub mod signature;
pub mod sources;
pub mod status;
pub mod symbols;

pub mod query;

pub use context::Context;
