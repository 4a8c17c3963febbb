//! Syntax highlighting, folds, selection and outlines from tree-sitter, for any set of grammars.
//!
//! The bundled tool `syntax` and every language package are this engine with their own grammars.
//! Only `buffers`, `commands` and `tool` call apex. The bundled tool tests the others natively.

mod dialect;

mod draft;

pub mod languages;

mod excerpt;

mod nesting;

mod trees;

pub mod document;

mod embedded;

pub mod highlight;

pub mod structure;

pub mod folds;

pub mod outline;

pub mod service;

pub mod sample;

pub mod buffers;

mod commands;

mod tool;

pub use languages::{Grammars, Language};
pub use tool::Syntax;
