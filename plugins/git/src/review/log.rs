//! `+Log`, the panel that lists commits.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::panels::{self, Row};
use apex_sdk::{Call, Error, Event, Result};

use crate::path::Path;
use crate::repository::{self, Repository};
use crate::tasks::Task;
use crate::watcher::Watcher;
use crate::windows::Kind;

const LOG: &str = "--literal-pathspecs log --no-show-signature --encoding=UTF-8 --max-count=4000 \
                   --format=%x00%H%x20%h%x20%as%x20%aN%x09%s";
const COMMIT: &str = "commit:";

/// The log of each repository that has one.
#[derive(Default)]
pub struct Logs(RefCell<BTreeMap<Repository, Log>>);

struct Log {
    path: Option<Path>,
    entries: Vec<Entry>,
    watcher: Watcher,
    reading: Task<Result<Vec<Entry>>>,
}

#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    pub hash: String,
    /// The short hash, date and author, and after a tab the subject.
    summary: String,
    /// The file's name in this commit, if the log is that of a file.
    pub path: Option<Path>,
}

impl Logs {
    /// Lists the commits of a file, also under its earlier names, or else of the branch. Returns
    /// the latest one, unless a script ran the command.
    pub async fn open(
        &self,
        call: &Call,
        at: &Repository,
        path: Option<Path>,
    ) -> Result<Option<Entry>> {
        let entries = read(at.clone(), path.clone()).await?;
        let Some(first) = entries.first().cloned() else {
            return Err(Error::failed(format!(
                "{} has no commits yet",
                title(path.as_ref())
            )));
        };
        if !call.is_interactive() {
            let lines = entries.iter().flat_map(|it| [&it.summary, "\n"]);
            return call.print(&String::from_iter(lines)).map(|()| None);
        }
        let log = Log {
            path,
            entries,
            watcher: Watcher::new(Kind::Log.name(&at.root), None),
            reading: Task::default(),
        };
        Kind::Log.show_panel(&at.root, &log.rows(), Some(&first.row().id), Some(call))?;
        self.0.borrow_mut().insert(at.clone(), log);
        Ok(Some(first))
    }

    /// Returns the commit in the row of a command.
    pub fn row(&self, call: &Call, at: &Repository) -> Option<Entry> {
        let id = panels::row_of(call.call)?;
        let hash = id.strip_prefix(COMMIT)?;
        self.0
            .borrow()
            .get(at)?
            .entries
            .iter()
            .find(|it| it.hash == hash)
            .cloned()
    }

    pub fn focus(&self, call: &Call, at: &Repository) -> Result {
        let rows = self.0.borrow().get(at).map(Log::rows);
        Kind::Log.show_panel(&at.root, &rows.unwrap_or_default(), None, Some(call))
    }

    pub fn close(&self, at: &Repository) -> Result {
        self.0.borrow_mut().remove(at);
        panels::close(&Kind::Log.name(&at.root))
    }

    pub fn handle(&self, event: &Rc<Event>) -> Result {
        for (at, log) in self.0.borrow_mut().iter_mut() {
            log.watcher.handle(event);
            if let Some(Ok(entries)) = log.reading.handle(event)
                && entries != log.entries
                && Kind::Log.is_open(&at.root)
            {
                log.entries = entries;
                panels::update(&Kind::Log.name(&at.root), &log.rows(), None)?;
            }
        }
        Ok(())
    }

    pub fn flush(&self) {
        for (at, log) in self.0.borrow_mut().iter_mut() {
            if !log.reading.is_running() && log.watcher.take_turn() {
                log.reading.start(read(at.clone(), log.path.clone()));
            }
        }
    }
}

impl Log {
    fn rows(&self) -> Vec<Row> {
        let title = format!("Log of {}", title(self.path.as_ref()));
        let heading = Row::new("title", 0).text(title, "keyword");
        std::iter::once(heading)
            .chain(self.entries.iter().map(Entry::row))
            .collect()
    }
}

impl Entry {
    fn parse(record: &str) -> Option<Self> {
        let mut lines = record.lines();
        let (hash, summary) = lines.next()?.split_once(' ')?;
        Some(Self {
            hash: hash.into(),
            summary: summary.into(),
            path: lines.rfind(|line| !line.is_empty()).map(Path::parse),
        })
    }

    fn row(&self) -> Row {
        let (detail, subject) = self.summary.split_once('\t').unwrap_or((&self.summary, ""));
        Row::new(format!("{COMMIT}{}", self.hash), 0)
            .text(format!("{detail:32.32} "), "ui.virtual")
            .text(format!("{subject:.120}"), "")
    }
}

async fn read(at: Repository, path: Option<Path>) -> Result<Vec<Entry>> {
    let mut git = at.git(LOG);
    if let Some(path) = &path {
        git = git.arguments(&["--follow", "--name-only", "--", repository::argument(path)?]);
    }
    Ok(git
        .text()
        .await?
        .split('\0')
        .filter_map(Entry::parse)
        .collect())
}

fn title(path: Option<&Path>) -> String {
    path.map_or("the branch".into(), Path::to_string)
}
