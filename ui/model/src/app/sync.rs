//! Keeps the user's work safe through start-up, takeovers, disconnects and daemon restarts.

pub(super) mod awaited;
mod closed;
pub(super) mod connection;
pub(super) mod earlier_edits;
pub(super) mod excerpt;
pub(super) mod exit;
pub(super) mod feed;
pub(super) mod focused;
pub(super) mod inheritance;
pub(super) mod lead;
pub(super) mod overdue;
pub(super) mod pending;
pub(super) mod placeholders;
pub(super) mod presence;
mod private_edits;
pub(super) mod receive;
pub(super) mod recovery;
pub(super) mod session;
mod sole_copies;
pub(super) mod startup;
