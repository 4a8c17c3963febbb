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
    /// The output since the package's verdict, after which only `TestMain` runs.
    epilogue: Option<String>,
    has_failed: bool,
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
                self.has_failed = output == "FAIL\n";
                self.epilogue = Some(String::new());
            }
            ("output", None) if self.epilogue.is_some() => reports.extend(self.after(&output)),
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
        // A benchmark has a result only if it fails or is skipped.
        (self.running).retain(|name, _| self.is_unfinished || !name.starts_with("Benchmark"));
        while let Some(name) = self.running.keys().next_back().cloned() {
            reports.extend(self.end(&name, Status::Failed));
        }
    }

    /// Reads a line after the verdict. Returns an error if it shows that `TestMain` has failed.
    fn after(&mut self, line: &str) -> Option<Report> {
        append(self.epilogue.as_mut()?, line, DETAIL_LEN_MAX);
        // Failed tests explain only the status 1. Without them, the whole package fails.
        let is_exit = line.starts_with("exit status ") || line.starts_with("signal: ");
        let is_hidden = self.has_failed && is_exit && line != "exit status 1\n";
        let detail = self.epilogue.take_if(|_| is_hidden || is_crash(line))?;
        Some(Report {
            kind: Kind::Error,
            names: vec!["After the tests".into()],
            message: line.into(),
            detail,
            ..Report::default()
        })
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
        (inner.is_none() || has_own_failure || status == Status::Skipped).then(|| Report {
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

/// Returns whether a line of `go test -n` starts tests that stop at the first failure.
pub fn has_failfast(line: &str) -> bool {
    let mut flags = line.rsplit(' ').map(|it| it.trim_start_matches('-'));
    let value = flags.find_map(|it| it.strip_prefix("test.failfast"));
    value.is_some_and(|it| {
        it.is_empty() || it.starts_with("=1") || it.to_lowercase().starts_with("=t")
    })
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

fn is_crash(line: &str) -> bool {
    line.starts_with("panic: ") || line.starts_with("fatal error: ")
}

/// Returns the panic, or else the last message. Logs look like errors, but tend to come first.
fn cause(output: &str) -> &str {
    if let Some(panic) = output.lines().find(|it| is_crash(it)) {
        return panic;
    }
    let is_message = |line: &str| {
        let word = line.split_whitespace().next().unwrap_or_default();
        word.contains(".go:") && word.ends_with(':')
    };
    let mut rests = output.rmatch_indices("\n ").map(|it| &output[it.0..]);
    rests.find(|it| is_message(it)).unwrap_or(output)
}
