//! Tests of the daemon over its real socket.

mod bad_input;
mod files;
mod formats;
mod harness;
mod paths;
mod pipes;
mod read_only;
mod reloads;
mod sessions;
