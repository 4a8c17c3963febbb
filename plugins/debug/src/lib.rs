//! A client for the Debug Adapter Protocol, which debugs one program at a time.
//!
//! Read in this order; a module imports only modules above it.

mod launch;

mod protocol;

mod text;

mod lines;

mod sources;

mod breakpoints;

mod preferences;

mod console;

mod link;

mod mention;

mod variables;

mod stack;

mod threads;

mod exceptions;

mod completions;

mod session;

mod processes;

mod run;

mod hover;

mod assignment;

mod messages;

mod control;

mod marks;

mod outline;

mod windows;

mod debugger;

mod commands;

mod tool;

apex_sdk::export_tool!(tool::DebugTool);
