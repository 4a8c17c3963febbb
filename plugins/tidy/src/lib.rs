//! Removes trailing whitespace and adds a missing final newline when the user saves a file.

mod rules;
mod strings;

mod policy;

mod tool;

apex_sdk::export_tool!(tool::Tidy);
