//! Turns keys into actions, and holds the input that has to wait.

pub(super) mod actions;
pub(super) mod bindings;
pub(super) mod choice;
pub(super) mod gate;
pub(super) mod intent;
pub(super) mod macros;
pub(super) mod queue;
pub(super) mod task;
pub(super) mod transcript;
pub(super) mod wait;
