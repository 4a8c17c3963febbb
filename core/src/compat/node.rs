//! The released `node` module.

pub use crate::replica::node::*;
pub use crate::replica::{authority, client, replay};
