//! Decides how to take a period back. Snapshots and present contents go in, and steps or conflicts
//! come out. Nothing here touches a file, a buffer, the database or the clock.
//!
//! A `span` selects the `differences` between two snapshots, which become `steps`. For each file,
//! the `inverse` of its change and its present contents give a `goal`. The changes to
//! git's state are a `transition`.

pub(crate) mod archive;
pub(crate) mod arrivals;
pub(crate) mod conflicts;
pub(crate) mod differences;
pub(crate) mod goal;
pub(crate) mod inverse;
pub(crate) mod lines;
pub(crate) mod moves;
pub(crate) mod notes;
pub(crate) mod overlap;
pub(crate) mod remarks;
pub(crate) mod span;
pub(crate) mod steps;
pub(crate) mod transition;
