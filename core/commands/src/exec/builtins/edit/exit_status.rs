//! Decides by a program's exit status whether its output may replace the user's text.

use alloc::format;

use apex_replica::protocol::v2::ErrorCode;

use crate::exec::error::{Error, Result};

/// Exit codes of `sh` for a command that is not executable or not found.
const NOT_RUN: [i32; 2] = [126, 127];
/// Exit codes above this one report a signal.
const SIGNALLED: i32 = 128;

/// The fate of the output of a program that has failed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OnFailure {
    /// A filter that fails halfway has printed only a part of the text.
    Discard,
    /// It is used unless it is empty. `<diff a b` has status 1, and vim's filters work like this.
    Keep,
}

pub(super) fn check(code: i32, on_failure: OnFailure, output: &str) -> Result {
    if NOT_RUN.contains(&code) && output.is_empty() {
        return Err(Error::logged(
            "the command could not be run; nothing was changed",
        ));
    }
    if code > SIGNALLED {
        let signal = code - SIGNALLED;
        return Err(Error::logged(format!(
            "the command was killed by signal {signal}; nothing was changed"
        )));
    }

    let is_usable = code == 0 || on_failure == OnFailure::Keep && !output.is_empty();
    if is_usable {
        return Ok(());
    }
    Err(Error {
        code: ErrorCode::System,
        ..Error::logged(format!(
            "the command failed with status {code}; nothing was changed \
             (add `|| true` to use its output anyway)"
        ))
    })
}
