//! Creates, renames and deletes files for tools, one at a time. Nothing is ever overwritten.

use std::collections::VecDeque;
use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use apex_core::ids::{AttachmentId, BufferId, ProposalId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{SaveCause, Saved};
use apex_core::model::proposal::{Change, Landed, Outcome};
use apex_core::model::state::State;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_sys::case;

use super::loading::NO_CONTENT;
use super::lookup;
use crate::channels::daemon::DaemonHandle;
use crate::channels::reply::Reply;
use crate::channels::session::Move;
use crate::mailbox::Mailbox;
use crate::project::buffers::Buffers;
use crate::project::is_vcs_metadata;
use crate::session::context::{Context, Then};
use crate::storage::files::{name_of, path_of, paths};
use crate::storage::history::History;

#[derive(Debug)]
pub(super) enum Operation {
    Create(PathBuf, String),
    Rename(Move),
    /// Renames only the buffers, because the files have moved already.
    Follow(Move),
    Delete(PathBuf),
    CreateDirectory(PathBuf),
    Trash(PathBuf),
}

impl Operation {
    /// Spells an existing entry as the disk does, so that its buffers are found. Blocks.
    fn respell(&mut self) {
        if let Self::Rename(Move { from: path, .. }) | Self::Delete(path) | Self::Trash(path) = self
        {
            *path = case::stored(std::mem::take(path));
        }
    }
}

/// The new names of buffers whose files were moved.
type Names = Vec<(BufferId, String)>;

/// A tool's operation has run.
#[derive(Debug)]
pub(super) struct Finished(Reply, Operation, Result<Names, ErrorMessage>);

#[derive(Debug)]
pub(super) struct Operations {
    mailbox: Mailbox<Finished>,
    daemon: DaemonHandle,
    queue: VecDeque<(Reply, Operation)>,
    stage: Stage,
    history: History,
}

#[derive(Debug)]
enum Stage {
    Idle,
    Running,
    /// The next operation must see the buffers under their new names.
    Renaming(ProposalId, Reply, Vec<Change>),
}

#[derive(Debug, thiserror::Error)]
enum OperationError {
    #[error(transparent)]
    System(#[from] io::Error),
    #[error("it involves a private file or version control metadata; use a shell instead")]
    Protected,
    #[error("it has unsaved changes; save or discard them first")]
    Unsaved,
    #[error("a file at the new path is open; close it first")]
    Open,
    #[error("the trash cannot take it ({0}); delete it in a shell instead")]
    Trash(String),
}

impl Operations {
    pub(super) const fn new(
        mailbox: Mailbox<Finished>,
        daemon: DaemonHandle,
        history: History,
    ) -> Self {
        Self {
            mailbox,
            daemon,
            queue: VecDeque::new(),
            stage: Stage::Idle,
            history,
        }
    }

    pub(super) fn enqueue(&mut self, tool: Reply, operation: Operation) {
        self.queue.push_back((tool, operation));
    }

    pub(super) fn start_next(&mut self, state: &State) {
        if matches!(self.stage, Stage::Idle)
            && let Some((tool, mut operation)) = self.queue.pop_front()
        {
            self.stage = Stage::Running;
            let state = state.clone();
            let history = self.history.clone();
            self.mailbox.post_result(move || {
                operation.respell();
                let result = run(&state, &history, &operation);
                if result.is_ok() {
                    record(&history, &operation, tool.attachment);
                }
                Finished(tool, operation, result)
            });
        }
    }

    pub(super) fn finish(
        &mut self,
        ctx: &mut Context,
        Finished(tool, operation, result): Finished,
    ) {
        if let (Operation::Rename(moved), Ok(_)) = (operation, &result) {
            self.daemon.announce_move(ctx.authority.session(), moved);
        }
        self.stage = Stage::Idle;
        match result.map(|names| renames(ctx.state(), names)) {
            Ok(changes) if changes.is_empty() => ctx.answer(&tool, Ok(Answer::Done)),
            Ok(changes) => {
                self.stage = Stage::Renaming(ctx.propose(changes.clone()), tool, changes);
            }
            Err(error) => ctx.answer(&tool, Err(error)),
        }
    }

    pub(super) fn decided(&mut self, ctx: &mut Context, id: ProposalId, outcome: &Outcome) {
        if let Stage::Renaming(proposal, tool, changes) = &mut self.stage
            && *proposal == id
        {
            let applied = outcome.as_deref().unwrap_or_default();
            let changes = corrections(std::mem::take(changes), applied);
            if !changes.is_empty() {
                ctx.propose_then(changes, Then::Log("recording a rename"));
            }
            ctx.answer_outcome(tool, outcome);
            self.stage = Stage::Idle;
        }
    }
}

/// Returns the changes that point buffers at their moved files.
fn renames(state: &State, names: Names) -> Vec<Change> {
    let mut changes = Vec::new();
    for (id, name) in names {
        let Some(buffer) = state.buffer(id) else {
            continue;
        };
        changes.push(Change::Name {
            buffer: id,
            name: name.clone(),
        });
        if let Some(saved) = buffer.saved().filter(|_| lookup::has_file(buffer)) {
            // If the user types first, the version differs and the buffer stays modified.
            let version = buffer.version().next();
            let content = if buffer.is_modified() {
                NO_CONTENT
            } else {
                version
            };
            let saved = Saved {
                version,
                content,
                digest: saved.digest,
                path: name,
                cause: SaveCause::Load,
            };
            changes.push(Change::Saved { buffer: id, saved });
        }
    }
    changes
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

/// Returns the new names of buffers. Blocks.
fn run(state: &State, history: &History, operation: &Operation) -> Result<Names, ErrorMessage> {
    let no_names = |()| Vec::new();
    let (verb, path, result) = match operation {
        Operation::Create(path, text) => ("create", path, create(state, path, text).map(no_names)),
        Operation::Rename(moved) => ("rename", &moved.from, rename(state, moved)),
        Operation::Follow(moved) => return Ok(new_names(state, moved)),
        Operation::Delete(path) => ("delete", path, delete(state, history, path).map(no_names)),
        Operation::CreateDirectory(path) => {
            ("create", path, create_directory(state, path).map(no_names))
        }
        Operation::Trash(path) => ("delete", path, trash(state, history, path).map(no_names)),
    };
    result.map_err(|error| {
        let code = match &error {
            OperationError::System(why) if why.kind() == io::ErrorKind::NotFound => {
                ErrorCode::NotFound
            }
            OperationError::System(_) | OperationError::Trash(_) => ErrorCode::System,
            _ => ErrorCode::Denied,
        };
        ErrorMessage::new(code, format!("cannot {verb} {}: {error}", path.display()))
    })
}

fn record(history: &History, operation: &Operation, tool: AttachmentId) {
    match operation {
        Operation::Create(path, _) => history.created(path, tool),
        Operation::Rename(it) | Operation::Follow(it) => history.moved(&it.from, &it.to),
        Operation::Delete(path) | Operation::Trash(path) => history.changed(path, tool),
        Operation::CreateDirectory(_) => {}
    }
}

fn create(state: &State, path: &Path, text: &str) -> Result<(), OperationError> {
    prepare_target(state, path)?;
    let mut file = fs::File::create_new(path)?;
    let written = file
        .write_all(text.as_bytes())
        .and_then(|()| apex_sys::file::sync_all(&file));
    Ok(written.inspect_err(|_| drop(fs::remove_file(path)))?)
}

fn create_directory(state: &State, path: &Path) -> Result<(), OperationError> {
    prepare_target(state, path)?;
    Ok(fs::create_dir(path)?)
}

fn rename(state: &State, moved: &Move) -> Result<Names, OperationError> {
    check_unprotected(state, &moved.from)?;
    let names = new_names(state, moved);
    if moved.to != moved.from && case::stored(moved.to.clone()) == moved.from {
        // Only the spelling changes, so the file at the new path is this one.
        fs::rename(&moved.from, &moved.to)?;
    } else {
        prepare_target(state, &moved.to)?;
        apex_sys::file::rename_new(&moved.from, &moved.to)?;
    }
    crate::storage::disk::sync_dir(&moved.to);
    Ok(names)
}

fn new_names(state: &State, Move { from, to }: &Move) -> Names {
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
    check_unprotected(state, path)?;
    if buffers_under(state, path).any(|(_, buffer, _)| buffer.is_modified()) {
        return Err(OperationError::Unsaved);
    }
    history.preserve(path, "before deleting");
    Ok(())
}

fn prepare_target(state: &State, path: &Path) -> Result<(), OperationError> {
    if buffers_under(state, path).next().is_some() {
        return Err(OperationError::Open);
    }
    Ok(path.parent().map_or(Ok(()), fs::create_dir_all)?)
}

/// Checks a whole tree, because a new name could make a private file readable.
fn check_unprotected(state: &State, root: &Path) -> Result<(), OperationError> {
    let buffers = Buffers::of(state, |_| false);
    let mut rest = vec![root.to_owned()];
    while let Some(path) = rest.pop() {
        if buffers.is_private(&path) || is_vcs_metadata(&path) {
            return Err(OperationError::Protected);
        }
        if path.symlink_metadata()?.is_dir() {
            for entry in fs::read_dir(&path)? {
                rest.push(entry?.path());
            }
        }
    }
    Ok(())
}

/// Returns the buffers at or under a path, each with the rest of its own path.
fn buffers_under<'a>(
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
    use apex_core::ids::Version;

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
