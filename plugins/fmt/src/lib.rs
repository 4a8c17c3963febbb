//! fmt: when the user puts a file, the formatter of its language goes over it.
//!
//! Which one that is stands in [`formatters`], which knows nothing of apex and is tested on any
//! machine; the `tool` module runs it and exists only in the component.

pub mod formatters;

pub mod config;

mod ignore;

mod rust;

pub mod plan;

#[cfg(target_family = "wasm")]
mod tool;
