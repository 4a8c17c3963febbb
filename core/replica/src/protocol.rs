//! The messages between clients and the daemon, and their encoding.

pub mod features;

pub mod v2;

pub mod event;

pub mod request;

pub mod wire;
