//! Stages, unstages and opens whole files, as the status lists them.

use apex_sdk::proposals::Change;
use apex_sdk::{Call, Error, Result, files, session};

use crate::panel::{Panel, Selection};
use crate::path::Path;
use crate::repository::{Direction, Repository, index_changed};
use crate::status::{Item, Section, Status};
use crate::{conflict, leftovers, tasks};

/// Stages or unstages the files of the panel's current row.
pub async fn move_row(call: &Call, panel: &Panel, at: &Repository, to: Direction) -> Result {
    let selection = Selection::of(call)?;
    if !sources(to).contains(&selection.section) {
        return Err(wrong_direction(to));
    }
    let shown = panel.shown(at, &selection);
    let status = at.status().await?;
    let items = selection.items(&status);
    if items.is_empty() || shown.is_some_and(|shown| shown != items) {
        panel.update(at, status, None)?;
        return Err(index_changed());
    }
    move_items(at, to, items).await?;
    panel.update(at, at.status().await?, Some(&selection))
}

/// Stages or unstages one file.
pub async fn move_file(at: &Repository, to: Direction, path: &Path) -> Result {
    let status = at.status().await?;
    move_items(at, to, std::slice::from_ref(find(&status, to, path)?)).await
}

/// Returns a file's change that can be moved in a direction.
pub fn find<'a>(status: &'a Status, to: Direction, path: &Path) -> Result<&'a Item> {
    let found = sources(to).iter().find_map(|it| status.find(*it, path));
    found.ok_or_else(|| {
        Error::failed(match to {
            Direction::Stage => format!("{path} has no unstaged changes, or is ignored"),
            Direction::Unstage => format!("{path} has no staged changes"),
        })
    })
}

/// Opens a file, at its first conflict if it has one.
pub async fn open(at: &Repository, item: &Item) -> Result {
    let mut place = at.absolute(&item.path)?;
    if item.section == Section::Conflicts
        && let Some(first) = conflict::find(&files::read(&place).unwrap_or_default()).first()
    {
        place += &format!(":#{}", first.start.q0);
    }
    tasks::propose(&[Change::Open(place)]).await.map(drop)
}

/// Unstages files, or stages them unless one has an unresolved conflict.
pub async fn move_items(at: &Repository, to: Direction, items: &[Item]) -> Result {
    for item in items.iter().filter(|it| it.section == Section::Conflicts) {
        check_saved(at, &item.path)?;
    }
    if to == Direction::Stage {
        leftovers::check_files(at, items).await?;
    }
    at.move_files(to, items).await
}

fn sources(direction: Direction) -> &'static [Section] {
    match direction {
        Direction::Stage => &[Section::Conflicts, Section::Changed, Section::Untracked],
        Direction::Unstage => &[Section::Staged],
    }
}

/// Staging makes git forget a conflict, so the file on disk must be the user's resolution.
fn check_saved(at: &Repository, path: &Path) -> Result {
    let Ok(name) = at.absolute(path) else {
        return Ok(());
    };
    let mut unsaved = session::buffers().into_iter().filter(|it| it.is_modified());
    if unsaved.any(|it| {
        let settings = it.settings().unwrap_or_default();
        *settings.get("project.file").unwrap_or(&it.name) == name
    }) {
        return Err(unsaved_changes(path));
    }
    Ok(())
}

pub fn wrong_direction(direction: Direction) -> Error {
    Error::failed(match direction {
        Direction::Stage => "this change is already staged",
        Direction::Unstage => "this change is not staged",
    })
}

pub fn unsaved_changes(path: &Path) -> Error {
    Error::failed(format!("{path} has unsaved changes; save it first"))
}
