//! The sources of the bundled tools and their SDKs. This crate is internal.
//!
//! `cargo install` copies only programs, so `apex` itself carries these files. Only the outermost
//! crate depends on this one, so that editing a tool recompiles nothing else.

/// The path in the repository and the contents of each file, sorted by path.
pub static FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/files.rs"));
