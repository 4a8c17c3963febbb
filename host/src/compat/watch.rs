//! The released items of `tools::watch`.

pub use crate::tools::packages::watch::WatchEvent as Sighting;
