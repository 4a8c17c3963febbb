//! The JSON of the service `doctor`. `docs/tools/reference/tool-interface.md` describes the keys.
//!
//! Unknown keys are ignored, so that a tool for a later release still has its checks.

use serde::{Deserialize, Serialize};

pub(super) const SERVICE: &str = "doctor";

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct Request {
    pub(super) role: &'static str,
    pub(super) empty_directory: String,
    pub(super) project_servers: String,
}

/// A tool's answer.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Advice {
    pub(super) checks: Vec<Check>,
    /// A mistake in the tool's configuration.
    pub(super) mistake: Option<String>,
}

/// One program that a tool uses.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) struct Check {
    pub(super) name: String,
    /// The names that it may have. The first that is installed counts.
    pub(super) programs: Vec<String>,
    #[serde(default)]
    pub(super) install: String,
    #[serde(default)]
    pub(super) need: Need,
    pub(super) needed_for: Option<String>,
    /// Another program, without which this one is of no use.
    pub(super) requires: Option<String>,
    /// Whether the interpreter of the project's virtual environment takes precedence.
    #[serde(default)]
    pub(super) virtual_environment: bool,
    #[serde(default)]
    pub(super) trials: Vec<Trial>,
}

#[derive(Clone, Copy, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Need {
    /// It gets a warning if it is missing.
    #[default]
    Expected,
    /// Few users need it, so it is only listed if it is missing.
    Optional,
    /// Also if a trial fails, because a program of this name may do another job.
    Tentative,
}

/// One run that shows whether a program works.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Trial {
    /// Another program than the one that is checked.
    pub(super) program: Option<String>,
    pub(super) arguments: Vec<String>,
    pub(super) seconds: Option<u64>,
    pub(super) input: String,
    /// The service that judges the output. Without one, the exit status decides.
    pub(super) reader: Option<String>,
    pub(super) failure: Option<Explanation>,
}

/// Replaces the usual report of a failed trial. `{program}` stands for the program's path.
#[derive(Deserialize)]
pub(super) struct Explanation {
    pub(super) text: String,
    pub(super) fix: String,
}

/// A reader's answer to the output so far.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Reading {
    pub(super) works: bool,
    pub(super) problem: Option<String>,
    /// All that the program must get in reply to that output, so that a reader needs no state.
    pub(super) input: String,
}
