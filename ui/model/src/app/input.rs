//! Turns keys into actions, and holds the input that has to wait.

pub(super) mod choice;
mod course;
pub(super) mod gate;
pub(super) mod macros;
pub(super) mod pending;
pub(super) mod queue;
pub(super) mod secrets;
pub(super) mod transcript;
pub(super) mod wait;
