//! Edits the closed files of a large replacement on disk, without a window for each.

use std::collections::BTreeMap;

use apex_sdk::files::{self, LineEdit};
use apex_sdk::{Error, status};

use crate::results::Edit;

/// The most requests at a time. A tool can have 64.
const RUNNING_COUNT_MAX: usize = 32;
/// The progress is shown in steps of this many files.
const PROGRESS_STEP: usize = 100;

#[derive(Default)]
pub struct DiskEdits {
    root: String,
    /// By path from the root.
    waiting: BTreeMap<String, Vec<Edit>>,
    /// The number of lines of each request.
    running: BTreeMap<u64, usize>,
    /// The number of finished files that the status row shows.
    shown_count: Option<usize>,
    pub total_count: usize,
    pub file_count: usize,
    pub line_count: usize,
    /// A line of output for each file that was not changed.
    pub skipped: Vec<String>,
}

impl DiskEdits {
    pub fn new(root: &str, by_file: BTreeMap<String, Vec<Edit>>) -> Self {
        Self {
            root: root.into(),
            total_count: by_file.len(),
            waiting: by_file,
            ..Self::default()
        }
    }

    /// Returns whether the replacement has no such files.
    pub const fn is_empty(&self) -> bool {
        self.total_count == 0
    }

    /// Starts the next edits. Returns whether all have ended.
    pub fn advance(&mut self) -> bool {
        while self.running.len() < RUNNING_COUNT_MAX
            && let Some((path, edits)) = self.waiting.pop_first()
        {
            let edits = Vec::from_iter(edits.into_iter().map(line_edit));
            match files::edit_lines(&format!("{}/{path}", self.root), &edits) {
                Ok(request) => drop(self.running.insert(request, edits.len())),
                Err(error) => self
                    .skipped
                    .push(format!("{path} skipped: {}\n", error.message)),
            }
        }

        self.show_progress();
        self.running.is_empty()
    }

    fn show_progress(&mut self) {
        let done_count = self.total_count - self.waiting.len() - self.running.len();
        let step = done_count - done_count % PROGRESS_STEP;
        let count = (!self.running.is_empty()).then_some(step);
        if std::mem::replace(&mut self.shown_count, count) == count {
            return;
        }

        let total = self.total_count;
        let text = count.map(|count| format!("replaced in {count} of {total} files"));
        // The permission for it is optional.
        status::set_segment(&self.root, &text.unwrap_or_default(), "").ok();
    }

    /// Takes the result of a request. Returns whether that was one of its own.
    pub fn finish(&mut self, request: u64, error: Option<&Error>) -> bool {
        let Some(line_count) = self.running.remove(&request) else {
            return false;
        };
        if let Some(error) = error {
            self.skipped.push(format!("skipped: {}\n", error.message));
        } else {
            self.file_count += 1;
            self.line_count += line_count;
        }
        true
    }
}

fn line_edit(edit: Edit) -> LineEdit {
    LineEdit {
        line: edit.line.found.line,
        before: edit.line.found.text,
        after: edit.text,
    }
}
