//! The browser's controls, context menus, file transfers and logins.

pub(super) mod access;
pub(super) mod bars;
mod buttons;
mod lists;
pub(super) mod menu;
pub(super) mod panes;
pub(super) mod presses;
pub(super) mod transfer;

pub(super) use self::buttons::Offers;
