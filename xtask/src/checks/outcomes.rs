//! Runs tests, and keeps the result and the time of each.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde_json::Value;

use crate::process::{ProcessError, Step};
use crate::say::say;

const SLOWEST_COUNT: usize = 20;

/// The tests that have ended, by their program's source and their name.
#[derive(Debug, Default)]
pub(super) struct Outcomes(BTreeMap<(PathBuf, String), Outcome>);

#[derive(Debug)]
struct Outcome {
    has_passed: bool,
    elapsed: Duration,
}

impl Outcomes {
    /// Runs the named tests of one program.
    pub(super) fn run(
        &mut self,
        source: &Path,
        program: Step,
        names: &[&str],
    ) -> Result<(), ProcessError> {
        // Rust's test runner reports times only with unstable options. The value names no crate,
        // so a compiler that a test starts stays stable.
        let program = program.env("RUSTC_BOOTSTRAP", "test_runner");
        program
            .words("-Zunstable-options --format=json --report-time --exact")
            .unshown_args(names)
            .read_lines(|line| self.read(source, line))
    }

    /// Stops at the summary, because a process that a test has left behind may hold the pipe open.
    fn read(&mut self, source: &Path, line: &str) -> ControlFlow<()> {
        // The programs that tests start may write to the same output.
        let (other, json) = line.split_at(line.find(r#"{ "type": "#).unwrap_or(line.len()));
        if !other.is_empty() {
            say(other);
        }
        let message: Value = serde_json::from_str(json).unwrap_or_default();
        let event = message["event"].as_str().unwrap_or("started");
        match (message["name"].as_str(), event) {
            (_, "started") => {}
            (None, _) => return ControlFlow::Break(()),
            (Some(name), "timeout") => say(&format!("{name} is still running")),
            (Some(name), _) => {
                let outcome = Outcome {
                    has_passed: event == "ok",
                    elapsed: Duration::from_secs_f64(message["exec_time"].as_f64().unwrap_or(0.0)),
                };
                say(&format!("{name} ... {event}"));
                for text in ["stdout", "message"].map(|key| message[key].as_str()) {
                    text.into_iter().for_each(say);
                }
                self.0.insert((source.into(), name.into()), outcome);
            }
        }
        ControlFlow::Continue(())
    }

    pub(super) fn has_passed(&self, source: &Path, name: &str) -> bool {
        let outcome = self.0.get(&(source.into(), name.into()));
        outcome.is_some_and(|outcome| outcome.has_passed)
    }

    /// Returns a table of the tests that took longest.
    pub(super) fn slowest(&self) -> String {
        let mut tests = Vec::from_iter(&self.0);
        tests.sort_by_key(|(_, outcome)| Reverse(outcome.elapsed));
        let mut table = "the most expensive tests, in seconds beside other tests".to_owned();
        for ((source, name), outcome) in tests.into_iter().take(SLOWEST_COUNT) {
            let seconds = outcome.elapsed.as_secs_f64();
            table += &format!("\n{seconds:>9.1}  {} {name}", title(source));
        }
        table
    }

    /// Returns the numbers of passed and failed tests, after the names of the latter.
    pub(super) fn summary(&self) -> Vec<String> {
        let failed = self.0.iter().filter(|(_, outcome)| !outcome.has_passed);
        let line = |((source, name), _): (&(PathBuf, String), _)| {
            format!("failed: {} {name}", title(source))
        };
        let mut lines = Vec::from_iter(failed.map(line));
        let failed_count = lines.len();
        let passed_count = self.0.len() - failed_count;
        lines.push(format!("{passed_count} passed, {failed_count} failed"));
        lines
    }
}

/// Returns a short name for the test program with this source.
pub(super) fn title(source: &Path) -> String {
    let source = source.to_string_lossy();
    let mut short = ["/src/lib.rs", "/src/main.rs", "/main.rs", ".rs"].into_iter();
    let short = short.find_map(|end| source.strip_suffix(end));
    short.unwrap_or(&source).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_read_among_other_output_and_the_slowest_come_first() {
        let (mut outcomes, source) = (Outcomes::default(), Path::new("core/src/lib.rs"));
        let mut read = |line: &str| outcomes.read(source, line).is_break();
        assert!(!read(r#"{ "type": "suite", "event": "started" }"#) && !read("{ a child's line"));
        assert!(!read(
            r#"{ "type": "test", "event": "timeout", "name": "hangs" }"#
        ));
        for number in 0..=SLOWEST_COUNT {
            let event = if number == 3 { "failed" } else { "ok" };
            let end = format!(r#""name": "t{number}", "event": "{event}", "exec_time": {number}"#);
            assert!(!read(&format!(r#"a prompt> {{ "type": "test", {end} }}"#)));
        }
        assert!(read(r#"{ "type": "suite", "event": "failed" }"#));

        let passed = ["t2", "t3", "hangs"].map(|name| outcomes.has_passed(source, name));
        assert_eq!(passed, [true, false, false]);
        let summary = ["failed: core t3", "20 passed, 1 failed"];
        assert_eq!(outcomes.summary(), summary);
        let slowest = outcomes.slowest();
        let rows = Vec::from_iter(slowest.lines().skip(1).map(str::trim));
        assert_eq!((rows[0], rows[19]), ("20.0  core t20", "1.0  core t1"));
        assert_eq!(rows.len(), SLOWEST_COUNT);
    }
}
