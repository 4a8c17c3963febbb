//! A client for language servers. `docs/internals/lsp.md` explains the design.
//!
//! The groups of modules are in dependency order.

mod protocol;

mod markup;
use apex_sdk::tasks;
mod text;

mod document;

mod config;
mod edit;

mod root;

mod server;

mod workspace;

mod features;

mod doctor;

mod tool;

apex_sdk::export_tool!(tool::Lsp);
