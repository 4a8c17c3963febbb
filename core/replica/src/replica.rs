//! Replication: a node leads some shards and follows the rest. The daemon's node is inside the
//! [`authority`], and every other node is inside a [`client`].
//!
//! Start with [`node`]. The modules from `buffers` to `judge` choose the entries that a leader
//! appends, and `trackers` holds their local state.

pub mod private;

pub mod draft;

pub mod sharing;

pub mod tag_text;

mod trackers;

pub mod node;

pub mod buffers;

pub(crate) mod departures;

pub mod terminals;

pub mod windows;

pub mod undo;

pub mod rewriting;

mod strokes;

mod transcripts;

mod projection;

pub mod judge;

pub mod viewer;

pub mod presence;

pub mod authority;

pub mod feed;

pub mod client;

pub mod anchor;

pub mod views;

pub mod pending;

pub mod replay;

#[cfg(test)]
mod tests;
