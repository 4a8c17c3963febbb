//! The text of Rust's test harness, whose JSON needs a nightly compiler.

use std::collections::BTreeMap;

use crate::report::{DETAIL_LEN_MAX, Kind, RESULT_COUNT_MAX, Report, Status, append};

#[derive(Default)]
pub struct Parser {
    /// A test whose own output has come between its name and its status.
    unfinished: Option<String>,
    /// The test whose output is being read, after all tests have run.
    shown: Option<Report>,
    /// The status of the tests in the current section of output.
    section: Option<Status>,
    /// A test's output can look like the harness's, so the status in a test's own line holds.
    known: BTreeMap<Vec<String>, Status>,
    /// The number of tests that the harness has announced.
    count: usize,
    pub is_unfinished: bool,
}

impl Parser {
    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) {
        let heading = line
            .strip_prefix("---- ")
            .and_then(|it| self.in_section(it.strip_suffix(" stdout ----")?));
        let section = match line {
            "successes:" => Some(Status::Passed),
            "failures:" => Some(Status::Failed),
            _ => None,
        };
        if heading.is_some() || section.is_some() {
            self.finish(reports);
            self.section = section.or(self.section);
            self.shown = heading;
        } else if let Some(shown) = &mut self.shown {
            append(&mut shown.detail, &format!("{line}\n"), DETAIL_LEN_MAX);
        } else if line.starts_with("running ") || line.starts_with("test result: ") {
            self.is_unfinished = line.starts_with("running ") && line.contains(" test");
            let count = line.split(' ').nth(1).and_then(|it| it.parse().ok());
            self.count = self.count.saturating_add(count.unwrap_or_default());
            self.section = None;
        } else if let Some(name) = line.strip_prefix("    ").filter(|_| self.section.is_some()) {
            // Only these lists name a test if cargo is quiet, or if output has hidden its status.
            reports.extend(self.in_section(name));
        } else if let Some(name) = line.strip_suffix(": test").filter(|_| !self.is_unfinished) {
            reports.push(Report {
                kind: Kind::Listed,
                ..report(name, Status::Unknown)
            });
        } else if let Some(name) = overflowing(line) {
            reports.push(Report {
                message: "stack overflow".into(),
                ..report(name, Status::Failed)
            });
        } else if self.section.is_none() && self.is_unfinished {
            // On standard error, trybuild reports the files of one test in the same form.
            reports.extend(self.result(line));
        }
    }

    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        reports.extend(self.shown.take_if(|it| it.status == Status::Passed));
        if let Some(mut failure) = self.shown.take() {
            let detail = &failure.detail;
            let cause = detail
                .rsplit_once(" panicked at ")
                .map_or(detail.as_str(), |it| it.1);
            let is_message =
                |line: &&str| !line.starts_with("note: run") && *line != "stack backtrace:";
            failure.message = Vec::from_iter(cause.lines().take_while(is_message)).join("\n");
            // The line of a panic in a documentation test is one of generated code.
            if failure.names[0].contains('.')
                && let Some((_, rest)) = failure.message.split_once(":\n")
            {
                failure.message = rest.into();
            }
            reports.push(failure);
        }
    }

    /// Returns the result of a test that a section names, unless the run has no such test.
    fn in_section(&self, name: &str) -> Option<Report> {
        let mut report = report(name, Status::Unknown);
        let guess = self.section.filter(|_| self.known.len() < self.count);
        report.status = self.known.get(&report.names).copied().or(guess)?;
        Some(report)
    }

    fn result(&mut self, mut line: &str) -> Option<Report> {
        if let Some((name, rest)) = line
            .split_once("test ")
            .and_then(|it| it.1.split_once(" ... "))
        {
            self.unfinished = Some(name.into());
            line = rest;
        }
        let (word, reason) = line.split_once(", ").unwrap_or((line, ""));
        let status = match word {
            "ok" => Status::Passed,
            "FAILED" => Status::Failed,
            "ignored" => Status::Skipped,
            _ => return None,
        };
        let name = self.unfinished.take()?;
        let result = Report {
            message: reason.into(),
            ..report(&name, status)
        };
        if self.known.len() < RESULT_COUNT_MAX {
            self.known.insert(result.names.clone(), status);
        }
        Some(result)
    }
}

/// Returns the name of a test's thread, which is the test's own.
fn overflowing(line: &str) -> Option<&str> {
    let rest = line.strip_suffix(" has overflowed its stack")?;
    let (name, _) = rest.strip_prefix("thread '")?.rsplit_once('\'')?;
    Some(name).filter(|it| *it != "main" && !it.contains(['<', '-', ' ']))
}

fn report(name: &str, status: Status) -> Report {
    let modes = [" - should panic", " - compile fail", " - compile"];
    let name = modes
        .iter()
        .fold(name, |name, mode| name.trim_end_matches(mode));
    let mut report = Report {
        status,
        ..Report::default()
    };
    // A documentation test is named "FILE - ITEM (line N)".
    if let Some((file, item)) = name.split_once(" - ")
        && let Some((_, line)) = item.rsplit_once("(line ")
    {
        report.names = vec![file.into(), item.into()];
        if status == Status::Failed {
            report.detail = format!("{file}:{}\n", line.trim_end_matches(')'));
        }
    } else {
        report.names = name.split("::").map(Into::into).collect();
    }
    report
}
