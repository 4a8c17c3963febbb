//! Replication: a node leads some shards and follows the rest. The daemon's node is inside the
//! [`authority`], and every other node is inside a [`client`].

pub mod private;

#[doc(hidden)]
pub mod recovered;

pub mod node;

pub mod viewer;

pub mod presence;

pub mod authority;

pub mod client;

pub mod anchor;

pub mod sharing;
pub mod views;

pub mod pending;

pub mod replay;

#[cfg(test)]
mod tests;
