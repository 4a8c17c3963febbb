//! Drafts, the one form of a client's edits that the daemon has not stored yet.
//!
//! A draft is a base text and the steps that lead from it to the text on the screen. It needs
//! neither the log nor the buffer, so it can be merged into whatever they have become.
//!
//! ```text
//! typed without the lease --> Unsent --> Proposed --entries--> Arrived --outcome--> Settled
//!                               |                                                      ^
//!                               v the lease arrives                                    |
//! typed with the lease -----> Appended --synced----------------------------------------+
//! ```
//!
//! A refusal, or a snapshot that lacks a step, makes it `Unsent` again. A hunk that conflicts
//! leaves the draft for `+Recovered`. An attachment that has ended gets no confirmations, so its
//! logged steps are `Found` until the next sync. Settled steps at the front become part of the
//! base, and a draft without steps ends.

pub(super) mod arrival;
pub(super) mod history;
mod locate;
pub(super) mod merge;
pub(super) mod patch;
pub(super) mod retrace;
pub mod stored;
pub(super) mod stroke;
#[cfg(test)]
mod tests;
