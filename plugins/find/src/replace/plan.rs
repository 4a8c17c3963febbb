//! The changes that a replacement would make, and which of them the user has left out.

use std::ops::Range;

use apex_sdk::{Error, LineMatch, Result};

use crate::lines::{content, with_endings};
use crate::pattern::{MATCH_COUNT_MAX, Pattern, Template};
use crate::results::{Edit, Line};

pub struct Plan {
    /// Sorted by file and line.
    lines: Vec<LineMatch>,
    /// In the same order.
    pub changes: Vec<Change>,
    /// Whether the replacement seems to name a group as other editors do.
    pub has_dollar_group: bool,
}

/// The replacement of one match.
pub struct Change {
    /// An index into the plan's lines.
    line: usize,
    /// Its bytes in that line.
    pub at: Range<usize>,
    pub text: String,
    pub is_chosen: bool,
}

/// A file as it would be.
pub struct Preview {
    pub text: String,
    /// The lines of each change in `text`, by its index in the plan.
    pub places: Vec<(usize, Range<u64>)>,
}

impl Plan {
    pub fn new(lines: Vec<LineMatch>, pattern: &Pattern, template: &Template) -> Result<Self> {
        let mut changes = Vec::new();
        for (line, found) in lines.iter().enumerate() {
            for (at, text) in pattern.replacements(&found.text, template) {
                if changes.len() == MATCH_COUNT_MAX as usize {
                    return Err(Error::failed(format!(
                        "over {MATCH_COUNT_MAX} matches; use a narrower pattern"
                    )));
                }
                if found.text[at.clone()] != text {
                    changes.push(Change {
                        line,
                        at,
                        text,
                        is_chosen: true,
                    });
                }
            }
        }
        Ok(Self {
            lines,
            changes,
            has_dollar_group: template.has_dollar_group(),
        })
    }

    pub fn line_of(&self, change: usize) -> &LineMatch {
        &self.lines[self.changes[change].line]
    }

    /// Returns the changes in the same file as one of them.
    pub fn file_of(&self, change: usize) -> Range<usize> {
        let path = &self.line_of(change).path;
        let start = self
            .changes
            .partition_point(|it| self.lines[it.line].path < *path);
        let end = self
            .changes
            .partition_point(|it| self.lines[it.line].path <= *path);
        start..end
    }

    /// Returns the changes of each file.
    pub fn files(&self) -> impl Iterator<Item = Range<usize>> {
        let file_at = |change| (change < self.changes.len()).then(|| self.file_of(change));
        std::iter::successors(file_at(0), move |file| file_at(file.end))
    }

    pub fn chosen_count(&self, changes: Range<usize>) -> usize {
        self.changes[changes]
            .iter()
            .filter(|it| it.is_chosen)
            .count()
    }

    /// Leaves changes out, or includes them again if all are left out.
    pub fn toggle(&mut self, changes: Range<usize>) {
        let is_chosen = self.chosen_count(changes.clone()) == 0;
        for change in &mut self.changes[changes] {
            change.is_chosen = is_chosen;
        }
    }

    /// Returns an edit for each line that has a chosen change.
    pub fn edits(&self) -> Vec<Edit> {
        let lines = self.changes.chunk_by(|a, b| a.line == b.line);
        let chosen = lines.filter(|changes| changes.iter().any(|it| it.is_chosen));
        let edit = |changes: &[Change]| Edit {
            line: Line {
                found: self.lines[changes[0].line].clone(),
                applied: Vec::new(),
            },
            text: self.rewrite(changes),
        };
        chosen.map(edit).collect()
    }

    /// Returns the new text of the line that some changes share.
    fn rewrite(&self, changes: &[Change]) -> String {
        let mut text = self.lines[changes[0].line].text.clone();
        for change in changes.iter().rev().filter(|it| it.is_chosen) {
            text.replace_range(change.at.clone(), &change.text);
        }
        text
    }

    /// Applies a file's chosen changes to its text. Like `Apply`, it skips lines that have changed.
    pub fn preview(&self, file: Range<usize>, old: &str) -> Preview {
        let mut preview = Preview {
            text: String::new(),
            places: Vec::new(),
        };
        let mut next = file.start;
        let mut new_number = 0;
        let mut previous = "";
        for (number, line) in (0..).zip(old.split_inclusive('\n')) {
            let count = (next..file.end)
                .take_while(|it| self.line_of(*it).line == number)
                .count();
            let changes = next..next + count;
            let at = content(line, number);
            let mut new = String::from(line);
            let mut height = 1;
            if count > 0 && self.line_of(next).text == line[at.clone()] {
                let text = self.rewrite(&self.changes[changes.clone()]);
                height += text.matches('\n').count() as u64;
                new.replace_range(at, &with_endings(&text, line, previous));
            }
            preview.text += &new;
            preview
                .places
                .extend(changes.map(|it| (it, new_number..new_number + height)));
            next += count;
            new_number += height;
            previous = line;
        }
        preview
    }
}
