//! What a tool may do: capabilities, grants, prompts and project trust.
//!
//! Read in this order; a module imports only modules above it.

pub mod follow;

pub mod programs;

pub mod capability;

pub(crate) mod calls;

pub mod prompt;

pub mod grants;

pub mod live;

pub(super) mod trust_gate;

#[cfg(test)]
pub(crate) mod testing;
