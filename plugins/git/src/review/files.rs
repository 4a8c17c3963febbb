//! `+Review`, the panel that leads through the files of a review.

use std::cell::{RefCell, RefMut};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_sdk::panels::{self, Row, TableRow};
use apex_sdk::{Call, Error, Event, Result};

use crate::diff::change::Change;
use crate::diff::subject::Subject;
use crate::diff::view::Diffs;
use crate::panel;
use crate::path::Path;
use crate::repository::Repository;
use crate::review::seen;
use crate::review::source::{Listing, Source, Target};
use crate::tasks::Task;
use crate::watcher::Watcher;
use crate::windows::Kind;

const ROW_COUNT_MAX: usize = 5000;
const MESSAGE: &str = "message";
const FILE: &str = "file:";

/// The review of each repository that has one.
#[derive(Default)]
pub struct Reviews(RefCell<BTreeMap<Repository, Review>>);

pub struct Review {
    at: Repository,
    pub source: Source,
    /// The status panel that comes back when this one is closed.
    pub replaced_status: Option<ReplacedStatus>,
    /// The review from which the user went to this commit.
    pub interrupted: Option<Source>,
    listing: Listing,
    /// None for a commit, which cannot change.
    watcher: Option<Watcher>,
    reading: Task<Result<Listing>>,
}

#[derive(Clone, Copy)]
pub enum ReplacedStatus {
    /// The user came from it, or from its comparison.
    Focused,
    /// It was only open beside a file.
    Unfocused,
}

impl Reviews {
    pub fn of(&self, at: &Repository) -> Result<RefMut<'_, Review>> {
        RefMut::filter_map(self.0.borrow_mut(), |it| it.get_mut(at))
            .map_err(|_| Error::failed("this review has ended; run `Git review`"))
    }

    pub fn begin(&self, at: &Repository, source: Source, listing: Listing) -> RefMut<'_, Review> {
        let earlier = self.0.borrow_mut().remove(at);
        let earlier = earlier.filter(|_| Kind::Review.is_open(&at.root));
        let replaced_status = earlier.as_ref().and_then(|review| review.replaced_status);
        let interrupted = earlier.and_then(|it| match it.source.target {
            Target::WorkTree | Target::Tip(_) => Some(it.source),
            Target::Index | Target::Commit { .. } => it.interrupted,
        });
        let work_tree = (source.target != Target::Index).then_some(&*at.root);
        let can_change = !matches!(source.target, Target::Commit { .. });
        let review = Review {
            at: at.clone(),
            source,
            replaced_status,
            interrupted: interrupted.filter(|_| !can_change),
            listing,
            watcher: can_change.then(|| Watcher::new(Kind::Review.name(&at.root), work_tree)),
            reading: Task::default(),
        };
        RefMut::map(self.0.borrow_mut(), |it| {
            it.entry(at.clone()).or_insert(review)
        })
    }

    /// Returns the repositories whose staged changes are under review.
    pub fn staged(&self) -> Vec<Repository> {
        let reviews = self.0.borrow();
        let staged = reviews
            .values()
            .filter(|it| it.source.target == Target::Index);
        staged.map(|it| it.at.clone()).collect()
    }

    pub fn close(&self, at: &Repository) -> Result {
        self.0.borrow_mut().remove(at);
        panels::close(&Kind::Review.name(&at.root))
    }

    pub fn handle(&self, event: &Rc<Event>, diffs: &Diffs) -> Result {
        for review in self.0.borrow_mut().values_mut() {
            if let Some(watcher) = &mut review.watcher {
                watcher.handle(event);
            }
            if let Some(Ok(listing)) = review.reading.handle(event) {
                review.receive(listing, diffs)?;
            }
        }
        Ok(())
    }

    pub fn flush(&self) {
        for (at, review) in self.0.borrow_mut().iter_mut() {
            if !review.reading.is_running()
                && review
                    .watcher
                    .as_mut()
                    .and_then(Watcher::take_turn)
                    .is_some()
            {
                review.reading.start(review.source.clone().list(at.clone()));
            }
        }
    }
}

impl Review {
    /// Opens the panel on a subject's row. With a command, it takes the keyboard.
    pub fn show(&self, current: Option<&Subject>, focus: Option<&Call>) -> Result {
        let current = current.map(|it| it.path().map_or(MESSAGE.into(), row_id));
        Kind::Review.show_panel(&self.at.root, &self.rows(), current.as_deref(), focus)
    }

    /// Returns a file if it is listed, or else the first one that is still to be seen.
    pub fn first(&self, path: Option<&Path>) -> Subject {
        let change = path.and_then(|it| self.find(it));
        let change = change.or_else(|| self.unseen().first().copied());
        self.subject(change.or(self.listing.changes.first()))
    }

    /// Returns what the row of a command stands for.
    pub fn row(&self, call: &Call) -> Option<Subject> {
        let id = panels::row_of(call.call)?;
        if id == MESSAGE {
            return Some(self.subject(None));
        }
        let change = self.find(&Path::parse(id.strip_prefix(FILE)?))?;
        Some(self.subject(Some(change)))
    }

    /// Sets or removes a file's mark. After setting it, returns the next file to be seen.
    pub fn toggle_seen(&self, subject: &Subject) -> Result<Subject> {
        if let Some(change) = subject.path().and_then(|it| self.find(it)) {
            let is_seen = seen::toggle(&self.at, change)?;
            if !is_seen {
                return Ok(subject.clone());
            }
        }
        let unseen = self.unseen();
        let next = unseen.iter().find(|it| Some(&it.path) > subject.path());
        let next = next.or(unseen.first());
        Ok(next.map_or(subject.clone(), |it| self.subject(Some(it))))
    }

    fn receive(&mut self, listing: Listing, diffs: &Diffs) -> Result {
        self.listing = listing;
        let name = Kind::Review.name(&self.at.root);
        if panels::window_of(&name).is_none() {
            return Ok(());
        }
        // Commits do not change, and a buffer follows its file by itself.
        if self.source.target == Target::Index {
            diffs.reload(&self.at, |old| {
                (old.panel() == Some(Kind::Review)).then(|| self.first(old.path()))
            })?;
        }
        panels::update_table(&name, &self.rows(), None)
    }

    fn find(&self, path: &Path) -> Option<&Change> {
        self.listing.changes.iter().find(|it| it.path == *path)
    }

    fn subject(&self, change: Option<&Change>) -> Subject {
        let Some(change) = change else {
            return Subject::Note(
                self.listing
                    .message
                    .as_deref()
                    .unwrap_or("No changes")
                    .into(),
            );
        };
        Subject::Reviewed {
            change: change.clone(),
            labels: self.source.labels.clone(),
            is_on_disk: self.listing.on_disk.contains(&change.path),
            is_staged: self.source.target == Target::Index,
        }
    }

    fn listed(&self) -> &[Change] {
        &self.listing.changes[..self.listing.changes.len().min(ROW_COUNT_MAX)]
    }

    fn unseen(&self) -> Vec<&Change> {
        let marks = seen::load(&self.at);
        let marks = BTreeSet::from_iter(marks.lines());
        let is_unseen = |it: &&Change| !marks.contains(&*seen::mark(&self.at, it));
        self.listed().iter().filter(is_unseen).collect()
    }

    fn rows(&self) -> Vec<TableRow> {
        let note = |id: &str, text: String| Row::new(id, 0).text(text, "ui.virtual").into();
        let unseen = BTreeSet::from_iter(self.unseen().into_iter().map(|it| &it.path));
        let count = self.listing.changes.len();
        let seen_count = self.listed().len() - unseen.len();
        let title = Row::new("title", 0).text(&self.source.title, "keyword");
        let mut rows: Vec<TableRow> = vec![title.into()];
        if let Target::Commit { byline, .. } = &self.source.target {
            rows.push(note("byline", byline.clone()));
        }
        rows.push(note("count", format!("{seen_count} of {count} seen")));
        if self.listing.message.is_some() {
            rows.push(Row::new(MESSAGE, 0).text("Commit message", "").into());
        }
        for Change {
            path,
            origin,
            letter,
            ..
        } in self.listed()
        {
            // With spaces, the key for the next file would skip this row as a detail.
            let mark = if unseen.contains(path) { "· " } else { "✓ " };
            let row = Row::new(row_id(path), 0).text(mark, "diff.plus");
            rows.push(panel::file_row(row, *letter, path, origin.as_ref()));
        }
        if count > ROW_COUNT_MAX {
            rows.push(note("rest", format!("and {} more", count - ROW_COUNT_MAX)));
        }
        rows
    }
}

fn row_id(path: &Path) -> String {
    format!("{FILE}{path}")
}
