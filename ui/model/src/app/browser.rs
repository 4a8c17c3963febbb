//! The controls that only a browser has.

pub(super) mod menu;
pub(super) mod transfer;
