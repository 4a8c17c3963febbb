//! The text of Rust's test harness, whose JSON needs a nightly compiler.

use crate::report::{DETAIL_LEN_MAX, Report, Status, append};

#[derive(Default)]
pub struct Parser {
    /// A test whose own output has come between its name and its status.
    unfinished: Option<String>,
    /// The failure whose output is being read, after all tests have run.
    failure: Option<Report>,
}

impl Parser {
    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) {
        let heading = line
            .strip_prefix("---- ")
            .and_then(|it| it.strip_suffix(" stdout ----"));
        if heading.is_some() || line == "failures:" {
            self.finish(reports);
            self.failure = heading.map(|name| report(name, Status::Failed));
        } else if let Some(failure) = &mut self.failure {
            append(&mut failure.detail, &format!("{line}\n"), DETAIL_LEN_MAX);
        } else {
            reports.extend(self.result(line));
        }
    }

    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        if let Some(mut failure) = self.failure.take() {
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

    fn result(&mut self, mut line: &str) -> Option<Report> {
        if let Some((name, rest)) = line
            .split_once("test ")
            .and_then(|it| it.1.split_once(" ... "))
        {
            self.unfinished = Some(name.into());
            line = rest;
        }
        let status = match line.split(',').next()? {
            "ok" => Status::Passed,
            "FAILED" => Status::Failed,
            "ignored" => Status::Skipped,
            _ => return None,
        };
        Some(report(&self.unfinished.take()?, status))
    }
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
        report.detail = format!("{file}:{}\n", line.trim_end_matches(')'));
    } else {
        report.names = name.split("::").map(Into::into).collect();
    }
    report
}
