//! Compares buffers with git's index: gutter marks, hunk commands, `Diff` and `Blame`.

mod hunks;

mod alignment;

mod comparison;

mod attributes;

mod file;

mod staged;

mod filter;

mod index;

mod blame;

mod marks;

mod tool;

apex_sdk::export_tool!(tool::Git);
