//! A server's log, warnings and progress.

use std::collections::{BTreeMap, VecDeque};

use apex_sdk::{Level, desk};
use serde_json::Value;

use crate::markup::{clip, one_line};

const LINE_COUNT_MAX: usize = 500;
const WARNING_COUNT_MAX: usize = 8;
const LINE_LEN_MAX: usize = 500;
const JOB_COUNT_MAX: usize = 64;

#[derive(Default)]
pub struct Log {
    lines: VecDeque<String>,
    /// The start of standard error, which usually says why a server did not start.
    pub first_errors: String,
    /// Standard error since its last line feed.
    partial_line: Vec<u8>,
    /// The notice of each topic that has been shown.
    notices: BTreeMap<String, Option<u64>>,
}

impl Log {
    pub fn add(&mut self, text: &str) {
        for line in clip(text, 64 << 10).lines() {
            if self.lines.len() == LINE_COUNT_MAX {
                self.lines.pop_front();
            }
            self.lines.push_back(one_line(line));
        }
    }

    pub fn add_stderr(&mut self, bytes: &[u8]) {
        let text = String::from_utf8_lossy(bytes);
        self.first_errors
            .push_str(clip(&text, 200 - self.first_errors.len()));
        for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
            let room = LINE_LEN_MAX - self.partial_line.len();
            self.partial_line.extend(piece.iter().take(room));
            if piece.ends_with(b"\n") {
                let line = std::mem::take(&mut self.partial_line);
                self.add(&String::from_utf8_lossy(&line));
            }
        }
    }

    /// Logs a problem, and shows it if it is the first on its topic.
    pub fn warn(&mut self, topic: &str, text: &str) {
        self.add(text);
        if self.notices.len() < WARNING_COUNT_MAX {
            let notify = || desk::notify(Level::Warning as u32, &one_line(text)).ok();
            self.notices.entry(one_line(topic)).or_insert_with(notify);
        }
    }

    /// Removes the notice of a problem that is over.
    pub fn withdraw(&mut self, topic: &str) {
        if let Some(Some(notice)) = self.notices.remove(&one_line(topic)) {
            desk::clear(notice);
        }
    }

    pub fn clear_warnings(&mut self) {
        let notices = std::mem::take(&mut self.notices).into_values();
        notices.flatten().for_each(desk::clear);
    }

    pub fn lines(&self) -> impl Iterator<Item = &String> {
        self.lines.iter()
    }
}

#[derive(Default)]
pub struct Progress {
    jobs: BTreeMap<String, Job>,
    /// The errors that the server shows as jobs that stay open, by their tokens.
    failures: BTreeMap<String, String>,
    /// From rust-analyzer's status extension, which also covers the gaps between its jobs.
    pub is_quiescent: Option<bool>,
}

struct Job {
    title: String,
    percentage: Option<u32>,
}

/// A change to the errors that a server reports as progress, with the text of the error.
#[derive(Debug, PartialEq, Eq)]
pub enum Failure {
    Began(String),
    Ended(String),
}

impl Progress {
    /// Takes the parameters of `$/progress`, whose `value` can also be a partial result.
    pub fn update(&mut self, params: &Value) -> Option<Failure> {
        let token = params["token"].to_string();
        let value = &params["value"];
        let title = value["title"].as_str().unwrap_or_default();
        let percentage = value["percentage"]
            .as_f64()
            .map(|done| (done as u32).min(100));

        match value["kind"].as_str()? {
            "begin" if is_failure(title) => {
                let parts = [Some(title), value["message"].as_str()];
                let text = one_line(&Vec::from_iter(parts.into_iter().flatten()).join(": "));
                if self.failures.len() < JOB_COUNT_MAX {
                    self.failures.insert(token, text.clone());
                }
                return Some(Failure::Began(text));
            }
            "begin" if self.jobs.len() < JOB_COUNT_MAX => {
                let title = one_line(title);
                self.jobs.insert(token, Job { title, percentage });
            }
            "report" => {
                let job = self.jobs.entry(token);
                job.and_modify(|job| job.percentage = percentage.or(job.percentage));
            }
            _ => {
                self.jobs.remove(&token);
                return self.failures.remove(&token).map(Failure::Ended);
            }
        }
        None
    }

    /// Returns an error that the server still reports.
    pub fn failure(&self) -> Option<&str> {
        self.failures.values().next().map(String::as_str)
    }

    /// Returns whether answers may be incomplete. LSP has no flag for that, so titles must do.
    pub fn is_indexing(&self) -> bool {
        let is_indexing = |job: &Job| {
            let title = job.title.to_lowercase();
            ["index", "load", "initializ", "setting up"]
                .iter()
                .any(|word| title.contains(word))
        };
        self.is_quiescent
            .map_or_else(|| self.jobs.values().any(is_indexing), |is_idle| !is_idle)
    }

    pub fn is_idle(&self) -> bool {
        self.jobs.is_empty() && !self.is_indexing()
    }

    pub fn summary(&self) -> Option<String> {
        let Some(job) = self.jobs.values().next() else {
            return self.is_indexing().then(|| "indexing".into());
        };
        let title = if job.title.is_empty() {
            "working"
        } else {
            clip(&job.title, 24)
        };
        Some(
            job.percentage
                .map_or_else(|| title.into(), |done| format!("{title} {done}%")),
        )
    }
}

/// Returns whether a job's title announces an error. LSP has no flag for that either.
fn is_failure(title: &str) -> bool {
    let title = title.to_lowercase();
    let words = title.split(|c: char| !c.is_alphanumeric());
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    matches!(
        words[..],
        ["error" | "failed" | "cannot" | "unable", ..] | [.., "error" | "failed" | "failure"]
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_error_that_stays_open_is_not_a_job() {
        let mut progress = Progress::default();
        let report = |value: Value| json!({"token": 1, "value": value});
        let begin = json!({"kind": "begin", "title": "Error loading workspace", "message": "why"});
        let text = || "Error loading workspace: why".to_owned();
        assert_eq!(
            progress.update(&report(begin)),
            Some(Failure::Began(text()))
        );
        assert!(progress.is_idle() && progress.failure().is_some());
        let end = report(json!({"kind": "end"}));
        assert_eq!(progress.update(&end), Some(Failure::Ended(text())));
        let begin = json!({"kind": "begin", "title": "Loading error.rs"});
        assert_eq!(progress.update(&report(begin)), None);
        assert!(progress.is_indexing() && progress.failure().is_none());
    }
}
