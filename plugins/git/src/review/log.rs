//! `+Log`, the panel that lists commits.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::panels::{self, Row, TableRow};
use apex_sdk::{Call, Error, Event, Result, session, viewports};

use crate::path::Path;
use crate::repository::{self, Repository};
use crate::status::Section;
use crate::tasks::Task;
use crate::watcher::Watcher;
use crate::windows::Kind;

const LOG: &str = "--literal-pathspecs log --no-show-signature --encoding=UTF-8 --decorate=short \
                   --format=%x00%D%x09%H%x20%h%x20%as%x20%aN%x09%s";
const COMMIT: &str = "commit:";
/// The number of commits doubles whenever the user scrolls near the end.
const FIRST_COUNT: usize = 500;
const COUNT_MAX: usize = 16_000;
/// Just below the most text that a panel or a command's output can have.
const TEXT_LEN_MAX: usize = 2_000_000;
const CUT: &str = "Older commits are not listed; use `git log`";

/// The log of each repository that has one.
#[derive(Default)]
pub struct Logs(RefCell<BTreeMap<Repository, Log>>);

struct Log {
    path: Option<Path>,
    /// The number of commits to read.
    count: usize,
    listing: Listing,
    watcher: Watcher,
    reading: Task<Result<Listing>>,
}

#[derive(PartialEq, Eq)]
struct Listing {
    entries: Vec<Entry>,
    rest: Rest,
}

/// The commits after the listed ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rest {
    None,
    Unread,
    TooMany,
}

#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    pub hash: String,
    /// Its place in the list.
    index: usize,
    /// The branches and tags that point to it.
    names: String,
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
        mut path: Option<Path>,
    ) -> Result<Option<Entry>> {
        let count = if call.is_interactive() {
            FIRST_COUNT
        } else {
            COUNT_MAX
        };
        let mut listing = Listing::read(at.clone(), path.clone(), count).await?;
        if listing.entries.is_empty()
            && let Some(new) = &path
            && let Some(item) = at.status().await?.find(Section::Staged, new)
            && item.origin.is_some()
        {
            path.clone_from(&item.origin);
            listing = Listing::read(at.clone(), path.clone(), count).await?;
        }
        let Some(first) = listing.entries.first().cloned() else {
            return Err(Error::failed(format!(
                "{} has no commits yet",
                title(path.as_ref())
            )));
        };
        if !call.is_interactive() {
            let lines = listing.entries.iter().map(|it| it.summary.as_str());
            let lines = lines.chain((listing.rest != Rest::None).then_some(CUT));
            let text = String::from_iter(lines.flat_map(|line| [line, "\n"]));
            return call.print(&text).map(|()| None);
        }
        let log = Log {
            path,
            count,
            listing,
            watcher: Watcher::new(Kind::Log.name(&at.root), None),
            reading: Task::default(),
        };
        Kind::Log.show_panel(&at.root, &log.rows(), Some(&first.id()), Some(call))?;
        self.0.borrow_mut().insert(at.clone(), log);
        Ok(Some(first))
    }

    /// Returns the commit in the row of a command.
    pub fn row(&self, call: &Call, at: &Repository) -> Option<Entry> {
        let id = panels::row_of(call.call)?;
        let hash = id.strip_prefix(COMMIT)?;
        let logs = self.0.borrow();
        let mut entries = logs.get(at)?.listing.entries.iter();
        entries.find(|it| it.hash == hash).cloned()
    }

    /// Reads the log again after a command in a row, and goes to what has become of that commit.
    /// Returns that, unless the commit is unchanged.
    pub async fn follow(&self, at: &Repository, old: &Entry) -> Result<Option<Entry>> {
        let shown = self
            .0
            .borrow()
            .get(at)
            .map(|log| (log.path.clone(), log.count));
        let Some((path, count)) = shown.filter(|_| Kind::Log.is_open(&at.root)) else {
            return Ok(None);
        };
        let listing = Listing::read(at.clone(), path, count).await?;
        let new = old.successor(&listing.entries).cloned();
        if let Some(log) = self.0.borrow_mut().get_mut(at) {
            log.listing = listing;
            // The running git may have read the old commits.
            if std::mem::take(&mut log.reading).is_running() {
                log.watcher.invalidate();
            }
            let current = new.as_ref().map(Entry::id);
            panels::update_table(&Kind::Log.name(&at.root), &log.rows(), current.as_deref())?;
        }
        Ok(new.filter(|new| new.hash != old.hash))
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
            if **event == Event::Viewports && log.needs_more() {
                log.count *= 2;
                log.watcher.invalidate();
            }
            if let Some(Ok(listing)) = log.reading.handle(event)
                && listing != log.listing
                && Kind::Log.is_open(&at.root)
            {
                log.listing = listing;
                panels::update_table(&Kind::Log.name(&at.root), &log.rows(), None)?;
            }
        }
        Ok(())
    }

    pub fn flush(&self) {
        for (at, log) in self.0.borrow_mut().iter_mut() {
            if !log.reading.is_running() && log.watcher.take_turn().is_some() {
                log.reading
                    .start(Listing::read(at.clone(), log.path.clone(), log.count));
            }
        }
    }
}

impl Log {
    /// Returns whether a UI shows the last tenth of a list that can grow.
    fn needs_more(&self) -> bool {
        let can_grow =
            self.listing.rest == Rest::Unread && self.listing.entries.len() == self.count;
        let buffer = self
            .watcher
            .buffer()
            .and_then(|id| session::buffer(id).ok());
        can_grow
            && buffer.is_some_and(|buffer| {
                let mut visible = viewports::visible().into_iter();
                visible.any(|it| it.buffer == buffer.id && it.at.q1 >= buffer.length / 10 * 9)
            })
    }

    fn rows(&self) -> Vec<TableRow> {
        let title = format!("Log of {}", title(self.path.as_ref()));
        let mut rows = vec![Row::new("title", 0).text(title, "keyword").into()];
        rows.extend(self.listing.entries.iter().map(Entry::row));
        let note = match self.listing.rest {
            Rest::None => return rows,
            Rest::Unread => "Reading older commits…",
            Rest::TooMany => CUT,
        };
        rows.push(Row::new("rest", 0).text(note, "ui.virtual").into());
        rows
    }
}

impl Listing {
    async fn read(at: Repository, path: Option<Path>, count: usize) -> Result<Self> {
        let mut git = at
            .git(LOG)
            .arguments(&[format!("--max-count={}", count + 1)]);
        if let Some(path) = &path {
            git = git.arguments(&["--follow", "--name-only", "--", repository::argument(path)?]);
        }
        Ok(Self::parse(&git.text().await?, count))
    }

    fn parse(output: &str, count: usize) -> Self {
        let mut entries = Vec::new();
        let mut len = 0;
        for record in output.split('\0') {
            let Some(entry) = Entry::parse(record, entries.len()) else {
                continue;
            };
            // A row has spaces between its parts.
            len += entry.summary.len() + entry.names.len() + 16;
            if len > TEXT_LEN_MAX || entries.len() == count {
                let can_grow = len <= TEXT_LEN_MAX && count < COUNT_MAX;
                let rest = if can_grow {
                    Rest::Unread
                } else {
                    Rest::TooMany
                };
                return Self { entries, rest };
            }
            entries.push(entry);
        }
        let rest = Rest::None;
        Self { entries, rest }
    }
}

impl Entry {
    fn parse(record: &str, index: usize) -> Option<Self> {
        let mut lines = record.lines();
        let (names, rest) = lines.next()?.split_once('\t')?;
        let (hash, summary) = rest.split_once(' ')?;
        Some(Self {
            hash: hash.into(),
            index,
            names: names.replace("HEAD -> ", ""),
            summary: summary.into(),
            path: lines.rfind(|line| !line.is_empty()).map(Path::parse),
        })
    }

    /// Returns the same commit, or else a copy of it that is near, or else the one in its place.
    fn successor<'a>(&self, entries: &'a [Self]) -> Option<&'a Self> {
        let same = entries.iter().find(|it| it.hash == self.hash);
        let near = entries
            .iter()
            .filter(|it| it.index.abs_diff(self.index) <= 1);
        let copies = near.filter(|it| it.description() == self.description());
        let copy = copies.min_by_key(|it| it.index.abs_diff(self.index));
        same.or(copy).or(entries.get(self.index)).or(entries.last())
    }

    /// Returns what a copy of the commit has too.
    fn description(&self) -> Option<&str> {
        Some(self.summary.split_once(' ')?.1)
    }

    fn id(&self) -> String {
        format!("{COMMIT}{}", self.hash)
    }

    fn row(&self) -> TableRow {
        let (detail, subject) = self.summary.split_once('\t').unwrap_or((&self.summary, ""));
        let (hash, when_and_who) = detail.split_once(' ').unwrap_or((detail, ""));
        let names = match self.names.as_str() {
            "" => String::new(),
            names => format!("({names:.60}) "),
        };

        // A narrow panel cuts the end of a row, so the subject comes early.
        TableRow::from(Row::new(self.id(), 0).text(hash, "ui.virtual"))
            .column(names, "keyword")
            .text(format!("{subject:.120}"), "")
            .text(format!("  {when_and_who:.30}"), "ui.virtual")
    }
}

fn title(path: Option<&Path>) -> String {
    path.map_or("the branch".into(), Path::to_string)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is a hash and a subject of one letter each.
    fn listing(commits: &str, count: usize) -> Listing {
        let record = |word: &str| format!("\0\t{0} {0} date Al\t{1}\n", &word[..1], &word[1..]);
        Listing::parse(&String::from_iter(commits.split(' ').map(record)), count)
    }

    #[test]
    fn the_current_row_follows_its_commit_through_an_edit() {
        let old = listing("3c 2b 1a", 9).entries.remove(1);
        for (commits, expected) in [
            ("4d 3c 2b 1a", "2"),
            ("5b 4c 1a", "5"),
            ("6c 5a 4b", "4"),
            ("5c 4a", "4"),
            ("1a", "1"),
        ] {
            let entries = listing(commits, 9).entries;
            assert_eq!(old.successor(&entries).unwrap().hash, expected, "{commits}");
        }
    }

    #[test]
    fn a_list_says_whether_it_goes_on() {
        assert_eq!(listing("2b 1a", 2).rest, Rest::None);
        assert_eq!(listing("2b 1a", 1).rest, Rest::Unread);
        let long = format!("2b 1{}", "a".repeat(TEXT_LEN_MAX));
        assert_eq!(listing(&long, 2).rest, Rest::TooMany);
    }
}
