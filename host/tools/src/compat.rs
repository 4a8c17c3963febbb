//! Paths and names from earlier releases. Nothing inside apex uses them.

pub(crate) mod engine;
pub(crate) mod events;
pub(crate) mod follow;
pub(crate) mod limits;
mod manifest;
pub(crate) mod tools;
pub(crate) mod watch;
