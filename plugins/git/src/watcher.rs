//! Decides when a panel has to ask git again. A panel that no UI shows never does.

use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{BufferId, Event, RequestEvent, files, panels, repository, viewports};

use crate::tasks::{self, Task};

/// The pause after each run of git, which limits the cost of a build that keeps writing files.
const PAUSE: Duration = Duration::from_millis(250);
/// The pause if apex cannot report changes, so that git has to be asked again and again.
const POLL: Duration = Duration::from_secs(2);

pub struct Watcher {
    panel: String,
    /// The work tree, if the panel depends on its files.
    work_tree: Option<String>,
    /// None while no UI shows the panel.
    watch: Option<Watch>,
    pub is_stale: bool,
    pause: Task<()>,
}

struct Watch {
    buffer: BufferId,
    /// The request that reports changes to the work tree, unless it has failed.
    request: Option<u64>,
}

impl Watcher {
    pub fn new(panel: String, work_tree: Option<&str>) -> Self {
        let mut watcher = Self {
            panel,
            work_tree: work_tree.map(String::from),
            watch: None,
            is_stale: true,
            pause: Task::default(),
        };
        watcher.update_watch();
        watcher
    }

    /// Returns the panel's buffer while a UI shows it.
    pub fn buffer(&self) -> Option<BufferId> {
        self.watch.as_ref().map(|watch| watch.buffer)
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        self.pause.handle(event);
        let request = self.watch.as_mut().map(|watch| &mut watch.request);
        match (&**event, request) {
            (Event::Viewports | Event::Reset(_) | Event::Closed(_), _) => self.update_watch(),
            (Event::Request(id, event), Some(request)) if *request == Some(*id) => {
                request.take_if(|_| matches!(event, RequestEvent::Finished(_)));
                self.is_stale = true;
            }
            (Event::Repository(_) | Event::Trust, _) => self.is_stale = true,
            // The watch leaves out ignored files, even if they are tracked.
            (Event::Saved(_), _) => self.is_stale |= self.work_tree.is_some(),
            _ => {}
        }
    }

    /// Returns whether to run git now, which the caller must then do.
    pub fn take_turn(&mut self) -> bool {
        let is_due = self.is_stale && !self.pause.is_running();
        let Some(watch) = self.watch.as_ref().filter(|_| is_due) else {
            return false;
        };
        // The watch comes first, so that no change is missed.
        let is_watched = repository::watch(watch.buffer).is_ok()
            && watch.request.is_some() == self.work_tree.is_some();
        self.is_stale = !is_watched;
        let delay = if is_watched { PAUSE } else { POLL };
        self.pause.start(tasks::sleep(delay));
        true
    }

    fn update_watch(&mut self) {
        let window = panels::window_of(&self.panel);
        let mut visible = viewports::visible().into_iter();
        let buffer = visible
            .find(|it| Some(it.window) == window)
            .map(|it| it.buffer);
        if buffer != self.buffer() {
            self.watch = buffer.map(|buffer| Watch {
                buffer,
                request: self.work_tree.as_ref().and_then(|it| files::watch(it).ok()),
            });
            self.is_stale = true;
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
