//! The text of a `+Grep` window, and the edits that the user has made to it.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::{Error, LineMatch, Result};

/// Starts the first line of the window.
pub const HEADER_MARK: &str = "# ";

/// A line of a file.
#[derive(Clone)]
pub struct Line {
    pub found: LineMatch,
    /// The texts that Apply has given it. After Undo, it can have any of them or its first one.
    pub applied: Vec<String>,
}

/// A line and the text that the user wants it to have.
pub struct Edit {
    pub line: Line,
    pub text: String,
}

/// The lines of one search, by label.
pub struct Results {
    pub root: String,
    /// Why the search may have missed matches.
    pub omission: Option<String>,
    lines: BTreeMap<String, Line>,
}

pub fn label(found: &LineMatch) -> String {
    format!("{}:{}:", found.path.replace('\n', "\\n"), found.line + 1)
}

impl Results {
    /// Returns the results and the text of their window.
    pub fn new(
        root: &str,
        matches: Vec<LineMatch>,
        notice: Option<&str>,
        omission: Option<String>,
    ) -> (Self, String) {
        let mut text =
            format!("{HEADER_MARK}Edit the text after the line numbers, then run Apply.");
        for note in notice.into_iter().chain(omission.as_deref()) {
            text += &format!(" Note: {}.", note.replace('\n', "\\n"));
        }
        text.push('\n');
        let mut lines = BTreeMap::new();
        for found in matches {
            text += &format!("{} {}\n", label(&found), found.text);
            lines.insert(
                label(&found),
                Line {
                    found,
                    applied: Vec::new(),
                },
            );
        }
        (
            Self {
                root: root.into(),
                omission,
                lines,
            },
            text,
        )
    }

    /// Returns the lines that the user has edited at any time, and those that are shown only in
    /// part, since their match may be out of sight. Removed rows are ignored.
    pub fn edits(&self, text: &str) -> Result<Vec<Edit>> {
        let (mut edits, mut seen) = (Vec::new(), BTreeSet::new());
        for (index, row) in text.split('\n').enumerate() {
            // Both the path and the text can contain colons.
            let known = row
                .match_indices(':')
                .find_map(|(at, _)| self.lines.get_key_value(&row[..=at]));
            let problem = match known {
                Some((label, line)) if seen.insert(label) => {
                    let rest = &row[label.len()..];
                    let text = rest.strip_prefix(' ').unwrap_or(rest);
                    if text != line.found.text || !line.applied.is_empty() || line.found.partial {
                        edits.push(Edit {
                            line: line.clone(),
                            text: text.into(),
                        });
                    }
                    continue;
                }
                Some(_) => "repeats a result",
                None if row.trim().is_empty() || (index == 0 && row.starts_with(HEADER_MARK)) => {
                    continue;
                }
                None => "does not start with the file and line of a result",
            };
            let message = format!(
                "nothing was changed: line {} {problem}; fix or delete it",
                index + 1
            );
            return Err(Error::failed(message));
        }
        Ok(edits)
    }

    /// Returns whether replacing the window's text would lose nothing that the user typed.
    pub fn is_applied(&self, text: &str) -> bool {
        self.edits(text)
            .is_ok_and(|edits| edits.iter().all(|edit| edit.line.has_had(&edit.text)))
    }

    pub fn record(&mut self, edit: Edit) {
        if let Some(line) = self.lines.get_mut(&label(&edit.line.found)) {
            line.applied.push(edit.text);
        }
    }
}

impl Line {
    pub fn has_had(&self, text: &str) -> bool {
        self.found.text == text || self.applied.iter().any(|applied| applied == text)
    }
}
