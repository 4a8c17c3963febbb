//! The values that the history stores. Their serde forms are part of the store's format.

pub mod author;
pub mod hash;
pub mod ids;
pub(crate) mod operation;
pub mod paths;
pub(crate) mod repository;
pub(crate) mod snapshot;
pub mod stamp;
pub mod tree;
