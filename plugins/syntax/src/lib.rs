//! Syntax highlighting, folds, selection and outlines from tree-sitter.
//!
//! Only `buffers`, `commands` and `tool` call apex. The other modules are tested natively.

mod languages;

mod nesting;

mod document;

mod highlight;

mod structure;

mod folds;

mod outline;

mod service;

mod buffers;

mod commands;

mod tool;

#[cfg(test)]
mod tests;

apex_sdk::export_tool!(tool::Syntax);
