//! Runs the formatter of a file's language, on request and when the user saves the file.

mod formatters;

mod config;

mod ignore;

mod rust;
mod taplo;

mod plan;

mod run;

mod command;

mod doctor;

mod tool;

apex_sdk::export_tool!(tool::Fmt);
