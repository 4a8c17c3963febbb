//! Paths from earlier releases. Nothing inside apex uses them.

pub use crate::editing::{indent, language, word};
pub use crate::model::{
    buffer, decoration, encoding, entry, format, layout, meta, mru, plumb, preset, proposal,
    registry, state, term, window,
};
pub use crate::protocol::{v2 as message, wire};
pub use crate::replica::private;
pub use crate::sam::{address, command, regexp};
pub use crate::text::{charset, edit, name};

/// The released `node` module.
pub mod node {
    pub use crate::replica::node::*;
    pub use crate::replica::{authority, client, replay};
}
