//! The status panel, kept in step with the repository while it is visible.

use std::cell::{RefCell, RefMut};
use std::collections::BTreeSet;
use std::rc::Rc;

use apex_sdk::panels::{self, Row};
use apex_sdk::{
    BufferId, Call, Error, Event, RequestEvent, Result, files, positions, repository, session,
    viewports,
};

use crate::path::Path;
use crate::repository::Repository;
use crate::status::{Item, Section, Status};
use crate::tasks::{self, Task};
use crate::windows::Kind;

/// The most repositories that keep their panel. A tool can have only a few.
const VIEW_COUNT_MAX: usize = 6;
const SECTION_ROW_COUNT_MAX: usize = 1000;
/// The pause after each run of git, which limits the cost of a build that keeps writing files.
const PAUSE_MS: u64 = 250;
/// The pause if apex cannot report changes, so that git has to be asked again and again.
const POLL_MS: u64 = 2000;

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
        selection.ok_or_else(|| Error::failed("there is no file in this row; choose another"))
    }

    pub fn items<'a>(&self, status: &'a Status) -> &'a [Item] {
        match &self.path {
            Some(path) => status
                .find(self.section, path)
                .map_or(&[], std::slice::from_ref),
            None => status.section(self.section),
        }
    }

    fn item(item: &Item) -> Self {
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
    /// None while no UI shows the panel.
    watch: Option<Watch>,
    is_stale: bool,
    reading: Task<Result<Status>>,
    pause: Task<Result>,
}

struct Watch {
    buffer: BufferId,
    /// The request that reports changes to the work tree, unless it has failed.
    request: Option<u64>,
}

impl Panel {
    /// Continues with the panel of an earlier instance.
    pub fn resume(&self, repository: Repository) {
        let mut view = View::new(repository);
        view.update_watch();
        self.0.borrow_mut().push(view);
    }

    /// Opens the panel with the keyboard on a file, or else on the first one.
    pub fn show(
        &self,
        call: &Call,
        at: &Repository,
        status: Status,
        path: Option<&Path>,
    ) -> Result {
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
        let first = items.clone().next().filter(|_| view.watch.is_none());
        let current = items.rfind(|item| Some(&item.path) == path).or(first);
        let current = current.map(Selection::item);
        let current = current.or_else(|| view.next_current(&status));
        let current = current.as_ref().map(Selection::id);
        view.set_status(Ok(status));
        Kind::Status.bind_keys(&at.root);
        let options = panels::Panel {
            name: view.name(),
            side: 0,
            size: 0,
            activate: "GitOpen".into(),
            toggle: String::new(),
        };
        let rows = view.rows();
        views.push(view);
        panels::show(&options, &rows, current.as_deref(), Some(call.call))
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
        view.set_status(Ok(status));
        view.paint(current)
    }

    /// Reads the status again, after a change that no watch reports.
    pub fn invalidate(&self, at: &Repository) {
        if let Some(mut view) = self.view(at) {
            view.is_stale = true;
        }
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

    pub fn handle(&self, event: &Rc<Event>) -> Result {
        self.0
            .borrow_mut()
            .iter_mut()
            .try_for_each(|view| view.handle(event))
    }

    pub fn flush(&self) -> Result {
        self.0.borrow_mut().iter_mut().try_for_each(View::refresh)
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
            watch: None,
            is_stale: true,
            reading: Task::default(),
            pause: Task::default(),
        }
    }

    fn name(&self) -> String {
        Kind::Status.name(&self.repository.root)
    }

    fn handle(&mut self, event: &Rc<Event>) -> Result {
        self.pause.handle(event);
        let request = self.watch.as_mut().map(|watch| &mut watch.request);
        match (&**event, request) {
            (Event::Viewports | Event::Reset(_) | Event::Closed(_), _) => self.update_watch(),
            (Event::Request(id, event), Some(request)) if *request == Some(*id) => {
                request.take_if(|_| matches!(event, RequestEvent::Finished(_)));
                self.is_stale = true;
            }
            // The watch leaves out ignored files, even if they are tracked.
            (Event::Repository(_) | Event::Trust | Event::Saved(_), _) => self.is_stale = true,
            _ => {}
        }
        let status = self.reading.handle(event);
        status.map_or(Ok(()), |status| self.receive(status))
    }

    fn update_watch(&mut self) {
        let window = panels::window_of(&self.name());
        let mut visible = viewports::visible().into_iter();
        match visible.find(|it| Some(it.window) == window) {
            None => self.watch = None,
            Some(it)
                if self
                    .watch
                    .as_ref()
                    .is_some_and(|old| old.buffer == it.buffer) => {}
            Some(it) => {
                self.watch = Some(Watch {
                    buffer: it.buffer,
                    request: files::watch(&self.repository.root).ok(),
                });
                self.is_stale = true;
            }
        }
    }

    fn refresh(&mut self) -> Result {
        let is_due = self.is_stale && !self.reading.is_running() && !self.pause.is_running();
        let Some(watch) = self.watch.as_ref().filter(|_| is_due) else {
            return Ok(());
        };
        // The watch comes first, so that no change is missed.
        let is_watched = repository::watch(watch.buffer).is_ok() && watch.request.is_some();
        self.is_stale = !is_watched;
        let delay_ms = if is_watched { PAUSE_MS } else { POLL_MS };
        self.pause.start(tasks::sleep(delay_ms));
        let repository = self.repository.clone();
        let status = self.reading.start(async move { repository.status().await });
        status.map_or(Ok(()), |status| self.receive(status))
    }

    fn receive(&mut self, status: Result<Status>) -> Result {
        if self.status.as_ref() == Some(&status) {
            return Ok(());
        }
        let current = status.as_ref().ok().and_then(|it| self.next_current(it));
        self.status = Some(status);
        self.paint(current)
    }

    /// Returns the row to move to if the current one is not in a new status. Left to itself, the
    /// cursor could end up on a heading, where the next key would act on a whole section.
    fn next_current(&self, status: &Status) -> Option<Selection> {
        let cursor = session::selection_of(panels::window_of(&self.name())?, 0).ok()?;
        let place = positions::to_line_column(self.watch.as_ref()?.buffer, cursor.at.q0, 0).ok()?;
        let current = Selection::parse(&self.rows().get(place.line as usize)?.id)?;
        successor(status, &current).filter(|_| current.items(status).is_empty())
    }

    fn set_status(&mut self, status: Result<Status>) {
        // The running git may have read an older index.
        self.is_stale |= std::mem::take(&mut self.reading).is_running();
        self.status = Some(status);
    }

    fn paint(&self, current: Option<Selection>) -> Result {
        if self.status.is_none() || panels::window_of(&self.name()).is_none() {
            return Ok(());
        }
        let current = current.as_ref().map(Selection::id);
        panels::update(&self.name(), &self.rows(), current.as_deref())
    }

    fn rows(&self) -> Vec<Row> {
        match &self.status {
            Some(Ok(status)) => rows(status, &self.collapsed),
            Some(Err(error)) => {
                let reason = error.message.lines().next().unwrap_or_default();
                vec![Row::new("error", 0).text(reason, "error")]
            }
            None => Vec::new(),
        }
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        repository::unwatch(self.buffer);
        if let Some(request) = self.request {
            files::cancel(request);
        }
    }
}

fn successor(status: &Status, moved: &Selection) -> Option<Selection> {
    let (rest, path) = (status.section(moved.section), moved.path.as_ref());
    let next = rest.iter().find(|item| Some(&item.path) >= path);
    let same = || status.items.iter().find(|item| Some(&item.path) == path);
    let item = next.or(rest.last()).or_else(same).or(status.items.first());
    item.map(Selection::item)
}

fn rows(status: &Status, collapsed: &BTreeSet<Section>) -> Vec<Row> {
    let note = |id: &str, depth, text: &str| Row::new(id, depth).text(text, "ui.virtual");
    let mut rows = vec![Row::new("branch", 0).text(&status.branch, "keyword")];
    if let Some(operation) = &status.operation {
        let title = format!("{} in progress", operation.title());
        rows.push(Row::new("operation", 0).text(title, "warning"));
        for (index, line) in operation.details().iter().enumerate() {
            rows.push(Row::new(format!("operation {index}"), 0).text(line, ""));
        }
        rows.push(note("steps", 0, "m continue, abort"));
    }
    for items in status.items.chunk_by(|a, b| a.section == b.section) {
        let (section, path) = (items[0].section, None);
        let is_expanded = !collapsed.contains(&section);
        let heading = Row::new(Selection { section, path }.id(), 0).branch(is_expanded);
        let count = format!(" {}", items.len());
        rows.push(heading.text(section.title(), "").text(count, "ui.virtual"));
        if is_expanded {
            let shown = items.iter().take(SECTION_ROW_COUNT_MAX);
            rows.extend(shown.map(|item| row(item, status.conflict_label(&item.path))));
            if let Some(rest @ 1..) = items.len().checked_sub(SECTION_ROW_COUNT_MAX) {
                rows.push(note(section.title(), 1, &format!("and {rest} more")));
            }
        }
    }
    if status.items.is_empty() {
        rows.push(note("clean", 0, "No changes"));
    } else {
        rows.push(note("space", 0, ""));
        rows.push(note("keys", 0, "s stage  u unstage"));
        rows.push(note("more keys", 0, "d diff   c commit"));
    }
    rows
}

/// Puts the file's name first, because a panel is narrow.
fn row(item: &Item, label: Option<&str>) -> Row {
    // The marks are those of the file tree. Scripts get git's own letters.
    let (letter, style) = match item.letter {
        'A' => ('A', "diff.plus"),
        '?' => ('U', "diff.plus"),
        'D' => ('D', "diff.minus"),
        'U' => ('!', "error"),
        other => (other, "diff.delta"),
    };
    let path = item.path.to_string();
    let parts = path.rsplit_once('/').filter(|(_, name)| !name.is_empty());
    let (directory, name) = parts.unwrap_or(("", &path));
    let origin = item.origin.iter().map(|origin| format!("← {origin}"));
    let details = std::iter::once(directory.to_owned()).chain(origin);
    let details = details
        .filter(|it| !it.is_empty())
        .map(|it| format!(" {it}"));
    Row::new(Selection::item(item).id(), 1)
        .text(format!("{letter} "), style)
        .text(name, "")
        .text(String::from_iter(label.map(|it| format!(" {it}"))), "error")
        .text(String::from_iter(details), "ui.virtual")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_rows_of_sections_and_shown_files_select_anything() {
        let files = (0..1002).map(|index| format!("? d/a:\n{index}\0"));
        let status = Status::parse(String::from_iter(files).as_bytes());
        let rows = rows(&status, &BTreeSet::new());
        assert_eq!(
            BTreeSet::from_iter(rows.iter().map(|it| &it.id)).len(),
            rows.len()
        );
        let selections = rows.iter().filter_map(|row| Selection::parse(&row.id));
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
