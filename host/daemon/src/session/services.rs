//! The parts of a session. Each owns its state, and shares only the [`super::context::Context`].

mod history_errors;
mod launcher;

pub(super) mod commands;
pub(super) mod files;
pub(super) mod journal;
pub(super) mod presence;
pub(super) mod processes;
pub(super) mod terminals;
pub(super) mod tools;
pub(super) mod versions;

pub(super) use self::launcher::Launcher;
