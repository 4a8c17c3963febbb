//! Keeps one status for each repository, for the panel and for other tools.
//!
//! After a change to some files, git is asked only about those. After any other change, such as one
//! to the index, it is asked about everything.

use std::cell::{RefCell, RefMut};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_sdk::{BufferId, Error, Event, Result, ServiceCall, files};

use crate::incremental::Scope;
use crate::newcomers::Newcomers;
use crate::operation::Operation;
use crate::repository::{Ignored, Repository};
use crate::service::{self, Request};
use crate::status::{GIT_DIRECTORY, Status};
use crate::tasks::Task;
use crate::watcher::{Changes, Watcher};
use crate::windows::Kind;

#[derive(Default)]
pub struct Trackers {
    all: RefCell<BTreeMap<Repository, Tracker>>,
    /// The calls for which [`Event::Deferred`] has yet to arrive.
    deferred: RefCell<BTreeMap<u64, Request>>,
}

/// A status that has just been read.
pub struct Update {
    pub at: Repository,
    pub status: Result<Status>,
    /// Why git has to be polled, if it has to.
    pub problem: Option<String>,
}

struct Tracker {
    at: Repository,
    watcher: Watcher,
    status: Option<Result<Status>>,
    /// Whether that has yet to be passed on in an [`Update`].
    is_new: bool,
    newcomers: Newcomers,
    reader: Reader,
    command_count: u64,
    /// The buffers of other tools, each with its waiting call.
    clients: BTreeMap<BufferId, Option<Request>>,
    /// The status for them, once one has asked.
    answer: Option<Result<String>>,
}

/// The one whose run of git will give the next status.
enum Reader {
    Nobody,
    Background(Task<Result<Status>>),
    /// The command with this number.
    Command(u64),
}

impl Trackers {
    /// Follows a repository whenever a UI shows its panel.
    pub fn track(&self, at: &Repository) {
        self.of(at);
    }

    /// Reads the whole status now. The changes so far then need no other run of git.
    pub async fn read(&self, at: &Repository) -> Result<Status> {
        let (number, ignored) = {
            let mut tracker = self.of(at);
            tracker.watcher.seize_turn();
            tracker.command_count += 1;
            tracker.reader = Reader::Command(tracker.command_count);
            (tracker.command_count, tracker.ignored())
        };

        let status = at.status_with(ignored).await;
        let mut tracker = self.of(at);
        if matches!(tracker.reader, Reader::Command(latest) if latest == number) {
            tracker.receive(status.clone());
        }
        status
    }

    /// Reads the branch and the operation again. No watch reports a fetch or a bisection.
    pub fn invalidate_branch(&self, at: &Repository) {
        if let Some(tracker) = self.all.borrow_mut().get_mut(at) {
            let path = format!("{}/{GIT_DIRECTORY}", at.root);
            tracker.watcher.invalidate_path(&path);
        }
    }

    /// Takes a call of [`service`].
    pub fn defer(&self, call: &ServiceCall) -> Result {
        let request = Request::defer(call)?;
        self.deferred.borrow_mut().insert(request.id, request);
        Ok(())
    }

    pub fn handle(&self, event: &Rc<Event>) {
        if let Event::Deferred(id) = **event
            && let Some(request) = self.deferred.borrow_mut().remove(&id)
        {
            self.of(&request.at).accept(request);
        }
        for tracker in self.all.borrow_mut().values_mut() {
            tracker.handle(event);
        }
    }

    /// Starts git where it is due, and answers the calls that can be answered.
    pub fn flush(&self) -> Vec<Update> {
        let mut all = self.all.borrow_mut();
        all.values_mut().filter_map(Tracker::flush).collect()
    }

    fn of(&self, at: &Repository) -> RefMut<'_, Tracker> {
        RefMut::map(self.all.borrow_mut(), |all| {
            all.entry(at.clone()).or_insert_with(|| Tracker::new(at))
        })
    }
}

impl Tracker {
    fn new(at: &Repository) -> Self {
        Self {
            at: at.clone(),
            watcher: Watcher::new(Kind::Status.name(&at.root), Some(&at.root)),
            status: None,
            is_new: false,
            newcomers: Newcomers::default(),
            reader: Reader::Nobody,
            command_count: 0,
            clients: BTreeMap::new(),
            answer: None,
        }
    }

    fn accept(&mut self, request: Request) {
        // The status may be old, and lacks the ignored files.
        if self.clients.is_empty() {
            self.status = None;
            self.answer = None;
            self.reader = Reader::Nobody;
            self.watcher.invalidate();
        }
        for path in &request.appeared {
            self.watcher.invalidate_path(path);
        }

        if let Some(earlier) = self.clients.insert(request.buffer, Some(request)).flatten() {
            earlier.reply(Err(&Error::failed("a later call has replaced this one")));
        }
        self.update_client();
    }

    fn handle(&mut self, event: &Rc<Event>) {
        if let Event::Closed(buffer) = **event
            && self.clients.remove(&buffer).is_some()
        {
            self.update_client();
        }
        self.watcher.handle(event);
        for path in self.newcomers.handle(event) {
            self.watcher.invalidate_path(&path);
        }

        if let Reader::Background(task) = &mut self.reader
            && let Some(status) = task.handle(event)
        {
            self.receive(status);
        }
    }

    fn flush(&mut self) -> Option<Update> {
        if matches!(self.reader, Reader::Nobody)
            && let Some(changes) = self.watcher.take_turn()
        {
            self.start_reading(changes);
        }
        self.answer_clients();

        if !std::mem::take(&mut self.is_new) {
            return None;
        }
        Some(Update {
            at: self.at.clone(),
            status: self.status.clone()?,
            problem: self.watcher.problem().map(String::from),
        })
    }

    fn start_reading(&mut self, changes: Changes) {
        let at = self.at.clone();
        let ignored = self.ignored();
        let base = match (changes, &self.status) {
            (Changes::Paths(paths), Some(Ok(known))) => Some((paths, known.clone())),
            _ => None,
        };

        let mut task = Task::default();
        let finished = task.start(async move {
            if let Some((paths, known)) = base
                && let Some(status) = update(&at, &known, &paths).await
            {
                return Ok(status);
            }
            at.status_with(ignored).await
        });
        self.reader = Reader::Background(task);
        if let Some(status) = finished {
            self.receive(status);
        }
    }

    fn receive(&mut self, status: Result<Status>) {
        if let Ok(new) = &status {
            let old = self.status.as_ref().and_then(|old| old.as_ref().ok());
            self.newcomers.add(&self.at.root, old, new);
        }

        self.reader = Reader::Nobody;
        self.status = Some(status);
        self.is_new = true;
        self.answer = None;
    }

    fn answer_clients(&mut self) {
        if self.clients.values().all(Option::is_none) {
            return;
        }
        let Some(status) = &self.status else {
            return;
        };

        let answer = self.answer.get_or_insert_with(|| {
            match (status, self.watcher.problem()) {
                // A client can do better than polling, because it knows which files it shows.
                (Ok(_), Some(problem)) => Err(service::refusal(problem)),
                (Ok(status), None) => service::answer(status),
                (Err(error), _) => Err(Error::failed(&*error.message)),
            }
        });

        let mut has_failed = false;
        self.clients.retain(|_, waiting| {
            let is_news = |request: &mut Request| match answer {
                Ok(answer) => !request.knows(answer),
                Err(_) => true,
            };
            let Some(request) = waiting.take_if(is_news) else {
                return true;
            };
            request.reply(answer.as_deref());
            has_failed = answer.is_err();
            !has_failed
        });
        if has_failed {
            self.update_client();
        }
    }

    fn update_client(&mut self) {
        self.watcher.set_client(self.clients.keys().next().copied());
    }

    fn ignored(&self) -> Ignored {
        if self.clients.is_empty() {
            Ignored::Omitted
        } else {
            Ignored::Listed
        }
    }
}

/// Returns none if the whole status has to be read instead.
async fn update(at: &Repository, known: &Status, changed: &BTreeSet<String>) -> Option<Status> {
    let is_plain_directory = |name: &str| {
        let path = format!("{}/{name}", at.root);
        let marker = format!("{path}/{GIT_DIRECTORY}");
        files::kind(&path) == Ok(2) && files::kind(&marker) == Ok(0)
    };
    let scope = Scope::of(changed, known, is_plain_directory)?;

    let ignored = match known.ignored {
        Some(_) => Ignored::Listed,
        None => Ignored::Omitted,
    };
    let part = at.status_of(&scope.paths(), ignored).await.ok()?;
    let mut status = scope.update(known, part)?;

    if changed.contains(GIT_DIRECTORY) {
        let operation = Operation::read_with_bisection(&at.root).await;
        (status.operation, status.bisection) = operation.unwrap_or_default();
    }
    Some(status)
}
