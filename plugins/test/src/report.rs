//! A runner's report on one test, in any format.

use std::collections::BTreeMap;

pub use runners::plain;
use serde::Deserialize;

/// The most bytes that are kept of one test's output.
pub const DETAIL_LEN_MAX: usize = 16 << 10;
/// Further results are only counted, and so are failures beyond twice as many.
pub const RESULT_COUNT_MAX: usize = 100_000;
const LINE_LEN_MAX: usize = 200;

/// A group has the greatest status of its tests.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    #[serde(
        alias = "pending",
        alias = "todo",
        alias = "disabled",
        alias = "focused"
    )]
    Skipped,
    Passed,
    /// A run that includes it has not reported it.
    #[serde(skip)]
    Unknown,
    #[default]
    Failed,
}

impl Status {
    /// Returns its sign and the style of that.
    pub fn sign(self) -> (char, &'static str) {
        match self {
            Self::Skipped => ('○', "warning"),
            Self::Passed => ('✓', "diff.plus"),
            Self::Unknown => ('·', "ui.virtual"),
            Self::Failed => ('✗', "error"),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    #[default]
    Result,
    /// The test or the file exists, and is to run.
    Listed,
    Started,
    /// Something has failed outside any test. Its name says what.
    Error,
    /// The exit status of a command that has reported no test.
    #[serde(skip)]
    Command,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Report {
    pub kind: Kind,
    /// Absolute, or relative to the package. Empty for the unit that was started.
    pub file: String,
    /// With none, the whole file has failed.
    pub names: Vec<String>,
    /// A part of the test that has its own result, but cannot run alone.
    pub subtest: Option<String>,
    /// The number of earlier tests with the same names.
    pub occurrence: usize,
    pub status: Status,
    /// Whether a failure is in the test's set-up or teardown, which runners count as an error.
    pub error: bool,
    /// Why it has failed or was skipped.
    pub message: String,
    /// The `FILE:LINE` that has raised the failure, if the runner knows.
    pub origin: String,
    /// Its output, in which the place of a failure comes before other places.
    pub detail: String,
    /// Whether it counts although its names are not those that were selected.
    pub selected: bool,
    /// Whether it only shows progress until an exact report arrives.
    #[serde(skip)]
    pub is_provisional: bool,
}

/// Numbers the tests that have the same names.
#[derive(Default)]
pub struct Namesakes(BTreeMap<(String, Vec<String>), usize>);

impl Namesakes {
    pub fn number(&mut self, mut report: Report) -> Report {
        let names = report.names.iter().chain(&report.subtest).cloned();
        let key = (report.file.clone(), names.collect());
        if self.0.len() < RESULT_COUNT_MAX || self.0.contains_key(&key) {
            let count = self.0.entry(key).or_default();
            report.occurrence = std::mem::replace(count, *count + 1);
        }
        report
    }
}

/// Returns a text as one short line.
pub fn one_line(text: &str) -> String {
    let mut line = Vec::from_iter(text.split_whitespace().take(LINE_LEN_MAX)).join(" ");
    if line.len() > LINE_LEN_MAX {
        line.truncate(line.floor_char_boundary(LINE_LEN_MAX));
        line.push('…');
    }
    line
}

/// Appends to a text. If that gets too long, its middle is left out.
pub fn append(text: &mut String, more: &str, len_max: usize) {
    text.push_str(more);
    if text.len() > len_max {
        let start = text.floor_char_boundary(len_max / 4);
        let end = text.floor_char_boundary(text.len() - len_max / 2);
        text.replace_range(start..end, "\n[output left out]\n");
        text.shrink_to(2 * len_max);
    }
}
