//! The matches of a search, their replacements, and which of them the user has left out.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use apex_sdk::LineMatch;

use crate::lines::{content, with_endings};
use crate::pattern::{Pattern, Template};
use crate::results::{Edit, Line};

/// The most matches in a plan.
pub const CHANGE_COUNT_MAX: u32 = 200_000;

#[derive(Default)]
pub struct Plan {
    /// Sorted by file and line.
    lines: Vec<LineMatch>,
    /// In the same order.
    pub changes: Vec<Change>,
    /// Whether there were more matches than a plan can have.
    pub is_cut_short: bool,
}

/// One match, and the text that would replace it.
pub struct Change {
    /// An index into the plan's lines.
    line: usize,
    /// Its bytes in that line.
    pub at: Range<usize>,
    pub text: String,
    pub is_chosen: bool,
}

/// Recognizes a match in a later search, even if its line has moved.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Identity<'a> {
    path: &'a str,
    line_text: &'a str,
    start: usize,
    /// The number of earlier matches in the file that agree in all the rest.
    repetition: usize,
}

/// A file as it would be.
pub struct Preview {
    pub text: String,
    /// The lines of each change in `text`, by its index in the plan.
    pub places: Vec<(usize, Range<u64>)>,
}

impl Plan {
    /// Without a template it only lists the matches. With one, it omits the unchanged ones.
    pub fn new(lines: Vec<LineMatch>, pattern: &Pattern, template: Option<&Template>) -> Self {
        let change = |line, (at, text)| Change {
            line,
            at,
            text,
            is_chosen: true,
        };
        let all = lines.iter().enumerate().flat_map(|(line, found)| {
            let changes = changes_in(found, pattern, template).into_iter();
            changes.map(move |own| change(line, own))
        });

        let mut changes = Vec::from_iter(all.take(CHANGE_COUNT_MAX as usize + 1));
        let is_cut_short = changes.len() > CHANGE_COUNT_MAX as usize;
        changes.truncate(CHANGE_COUNT_MAX as usize);
        Self {
            lines,
            changes,
            is_cut_short,
        }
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
    pub fn toggle(&mut self, groups: &[Range<usize>]) {
        let is_chosen = groups.iter().all(|it| self.chosen_count(it.clone()) == 0);
        for change in groups.iter().cloned().flatten() {
            self.changes[change].is_chosen = is_chosen;
        }
    }

    /// Leaves out the matches and the whole files that the user has left out of an earlier plan.
    pub fn leave_out_as(&mut self, earlier: &Self) {
        let all = earlier.identities().zip(&earlier.changes);
        let left_out = all.filter(|(_, change)| !change.is_chosen);
        let matches = BTreeSet::from_iter(left_out.map(|(identity, _)| identity));
        if matches.is_empty() {
            return;
        }

        let is_left_out = |file: &Range<usize>| earlier.chosen_count(file.clone()) == 0;
        let files = earlier.files().filter(is_left_out);
        let paths = BTreeSet::from_iter(files.map(|file| &*earlier.line_of(file.start).path));

        let is_chosen = |own: Identity<'_>| !paths.contains(own.path) && !matches.contains(&own);
        let choices = Vec::from_iter(self.identities().map(is_chosen));
        for (change, is_chosen) in self.changes.iter_mut().zip(choices) {
            change.is_chosen = is_chosen;
        }
    }

    fn identities(&self) -> impl Iterator<Item = Identity<'_>> {
        let mut counts = BTreeMap::new();
        self.changes.iter().map(move |change| {
            let LineMatch { path, text, .. } = &self.lines[change.line];
            let count = counts.entry((path, text, change.at.start)).or_insert(0);
            *count += 1;

            Identity {
                path,
                line_text: text,
                start: change.at.start,
                repetition: *count - 1,
            }
        })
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

fn changes_in(
    found: &LineMatch,
    pattern: &Pattern,
    template: Option<&Template>,
) -> Vec<(Range<usize>, String)> {
    let line = &found.text;
    if let Some(template) = template {
        let all = pattern.replacements(line, template);
        return all.filter(|(at, new)| line[at.clone()] != *new).collect();
    }

    let mut matches = Vec::from_iter(pattern.matches(line).map(|at| (at, String::new())));
    // The match lies beyond the part of a long line that the search has reported.
    if matches.is_empty() {
        matches.push((0..0, String::new()));
    }
    matches
}
