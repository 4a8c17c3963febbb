//! Paths and names from earlier releases. Nothing inside apex uses them.

pub(crate) mod process;

pub use crate::server::daemon;
pub use crate::storage::{disk, files};

pub mod desk;
pub mod diary;
pub mod journal;
pub mod link;
pub mod registry;
mod requests;
pub mod seam;
pub(crate) mod session;

/// The released `outlet` module.
pub mod outlet {
    pub use crate::channels::send_queue::{Next, SendQueue as Outlet};
}

#[cfg(test)]
mod tests;
