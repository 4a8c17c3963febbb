//! Paths and names from earlier releases. Nothing inside apex uses them.

pub(crate) mod input;
