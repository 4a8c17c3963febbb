//! Leads from one of the tool's panels and comparisons to another, and routes their commands.

use std::rc::Rc;

use apex_sdk::comparisons::{self, Place};
use apex_sdk::proposals::Change;
use apex_sdk::{BufferId, Call, Error, Event, Result, Span, files, panels};

use crate::blame::Origin;
use crate::diff::commands::{Action, StatusRequest};
use crate::diff::part::Part;
use crate::diff::sides;
use crate::diff::subject::{Shown, Subject};
use crate::diff::view::{Diffs, Focus, View};
use crate::panel::{Panel, Selection};
use crate::path::Path;
use crate::repository::Direction::{Stage, Unstage};
use crate::repository::Repository;
use crate::review::files::{ReplacedStatus, Reviews};
use crate::review::log::{Entry, Logs};
use crate::review::source::{self, Source, Target};
use crate::review::trace;
use crate::tracker::Trackers;
use crate::windows::Kind;
use crate::{keys, output, paint, staging, tasks};

#[derive(Default)]
pub struct Browser {
    pub trackers: Trackers,
    pub panel: Panel,
    pub logs: Logs,
    reviews: Reviews,
    diffs: Diffs,
}

/// A command, its repository, and the comparison of its UI.
pub struct Visit<'a> {
    call: &'a Call,
    at: &'a Repository,
    browser: &'a Browser,
    pub view: Rc<View>,
}

impl Browser {
    pub fn visit<'a>(&'a self, call: &'a Call, at: &'a Repository) -> Visit<'a> {
        Visit {
            call,
            at,
            browser: self,
            view: self.diffs.of(call, at),
        }
    }

    pub fn handle(&self, event: &Rc<Event>) -> Result {
        self.trackers.handle(event);
        let results = [
            self.diffs.handle(event),
            self.reviews.handle(event, &self.diffs),
            self.logs.handle(event),
        ];
        results.into_iter().collect()
    }

    pub fn wants_edits(&self, buffer: BufferId) -> bool {
        self.diffs.has_buffer(buffer)
    }

    pub fn flush(&self) -> Result {
        self.reviews.flush();
        self.logs.flush();

        let follow =
            |at: &Repository, status: &_| self.diffs.reload(at, |subject| subject.row_in(status));
        let mut result = Ok(());
        for update in self.trackers.flush() {
            result = result.and(self.panel.receive(update, follow));
        }
        result
    }

    /// Ends the reviews that [`Visit::show_staged`] began for messages that are gone.
    pub fn close_staged(&self, has_message: impl Fn(&Repository) -> bool) -> Result {
        for at in self.reviews.staged().iter().filter(|at| !has_message(at)) {
            self.diffs.close_linked(at, Kind::Review)?;
            self.reviews.close(at)?;
        }
        Ok(())
    }
}

impl Visit<'_> {
    /// Runs a command of a panel or a comparison. `Git` is left out of `name`.
    pub async fn run(&self, window: Kind, name: &str) -> Result {
        match (window, name) {
            (_, "back") => self.back(window).await,
            (_, "file-before") => self.show_version(true).await,
            (_, "file-at") => self.show_version(false).await,
            (Kind::Status, _) => self.run_in_status(name).await,
            (Kind::Review, _) => self.run_in_review(name).await,
            (Kind::Log, _) => self.run_in_log(name).await,
            (Kind::Diff, _) => self.run_in_diff(name).await,
            (Kind::Output, "GitOpen") => self.open_mentioned().await,
            (Kind::Output, _) => Err(needs_line()),
        }
    }

    /// Opens the status panel, on a file's row if it has one.
    pub async fn status(&self, path: Option<&Path>) -> Result {
        if !self.call.is_interactive() {
            return self.call.print(&self.at.status().await?.to_string());
        }

        let status = self.browser.trackers.read(self.at).await?;
        let first = status.items.first().map(Selection::item);
        let panel = &self.browser.panel;
        let current = panel.show(Some(self.call), self.at, status, path)?;
        match current.or(first) {
            Some(row) => self.in_status().compare(&row, Focus::Keep).await,
            None => self.view.reload(Subject::Row(None)),
        }
    }

    /// Returns whether a command in a side that is a file is the comparison's, and not the file's.
    pub fn takes_from_file(&self, name: &str) -> bool {
        match name {
            "back" | "seen" | "file-before" | "file-at" | "GitOpen" => true,
            "Stage" | "StageHunk" | "discard" | "NextHunk" | "PrevHunk" => self.shows_status_row(),
            _ => false,
        }
    }

    /// Returns the file that a command in one of the tool's windows is about.
    pub fn file_in(&self, window: Kind) -> Option<Path> {
        match window {
            Kind::Status => Selection::of(self.call).ok()?.path,
            Kind::Review | Kind::Diff => self.view.shown()?.subject.path().cloned(),
            Kind::Log | Kind::Output => None,
        }
    }

    pub async fn log(&self, path: Option<Path>) -> Result {
        match self.browser.logs.open(self.call, self.at, path).await? {
            Some(latest) => self.preview(&latest).await,
            None => Ok(()),
        }
    }

    /// Shows what a command in a row of the log has made of its commit.
    pub async fn follow_log(&self, old: &Entry) -> Result {
        match self.browser.logs.follow(self.at, old).await? {
            Some(new) => self.preview(&new).await,
            None => Ok(()),
        }
    }

    /// Closes the log and its preview, to make room for the status.
    pub fn leave_log(&self) -> Result {
        self.browser.reviews.close(self.at)?;
        self.browser.logs.close(self.at)
    }

    /// Reviews a range, or asks for one if it is empty.
    pub async fn review(&self, range: &str) -> Result {
        let range = match (range, self.browser.logs.row(self.call, self.at)) {
            ("", Some(row)) => Some(format!("{:.12}", row.hash)),
            ("", None) => source::choose(self.call, self.at).await?,
            _ => Some(range.into()),
        };
        match range {
            Some(range) => {
                self.enter(Source::parse(self.at, &range).await?, None)
                    .await
            }
            None => Ok(()),
        }
    }

    pub async fn show_commit(&self, revision: &str, path: Option<&Path>) -> Result {
        self.enter(Source::commit(self.at, revision).await?, path)
            .await
    }

    /// Shows a line in its commit, or else the line that this commit replaced.
    pub async fn show_origin(&self, mut origin: Origin, wants_earlier: bool) -> Result {
        if wants_earlier {
            origin = trace::before(self.at, &origin).await?;
        }
        if !self.call.is_interactive() {
            let Origin {
                commit, path, line, ..
            } = origin;
            return self.call.print(&format!("{commit} {path}:{}\n", line + 1));
        }
        let source = Source::commit(self.at, &origin.commit).await?;
        let listing = source.clone().list(self.at.clone()).await?;
        let first = self.begin(source, listing, Some(&origin.path), None)?;
        self.view
            .show(self.call, first, Focus::Take(origin.line + 1))
            .await
    }

    /// Describes the commit that is under review, if there is one.
    pub fn reviewed_commit(&self) -> Option<String> {
        let review = self.browser.reviews.of(self.at).ok()?;
        let Target::Commit { byline, .. } = &review.source.target else {
            return None;
        };
        Some(format!("{} ({byline})", review.source.title))
    }

    /// Shows what a commit would contain, and leaves the keyboard in its message.
    pub async fn show_staged(&self, base: Option<String>) -> Result {
        let source = Source::staged(base);
        let listing = source.clone().list(self.at.clone()).await?;
        if listing.changes.is_empty() || !self.call.is_interactive() {
            return Ok(());
        }
        let first = self.begin(source, listing, None, None)?;
        self.view.show(self.call, first, Focus::Keep).await
    }

    /// Returns the start of the next or previous change in the comparison, wrapping around.
    pub fn neighbour(&self, is_forward: bool) -> Result<Span> {
        let (shown, place) = self.view.seen(self.call)?;
        let after = shown.sides.current_after()?;
        let lines = sides::drawn(&shown.sides.before, &after)?;
        let (hunks, text) = if place.is_before {
            (lines.reversed().hunks, &shown.sides.before)
        } else {
            (lines.hunks, &after)
        };
        let line = place.first_line as usize;
        let found = if is_forward {
            hunks
                .iter()
                .find(|it| it.new.start > line)
                .or(hunks.first())
        } else {
            hunks
                .iter()
                .rfind(|it| it.new.start < line)
                .or(hunks.last())
        };
        let hunk = found.ok_or_else(|| Error::failed("these texts are equal"))?;
        let q0 = paint::lines(text)
            .take(hunk.new.start)
            .last()
            .map_or(0, |it| it.0.q1);
        Ok(Span { q0, q1: q0 })
    }

    async fn run_in_status(&self, name: &str) -> Result {
        let request = self.in_status();
        match (name, Selection::of(self.call)) {
            ("Stage", _) => request.act_on_row(Action::Move(Stage)).await,
            ("Unstage", _) => request.act_on_row(Action::Move(Unstage)).await,
            ("discard", _) => request.act_on_row(Action::Discard).await,
            ("click", Ok(row)) if row.has_diff() => request.compare(&row, Focus::Take(0)).await,
            ("row" | "click", Err(_)) => Ok(()),
            ("click", Ok(row)) if row.path.is_some() => {
                // A click leaves the keyboard in the panel, whose comparison would cover the file.
                self.view.close()?;
                request.open_row().await
            }
            ("GitOpen" | "click", _) => request.open_row().await,
            ("Diff", row) => request.compare(&row?, Focus::Take(0)).await,
            ("row", Ok(row)) => request.compare(&row, Focus::Keep).await,
            _ => Err(needs_line()),
        }
    }

    async fn run_in_review(&self, name: &str) -> Result {
        let row = self.browser.reviews.of(self.at)?.row(self.call);
        match (name, row) {
            ("row", None) => Ok(()),
            (_, None) => Err(Error::failed(
                "there is no file in this row; choose another",
            )),
            ("row", Some(row)) => self.view.show(self.call, row, Focus::Keep).await,
            ("Diff", Some(row)) => self.view.show(self.call, row, Focus::Take(0)).await,
            ("seen", Some(row)) => self.toggle_seen(&row).await,
            ("GitOpen", Some(row)) => self.open(&row, "").await,
            _ => Err(needs_line()),
        }
    }

    async fn run_in_log(&self, name: &str) -> Result {
        match (name, self.browser.logs.row(self.call, self.at)) {
            ("row", None) => Ok(()),
            (_, None) => Err(Error::failed(
                "there is no commit in this row; choose another",
            )),
            ("row", Some(row)) => self.preview(&row).await,
            ("show" | "Diff", Some(row)) => self.show_commit(&row.hash, row.path.as_ref()).await,
            _ => Err(needs_line()),
        }
    }

    async fn run_in_diff(&self, name: &str) -> Result {
        let (shown, place) = self.view.seen(self.call)?;
        let has_hunks = shown.subject.panel() == Some(Kind::Status) || keys::is_button(self.call);
        let action = match (shown.subject.panel(), name) {
            (_, "GitOpen") => {
                let line = self.present_line(&shown, &place)?;
                return self
                    .open(&shown.subject, &format!(":{}-#0", line + 1))
                    .await;
            }
            (_, "Stage" | "StageHunk") if has_hunks => Action::Move(Stage),
            (_, "Unstage" | "UnstageHunk") if has_hunks => Action::Move(Unstage),
            (_, "discard" | "RevertHunk") if has_hunks => Action::Discard,
            (Some(Kind::Review), "seen") => return self.toggle_seen(&shown.subject).await,
            (Some(Kind::Review), "show" | "before") => {
                let source = self.browser.reviews.of(self.at)?.source.clone();
                let origin = trace::of_place(self.at, &source, &shown, &place).await?;
                return self.show_origin(origin, name == "before").await;
            }
            (_, "seen") => return Err(Error::failed("this is not a review; run `Git review`")),
            _ => {
                return Err(Error::failed(
                    "this command works only in the file itself; open that first",
                ));
            }
        };
        let part = match name {
            "Stage" | "Unstage" => Part::File,
            _ => Part::of(self.call, &shown.sides.before, place)?,
        };
        self.in_status().act_on_diff(action, &shown, &part).await
    }

    /// Shows one side of the reviewed file, whole, near the cursor's line.
    async fn show_version(&self, is_before: bool) -> Result {
        let row = (self.browser.reviews.of(self.at).ok()).and_then(|review| review.row(self.call));
        let shown = || self.view.shown().map(|shown| shown.subject.clone());
        let subject = row.or_else(shown).unwrap_or(Subject::Row(None));

        let line = comparisons::place_of(self.call.call).map_or(0, |place| place.first_line);
        let focus = Focus::Take(line as usize + 1);
        self.view
            .show(self.call, subject.version(is_before)?, focus)
            .await
    }

    /// Returns from a comparison to its panel, or from a panel to the one that led to it.
    async fn back(&self, from: Kind) -> Result {
        let Browser {
            logs,
            reviews,
            diffs,
            ..
        } = self.browser;
        let at = self.at;
        let linked = self.view.shown().and_then(|it| it.subject.panel());
        match (from, linked.filter(|it| it.is_open(&at.root))) {
            (Kind::Diff, Some(Kind::Status)) => self.status(None).await,
            (Kind::Diff, Some(_)) => reviews.of(at)?.show(None, Some(self.call)),
            (Kind::Diff, None) => self.view.close(),
            (Kind::Output, _) => panels::close(&Kind::Output.name(&at.root)),
            (Kind::Status, _) => {
                diffs.close_linked(at, Kind::Status)?;
                panels::close(&Kind::Status.name(&at.root))
            }
            (Kind::Review, _) if Kind::Log.is_open(&at.root) => logs.focus(self.call, at),
            (Kind::Review | Kind::Log, _) => {
                let interrupted = reviews.of(at).ok().and_then(|it| it.interrupted.clone());
                if let Some(source) = interrupted {
                    logs.close(at)?;
                    return self
                        .enter(source, self.file_in(Kind::Review).as_ref())
                        .await;
                }
                let replaced_status = reviews.of(at).ok().and_then(|old| old.replaced_status);
                diffs.close_linked(at, Kind::Review)?;
                reviews.close(at)?;
                logs.close(at)?;
                match replaced_status {
                    Some(ReplacedStatus::Focused) => self.status(None).await,
                    Some(ReplacedStatus::Unfocused) => {
                        let status = self.browser.trackers.read(at).await?;
                        self.browser.panel.show(None, at, status, None).map(drop)
                    }
                    None => Ok(()),
                }
            }
        }
    }

    /// Begins a review with the keyboard in its panel. A script gets the list of files.
    async fn enter(&self, source: Source, path: Option<&Path>) -> Result {
        self.view.next_turn();
        let listing = source.clone().list(self.at.clone()).await?;
        if !self.call.is_interactive() {
            let lines = listing
                .changes
                .iter()
                .map(|it| format!("{} {}\n", it.letter, it.path));
            return self.call.print(&String::from_iter(lines));
        }
        let first = self.begin(source, listing, path, Some(self.call))?;
        self.view.show(self.call, first, Focus::Keep).await
    }

    async fn preview(&self, row: &Entry) -> Result {
        let turn = self.view.next_turn();
        let source = Source::commit(self.at, &row.hash).await?;
        let listing = source.clone().list(self.at.clone()).await?;
        if !self.view.is_turn(turn) {
            return Ok(());
        }
        let first = self.begin(source, listing, row.path.as_ref(), None)?;
        self.view.show(self.call, first, Focus::Keep).await
    }

    /// Opens the review panel, and returns its current row.
    fn begin(
        &self,
        source: Source,
        listing: source::Listing,
        path: Option<&Path>,
        focus: Option<&Call>,
    ) -> Result<Subject> {
        let root = &self.at.root;
        let mut review = self.browser.reviews.begin(self.at, source, listing);
        let first = review.first(path);
        review.show(Some(&first), focus)?;
        // Two lists of files on one side would leave little room for either.
        if review.source.target != Target::Index && Kind::Status.is_open(root) {
            review.replaced_status = Some(match window_of(self.call) {
                Some((Kind::Status, _)) => ReplacedStatus::Focused,
                Some((Kind::Diff, _)) if self.shows_status_row() => ReplacedStatus::Focused,
                _ => ReplacedStatus::Unfocused,
            });
            panels::close(&Kind::Status.name(root))?;
        }
        Ok(first)
    }

    async fn toggle_seen(&self, subject: &Subject) -> Result {
        let next = self.browser.reviews.of(self.at)?.toggle_seen(subject)?;
        // In a buffer, the next key would be typed.
        self.browser
            .reviews
            .of(self.at)?
            .show(Some(&next), Some(self.call))?;
        self.view.show(self.call, next, Focus::Keep).await
    }

    /// Opens the first `PATH:LINE` in a line of git's output, as linters print them.
    async fn open_mentioned(&self) -> Result {
        let line = output::line_at(self.call).unwrap_or_default();
        let place = line.split_whitespace().find_map(|word| {
            let mut parts = word.split(':');
            let path = std::path::Path::new(&self.at.root).join(parts.next()?);
            let path = path.to_str().filter(|path| files::kind(path) == Ok(1))?;
            let number = parts.next().and_then(|number| number.parse::<u32>().ok());
            Some(format!("{path}:{}-#0", number.unwrap_or(1)))
        });
        let place = place.ok_or_else(|| Error::failed("this line names no file of the project"))?;
        tasks::propose(&[Change::Open(place)]).await.map(drop)
    }

    /// Returns the line of today's file that is nearest to the cursor, which can be in any version.
    fn present_line(&self, shown: &Shown, place: &Place) -> Result<usize> {
        let line = place.first_line as usize;
        let name = shown.subject.path().map(|path| self.at.absolute(path));
        // Opening the file will say why it cannot be read.
        let Some(Ok(present)) = name.map(|name| staging::present_text(&name?)) else {
            return Ok(line);
        };

        let seen = match place.is_before {
            true => shown.sides.before.clone(),
            false => shown.sides.current_after()?,
        };
        nearest_line(&seen, &present, line)
    }

    async fn open(&self, subject: &Subject, address: &str) -> Result {
        let path = subject
            .path()
            .ok_or_else(|| Error::failed("there is no file here"))?;
        let open = [Change::Open(self.at.absolute(path)? + address)];
        tasks::propose(&open).await.map(drop)
    }

    fn shows_status_row(&self) -> bool {
        let shown = self.view.shown();
        shown.is_some_and(|shown| shown.subject.panel() == Some(Kind::Status))
    }

    fn in_status(&self) -> StatusRequest<'_> {
        StatusRequest {
            call: self.call,
            at: self.at,
            trackers: &self.browser.trackers,
            panel: &self.browser.panel,
            view: &self.view,
        }
    }
}

/// Returns the tool's window in which a command was run. A comparison's buffer side counts.
pub fn window_of(call: &Call) -> Option<(Kind, Repository)> {
    match comparisons::place_of(call.call) {
        Some(place) => Kind::named(&place.name),
        None => Kind::of(&call.body().ok()?),
    }
}

/// Returns the line of a new text that is nearest to a line of an old one.
fn nearest_line(old: &str, new: &str, line: usize) -> Result<usize> {
    // The work tree can have other line endings than the repository.
    let [old, new] = [old, new].map(|text| text.replace("\r\n", "\n"));
    let hunks = sides::drawn(&old, &new)?.hunks;
    Ok(match hunks.iter().rfind(|it| it.old.start <= line) {
        Some(hunk) if hunk.old.contains(&line) => {
            let offset = line - hunk.old.start;
            hunk.new.start + offset.min(hunk.new.len().saturating_sub(1))
        }
        Some(hunk) => hunk.new.end + line - hunk.old.end,
        None => line,
    })
}

fn needs_line() -> Error {
    Error::failed("this command does not work in this list; go to the comparison or the file")
}
