//! The released paths of the tool host.

pub use crate::tools::packages::{cache, install, manifest, share, watch};
pub use crate::tools::permissions::{follow, grants, programs, prompt};
pub use crate::tools::runtime::{
    check, clock, engine, events, filter, guest, loader, rehearsal, replica,
};
