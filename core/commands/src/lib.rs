//! The commands of apex, as a state machine without I/O: [`exec`] runs them, and [`sam`] is the
//! language of `Edit`.
//!
//! A module imports only modules above it.
#![no_std]

extern crate alloc;
#[cfg(test)]
extern crate std;

#[cfg(test)]
#[path = "../../replica/src/dice.rs"]
mod dice;

pub mod sam;

pub mod exec;
