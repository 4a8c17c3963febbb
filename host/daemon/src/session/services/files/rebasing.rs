//! Tells buffers that the daemon has moved or rewritten their files. Everything here blocks.

use std::path::{Path, PathBuf};

use apex_history::error::{Conflict, HistoryError};
use apex_replica::ids::{BufferId, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{SaveCause, Saved};
use apex_replica::model::proposal::{Change, Landed};
use apex_replica::model::state::State;
use apex_replica::protocol::ErrorMessage;

use super::loading::NO_CONTENT;
use super::worker::Session;
use super::{lookup, recent};
use crate::channels::session::Move;
use crate::storage::files::{name_of, path_of, paths};

/// The new names of buffers whose files were moved.
pub(super) type Names = Vec<(BufferId, String)>;

pub(super) fn new_names(state: &State, Move { from, to }: &Move) -> Names {
    let names = buffers_under(state, from).map(|(id, buffer, rest)| {
        let path: PathBuf = to.iter().chain(&rest).collect();
        let slash = if buffer.name().ends_with('/') {
            "/"
        } else {
            ""
        };
        (id, name_of(&path) + slash)
    });
    names.collect()
}

/// Fails if unsaved text would move to a name that has unsaved text of its own.
pub(super) fn check_names(state: &State, moved: &Move) -> Result<(), Conflict> {
    let names = new_names(state, moved);
    let stays = |holder| names.iter().all(|(id, _)| *id != holder);

    let has_draft = |name: &&str| {
        lookup::named(state, name).is_some_and(|holder| is_modified(state, holder) && stays(holder))
    };
    match needed_names(state, &names).find(has_draft) {
        Some(name) => Err(Conflict::TwoDrafts(name.into())),
        None => Ok(()),
    }
}

/// Returns the new names for a move to a place where buffers may have stayed behind.
///
/// Unsaved text has to follow its file, so an unmodified buffer that is in its way is closed.
/// Fails if that does not free the name. A buffer without unsaved text just keeps its own.
pub(super) fn claim_names(
    session: &Session,
    state: &State,
    moved: &Move,
) -> Result<Names, HistoryError> {
    let mut names = new_names(state, moved);
    let needed = Vec::from_iter(needed_names(state, &names));

    let holders = needed.iter().filter_map(|name| lookup::named(state, name));
    for holder in holders.filter(|id| !is_modified(state, *id)) {
        session.propose(state.windows_of(holder).map(Change::Close).collect())?;
    }

    let state = session.state()?;
    let is_taken = |name: &str| lookup::named(&state, name).is_some();
    if let Some(name) = needed.into_iter().find(|name| is_taken(name)) {
        return Err(Conflict::TwoDrafts(name.into()).into());
    }

    names.retain(|(_, name)| !is_taken(name));
    Ok(names)
}

/// Returns the new names of the buffers that have unsaved text.
fn needed_names<'a>(state: &'a State, names: &'a Names) -> impl Iterator<Item = &'a str> {
    let drafts = names.iter().filter(|(id, _)| is_modified(state, *id));
    drafts.map(|(_, name)| name.as_str())
}

fn is_modified(state: &State, id: BufferId) -> bool {
    state.buffer(id).is_some_and(Buffer::is_modified)
}

/// Points buffers and the recent files at their new names.
pub(super) fn follow(session: &Session, moved: &Move, names: Names) -> Result<(), ErrorMessage> {
    rename(session, names)?;

    // The move has succeeded, whatever becomes of the list.
    if let Err(error) = session.propose(recent::follow(&session.state()?, moved)) {
        tracing::warn!("cannot update the recent files: {error}");
    }
    Ok(())
}

fn rename(session: &Session, names: Names) -> Result<(), ErrorMessage> {
    let state = session.state()?;
    let mut changes = Vec::new();
    for (id, name) in names {
        let Some(buffer) = state.buffer(id) else {
            continue;
        };
        changes.push(Change::Name {
            buffer: id,
            name: name.clone(),
        });

        // The latest save may not have reached the log yet.
        let mut known = session.known.get(id, buffer.name());
        if known.is_none() && lookup::has_file(buffer) {
            known = lookup::logged(buffer);
        }
        if let Some(known) = known {
            let version = buffer.version().next();
            changes.push(onto(
                id,
                version,
                !buffer.is_modified(),
                (name, known.digest),
            ));
        }
    }
    propose(session, changes)
}

/// Returns the change that bases a buffer on a file, which is given by its name and digest. If the
/// user types first, the version differs and the buffer stays modified.
pub(super) fn onto(
    buffer: BufferId,
    version: Version,
    is_clean: bool,
    (path, digest): (String, [u8; 32]),
) -> Change {
    let saved = Saved {
        version,
        content: if is_clean { version } else { NO_CONTENT },
        digest,
        path,
        cause: SaveCause::Load,
    };
    Change::Saved { buffer, saved }
}

pub(super) fn propose(session: &Session, changes: Vec<Change>) -> Result<(), ErrorMessage> {
    let landed = session.propose(changes.clone())?;
    session.propose(corrections(changes, &landed)).map(drop)
}

/// Corrects each `Saved` whose predicted version went to a key that was typed before the rename.
/// Undo could otherwise make that text look saved.
fn corrections(changes: Vec<Change>, landed: &[Landed]) -> Vec<Change> {
    let correct = |(change, landed): (Change, &Landed)| match change {
        Change::Saved { buffer, mut saved } if saved.version != landed.version => {
            saved.content = NO_CONTENT;
            Some(Change::Saved { buffer, saved })
        }
        _ => None,
    };
    changes
        .into_iter()
        .zip(landed)
        .filter_map(correct)
        .collect()
}

/// Returns the buffers at or under a path, each with the rest of its own path.
pub(super) fn buffers_under<'a>(
    state: &'a State,
    path: &Path,
) -> impl Iterator<Item = (BufferId, &'a Buffer, PathBuf)> {
    lookup::on_disk(state).filter_map(move |(id, buffer)| {
        let names = [paths::canonical(buffer.name()), path_of(buffer.name())];
        let rest = names.iter().find_map(|name| name.strip_prefix(path).ok())?;
        Some((id, buffer, rest.to_owned()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rename_that_typing_overtook_leaves_no_version_clean() {
        let version = Version::new(2);
        let saved = |content| {
            let saved = Saved {
                version,
                content,
                digest: [0; 32],
                path: "/b".into(),
                cause: SaveCause::Load,
            };
            vec![Change::Saved {
                buffer: BufferId::new(1),
                saved,
            }]
        };
        let at = |version| {
            [Landed {
                version,
                ..Landed::default()
            }]
        };
        assert_eq!(corrections(saved(version), &at(version)), []);
        assert_eq!(
            corrections(saved(version), &at(version.next())),
            saved(NO_CONTENT)
        );
    }
}
