//! Paths and names from earlier releases. Nothing inside apex uses them.

pub use crate::editing::{indent, language, word};
pub use crate::model::{
    buffer, decoration, encoding, entry, format, layout, meta, mru, plumb, preset, proposal,
    registry, state, term, window,
};
pub use crate::protocol::{v2 as message, wire};
pub use crate::replica::private;
pub use crate::sam::{address, command, regexp};
pub use crate::text::{charset, edit, name};

pub(crate) mod authority;
pub(crate) mod client;
pub(crate) mod editing;
mod errors;
mod exec;
pub(crate) mod features;
pub(crate) mod model;
pub mod node;
mod node_methods;
pub(crate) mod node_paths;
pub(crate) mod records;
