//! Decides when git has to be asked again, and about which paths. While nobody sees the answer, it
//! never has to.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::{BufferId, Event, RequestEvent, files, panels, repository, session, viewports};

use crate::status::PATHSPEC_COUNT_MAX;
use crate::tasks::{self, Task};

/// The shortest pause after a run of git, which limits the cost of a build that keeps writing
/// files. After a slower run, the pause is as long as that run.
const PAUSE_MIN: Duration = Duration::from_millis(250);
/// The time in which the rest of a change arrives: the watch reports a save too, and a commit
/// writes the index before the branch.
const SETTLE: Duration = Duration::from_millis(150);
/// The shortest interval at which git is asked if apex cannot report changes.
const POLL_MIN: Duration = Duration::from_secs(2);
/// That interval is at least so many times as long as a run of git.
const POLL_FACTOR: u32 = 30;

/// The changes since git was last asked.
pub enum Changes {
    /// Only those of these paths, which are relative to the work tree.
    Paths(BTreeSet<String>),
    Unknown,
}

pub struct Watcher {
    panel: String,
    /// The work tree, if the panel depends on its files.
    work_tree: Option<String>,
    /// The buffer of another tool that needs the answer, even while no UI shows the panel.
    client: Option<BufferId>,
    /// None while nobody needs the answer.
    watch: Option<Watch>,
    changes: Option<Changes>,
    /// The last run of git, until its end has been noticed.
    turn: Option<Turn>,
    pause: Task<()>,
    poll: Task<()>,
}

struct Watch {
    buffer: BufferId,
    /// Whether the next change to the repository will cause an event.
    is_armed: bool,
    /// The request that reports changes to the work tree, if those matter.
    request: Option<u64>,
    /// Why some changes are not reported.
    problem: Option<String>,
}

struct Turn {
    started_at: Instant,
    is_whole: bool,
}

impl Watcher {
    pub fn new(panel: String, work_tree: Option<&str>) -> Self {
        let mut watcher = Self {
            panel,
            work_tree: work_tree.map(String::from),
            client: None,
            watch: None,
            changes: Some(Changes::Unknown),
            turn: None,
            pause: Task::default(),
            poll: Task::default(),
        };
        watcher.update_watch();
        watcher
    }

    /// Returns the panel's buffer while a UI shows it.
    pub fn buffer(&self) -> Option<BufferId> {
        visible_buffer(&self.panel)
    }

    /// Returns why git has to be polled, if it has to.
    pub fn problem(&self) -> Option<&str> {
        self.watch.as_ref()?.problem.as_deref()
    }

    pub fn set_client(&mut self, client: Option<BufferId>) {
        self.client = client;
        self.update_watch();
    }

    /// Notes that anything may have changed.
    pub fn invalidate(&mut self) {
        self.changes = Some(Changes::Unknown);
    }

    /// Notes that an absolute path may have changed. Returns false if it is not in the work tree.
    pub fn invalidate_path(&mut self, path: &str) -> bool {
        let root = self.work_tree.as_deref();
        let name = match root.and_then(|root| path.strip_prefix(root)) {
            Some("") => "",
            Some(rest) if rest.starts_with('/') => &rest[1..],
            _ => return false,
        };

        match self.changes.get_or_insert(Changes::Paths(BTreeSet::new())) {
            Changes::Paths(paths) if !name.is_empty() && paths.len() < PATHSPEC_COUNT_MAX => {
                paths.insert(name.into());
            }
            Changes::Paths(_) | Changes::Unknown => self.invalidate(),
        }
        true
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        self.pause.handle(event);
        if self.poll.handle(event).is_some() {
            self.invalidate();
        }
        if let Event::Viewports | Event::Reset(_) | Event::Closed(_) = **event {
            self.update_watch();
        }

        let Some(watch) = &mut self.watch else {
            return;
        };
        match &**event {
            Event::Request(id, event) if watch.request == Some(*id) => match event {
                RequestEvent::Changed(changes) if !changes.is_empty() => {
                    for change in changes {
                        self.invalidate_path(&change.path);
                    }
                }
                RequestEvent::Finished(result) => {
                    let error = result.as_ref().err();
                    watch.problem = Some(error.map_or("", |error| &error.message).into());
                    watch.request = None;
                    self.invalidate();
                }
                _ => self.invalidate(),
            },
            Event::Repository(buffer) if *buffer == watch.buffer => {
                watch.is_armed = false;
                self.invalidate();
                self.settle();
            }
            Event::Trust => self.invalidate(),
            // The watch may have failed.
            Event::Saved(saved) => {
                let file = file_of(saved.buffer);
                if file.is_some_and(|file| self.invalidate_path(&file)) {
                    self.settle();
                }
            }
            _ => {}
        }
    }

    /// Returns the changes if git is to run now, which the caller must then do. Call it whenever
    /// git is not running, because that also tells how long the last run has taken.
    pub fn take_turn(&mut self) -> Option<Changes> {
        if let Some(turn) = self.turn.take() {
            self.rest_after(&turn);
        }
        if self.pause.is_running() || self.watch.is_none() {
            return None;
        }

        let changes = self.changes.take()?;
        self.begin_turn(matches!(changes, Changes::Unknown));
        Some(changes)
    }

    /// Takes a turn for all changes, even if none is due.
    pub fn seize_turn(&mut self) {
        self.changes = None;
        self.begin_turn(true);
    }

    fn begin_turn(&mut self, is_whole: bool) {
        self.turn = Some(Turn {
            started_at: Instant::now(),
            is_whole,
        });

        // The watch comes first, so that no change is missed.
        let Some(watch) = self.watch.as_mut().filter(|watch| !watch.is_armed) else {
            return;
        };
        let error = repository::watch(watch.buffer).err();
        watch.is_armed = error.is_none();
        let follows_files = watch.request.is_some() == self.work_tree.is_some();
        if follows_files {
            watch.problem = error.map(|error| error.message);
        }
    }

    fn rest_after(&mut self, turn: &Turn) {
        let cost = turn.started_at.elapsed();
        self.pause.start(tasks::sleep(cost.max(PAUSE_MIN)));

        if turn.is_whole && self.problem().is_some() {
            self.poll.start(tasks::sleep(poll_interval(cost)));
        }
    }

    fn settle(&mut self) {
        if !self.pause.is_running() {
            self.pause.start(tasks::sleep(SETTLE));
        }
    }

    fn update_watch(&mut self) {
        let buffer = self.client.or_else(|| self.buffer());
        if buffer == self.watch.as_ref().map(|watch| watch.buffer) {
            return;
        }

        self.watch = buffer.map(|buffer| {
            let request = self.work_tree.as_deref().map(files::watch).transpose();
            Watch {
                buffer,
                is_armed: false,
                problem: request.as_ref().err().map(|error| error.message.clone()),
                request: request.unwrap_or_default(),
            }
        });
        self.invalidate();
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

/// Returns the time between two polls that each take `cost`.
pub fn poll_interval(cost: Duration) -> Duration {
    POLL_MIN.max(cost * POLL_FACTOR)
}

/// Returns a panel's buffer while a UI shows it.
pub fn visible_buffer(panel: &str) -> Option<BufferId> {
    let window = panels::window_of(panel)?;
    let mut visible = viewports::visible().into_iter();
    Some(visible.find(|view| view.window == window)?.buffer)
}

fn file_of(buffer: BufferId) -> Option<String> {
    let mut settings = session::buffer(buffer).ok()?.settings().ok()?;
    settings.remove("project.file")
}
