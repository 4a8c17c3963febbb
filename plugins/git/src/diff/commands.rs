//! The commands of the status panel, and of the comparison that shows its row.

use apex_sdk::{BufferInfo, Call, Error, Result, session};

use crate::diff::change::Change;
use crate::diff::part::Part;
use crate::diff::sides::{self, Form, Sides};
use crate::diff::subject::{Shown, Subject};
use crate::diff::view::{Focus, View};
use crate::diff::{discard, unsaved};
use crate::panel::{Panel, Selection};
use crate::repository::{self, Direction, Repository, file_changed, index_changed};
use crate::status::{Item, Section, Status};
use crate::text::lines::Lines;
use crate::tracker::Trackers;
use crate::{leftovers, staging};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Action {
    Move(Direction),
    Discard,
}

pub struct StatusRequest<'a> {
    pub call: &'a Call,
    pub at: &'a Repository,
    pub trackers: &'a Trackers,
    pub panel: &'a Panel,
    pub view: &'a View,
}

impl StatusRequest<'_> {
    /// Compares a row's file, or the first one of its section. A script gets git's diff of all.
    pub async fn compare(&self, selection: &Selection, focus: Focus) -> Result {
        let items = self.items(selection).await?;
        if self.call.is_interactive() {
            let subject = Subject::Row(items.into_iter().next());
            return self.view.show(self.call, subject, focus).await;
        }
        let direction = match selection.section {
            Section::Staged => Direction::Unstage,
            Section::Changed => Direction::Stage,
            _ => return staging::open(self.at, &items[0]).await,
        };
        let is_public = |it: &&Item| sides::check_public(self.at, &Change::of(it)).is_ok();
        let paths = items.iter().filter(is_public).flat_map(Item::paths);
        let paths = Result::<Vec<_>>::from_iter(paths.map(repository::argument))?;
        if paths.is_empty() {
            return Ok(());
        }
        self.call.print(&self.at.diff(direction, &paths).await?)
    }

    /// Opens the current row's file. A deleted file has only its diff.
    pub async fn open_row(&self) -> Result {
        let selection = Selection::of(self.call)?;
        if selection.path.is_none() {
            return self.panel.toggle(self.at, selection.section);
        }
        let item = &self.items(&selection).await?[0];
        if item.letter == 'D' {
            return self.compare(&selection, Focus::Take(0)).await;
        }

        staging::open(self.at, item).await
    }

    /// Acts on the files of the selected rows.
    pub async fn act_on_row(&self, action: Action) -> Result {
        let selections = Selection::all_of(self.call)?;
        let shown = Vec::from_iter(selections.iter().map(|it| self.panel.shown(self.at, it)));
        let status = match self.confirm(&selections, &shown).await {
            Some(status) => status,
            None => self.trackers.read(self.at).await?,
        };

        let mut items = Vec::new();
        for (selection, shown) in selections.iter().zip(shown) {
            let own = selection.items(&status);
            if own.is_empty() || shown.is_some_and(|shown| shown != own) {
                self.panel.update(self.at, status, None)?;
                return Err(index_changed());
            }
            items.extend_from_slice(own);
        }

        let is_mixed = items.iter().any(|item| item.section != items[0].section);
        if is_mixed && action == Action::Discard {
            let message = "nothing was discarded; select the files of only one section";
            return Err(Error::failed(message));
        }
        // The user has seen a file's buffer beside its row, but git stages the text on disk.
        if action == Action::Move(Direction::Stage) && self.call.is_interactive() {
            staging::check_saved(self.at, &items)?;
        }
        self.act_on_files(action, &items).await?;
        self.show_rest(&selections[0], None).await
    }

    /// Returns the status of only the selected files, if they are still as they are shown.
    async fn confirm(
        &self,
        selections: &[Selection],
        shown: &[Option<Vec<Item>>],
    ) -> Option<Status> {
        let paths = Option::<Vec<_>>::from_iter(selections.iter().map(|row| row.path.as_ref()))?;
        let status = self.at.status_of_files(&paths).await?;

        let is_current = selections.iter().zip(shown).all(|(selection, shown)| {
            let own = selection.items(&status);
            !own.is_empty() && shown.as_deref() == Some(own)
        });
        is_current.then_some(status)
    }

    /// Acts on a part of the comparison.
    pub async fn act_on_diff(&self, action: Action, shown: &Shown, part: &Part) -> Result {
        let buffer = match shown.sides.form {
            Form::Buffer(id) => Some(session::buffer(id)?),
            _ => None,
        };
        let (item, result) = match (&shown.subject, buffer) {
            (Subject::Buffer(..), Some(buffer)) => {
                return act_on_buffer(action, &buffer, &shown.sides, part)
                    .await
                    .map(drop);
            }
            (Subject::Row(Some(item)), Some(buffer)) if buffer.is_modified() => {
                if item.section == Section::Untracked && action != Action::Discard {
                    return Err(staging::unsaved_changes(&item.path));
                }
                (
                    item,
                    act_on_buffer(action, &buffer, &shown.sides, part).await,
                )
            }
            (Subject::Row(Some(item)), _) => (
                item,
                self.act_on_disk(action, item, &shown.sides, part).await,
            ),
            _ => return Err(Error::failed("there is no change here")),
        };
        let line = result.as_ref().ok().copied().flatten();
        let repainted = self.show_rest(&Selection::item(item), line).await;
        result.and(repainted)
    }

    /// Returns the line of the new side at which the change was, unless it was the whole file.
    async fn act_on_disk(
        &self,
        action: Action,
        item: &Item,
        seen: &Sides,
        part: &Part,
    ) -> Result<Option<usize>> {
        let at = self.at;
        let seen_after = seen.current_after()?;
        if at.status().await?.find(item.section, &item.path) != Some(item) {
            return Err(index_changed());
        }
        let sides = &Sides::of_item(at, item)
            .await
            .unwrap_or_else(Sides::failure);
        let is_current = match seen.form {
            Form::Buffer(_) => sides.before_beside(&seen_after).as_ref() == Some(&seen.before),
            _ => sides == seen,
        };
        if !is_current {
            return Err(file_changed());
        }

        let Some(part) = selected_part(item, sides, part)? else {
            self.act_on_files(action, std::slice::from_ref(item))
                .await?;
            return Ok(None);
        };
        let line = part.hunks[0].new.start;
        let is_staging = action == Action::Move(Direction::Stage);
        let part = if is_staging { part } else { part.reversed() };
        let bytes = sides.encode(&part.apply());
        match action {
            Action::Move(to) => self.move_part(to, item, sides, &bytes).await?,
            Action::Discard => {
                discard::lines(self.call, at, item, &sides.encode(&sides.after), &bytes).await?;
            }
        }
        Ok(Some(line))
    }

    async fn move_part(&self, to: Direction, item: &Item, sides: &Sides, bytes: &[u8]) -> Result {
        staging::check_direction(to, item.section)?;
        if to == Direction::Stage {
            leftovers::check_change(&item.path, &sides.encode(&sides.before), bytes)?;
        }
        let change = Change::of(item);
        let staged = match to {
            Direction::Stage => change.before,
            Direction::Unstage => change.after,
        };
        match &staged.object {
            Some(object) => self.at.replace(&item.path, object, bytes).await,
            None if to == Direction::Stage => self.add_part(item, sides, bytes).await,
            None => Err(Error::failed(
                "a deleted file is unstaged as a whole; use `Unstage`",
            )),
        }
    }

    /// Stages a part of a new file. Adding all of it first has git choose the mode and the endings.
    async fn add_part(&self, item: &Item, sides: &Sides, part: &[u8]) -> Result {
        let at = self.at;
        let items = std::slice::from_ref(item);
        at.move_files(Direction::Stage, items).await?;
        let shorten = async {
            let status = at.status().await?;
            let object = &staging::find(&status, Direction::Unstage, &item.path)?.objects[1];
            let whole = at.blob(object).await?;
            if whole == sides.encode(&sides.after) {
                at.replace(&item.path, object, part).await
            } else if whole == sides.after.replace("\r\n", "\n").as_bytes() {
                let part = String::from_utf8_lossy(part).replace("\r\n", "\n");
                at.replace(&item.path, object, part.as_bytes()).await
            } else {
                Err(Error::failed(
                    "git stores this new file in another form; stage it, then unstage lines",
                ))
            }
        };
        let result = shorten.await;
        if result.is_err() {
            at.move_files(Direction::Unstage, items).await?;
        }
        result
    }

    async fn act_on_files(&self, action: Action, items: &[Item]) -> Result {
        match action {
            Action::Discard => discard::whole_files(self.call, self.at, items).await,
            Action::Move(to) => {
                for item in items {
                    staging::check_direction(to, item.section)?;
                }
                staging::move_items(self.at, to, items).await
            }
        }
    }

    /// Shows what is left of a row, at its first change from a line on, or else the next row.
    async fn show_rest(&self, moved: &Selection, line: Option<usize>) -> Result {
        let status = self.trackers.read(self.at).await?;
        let mut moved = moved.clone();
        if line.is_some() && moved.section == Section::Untracked && moved.items(&status).is_empty()
        {
            moved.section = Section::Changed;
        }
        let next = moved.successor(&status).cloned();
        let is_same = next.as_ref().is_some_and(|it| Selection::item(it) == moved);
        self.panel.update(self.at, status, Some(&moved))?;
        let shown = self.view.shown();
        if !shown.is_some_and(|it| matches!(it.subject, Subject::Row(_))) {
            return Ok(());
        }
        let shown = Shown::load(self.at.clone(), Subject::Row(next)).await;
        let hunks = sides::drawn(&shown.sides.before, &shown.sides.current_after()?)?.hunks;
        let from = if is_same { line } else { Some(0) };
        let hunk = from.and_then(|from| {
            hunks
                .iter()
                .find(|it| it.new.start >= from)
                .or(hunks.last())
        });
        self.view
            .update(shown, hunk.map_or(0, |it| it.new.start + 1))
    }

    /// Returns the files of a row, of which there is at least one.
    async fn items(&self, selection: &Selection) -> Result<Vec<Item>> {
        let items = match self.panel.shown(self.at, selection) {
            Some(items) => items,
            None => selection.items(&self.at.status().await?).to_vec(),
        };
        Some(items)
            .filter(|it| !it.is_empty())
            .ok_or_else(index_changed)
    }
}

/// Like [`StatusRequest::act_on_disk`], for the text of a buffer.
async fn act_on_buffer(
    action: Action,
    buffer: &BufferInfo,
    seen: &Sides,
    part: &Part,
) -> Result<Option<usize>> {
    let text = buffer.text()?;
    let changes = part.changes(&seen.before, &text)?;
    let line = changes.hunks[0].new.start;
    match action {
        Action::Move(to) => {
            staging::check_direction(to, Section::Changed)?;
            unsaved::stage(buffer, &seen.before, &changes).await?;
        }
        Action::Discard => unsaved::discard(buffer, changes).await?,
    }
    Ok(Some(line))
}

/// Returns the selected changes, or none if they can only stand for the whole file.
fn selected_part<'a>(item: &Item, sides: &'a Sides, part: &Part) -> Result<Option<Lines<'a>>> {
    if matches!(part, Part::File) {
        return Ok(None);
    }
    let Change { before, after, .. } = Change::of(item);
    let is_special = [&before, &after]
        .iter()
        .any(|it| !it.is_regular() && !it.is_missing());
    if item.section == Section::Conflicts {
        return Err(Error::failed(
            "this file has a conflict; open it to resolve that",
        ));
    } else if is_special || sides.form == Form::Note || sides.before == sides.after {
        return Ok(None);
    }
    let part = part.changes(&sides.before, &sides.after)?;
    let is_whole = (before.is_missing() || after.is_missing()) && part.apply() == sides.after;
    Ok((!is_whole).then_some(part))
}
