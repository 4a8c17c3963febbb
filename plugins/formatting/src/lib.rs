//! Decides what the tools `fmt`, `lsp` and `tidy` may rewrite.

pub mod exempt;

mod blocks;

pub mod scope;
