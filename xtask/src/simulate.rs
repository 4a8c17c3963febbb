//! `cargo xtask sim` and `vectors`: the test programs that take arguments.

use std::ffi::OsString;

use crate::ChoreError;
use crate::process::Step;

/// Runs files of cases for the Edit command language.
pub(crate) fn vectors(files: &[OsString]) -> Result<(), ChoreError> {
    let cargo = Step::new("cargo").words("run --release --quiet --package apex-vectors --");
    Ok(files.iter().fold(cargo, Step::arg).run()?)
}

/// Runs worlds of the simulator.
pub(crate) fn sim(words: &[OsString]) -> Result<(), ChoreError> {
    let is_canaries = words.iter().any(|word| word == "--canaries");
    let features = if is_canaries {
        "--features canaries --"
    } else {
        "--"
    };
    let cargo = Step::new("cargo").words("run --release --quiet --package apex-sim");
    let cargo = cargo.words(features);
    Ok(words.iter().fold(cargo, Step::arg).run()?)
}
