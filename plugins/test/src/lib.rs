//! Runs tests and shows their results. The crate `runners` finds them.
//!
//! Read in this order; a module imports only modules above it.

mod report;

mod formats;

mod output;

mod places;

mod results;

mod recorder;

mod state;

mod program;

mod report_files;

mod package_run;

mod run;

mod document;

mod marks;

mod buttons;

mod tree;

mod keys;

mod project;

mod doctor;

mod tool;

#[cfg(test)]
mod tests;

apex_sdk::export_tool!(tool::Tests);
