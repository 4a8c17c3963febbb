//! Reports tests that cannot run on this machine.
//!
//! Rust's test runner cannot skip a test at run time, and it hides the output of tests that pass.
//! The report therefore goes directly to standard error, and to the file named by `APEX_SKIPPED`,
//! which `cargo xtask test` lists at the end of its run.

use std::fs::OpenOptions;
use std::io::Write as _;

const PREFIX: &str = "SKIPPED ";

/// Reports that the current test cannot run, and why: `return skip("needs root");`.
pub fn skip(reason: &str) {
    let thread = std::thread::current();
    let test = thread.name().unwrap_or("unnamed test");
    report(&format!("{PREFIX}{test}: {reason}"));
}

/// Repeats the reports in the standard error of a test that ran in another process.
pub(super) fn relay(stderr: &[u8]) {
    String::from_utf8_lossy(stderr)
        .lines()
        .filter(|line| line.starts_with(PREFIX))
        .for_each(report);
}

fn report(line: &str) {
    let line = format!("{line}\n");
    std::io::stderr().write_all(line.as_bytes()).unwrap();
    if let Some(path) = std::env::var_os("APEX_SKIPPED") {
        let file = OpenOptions::new().create(true).append(true).open(path);
        file.unwrap().write_all(line.as_bytes()).unwrap();
    }
}
