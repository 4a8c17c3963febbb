//! A client for version 1 of the Agent Client Protocol, with one conversation for each project.
//!
//! Read in this order; a module imports only modules above it.

mod config;

mod transcript;

mod updates;

mod connection;

mod session;

mod context;

mod turns;

mod review;

mod dialogue;

mod conversation;

mod tool;

apex_sdk::export_tool!(tool::Agent);
