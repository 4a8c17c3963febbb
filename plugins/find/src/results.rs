//! The text of a `+Grep` window, and the edits that the user has made to it.

use std::collections::{BTreeMap, BTreeSet};

use apex_sdk::{Error, Layer, LineMatch, Result, Span};

use crate::folders::Folders;
use crate::pattern::Pattern;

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
    pub folders: Folders,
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
        folders: &Folders,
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
                folders: folders.clone(),
                omission,
                lines,
            },
            text,
        )
    }

    /// Returns the label that starts a row, and its line.
    fn line_in(&self, row: &str) -> Option<(&String, &Line)> {
        // Both the path and the text can contain colons.
        row.match_indices(':')
            .find_map(|(at, _)| self.lines.get_key_value(&row[..=at]))
    }

    /// Returns the styles of the labels and the matches in the window's first text.
    pub fn marks(&self, text: &str, pattern: &Pattern) -> Layer {
        let mut spans = Vec::new();
        let mut start = 0;
        for row in text.split_inclusive('\n') {
            if let Some((label, line)) = self
                .line_in(row)
                .filter(|_| spans.len() < Layer::ITEM_COUNT_MAX)
            {
                let end = start + label.chars().count();
                let position = |byte| end + 1 + line.found.text[..byte].chars().count();
                let matches = pattern
                    .matches(&line.found.text)
                    .filter(|at| !at.is_empty());
                spans.push((start..end, "comment"));
                spans.extend(matches.map(|at| (position(at.start)..position(at.end), "match")));
            }
            start += row.chars().count();
        }
        let mut layer = Layer::default();
        for (at, style) in spans.into_iter().take(Layer::ITEM_COUNT_MAX) {
            layer.style(Span::from(at), style);
        }
        layer
    }

    /// Returns the lines that the user has edited at any time, and those that are shown only in
    /// part, since their match may be out of sight. Removed rows are ignored.
    pub fn edits(&self, text: &str) -> Result<Vec<Edit>> {
        let (mut edits, mut seen) = (Vec::new(), BTreeSet::new());
        for (index, row) in text.split('\n').enumerate() {
            let problem = match self.line_in(row) {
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
