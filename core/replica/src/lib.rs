//! The replicated model of apex: pure, deterministic, without clock, I/O, threads or randomness.
//!
//! Read in this order; a module imports only modules above it.
#![no_std]

extern crate alloc;
#[cfg(test)]
extern crate std;

#[cfg(test)]
mod dice;

pub mod limits;

pub mod timeouts;

pub mod sort;

pub mod small_map;

pub mod canary;

pub mod ids;

pub mod bytes;

pub mod text;

pub mod word;

pub mod selection;

pub mod plan;

pub mod sam;

pub mod model;

pub mod settings;

pub mod stored;

pub mod protocol;

pub mod log;

pub mod journal;

pub mod replica;

#[cfg(test)]
mod golden_tests;
