//! The matches of a search, their replacements, and which of them the user has left out.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use apex_sdk::LineMatch;

use crate::lines::{content, with_endings};
use crate::outline::{Guard, Outline};
use crate::pattern::{Pattern, Template};
use crate::results::{Edit, Line};

/// The most matches in a plan.
pub const CHANGE_COUNT_MAX: u32 = 200_000;

/// Returns the text of a file, by its path from the root.
pub type Reader<'a> = &'a dyn Fn(&str) -> Option<String>;

#[derive(Default)]
pub struct Plan {
    /// Sorted by file and line.
    lines: Vec<LineMatch>,
    /// In the same order.
    pub changes: Vec<Change>,
    /// Whether there were more matches than a plan can have.
    pub is_cut_short: bool,
    /// Whether the user has changed a tick since this search.
    pub has_own_ticks: bool,
    /// By path.
    outlines: BTreeMap<String, Rc<Outline>>,
}

/// One match, and the text that would replace it.
pub struct Change {
    /// An index into the plan's lines.
    line: usize,
    /// Its bytes in that line.
    pub at: Range<usize>,
    pub text: String,
    pub is_chosen: bool,
    /// Whether it is left out only because it may be a match that the user has left out.
    pub is_doubtful: bool,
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
            is_doubtful: false,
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
            ..Self::default()
        }
    }

    pub fn line_of(&self, change: usize) -> &LineMatch {
        &self.lines[self.changes[change].line]
    }

    pub fn lines(&self) -> &[LineMatch] {
        &self.lines
    }

    /// Returns the matching lines of a file.
    pub fn lines_at(&self, path: &str) -> &[LineMatch] {
        let start = self.lines.partition_point(|found| *found.path < *path);
        let end = self.lines.partition_point(|found| *found.path <= *path);
        &self.lines[start..end]
    }

    /// Returns the changes in the same file as one of them.
    pub fn file_of(&self, change: usize) -> Range<usize> {
        self.file_at(&self.line_of(change).path)
    }

    /// Returns the changes in a file, which may be none.
    pub fn file_at(&self, path: &str) -> Range<usize> {
        let path_of = |change: &Change| self.lines[change.line].path.as_str();
        let start = self
            .changes
            .partition_point(|change| path_of(change) < path);
        let end = self
            .changes
            .partition_point(|change| path_of(change) <= path);
        start..end
    }

    /// Returns those of a file's changes that are on one line.
    pub fn changes_on(&self, file: Range<usize>, line: u64) -> &[Change] {
        let changes = &self.changes[file];
        let start = changes.partition_point(|change| self.lines[change.line].line < line);
        let end = changes.partition_point(|change| self.lines[change.line].line <= line);
        &changes[start..end]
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
    pub fn toggle(&mut self, groups: &[Range<usize>], read: Reader<'_>) {
        let is_chosen = groups.iter().all(|it| self.chosen_count(it.clone()) == 0);
        for change in groups.iter().cloned().flatten() {
            self.changes[change].is_chosen = is_chosen;
            self.changes[change].is_doubtful = false;
        }

        self.has_own_ticks = true;
        self.keep_outlines(read);
    }

    /// Leaves everything out, as if the user had.
    pub fn doubt_all(&mut self) {
        for change in &mut self.changes {
            change.is_chosen = false;
            change.is_doubtful = true;
        }
        self.has_own_ticks = true;
    }

    /// Records each file that has both chosen and other changes, to tell their lines apart later.
    pub fn keep_outlines(&mut self, read: Reader<'_>) {
        for file in Vec::from_iter(self.files()) {
            let path = &self.line_of(file.start).path;
            let is_mixed = (1..file.len()).contains(&self.chosen_count(file));
            if is_mixed && !self.outlines.contains_key(path) {
                let outline = Outline::of_matches(self.lines_at(path), read(path).as_deref());
                self.outlines.insert(path.clone(), Rc::new(outline));
            }
        }
    }

    /// Returns `None` for a file that has never had both chosen and other changes.
    pub fn guard(&self, file: Range<usize>) -> Option<Guard> {
        let outline = self.outlines.get(&self.line_of(file.start).path)?;
        let left_out = file.filter(|&index| !self.changes[index].is_chosen);
        Some(Guard {
            outline: Rc::clone(outline),
            left_out: left_out.map(|index| self.line_of(index).line).collect(),
        })
    }

    /// Returns every guard, by the path of its file.
    pub fn guards(&self) -> BTreeMap<String, Guard> {
        let guard = |path: &String| Some((path.clone(), self.guard(self.file_at(path))?));
        self.outlines.keys().filter_map(guard).collect()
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
        let guard = self.guard(file.clone());
        let trace = guard.map(|guard| guard.trace(&Outline::of_text(old)));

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
            let is_in_place = trace.as_ref().is_none_or(|trace| trace.is_in_place(number));
            if count > 0 && is_in_place && self.line_of(next).text == line[at.clone()] {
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
