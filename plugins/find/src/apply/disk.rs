//! Edits the closed files of a large replacement on disk, without a window for each.

use std::collections::BTreeMap;

use apex_sdk::Error;
use apex_sdk::files::{self, LineEdit};

use crate::results::Edit;

#[derive(Default)]
pub struct DiskEdits {
    root: String,
    /// By path from the root.
    waiting: BTreeMap<String, Vec<Edit>>,
    /// The number of lines of each request.
    running: BTreeMap<u64, usize>,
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

    /// Asks for all edits at once, which makes them one job. Returns whether that has ended.
    pub fn advance(&mut self) -> bool {
        while let Some((path, edits)) = self.waiting.pop_first() {
            let edits = Vec::from_iter(edits.into_iter().map(line_edit));
            match files::edit_lines(&format!("{}/{path}", self.root), &edits) {
                Ok(request) => drop(self.running.insert(request, edits.len())),
                Err(error) => self
                    .skipped
                    .push(format!("{path} skipped: {}\n", error.message)),
            }
        }
        self.running.is_empty()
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
