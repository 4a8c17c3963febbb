//! Stages, unstages and opens whole files, as the status lists them.

use std::collections::BTreeMap;

use apex_sdk::proposals::Change;
use apex_sdk::{BufferInfo, Error, Result, files, session};

use crate::path::Path;
use crate::repository::{Direction, Repository};
use crate::status::{Item, Section, Status};
use crate::{conflict, file, leftovers, tasks};

/// Stages or unstages one file. Returns the section that it has left.
pub async fn move_file(at: &Repository, to: Direction, path: &Path) -> Result<Section> {
    let own = at.status_of_files(&[path]).await;
    let item = match own.as_ref().map(|status| find(status, to, path)) {
        Some(Ok(item)) => item.clone(),
        Some(Err(_)) | None => item_of(at, to, path).await?,
    };
    move_items(at, to, std::slice::from_ref(&item)).await?;
    Ok(item.section)
}

/// Like [`find`] in the current status, also for an untracked file that this does not list.
pub async fn item_of(at: &Repository, to: Direction, path: &Path) -> Result<Item> {
    let found = find(&at.status().await?, to, path).cloned();
    if found.is_err()
        && to == Direction::Stage
        && let Some(item) = at.untracked(path).await.unwrap_or_default().pop()
    {
        return Ok(item);
    }
    found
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
    if item.section == Section::Conflicts {
        let text = present_text(&place);
        if let Some(first) = conflict::find(&text.unwrap_or_default()).first() {
            place += &format!(":#{}", first.start.q0);
        }
    }
    tasks::propose(&[Change::Open(place)]).await.map(drop)
}

/// Unstages files, or stages them unless one has an unresolved conflict.
pub async fn move_items(at: &Repository, to: Direction, items: &[Item]) -> Result {
    // Staging makes git forget a conflict, so the file on disk must be the user's resolution.
    check_saved(
        at,
        items
            .iter()
            .filter(|item| item.section == Section::Conflicts),
    )?;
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

/// Fails if the buffer of one of some files has unsaved changes.
pub fn check_saved<'a>(at: &Repository, items: impl IntoIterator<Item = &'a Item>) -> Result {
    let unsaved = unsaved();
    for Item { path, .. } in items {
        if at
            .absolute(path)
            .is_ok_and(|name| unsaved.contains_key(&name))
        {
            return Err(unsaved_changes(path));
        }
    }
    Ok(())
}

/// Returns a file's text, with any unsaved changes.
pub fn present_text(name: &str) -> Result<String> {
    match unsaved().get(name) {
        Some(buffer) => file::read(buffer),
        None => files::read(name),
    }
}

/// Returns the buffers with unsaved changes, by the names of their files.
fn unsaved() -> BTreeMap<String, BufferInfo> {
    let named = |buffer: BufferInfo| {
        let name = buffer.settings().unwrap_or_default().remove("project.file");
        (name.unwrap_or_else(|| buffer.name.clone()), buffer)
    };
    let buffers = session::buffers().into_iter();
    buffers.filter(BufferInfo::is_modified).map(named).collect()
}

pub fn check_direction(direction: Direction, from: Section) -> Result {
    match direction {
        _ if sources(direction).contains(&from) => Ok(()),
        Direction::Stage => Err(Error::failed("this change is already staged")),
        Direction::Unstage => Err(Error::failed("this change is not staged")),
    }
}

pub fn unsaved_changes(path: &Path) -> Error {
    Error::failed(format!("{path} has unsaved changes; save it first"))
}
