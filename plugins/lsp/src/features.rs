//! The commands, and the features that react to typing and saving.

mod context;
mod places;

pub mod actions;
pub mod completion;
pub mod diagnostics;
pub mod format;
pub mod freshness;
pub mod hover;
pub mod navigation;
pub mod rename;
pub mod signature;
pub mod status;
pub mod symbols;

pub use context::Context;
