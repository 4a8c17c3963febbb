//! What the top row shows: the branch of each visible repository, progress, and results.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{BufferId, Event, Level, Result, desk, files, session, status, viewports};

use crate::operation::{Operation, OperationKind};
use crate::refs::{Branch, Commit};
use crate::repository::Repository;
use crate::tasks::{self, Task};
use crate::windows::Kind;

const NOTICE_TIME: Duration = Duration::from_secs(5);
/// The delay after a change. By then the marks or the panel watch for the next one again.
const CHANGE_DELAY: Duration = Duration::from_millis(300);

#[derive(Default)]
pub struct TopRow {
    /// The visible buffers. Finding the repository of one reads the disk.
    visible: BTreeMap<BufferId, Option<Repository>>,
    first_visible: Option<BufferId>,
    /// A file of the project in the top row, which counts as visible while a library is in front.
    stand_in: Option<BufferId>,
    branches: BTreeMap<Repository, String>,
    progress: BTreeMap<Repository, String>,
    reading: Task<BTreeMap<Repository, String>>,
    delay: Task<()>,
    notice: Option<u64>,
    notice_delay: Task<()>,
}

impl TopRow {
    pub fn handle(&mut self, event: &Rc<Event>) {
        if self.notice_delay.handle(event).is_some() {
            self.notify(None);
        }
        if let Some(branches) = self.reading.handle(event) {
            self.receive(branches);
        }
        if self.delay.handle(event).is_some() {
            self.refresh();
        }
        match &**event {
            Event::Viewports | Event::Reset(_) => {
                let before = self.repositories();
                self.update_visible();
                if self.repositories() != before {
                    self.refresh();
                }
            }
            Event::Repository(_) | Event::Trust | Event::Named(_) => {
                self.delay.start(tasks::sleep(CHANGE_DELAY));
            }
            _ => {}
        }
    }

    /// Reads the branches again.
    pub fn refresh(&mut self) {
        self.visible.clear();
        self.update_visible();
        let repositories = self.repositories();
        let branches = self.reading.start(async move {
            let mut branches = BTreeMap::new();
            for at in repositories {
                let text = describe(&at.root).await.unwrap_or_default();
                branches.insert(at, text);
            }
            branches
        });
        if let Some(branches) = branches {
            self.receive(branches);
        }
    }

    /// Shows the progress of a transfer or of hooks in place of the branch.
    pub fn set_progress(&mut self, at: &Repository, text: Option<String>) {
        match text {
            Some(text) => self.progress.insert(at.clone(), text),
            None => self.progress.remove(at),
        };
        self.paint(at);
    }

    /// Shows a notice for a few seconds.
    pub fn report(&mut self, text: &str) {
        self.notify(Some(text));
        self.notice_delay.start(tasks::sleep(NOTICE_TIME));
    }

    /// Replaces the notice. Without the permission there is none.
    pub fn notify(&mut self, text: Option<&str>) {
        self.notice_delay = Task::default();
        let new = text.and_then(|text| desk::notify(Level::Info as u32, text).ok());
        if let Some(old) = std::mem::replace(&mut self.notice, new) {
            desk::clear(old);
        }
    }

    fn update_visible(&mut self) {
        let mut visible = BTreeSet::from_iter(viewports::visible().iter().map(|it| it.buffer));
        // Scrolling must not read a buffer's settings.
        let first = visible.first().copied();
        if std::mem::replace(&mut self.first_visible, first) != first {
            self.stand_in = first.and_then(file_of_current_project);
        }
        visible.extend(self.stand_in);

        self.visible.retain(|id, _| visible.contains(id));
        for id in visible {
            self.visible.entry(id).or_insert_with(|| repository_of(id));
        }
    }

    fn repositories(&self) -> BTreeSet<Repository> {
        self.visible.values().flatten().cloned().collect()
    }

    fn receive(&mut self, branches: BTreeMap<Repository, String>) {
        let old = std::mem::replace(&mut self.branches, branches);
        for at in BTreeSet::from_iter(old.keys().chain(self.branches.keys())) {
            if old.get(at) != self.branches.get(at) {
                self.paint(at);
            }
        }
    }

    fn paint(&self, at: &Repository) {
        let (text, command) = match self.progress.get(at) {
            Some(progress) => (Some(progress), "Git cancel"),
            None => (self.branches.get(at), "Git branches"),
        };
        // Without the permission nothing is shown.
        status::set_segment(&at.root, text.map_or("", String::as_str), command).ok();
    }
}

/// Returns a file of the project in the top row, if a buffer is outside it.
fn file_of_current_project(visible: BufferId) -> Option<BufferId> {
    let buffer = session::buffer(visible).ok()?;
    let root = buffer.settings().ok()?.remove("project.current")? + "/";
    if buffer.name.starts_with(&root) {
        return None;
    }

    let mut all = session::buffers().into_iter();
    Some(
        all.find(|it| it.is_file() && it.name.starts_with(&root))?
            .id,
    )
}

/// Returns the repository of a buffer for which changes are watched.
fn repository_of(id: BufferId) -> Option<Repository> {
    let buffer = session::buffer(id).ok()?;
    match Kind::of(&buffer) {
        Some((_, repository)) => Some(repository),
        _ if buffer.is_file() => {
            let root = files::root(&buffer.directory).ok()?;
            (files::kind(&format!("{root}/.git")).ok()? != 0).then_some(Repository { root })
        }
        _ => None,
    }
}

async fn describe(root: &str) -> Result<String> {
    if let Some(branch) = Branch::current(root).await? {
        return Ok(branch);
    }
    Ok(match Operation::read_with_bisection(root).await? {
        (Some(it), _) if it.kind == OperationKind::Rebase => {
            format!("{} ({})", it.theirs, it.title())
        }
        (_, Some(_)) => format!("bisecting at {:.7}", Commit::find(root, "HEAD").await?.hash),
        _ => format!("detached at {:.7}", Commit::find(root, "HEAD").await?.hash),
    })
}
