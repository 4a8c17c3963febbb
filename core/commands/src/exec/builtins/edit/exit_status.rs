//! Decides by a program's exit status whether its output may replace the user's text.

use alloc::format;

use apex_replica::protocol::ErrorCode;

use crate::exec::error::{Error, Result};

/// Exit codes of `sh` for a command that is not executable or not found.
const NOT_RUN: [i32; 2] = [126, 127];
/// Exit codes above this one report a signal.
const SIGNALLED: i32 = 128;

/// The fate of the output of a program that has failed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OnFailure {
    /// A program that fails halfway has printed only a part of the text.
    Discard,
    /// It is used unless it is empty, as in acme's `<diff a b` and in vim's filters.
    Keep,
    /// It is only printed, and the other selections still have to be sent.
    Continue,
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

    let survives_failure = match on_failure {
        OnFailure::Discard => false,
        OnFailure::Keep => !output.is_empty(),
        OnFailure::Continue => true,
    };
    if code == 0 || survives_failure {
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
