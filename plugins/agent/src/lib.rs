//! A client for version 1 of the Agent Client Protocol, with one conversation for each project.
//!
//! Read in this order; a module imports only modules above it.

mod text;

mod protocol;

mod config;

mod markdown;

mod calls;

mod transcript;

mod settings;

mod updates;

mod peer;

mod merge;

mod files;

mod permission;

mod connection;

mod login;

mod session;

mod mode;

mod context;

mod completions;

mod turns;

mod review;

mod dialogue;

mod choices;

mod conversation;

mod tool;

apex_sdk::export_tool!(tool::Agent);
