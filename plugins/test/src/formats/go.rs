//! The events of `go test -json`.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::report::{DETAIL_LEN_MAX, Kind, Report, Status, append};

/// Further parallel tests have a result, but no output of their own.
const RUNNING_COUNT_MAX: usize = 10_000;

#[derive(Default)]
pub struct Parser {
    running: BTreeMap<String, Running>,
    pub is_unfinished: bool,
}

#[derive(Default)]
struct Running {
    output: String,
    /// The greatest status of its subtests.
    inner: Option<Status>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Event {
    action: String,
    test: Option<String>,
    #[serde(default)]
    output: String,
}

impl Parser {
    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) -> Option<String> {
        let Event {
            action,
            test,
            output,
        } = serde_json::from_str(line).ok()?;
        match (action.as_str(), test) {
            ("run", Some(name)) if self.running.len() < RUNNING_COUNT_MAX => {
                self.is_unfinished = true;
                self.running.insert(name, Running::default());
            }
            // After a crash there is only the line that also names the package.
            ("output", None) if output == "PASS\n" || output == "FAIL\n" => {
                self.is_unfinished = false;
            }
            ("pass", None) => self.is_unfinished = false,
            ("output", None) if !self.is_unfinished => reports.extend(listed(output.trim_end())),
            ("pass", Some(name)) => reports.extend(self.end(&name, Status::Passed)),
            ("skip", Some(name)) => reports.extend(self.end(&name, Status::Skipped)),
            ("fail", Some(name)) => reports.extend(self.end(&name, Status::Failed)),
            ("output", Some(name)) => {
                let frames = ["=== ", "--- FAIL: ", "--- PASS: ", "--- SKIP: "];
                if !frames.iter().any(|it| output.trim_start().starts_with(it))
                    && let Some(test) = self.running.get_mut(&name)
                {
                    append(&mut test.output, &output, DETAIL_LEN_MAX);
                }
            }
            _ => {}
        }
        Some(output)
    }

    /// Fails the tests that a crash or a timeout has interrupted.
    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        while let Some(name) = self.running.keys().next_back().cloned() {
            reports.extend(self.end(&name, Status::Failed));
        }
    }

    fn end(&mut self, name: &str, status: Status) -> Option<Report> {
        let Running { output, inner } = self.running.remove(name).unwrap_or_default();
        for (end, _) in name.match_indices('/') {
            if let Some(parent) = self.running.get_mut(&name[..end]) {
                parent.inner = parent.inner.max(Some(status));
            }
        }
        let has_own_failure =
            status == Status::Failed && (inner != Some(status) || !output.is_empty());
        (inner.is_none() || has_own_failure).then(|| Report {
            names: name.split('/').map(Into::into).collect(),
            status,
            message: match status {
                Status::Passed => String::new(),
                _ => cause(&output).into(),
            },
            detail: output,
            ..Report::default()
        })
    }
}

/// Reads a line of `-list`.
fn listed(line: &str) -> Option<Report> {
    let has_prefix = ["Test", "Example", "Fuzz"]
        .iter()
        .any(|it| line.starts_with(it));
    let is_name = line.chars().all(|it| it.is_alphanumeric() || it == '_');
    (has_prefix && is_name).then(|| Report {
        kind: Kind::Listed,
        names: vec![line.into()],
        ..Report::default()
    })
}

/// Returns the panic, or else the last message. Logs look like errors, but tend to come first.
fn cause(output: &str) -> &str {
    if let Some(panic) = output.lines().find(|it| it.starts_with("panic: ")) {
        return panic;
    }
    let is_message = |line: &str| {
        let word = line.split_whitespace().next().unwrap_or_default();
        word.contains(".go:") && word.ends_with(':')
    };
    let mut rests = output.rmatch_indices("\n ").map(|it| &output[it.0..]);
    rests.find(|it| is_message(it)).unwrap_or(output)
}
