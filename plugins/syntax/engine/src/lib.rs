//! Syntax highlighting, folds, selection and outlines from tree-sitter, for any set of grammars.
//!
//! The bundled tool `syntax` is this engine with its grammars, and packages link theirs into that.
//! Only `buffers` and the modules after it call apex. The bundled tool tests the others natively.

mod dialect;

mod draft;

pub mod definitions;

pub mod languages;

pub mod linked;

mod excerpt;

mod nesting;

mod trees;

mod changes;

mod settling;

mod backlog;

mod known_folds;

pub mod document;

mod embedded;

pub mod highlight;

pub mod structure;

pub mod folds;

pub mod outline;

pub mod service;

pub mod sample;

pub mod buffers;

pub mod picker;

mod commands;

mod tool;

pub use languages::{Grammars, Language};
pub use tool::Syntax;
pub use tree_sitter;
