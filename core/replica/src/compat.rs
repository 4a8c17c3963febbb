//! Paths and names from earlier releases. Nothing inside apex uses them.

pub(crate) mod authority;
pub(crate) mod client;
pub(crate) mod editing;
mod errors;
pub(crate) mod features;
pub(crate) mod model;
mod node_methods;
pub(crate) mod node_paths;
pub(crate) mod records;
