//! Compares buffers with git's index: gutter marks, hunk commands, `Diff` and `Blame`.

mod comparison;

mod file;

mod index;

mod blame;

mod marks;

mod tool;

apex_sdk::export_tool!(tool::Git);
