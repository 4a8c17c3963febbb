//! The controls that only a browser has.

pub(super) mod buttons;
pub(super) mod menu;
pub(super) mod transfer;
