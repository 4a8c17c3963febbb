//! The windows `+Unstaged` and `+Staged`, which show git's diff and act on its hunks.
//!
//! A command reads everything from the window's text, so it acts on exactly what the user sees.

use apex_sdk::proposals::Change;
use apex_sdk::{Call, Error, ErrorKind, Result, Span, files, positions};

use crate::patch::{self, Place, Side};
use crate::repository::{self, Direction, Repository, index_changed};
use crate::status::{Item, Section};
use crate::windows::Kind;
use crate::{leftovers, paint, staging, tasks};

/// One of the two windows.
pub struct Review {
    pub repository: Repository,
    /// The direction in which its changes can move.
    pub direction: Direction,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    Hunk,
    File,
}

impl Review {
    /// Shows the diff of some files, with the cursor on the first hunk from a zero-based line on.
    pub async fn show(&self, call: &Call, items: &[Item], line: usize) -> Result {
        let diff = self.diff(items).await?;
        if !call.is_interactive() {
            return call.print(&diff);
        }
        let (kind, empty) = match self.direction {
            Direction::Stage => (Kind::Unstaged, "No unstaged changes to show\n"),
            Direction::Unstage => (Kind::Staged, "No staged changes to show\n"),
        };
        let hunks = hunk_starts(&diff);
        let hunk = hunks.iter().find(|it| it.0 >= line).or(hunks.last());
        let at = hunk.map_or(0, |(_, at)| *at as usize);
        let text = if diff.is_empty() { empty.into() } else { diff };
        kind.show(&self.repository.root, text, at).await
    }

    /// Moves the hunk at the cursor, and shows what remains.
    pub async fn move_hunk(&self, call: &Call, to: Direction) -> Result {
        self.apply(call, to, Extent::Hunk).await
    }

    /// Moves the file at the cursor, and shows what remains.
    pub async fn move_file(&self, call: &Call, to: Direction) -> Result {
        self.apply(call, to, Extent::File).await
    }

    /// Opens the file at the cursor's line.
    pub async fn open(&self, call: &Call) -> Result {
        let (diff, line) = read(call)?;
        let place = place(&diff, line)?;
        let path = self.repository.absolute(&place.path)?;
        let open = [Change::Open(format!("{path}:{}-#0", place.new_line()))];
        tasks::propose(&open).await.map(drop)
    }

    async fn apply(&self, call: &Call, to: Direction, extent: Extent) -> Result {
        if to != self.direction {
            return Err(staging::wrong_direction(to));
        }
        let (diff, line) = read(call)?;
        let place = place(&diff, line)?;
        if extent == Extent::Hunk && place.is_divisible() && !place.is_in_hunk() {
            return Err(Error::failed("there is no hunk here; move to one"));
        }
        let result = self.move_place(&diff, &place, extent).await;
        if call.is_interactive() {
            let (status, paths) = (self.repository.status().await?, patch::paths(&diff));
            let mut items = status.section(self.section()).to_vec();
            items.retain(|item| paths.contains(&item.path));
            self.show(call, &items, line - place.line).await?;
        }
        result
    }

    async fn move_place(&self, shown: &str, place: &Place<'_>, extent: Extent) -> Result {
        let (at, to) = (&self.repository, self.direction);
        let side = match to {
            Direction::Stage => Side::Old,
            Direction::Unstage => Side::New,
        };
        let status = at.status().await?;
        let item = status.find(self.section(), &place.path);
        let (item, object) = (item.ok_or_else(index_changed)?, place.object(side));
        if object.is_some_and(|object| !item.objects[1].starts_with(object)) {
            return Err(index_changed());
        }
        let items = std::slice::from_ref(item);
        let current = self.diff(items).await?;
        if !place.is_part_of(&current) {
            return Err(Error::failed(
                "the file changed meanwhile; check the changes and try again",
            ));
        }
        if extent == Extent::File || object.is_none() || !place.is_divisible() {
            if !shown.contains(&current) {
                return Err(Error::failed(
                    "this diff was edited or truncated; use the status panel for the whole file",
                ));
            }
            return staging::move_items(at, to, items).await;
        }
        let object = &item.objects[1];
        let staged = at.blob(object).await?;
        let bytes = place.apply(side, &staged).ok_or_else(|| {
            Error::failed("this hunk was edited or is not UTF-8; try again, or use the whole file")
        })?;
        if to == Direction::Stage {
            leftovers::check_change(&place.path, &staged, &bytes)?;
        }
        at.replace(&place.path, object, &bytes).await
    }

    async fn diff(&self, items: &[Item]) -> Result<String> {
        let at = &self.repository;
        let is_private = |item: &&Item| {
            let text = at.absolute(&item.path).and_then(|path| files::read(&path));
            text.is_err_and(|error| error.kind() == ErrorKind::Refused)
        };
        let public = items.iter().filter(|item| !is_private(item));
        let paths = public.flat_map(Item::paths).map(repository::argument);
        let paths = paths.collect::<Result<Vec<_>>>()?;
        if paths.is_empty() {
            return Ok(String::new());
        }
        at.diff(self.direction, &paths).await
    }

    fn section(&self) -> Section {
        match self.direction {
            Direction::Stage => Section::Changed,
            Direction::Unstage => Section::Staged,
        }
    }
}

/// Returns the start of the next or previous hunk in a command's window, wrapping around.
pub fn neighbour(call: &Call, is_forward: bool) -> Result<Span> {
    let (diff, line) = read(call)?;
    let hunks = hunk_starts(&diff);
    let found = match is_forward {
        true => hunks.iter().find(|it| it.0 > line).or(hunks.first()),
        false => hunks.iter().rfind(|it| it.0 < line).or(hunks.last()),
    };
    let &(_, q0) = found.ok_or_else(|| Error::failed("this diff has no hunks"))?;
    Ok(Span { q0, q1: q0 })
}

/// Returns the line and the position of each hunk's first change. With the cursor there, even a
/// short window shows the change.
fn hunk_starts(diff: &str) -> Vec<(usize, u64)> {
    let (mut starts, mut is_new_hunk) = (Vec::new(), false);
    for (line, (at, text)) in paint::lines(diff).enumerate() {
        is_new_hunk |= text.starts_with("@@ ");
        if text.starts_with(['+', '-']) && std::mem::take(&mut is_new_hunk) {
            starts.push((line, at.q0));
        }
    }
    starts
}

/// Returns the text of a command's window, and the cursor's line.
fn read(call: &Call) -> Result<(String, usize)> {
    let buffer = call.body()?;
    let cursor = positions::to_line_column(buffer.id, call.body_selection.q0, 0)?;
    Ok((buffer.text()?, cursor.line as usize))
}

fn place(diff: &str, line: usize) -> Result<Place<'_>> {
    Place::find(diff, line).ok_or_else(|| Error::failed("there is no change here"))
}
