//! Paths and names from earlier releases. Nothing inside apex uses them.

pub use crate::storage::{disk, files, journal};
