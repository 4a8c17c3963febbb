//! Paths and names from earlier releases. Nothing inside apex uses them.

pub(crate) mod follow;
pub(crate) mod tools;

pub use crate::storage::{disk, files, journal};
