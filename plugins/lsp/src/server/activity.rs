//! A server's log, warnings and progress.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use apex_sdk::{Level, desk};
use lsp_types::{ProgressParams, ProgressParamsValue, WorkDoneProgress};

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
    topics: BTreeSet<String>,
    notices: Vec<u64>,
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
        if self.topics.len() < WARNING_COUNT_MAX && self.topics.insert(one_line(topic)) {
            self.notices
                .extend(desk::notify(Level::Warning as u32, &one_line(text)));
        }
    }

    pub fn clear_warnings(&mut self) {
        self.topics.clear();
        self.notices.drain(..).for_each(desk::clear);
    }

    pub fn lines(&self) -> impl Iterator<Item = &String> {
        self.lines.iter()
    }
}

#[derive(Default)]
pub struct Progress {
    jobs: BTreeMap<String, Job>,
    /// From rust-analyzer's status extension, which also covers the gaps between its jobs.
    pub is_quiescent: Option<bool>,
}

struct Job {
    title: String,
    percentage: Option<u32>,
}

impl Progress {
    pub fn update(&mut self, params: ProgressParams) {
        let token = format!("{:?}", params.token);
        let ProgressParamsValue::WorkDone(progress) = params.value;
        match progress {
            WorkDoneProgress::Begin(begin) if self.jobs.len() < JOB_COUNT_MAX => {
                let job = Job {
                    title: one_line(&begin.title),
                    percentage: begin.percentage,
                };
                self.jobs.insert(token, job);
            }
            WorkDoneProgress::Report(report) => {
                let job = self.jobs.entry(token);
                job.and_modify(|job| job.percentage = report.percentage.or(job.percentage));
            }
            _ => drop(self.jobs.remove(&token)),
        }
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
        let job = self.jobs.values().next()?;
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
