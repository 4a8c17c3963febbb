//! The lines in which one of apex's programs reports a failure to another.
//!
//! They arrive on standard error, often through ssh, and perhaps from another release.

use alloc::format;
use alloc::string::String;
use core::fmt::Display;

const PROGRAM_PREFIX: &str = "apex: ";

/// Starts the error of a program, such as `apex proxy`, whose daemon was stopped.
pub const NO_DAEMON: &str = "no daemon is running";

/// Ends the output of the installer's `server.sh` if the server lacks a library or is of another
/// kind.
pub const UNFIT_BUILD: &str = "this build does not run there";

/// Returns the line in which `apex` reports a failure.
pub fn failure_line(failure: &dyn Display) -> String {
    format!("{PROGRAM_PREFIX}{failure}")
}

/// Returns the failure in such a line, or `None` if another program has printed it.
#[must_use]
pub fn failure_in(line: &str) -> Option<&str> {
    line.strip_prefix(PROGRAM_PREFIX)
}

/// Returns what a program has printed, without the name of `apex` at its start.
#[must_use]
pub fn without_program(printed: &str) -> &str {
    printed.trim_start_matches(PROGRAM_PREFIX)
}

/// Returns whether a failure has [`NO_DAEMON`] as its cause.
#[must_use]
pub fn is_no_daemon(failure: &str) -> bool {
    failure.contains(NO_DAEMON)
}

/// Returns whether a failure has [`UNFIT_BUILD`] as its cause.
#[must_use]
pub fn is_unfit_build(failure: &str) -> bool {
    failure.ends_with(UNFIT_BUILD)
}
