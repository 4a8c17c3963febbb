//! Editing rules as functions of text: words, languages, indentation and selections.

pub mod word;

pub mod language;

pub mod indent;

mod selection;

mod plan;

pub use self::plan::Plan;
pub use self::selection::{Selection, Selections};
