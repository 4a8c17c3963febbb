//! The rows of a search's panel: its form, a summary, and the matches by file.

use std::collections::BTreeSet;
use std::ops::Range;

use apex_sdk::panels::{CheckBox, Row, TableRow};

use super::form::{Field, Form, Switch};
use super::inquiry::Findings;
use crate::apply::count;
use crate::folders::Folders;

const DIM: &str = "ui.virtual";
/// With more matches than this, the files start collapsed.
const EXPANDED_COUNT_MAX: usize = 2000;
/// The most bytes in the rows of files and matches. A panel has room for 2 MiB.
const LISTED_LEN_MAX: usize = 1_500_000;
/// The room that a row takes besides its text: indentation, a box and padding.
const ROW_LEN: usize = 32;
/// The most characters before a match. More would push it out of a narrow panel.
const LEAD_COUNT_MAX: usize = 24;
/// The most characters of a match, and of the rest of its line.
const PART_COUNT_MAX: usize = 160;

/// The field, switch, file or change that a row stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    Field(Field),
    Options,
    Switch(Switch),
    Summary,
    /// The file of the change with this index, which is its first.
    File(usize),
    Change(usize),
}

/// The branches that the user has opened or closed.
pub struct Folds {
    pub shows_options: bool,
    /// The files that are not as they start, by their paths.
    toggled: BTreeSet<String>,
}

impl Subject {
    /// A command can still name a row of the search before, so results are numbered apart.
    pub fn id(self, serial: u32) -> String {
        match self {
            Self::Field(field) => field.name().into(),
            Self::Options => "options".into(),
            Self::Switch(switch) => switch.name().into(),
            Self::Summary => "all".into(),
            Self::File(first) => format!("{serial} file {first}"),
            Self::Change(index) => format!("{serial} change {index}"),
        }
    }

    pub fn parse(id: &str, serial: u32) -> Option<Self> {
        let number = id.rsplit_once(' ').and_then(|(_, last)| last.parse().ok());
        let results = number
            .into_iter()
            .flat_map(|n| [Self::File(n), Self::Change(n)]);

        let mut all = (Field::ALL.map(Self::Field).into_iter())
            .chain(Switch::ALL.map(Self::Switch))
            .chain([Self::Options, Self::Summary])
            .chain(results);
        all.find(|subject| subject.id(serial) == id)
    }
}

impl Folds {
    pub const fn new(shows_options: bool) -> Self {
        Self {
            shows_options,
            toggled: BTreeSet::new(),
        }
    }

    pub fn toggle_file(&mut self, path: &str) {
        if !self.toggled.remove(path) {
            self.toggled.insert(path.into());
        }
    }
}

/// The inputs of the rows.
pub struct Sheet<'a> {
    pub folders: &'a Folders,
    pub findings: &'a Findings,
    pub serial: u32,
    pub folds: &'a Folds,
}

impl Sheet<'_> {
    pub fn rows(&self) -> Vec<TableRow> {
        let mut rows = self.form_rows();
        rows.push(self.summary());

        let omission = self.findings.omission.as_ref();
        rows.extend(omission.map(|why| warning("omission", &format!("Incomplete: {why}"))));
        let about_pattern = self.findings.warning.as_ref();
        rows.extend(about_pattern.map(|text| warning("pattern", text)));

        let changes = self.findings.plan.changes.iter();
        let doubtful_count = changes.filter(|change| change.is_doubtful).count();
        if doubtful_count > 0 && self.findings.form.is_replacing() {
            let text = format!("{doubtful_count} unticked: may be what you left out");
            rows.push(warning("doubtful", &text));
        }

        self.add_files(&mut rows);
        rows
    }

    /// Returns the row to start at.
    pub fn first_result(&self) -> Subject {
        if self.findings.plan.changes.is_empty() {
            Subject::Field(Field::Find)
        } else if self.is_expanded(0) {
            Subject::Change(0)
        } else {
            Subject::File(0)
        }
    }

    fn form_rows(&self) -> Vec<TableRow> {
        let form = &self.findings.form;
        let mut rows = vec![self.field(Field::Find, 0), self.field(Field::Replace, 0)];

        let options = self.row(Subject::Options, 0).text("Options", "");
        let options = TableRow::from(options.branch(self.folds.shows_options));
        if !self.folds.shows_options {
            rows.push(options.column(describe(form), DIM));
            return rows;
        }

        rows.push(options);
        rows.extend([Field::Include, Field::Exclude].map(|field| self.field(field, 1)));
        for switch in Switch::ALL {
            let row = self.row(Subject::Switch(switch), 1);
            let is_useful = switch != Switch::KeepCase || form.replacement.is_some();
            let row = TableRow::from(row.text(switch.label(), "")).check(form.is_on(switch));
            rows.extend(is_useful.then_some(row));
        }
        rows
    }

    fn field(&self, field: Field, depth: u32) -> TableRow {
        let form = &self.findings.form;
        let row = self.row(Subject::Field(field), depth);
        let row = TableRow::from(row.text(field.label(), ""));

        let value = form.value(field);
        let placeholder = match field {
            _ if !value.is_empty() => return row.column(head(&value), "string"),
            Field::Replace if form.replacement.is_some() => "(nothing: deletes the matches)",
            Field::Include => "(all files)",
            Field::Find | Field::Replace | Field::Exclude => "…",
        };
        row.column(placeholder, DIM)
    }

    fn summary(&self) -> TableRow {
        let plan = &self.findings.plan;
        let all = 0..plan.changes.len();
        let found = match (all.len(), self.findings.form.is_replacing()) {
            (0, _) => "No matches".into(),
            (total, false) => count(total, "result"),
            (total, true) => {
                let chosen = plan.chosen_count(all.clone());
                format!("{chosen} of {}", count(total, "change"))
            }
        };

        let files = count(plan.files().count(), "file");
        let name = self.folders.describe();
        let row = self.row(Subject::Summary, 0).text(found, "markup.bold");
        let row = row.text(format!(" in {files} of {name}"), DIM);
        TableRow::from(row).check(self.check_box(all))
    }

    fn add_files(&self, rows: &mut Vec<TableRow>) {
        let plan = &self.findings.plan;
        let mut len = 0;
        for file in plan.files() {
            let shown = if self.is_expanded(file.start) {
                file.clone()
            } else {
                0..0
            };
            let changes = shown.map(|index| (index, self.change(index)));

            for (index, row) in [(file.start, self.file(file))].into_iter().chain(changes) {
                len += ROW_LEN + text_len(&row);
                if len > LISTED_LEN_MAX {
                    return rows.push(self.rest(plan.changes.len() - index));
                }
                rows.push(row);
            }
        }
    }

    fn file(&self, changes: Range<usize>) -> TableRow {
        let path = &self.findings.plan.line_of(changes.start).path;
        let (directory, name) = path.rsplit_once('/').unwrap_or(("", path));
        let detail = format!("{directory} ({})", changes.len());

        let row = self.row(Subject::File(changes.start), 0);
        let row = row.branch(self.is_expanded(changes.start)).text(name, "");
        TableRow::from(row.text(format!(" {}", detail.trim_start()), DIM))
            .file_icon(name)
            .check(self.check_box(changes))
    }

    fn change(&self, index: usize) -> TableRow {
        let plan = &self.findings.plan;
        let (found, at) = (plan.line_of(index), plan.changes[index].at.clone());

        let row = self.row(Subject::Change(index), 1);
        TableRow::from(row.text((found.line + 1).to_string(), DIM))
            .check(self.check_box(index..index + 1))
            .column(tail(found.text[..at.start].trim_start()), "")
            .text(head(&found.text[at.clone()]), "match")
            .text(head(&found.text[at.end..]), "")
    }

    fn rest(&self, count: usize) -> TableRow {
        let advice = if self.findings.form.is_replacing() {
            ", but Apply changes them too"
        } else {
            "; narrow the search"
        };
        warning("rest", &format!("{count} more are not listed{advice}"))
    }

    fn row(&self, subject: Subject, depth: u32) -> Row {
        Row::new(subject.id(self.serial), depth)
    }

    fn check_box(&self, changes: Range<usize>) -> CheckBox {
        if !self.findings.form.is_replacing() || changes.is_empty() {
            return CheckBox::Absent;
        }

        match self.findings.plan.chosen_count(changes.clone()) {
            0 => CheckBox::Unchecked,
            chosen if chosen == changes.len() => CheckBox::Checked,
            _ => CheckBox::Mixed,
        }
    }

    fn is_expanded(&self, change: usize) -> bool {
        let plan = &self.findings.plan;
        let starts_expanded = plan.changes.len() <= EXPANDED_COUNT_MAX;
        starts_expanded != self.folds.toggled.contains(&plan.line_of(change).path)
    }
}

/// Says in words what the rows below Options would show.
fn describe(form: &Form) -> String {
    let syntax = if form.is_regex() {
        "regular expression"
    } else {
        "plain text"
    };
    let parts = [syntax.into()].into_iter().chain(form.filters.describe());
    Vec::from_iter(parts).join(", ")
}

fn warning(id: &str, text: &str) -> TableRow {
    Row::new(id, 0).text(text, "warning").into()
}

/// A control character is shown as a picture of three bytes.
fn text_len(row: &TableRow) -> usize {
    let segments = row.row.segments.iter().chain(row.columns.iter().flatten());
    let chars = segments.flat_map(|segment| segment.text.chars());
    chars
        .map(|c| if c.is_control() { 3 } else { c.len_utf8() })
        .sum()
}

fn head(text: &str) -> String {
    let cut = text.char_indices().nth(PART_COUNT_MAX);
    cut.map_or_else(|| text.into(), |(at, _)| format!("{}…", &text[..at]))
}

fn tail(text: &str) -> String {
    let cut = text.char_indices().nth_back(LEAD_COUNT_MAX);
    cut.map_or_else(
        || text.into(),
        |(at, c)| format!("…{}", &text[at + c.len_utf8()..]),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_of_an_earlier_search_stands_for_nothing() {
        for subject in [Subject::File(3), Subject::Change(3), Subject::Summary] {
            assert_eq!(Subject::parse(&subject.id(7), 7), Some(subject));
        }
        assert_eq!(Subject::parse(&Subject::Change(3).id(6), 7), None);
    }
}
