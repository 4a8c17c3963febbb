//! The released items of `tools::watch`.

pub use crate::packages::watch::WatchEvent as Sighting;
