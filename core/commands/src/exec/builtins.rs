//! The implementations of the built-in commands.

pub(super) mod build;
pub(super) mod catalogue;
pub(super) mod changes;
pub(super) mod clipboard;
pub(super) mod compare;
mod comparisons;
pub(super) mod dump;
pub(super) mod edit;
pub(super) mod files;
pub(super) mod foreground;
pub(super) mod history;
mod lists;
pub(super) mod live_lists;
pub(super) mod local;
mod locate;
pub(super) mod look;
pub(super) mod next_error;
pub(super) mod open;
pub(super) mod permissions;
mod plumbing;
pub(super) mod reapply;
pub(super) mod settings;
pub(super) mod shell;
pub(super) mod show;
pub(super) mod tools;
pub(super) mod versions;
pub(super) mod windows;
