//! Runs the formatter of a file's language when the user saves the file.

mod formatters;

mod config;

mod ignore;

mod rust;

mod plan;

mod run;

mod tool;

apex_sdk::export_tool!(tool::Fmt);
