//! Creates, copies, renames and deletes files for tools. No file ever takes the place of
//! another. It all blocks.

mod copying;

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use apex_history::service::History;
use apex_history::timeline::{FileAction, Scope};
use apex_replica::model::state::State;
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_sys::case;

use super::history_host::with_project;
use super::rebasing::{self, Names, buffers_under, new_names};
use super::worker::Session;
use crate::channels::session::Move;
use crate::environment::Umasks;
use crate::project::is_vcs_metadata;
use crate::project::protection::Protections;
use crate::storage::disk::umask::{NEW_DIRECTORY_MODE, NEW_FILE_MODE, Umask};
use crate::storage::files::name_of;

pub(super) const PROTECTED: &str =
    "it involves a private file or version control metadata; use a shell instead";

#[derive(Debug)]
pub(super) enum Operation {
    Create(PathBuf, String),
    Rename(Move),
    /// Renames only the buffers, because the files have moved already.
    Follow(Move),
    Delete(PathBuf),
    CreateDirectory(PathBuf),
    Trash(PathBuf),
    Copy {
        from: PathBuf,
        to: PathBuf,
    },
}

impl Operation {
    /// Spells an existing entry as the disk does, so that its buffers are found. Blocks.
    fn respell(&mut self) {
        if let Self::Rename(Move { from: path, .. })
        | Self::Delete(path)
        | Self::Trash(path)
        | Self::Copy { from: path, .. } = self
        {
            *path = case::stored(std::mem::take(path));
        }
    }
}

#[derive(Debug, thiserror::Error)]
enum OperationError {
    #[error(transparent)]
    System(#[from] io::Error),
    #[error("{PROTECTED}")]
    Protected,
    #[error("the secret file {0} would be an ordinary one under its new name; use a shell instead")]
    Exposed(PathBuf),
    #[error("it has unsaved changes; save or discard them first")]
    Unsaved,
    #[error("{0} already exists; choose another name")]
    Exists(PathBuf),
    #[error("a file that is not on disk is open at the new path; close it first")]
    Open,
    #[error("the trash cannot take it ({0}); delete it in a shell instead")]
    Trash(String),
    #[error("a directory cannot go into itself; choose another place")]
    IntoItself,
}

/// Performs an operation and records it, unless it is part of one that the tool has begun.
pub(super) fn perform(session: &Session, mut operation: Operation) -> Result<(), ErrorMessage> {
    operation.respell();
    let action = match &operation {
        Operation::Create(path, _)
        | Operation::CreateDirectory(path)
        | Operation::Copy { to: path, .. } => FileAction::Create(path),
        Operation::Rename(Move { from, to }) => FileAction::Rename { from, to },
        Operation::Delete(path) | Operation::Trash(path) => FileAction::Delete(path),
        Operation::Follow(_) => return apply(session, &operation),
    };

    let path = action.path();
    let scope = Scope::Project(name_of(path.parent().unwrap_or(path)));
    with_project(session, &scope, |project| {
        Ok(action.record(project, |_| apply(session, &operation))?)
    })
}

fn apply(session: &Session, operation: &Operation) -> Result<(), ErrorMessage> {
    let Session {
        history, requester, ..
    } = session;
    let names = run(session, &session.state()?, operation)?;
    match operation {
        Operation::Create(path, _) => history.created(path, *requester),
        Operation::Rename(it) | Operation::Follow(it) => history.moved(&it.from, &it.to),
        Operation::Delete(path) | Operation::Trash(path) => {
            history.changed(vec![path.clone()], *requester);
        }
        Operation::Copy { to, .. } if to.is_file() => history.created(to, *requester),
        Operation::CreateDirectory(_) | Operation::Copy { .. } => {}
    }
    if let Operation::Rename(moved) = operation {
        session.announce(moved.clone());
    }
    if let Operation::Rename(moved) | Operation::Follow(moved) = operation {
        rebasing::follow(session, moved, names)?;
    }
    Ok(())
}

/// Returns the new names of buffers.
fn run(session: &Session, state: &State, operation: &Operation) -> Result<Names, ErrorMessage> {
    let history = &session.history;
    let umasks = &session.umasks;
    let no_names = |()| Vec::new();
    let (verb, path, result) = match operation {
        Operation::Create(path, text) => (
            "create",
            path,
            create(state, umasks, path, text).map(no_names),
        ),
        Operation::Rename(moved) => ("rename", &moved.from, rename(state, umasks, moved)),
        Operation::Follow(moved) => return Ok(new_names(state, moved)),
        Operation::Delete(path) => ("delete", path, delete(state, history, path).map(no_names)),
        Operation::CreateDirectory(path) => (
            "create",
            path,
            create_directory(state, umasks, path).map(no_names),
        ),
        Operation::Trash(path) => ("delete", path, trash(state, history, path).map(no_names)),
        Operation::Copy { from, to } => ("copy", from, copy(state, umasks, from, to).map(no_names)),
    };
    result.map_err(|error| {
        let code = match &error {
            OperationError::System(why) if why.kind() == io::ErrorKind::NotFound => {
                ErrorCode::NotFound
            }
            OperationError::System(_) | OperationError::Exists(_) | OperationError::Trash(_) => {
                ErrorCode::System
            }
            _ => ErrorCode::Denied,
        };
        ErrorMessage::new(code, format!("cannot {verb} {}: {error}", path.display()))
    })
}

fn create(state: &State, umasks: &Umasks, path: &Path, text: &str) -> Result<(), OperationError> {
    let umask = prepare_target(state, umasks, path)?;
    let mut file = umask.create_file(path, NEW_FILE_MODE)?;
    let written = file
        .write_all(text.as_bytes())
        .and_then(|()| apex_sys::file::sync_all(&file));
    Ok(written.inspect_err(|_| drop(fs::remove_file(path)))?)
}

fn create_directory(state: &State, umasks: &Umasks, path: &Path) -> Result<(), OperationError> {
    let umask = prepare_target(state, umasks, path)?;
    Ok(umask.create_directory(path, NEW_DIRECTORY_MODE)?)
}

fn rename(state: &State, umasks: &Umasks, moved: &Move) -> Result<Names, OperationError> {
    check_unprotected(state, &moved.from, Some(&moved.to))?;
    let names = new_names(state, moved);
    if moved.to != moved.from && case::stored(moved.to.clone()) == moved.from {
        // Only the spelling changes, so the file at the new path is this one.
        fs::rename(&moved.from, &moved.to)?;
    } else {
        prepare_target(state, umasks, &moved.to)?;
        apex_sys::file::rename_new(&moved.from, &moved.to)?;
    }
    crate::storage::disk::sync_dir(&moved.to);
    Ok(names)
}

fn copy(state: &State, umasks: &Umasks, from: &Path, to: &Path) -> Result<(), OperationError> {
    check_unprotected(state, from, Some(to))?;
    check_saved(state, from)?;
    if to != from && to.starts_with(from) {
        return Err(OperationError::IntoItself);
    }

    let umask = prepare_target(state, umasks, to)?;
    Ok(copying::copy_new(from, to, umask)?)
}

fn delete(state: &State, history: &History, path: &Path) -> Result<(), OperationError> {
    if path.symlink_metadata()?.is_dir() {
        return Ok(fs::remove_dir(path)?);
    }
    prepare_removal(state, history, path)?;
    Ok(fs::remove_file(path)?)
}

fn trash(state: &State, history: &History, path: &Path) -> Result<(), OperationError> {
    prepare_removal(state, history, path)?;
    let context = &mut trash::TrashContext::default();
    // The default asks the Finder, which needs a desktop and the user's permission.
    #[cfg(target_os = "macos")]
    trash::macos::TrashContextExtMacos::set_delete_method(
        context,
        trash::macos::DeleteMethod::NsFileManager,
    );
    context.delete(path).map_err(|error| match error {
        #[cfg(target_os = "linux")]
        trash::Error::FileSystem { path, source } => {
            OperationError::Trash(format!("{}: {source}", path.display()))
        }
        other => OperationError::Trash(other.to_string()),
    })
}

fn prepare_removal(state: &State, history: &History, path: &Path) -> Result<(), OperationError> {
    check_unprotected(state, path, None)?;
    check_saved(state, path)?;
    history.preserve(path, "before deleting");
    Ok(())
}

fn check_saved(state: &State, path: &Path) -> Result<(), OperationError> {
    if buffers_under(state, path).any(|(_, buffer, _)| buffer.is_modified()) {
        return Err(OperationError::Unsaved);
    }
    Ok(())
}

/// Creates the directory of a new entry, and returns the umask for that entry.
fn prepare_target(state: &State, umasks: &Umasks, path: &Path) -> Result<Umask, OperationError> {
    // This comes first, because closing the file would not help.
    if path.symlink_metadata().is_ok() {
        return Err(OperationError::Exists(path.to_owned()));
    }
    if buffers_under(state, path).next().is_some() {
        return Err(OperationError::Open);
    }

    let umask = umasks.for_entry(path);
    if let Some(parent) = path.parent() {
        umask.create_directories(parent)?;
    }
    Ok(umask)
}

/// Checks a whole tree, because a new name could make a private or secret file readable.
fn check_unprotected(state: &State, root: &Path, to: Option<&Path>) -> Result<(), OperationError> {
    let protections = Protections::of(state);
    let mut rest = vec![root.to_owned()];
    while let Some(path) = rest.pop() {
        if protections.is_private(&path) || is_vcs_metadata(&path) {
            return Err(OperationError::Protected);
        }
        let inner = path.iter().skip(root.iter().count());
        let new_path = to.map(|to| PathBuf::from_iter(to.iter().chain(inner)));
        if new_path.is_some_and(|new_path| protections.would_expose(&path, &new_path)) {
            return Err(OperationError::Exposed(path));
        }

        if path.symlink_metadata()?.is_dir() {
            for entry in fs::read_dir(&path)? {
                rest.push(entry?.path());
            }
        }
    }
    Ok(())
}
