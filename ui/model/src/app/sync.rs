//! Keeps the user's work safe through start-up, takeovers, disconnects and daemon restarts.

pub(super) mod awaited;
mod closed;
pub(super) mod earlier_edits;
pub(super) mod excerpt;
pub(super) mod exit;
pub(super) mod feed;
pub(super) mod focused;
pub(super) mod inheritance;
pub(super) mod lead;
pub(super) mod overdue;
mod private_edits;
pub(super) mod receive;
pub(super) mod recovery;
mod sole_copies;
pub(super) mod startup;
