//! The implementations of the built-in commands.

pub(super) mod changes;
pub(super) mod clipboard;
pub(super) mod dump;
pub(super) mod edit;
pub(super) mod files;
pub(super) mod history;
pub(super) mod look;
pub(super) mod open;
pub(super) mod permissions;
pub(super) mod settings;
pub(super) mod shell;
pub(super) mod tools;
pub(super) mod windows;
