//! Lines that match a runner's own expressions. The lines after a failure are its detail.

use std::rc::Rc;

use runners::Runner;

use crate::report::{DETAIL_LEN_MAX, Namesakes, Report, Status, append};

pub struct Parser {
    runner: Rc<Runner>,
    failure: Option<Report>,
    namesakes: Namesakes,
}

impl Parser {
    pub fn new(runner: Rc<Runner>) -> Self {
        Self {
            runner,
            failure: None,
            namesakes: Namesakes::default(),
        }
    }

    pub fn read(&mut self, line: &str, reports: &mut Vec<Report>) {
        if let Some(report) = self.report(line) {
            let report = self.namesakes.number(report);
            self.finish(reports);
            match report.status {
                Status::Failed => self.failure = Some(report),
                _ => reports.push(report),
            }
        }
        if let Some(failure) = &mut self.failure {
            append(&mut failure.detail, &format!("{line}\n"), DETAIL_LEN_MAX);
        }
    }

    pub fn finish(&mut self, reports: &mut Vec<Report>) {
        if let Some(mut failure) = self.failure.take() {
            if failure.message.is_empty() {
                failure.message = failure.detail.split_once('\n').unwrap_or_default().1.into();
            }
            reports.push(failure);
        }
    }

    fn report(&self, line: &str) -> Option<Report> {
        let line = &line[..line.floor_char_boundary(DETAIL_LEN_MAX)];
        let patterns = [
            (&self.runner.skipped, Status::Skipped),
            (&self.runner.failed, Status::Failed),
            (&self.runner.passed, Status::Passed),
        ];
        patterns.into_iter().find_map(|(pattern, status)| {
            let captures = pattern.as_ref()?.0.captures(line)?;
            let part = |name| captures.name(name).map(|it| it.as_str().to_owned());
            let name = part("name").unwrap_or_else(|| line.into());
            Some(Report {
                file: part("file").unwrap_or_default(),
                names: part("group").into_iter().chain([name]).collect(),
                status,
                message: part("message").unwrap_or_default(),
                ..Report::default()
            })
        })
    }
}
