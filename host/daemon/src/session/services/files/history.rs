//! Answers `Changes` and `Revert` from the buffers' undo histories.
//!
//! A change is an undo group. Its id contains its author's attachment, and the buffers that one
//! proposal edited share it. Only names and times are kept here, in memory.

pub(super) mod authors;
pub(super) mod listing;
pub(super) mod revert;
