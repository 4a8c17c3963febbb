//! The pages of the manual. This crate is internal.
//!
//! Only the outermost crates depend on it, so that editing a page recompiles nothing else.

/// The name and Markdown of each page for users and for authors of tools.
pub static PAGES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/pages.rs"));
