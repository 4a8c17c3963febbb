//! The pages of the manual. This crate is internal.
//!
//! Only the outermost crates depend on it, so that editing a page recompiles nothing else.

/// The name and Markdown of each page directly in `docs/`, sorted by name.
pub static PAGES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/pages.rs"));
