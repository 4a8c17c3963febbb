//! The status panel.

use std::cell::{RefCell, RefMut};
use std::collections::BTreeSet;

use apex_sdk::panels::{self, Row, TableRow};
use apex_sdk::{Call, Error, Result, positions, session};

use crate::path::Path;
use crate::repository::Repository;
use crate::status::{Item, Section, Status};
use crate::tracker::Update;
use crate::watcher;
use crate::windows::Kind;

/// The most repositories that keep their panel. A tool can have only a few.
const VIEW_COUNT_MAX: usize = 5;
const SECTION_ROW_COUNT_MAX: usize = 1000;
const POLLING: &str = "Polling for changes";
/// Starts the id of a row that runs the rest of that id after `Git`.
const STEP: &str = "step ";

/// The files that a row stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    pub section: Section,
    /// None for the whole section.
    pub path: Option<Path>,
}

impl Selection {
    /// Returns the selection of a command that was run in the panel.
    pub fn of(call: &Call) -> Result<Self> {
        let selection = panels::row_of(call.call).and_then(|id| Self::parse(&id));
        selection.ok_or_else(no_file)
    }

    /// The same for each selected row. A heading counts only alone, because a range passes it.
    pub fn all_of(call: &Call) -> Result<Vec<Self>> {
        let ids = panels::selected_rows(call.call);
        let mut all = Vec::from_iter(ids.iter().filter_map(|id| Self::parse(id)));
        if ids.len() > 1 {
            all.retain(|row| row.path.is_some());
        }

        if all.is_empty() {
            return Err(no_file());
        }
        Ok(all)
    }

    /// Returns whether it is a file that is better read as a comparison than in itself.
    pub fn has_diff(&self) -> bool {
        self.path.is_some() && self.section != Section::Conflicts
    }

    pub fn items<'a>(&self, status: &'a Status) -> &'a [Item] {
        match &self.path {
            Some(path) => status
                .find(self.section, path)
                .map_or(&[], std::slice::from_ref),
            None => status.section(self.section),
        }
    }

    /// Returns the row's first file. If it has left its section, returns the next one there, or
    /// else its new row.
    pub fn successor<'a>(&self, status: &'a Status) -> Option<&'a Item> {
        let rest = status.section(self.section);
        let path = self.path.as_ref();
        let next = rest.iter().find(|item| Some(&item.path) >= path);
        let same = || status.items.iter().find(|item| Some(&item.path) == path);
        next.or(rest.last()).or_else(same).or(status.items.first())
    }

    pub fn item(item: &Item) -> Self {
        Self {
            section: item.section,
            path: Some(item.path.clone()),
        }
    }

    fn id(&self) -> String {
        let path = self.path.as_ref().map(Path::to_string);
        format!("{}:{}", self.section.title(), path.unwrap_or_default())
    }

    fn parse(id: &str) -> Option<Self> {
        let (title, path) = id.split_once(':')?;
        Some(Self {
            section: Section::ALL.into_iter().find(|it| it.title() == title)?,
            path: (!path.is_empty()).then(|| Path::parse(path)),
        })
    }
}

/// The panel of each repository that has one, the latest last.
#[derive(Default)]
pub struct Panel(RefCell<Vec<View>>);

struct View {
    repository: Repository,
    /// None until git has answered this instance.
    status: Option<Result<Status>>,
    collapsed: BTreeSet<Section>,
    /// Why git has to be polled, if it has to.
    problem: Option<String>,
}

impl Panel {
    /// Continues with the panel of an earlier instance.
    pub fn resume(&self, repository: Repository) {
        self.0.borrow_mut().push(View::new(repository));
    }

    /// Opens the panel on a file, or else on the first one, and returns that row. With a command,
    /// it takes the keyboard.
    pub fn show(
        &self,
        focus: Option<&Call>,
        at: &Repository,
        status: Status,
        path: Option<&Path>,
    ) -> Result<Option<Selection>> {
        let mut views = self.0.borrow_mut();
        let known = views.extract_if(.., |view| view.repository == *at).next();
        if views.len() >= VIEW_COUNT_MAX {
            let oldest = views.remove(0).name();
            if panels::window_of(&oldest).is_some() {
                panels::close(&oldest)?;
            }
        }
        let mut view = known.unwrap_or_else(|| View::new(at.clone()));
        let mut items = status.items.iter();
        let first = items
            .clone()
            .next()
            .filter(|_| !Kind::Status.is_open(&at.root));
        let current = items.rfind(|item| Some(&item.path) == path).or(first);
        let current = current.map(Selection::item);
        let current = current.or_else(|| view.next_current(&status));
        let id = current.as_ref().map(Selection::id);
        let current = current
            .or_else(|| view.current())
            .filter(|it| !it.items(&status).is_empty());
        view.status = Some(Ok(status));
        let rows = view.rows();
        views.push(view);
        Kind::Status.show_panel(&at.root, &rows, id.as_deref(), focus)?;
        Ok(current)
    }

    /// Returns the items that the user sees for a selection, if they are known.
    pub fn shown(&self, at: &Repository, selection: &Selection) -> Option<Vec<Item>> {
        let view = self.view(at)?;
        let status = view.status.as_ref()?.as_ref().ok()?;
        Some(selection.items(status).to_vec())
    }

    /// Shows a status that a command has read. If the row `moved` has left its section, the next
    /// one there becomes current, or else the file's new row.
    pub fn update(&self, at: &Repository, status: Status, moved: Option<&Selection>) -> Result {
        let Some(mut view) = self.view(at) else {
            return Ok(());
        };
        let current = moved.and_then(|moved| successor(&status, moved));
        view.status = Some(Ok(status));
        view.paint(current)
    }

    pub fn toggle(&self, at: &Repository, section: Section) -> Result {
        let Some(mut view) = self.view(at) else {
            return Ok(());
        };
        if !view.collapsed.remove(&section) {
            view.collapsed.insert(section);
        }
        view.paint(None)
    }

    /// Shows a new status, and calls `follow` with it. It does neither without a panel.
    pub fn receive(
        &self,
        update: Update,
        follow: impl Fn(&Repository, &Status) -> Result,
    ) -> Result {
        let Some(mut view) = self.view(&update.at) else {
            return Ok(());
        };
        let followed = match &update.status {
            Ok(status) => follow(&update.at, status),
            Err(_) => Ok(()),
        };
        view.receive(update).and(followed)
    }

    fn view(&self, at: &Repository) -> Option<RefMut<'_, View>> {
        let index = self.0.borrow().iter().position(|it| it.repository == *at)?;
        Some(RefMut::map(self.0.borrow_mut(), |views| &mut views[index]))
    }
}

impl View {
    fn new(repository: Repository) -> Self {
        Self {
            repository,
            status: None,
            collapsed: BTreeSet::new(),
            problem: None,
        }
    }

    fn name(&self) -> String {
        Kind::Status.name(&self.repository.root)
    }

    fn repository_name(&self) -> &str {
        self.repository.root.rsplit('/').next().unwrap_or_default()
    }

    fn receive(
        &mut self,
        Update {
            status, problem, ..
        }: Update,
    ) -> Result {
        if self.status.as_ref() == Some(&status) && self.problem == problem {
            return Ok(());
        }

        self.problem = problem;
        let current = status.as_ref().ok().and_then(|it| self.next_current(it));
        self.status = Some(status);
        self.paint(current)
    }

    /// Returns the row to move to if the current one is not in a new status. Left to itself, the
    /// cursor could end up on a heading, where the next key would act on a whole section.
    fn next_current(&self, status: &Status) -> Option<Selection> {
        let Some(current) = self.current() else {
            let was_clean = matches!(&self.status, Some(Ok(old)) if old.items.is_empty());
            return status
                .items
                .first()
                .filter(|_| was_clean)
                .map(Selection::item);
        };
        successor(status, &current).filter(|_| current.items(status).is_empty())
    }

    fn current(&self) -> Option<Selection> {
        let cursor = session::selection_of(panels::window_of(&self.name())?, 0).ok()?;
        let buffer = watcher::visible_buffer(&self.name())?;
        let place = positions::to_line_column(buffer, cursor.at.q0, 0).ok()?;
        Selection::parse(&self.rows().get(place.line as usize)?.row.id)
    }

    fn paint(&self, current: Option<Selection>) -> Result {
        if self.status.is_none() || panels::window_of(&self.name()).is_none() {
            return Ok(());
        }
        let current = current.as_ref().map(Selection::id);
        panels::update_table(&self.name(), &self.rows(), current.as_deref())
    }

    fn rows(&self) -> Vec<TableRow> {
        match &self.status {
            Some(Ok(status)) => {
                let mut rows = rows(self.repository_name(), status, &self.collapsed);
                if let Some(problem) = &self.problem {
                    rows.push(Row::new("polling", 0).text(POLLING, "warning").into());
                    rows.push(Row::new("problem", 0).text(problem, "ui.virtual").into());
                }
                rows
            }
            Some(Err(error)) => {
                let reason = error.message.lines().next().unwrap_or_default();
                vec![Row::new("error", 0).text(reason, "error").into()]
            }
            None => Vec::new(),
        }
    }
}

/// Returns the text after `Git` that a command's row stands for, if it is a step of an operation.
pub fn step_of(call: &Call) -> Option<String> {
    Some(panels::row_of(call.call)?.strip_prefix(STEP)?.into())
}

fn no_file() -> Error {
    Error::failed("there is no file in this row; choose another")
}

fn successor(status: &Status, moved: &Selection) -> Option<Selection> {
    moved.successor(status).map(Selection::item)
}

/// The repository is named, because the file beside the panel may belong to another.
fn rows(repository: &str, status: &Status, collapsed: &BTreeSet<Section>) -> Vec<TableRow> {
    let line = |id: &str, depth, text: &str, style| Row::new(id, depth).text(text, style).into();
    let note = |id: &str, depth, text: &str| line(id, depth, text, "ui.virtual");

    let branch = Row::new("branch", 0).text(&status.branch, "keyword");
    let branch = branch.text(format!(" in {repository}"), "ui.virtual");
    let mut rows: Vec<TableRow> = vec![branch.into()];
    if let Some(operation) = &status.operation {
        let title = format!("{} in progress", operation.title());
        rows.push(line("operation", 0, &title, "warning"));
        for (index, detail) in operation.details().iter().enumerate() {
            rows.push(line(&format!("operation {index}"), 0, detail, ""));
        }
        for (verb, step) in [("Continue", "continue"), ("Abort", "abort")] {
            let label = format!("→ {verb} the {}", operation.kind.noun());
            rows.push(line(&format!("{STEP}{step}"), 0, &label, "markup.link"));
        }
    }
    if let Some(bisection) = &status.bisection {
        let start = format!("started from {bisection}");
        rows.push(line("bisection", 0, "bisect in progress", "warning"));
        rows.push(line("bisection start", 0, &start, ""));
    }
    for items in status.items.chunk_by(|a, b| a.section == b.section) {
        let (section, path) = (items[0].section, None);
        let is_expanded = !collapsed.contains(&section);
        let heading = Row::new(Selection { section, path }.id(), 0).branch(is_expanded);
        let count = format!(" {}", items.len());
        let heading = heading.text(section.title(), "").text(count, "ui.virtual");
        rows.push(heading.into());
        if is_expanded {
            for item in items.iter().take(SECTION_ROW_COUNT_MAX) {
                rows.push(row(item));
                // Beside the name, a narrow panel would cut off which side has deleted the file.
                if let Some(label) = status.conflict_label(&item.path) {
                    rows.push(note(&format!("label {}", item.path), 2, label));
                }
            }
            if let Some(rest @ 1..) = items.len().checked_sub(SECTION_ROW_COUNT_MAX) {
                rows.push(note(section.title(), 1, &format!("and {rest} more")));
            }
        }
    }
    if status.items.is_empty() {
        rows.push(note("clean", 0, &format!("No changes in {repository}")));
    }
    rows
}

fn row(item: &Item) -> TableRow {
    let row = Row::new(Selection::item(item).id(), 1);
    file_row(row, item.letter, &item.path, item.origin.as_ref())
}

/// Puts the file's name first, because a panel is narrow.
pub fn file_row(row: Row, letter: char, path: &Path, origin: Option<&Path>) -> TableRow {
    // The marks are those of the file tree. Scripts get git's own letters.
    let (letter, style) = match letter {
        'A' => ('A', "diff.plus"),
        '?' => ('U', "diff.plus"),
        'D' => ('D', "diff.minus"),
        'U' => ('!', "error"),
        other => (other, "diff.delta"),
    };
    let path = path.to_string();
    let parts = path.rsplit_once('/').filter(|(_, name)| !name.is_empty());
    let (directory, name) = parts.unwrap_or(("", &path));
    let origin = origin.iter().map(|origin| format!("← {origin}"));
    let details = std::iter::once(directory.to_owned()).chain(origin);
    let details = details
        .filter(|it| !it.is_empty())
        .map(|it| format!(" {it}"));
    TableRow::from(row)
        .file_icon(name)
        .text(format!("{letter} "), style)
        .text(name, "")
        .text(String::from_iter(details), "ui.virtual")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_rows_of_sections_and_shown_files_select_anything() {
        let files = (0..1002).map(|index| format!("? d/a:\n{index}\0"));
        let status = Status::parse(String::from_iter(files).as_bytes());
        let rows = rows("shop", &status, &BTreeSet::new());
        assert_eq!(
            BTreeSet::from_iter(rows.iter().map(|it| &it.row.id)).len(),
            rows.len()
        );
        let selections = rows.iter().filter_map(|row| Selection::parse(&row.row.id));
        let counts: Vec<_> = selections.map(|it| it.items(&status).len()).collect();
        assert_eq!(counts, [vec![1002], vec![1; 1000]].concat());
    }

    #[test]
    fn the_cursor_stays_in_its_section_until_that_is_empty() {
        let status = Status::parse(b"1 A. N... 0 1 1 0 1 b\0? a\0? c\0");
        for (section, path, expected) in [
            (Section::Untracked, "b", "Untracked:c"),
            (Section::Untracked, "d", "Untracked:c"),
            (Section::Changed, "b", "Staged:b"),
        ] {
            let path = Some(path.into());
            let next = successor(&status, &Selection { section, path });
            assert_eq!(next.unwrap().id(), expected);
        }
    }
}
