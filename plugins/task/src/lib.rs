//! Runs a project's package scripts, make and just targets, and VS Code tasks in a terminal.
//!
//! Read in this order; a module imports only modules above it.

mod targets;

mod catalogue;

mod script;

mod launch;

mod terminals;

mod tool;

apex_sdk::export_tool!(tool::Tasks);
