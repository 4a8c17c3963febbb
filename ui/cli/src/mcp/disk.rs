//! Keeps an agent from taking a buffer for current after another program has changed its file.

use std::collections::BTreeMap;

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::protocol::agent::{AgentRequest, Content, File, OnDisk};
use serde_json::{Value, json};

use super::calls::{Failure, warn};
use super::session::Session;
use crate::error::CliError;

/// The buffers that differ from their files.
pub(super) type Differences = BTreeMap<BufferId, OnDisk>;

/// Compares the buffers at or under a path with their files.
pub(super) async fn compare(session: &mut Session, path: &str) -> Result<Differences, Failure> {
    session.ask(AgentRequest::compare(path.into())).await
}

/// Like [`compare`], after reloading the buffers that have no unsaved changes.
pub(super) async fn refresh(session: &mut Session, path: &str) -> Result<Differences, Failure> {
    let differences = compare(session, path).await?;
    let mut is_reloaded = false;
    for (&id, &disk) in &differences {
        if disk == OnDisk::Changed && !is_modified(session, id) {
            is_reloaded = true;
            match session.request(AgentRequest::Reload(id)).await {
                // A failure shows in the second comparison.
                Ok(_) | Err(CliError::Answer(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }
    if is_reloaded {
        return compare(session, path).await;
    }
    Ok(differences)
}

/// Resolves a path and refreshes its buffer. Also returns any difference that remains.
pub(super) async fn file(
    session: &mut Session,
    path: &str,
) -> Result<(File, Option<OnDisk>), Failure> {
    let mut file = session.file(path).await?;
    let Content::Open(id) = file.content else {
        return Ok((file, None));
    };
    let disk = refresh(session, &file.path).await?.remove(&id);
    if is_gone(session, id, disk) {
        file.content = Content::Missing;
        return Ok((file, None));
    }
    Ok((file, disk))
}

/// Like [`file`], but a missing file is an error.
pub(super) async fn existing_file(
    session: &mut Session,
    path: &str,
) -> Result<(File, Option<OnDisk>), Failure> {
    let (file, disk) = file(session, path).await?;
    if file.content == Content::Missing {
        return Err(Failure::Invalid(missing(&file.path)));
    }
    Ok((file, disk))
}

/// Returns whether a buffer has neither a file nor unsaved changes.
pub(super) fn is_gone(session: &Session, id: BufferId, disk: Option<OnDisk>) -> bool {
    matches!(disk, Some(OnDisk::Deleted | OnDisk::New)) && !is_modified(session, id)
}

pub(super) fn is_modified(session: &Session, id: BufferId) -> bool {
    session.buffer(id).is_ok_and(Buffer::is_modified)
}

pub(super) fn missing(path: &str) -> String {
    format!(
        "{path} does not exist; paths start at the project root, and `search` or `list_buffers` \
         finds them"
    )
}

/// Returns the value of the field `disk`.
pub(super) const fn label(disk: Option<OnDisk>) -> Option<&'static str> {
    match disk {
        Some(OnDisk::Changed) => Some("changed"),
        Some(OnDisk::Deleted) => Some("deleted"),
        _ => None,
    }
}

/// Adds the field `disk` and a warning to a result about one buffer, if its file differs.
pub(super) fn mark(result: &mut Value, path: &str, disk: Option<OnDisk>) {
    if let Some(label) = label(disk) {
        result["disk"] = label.into();
    }
    warn_about(result, path, disk);
}

/// Describes a file that the agent has just changed.
pub(super) fn edited(
    session: &mut Session,
    path: &str,
    id: BufferId,
    disk: Option<OnDisk>,
) -> Value {
    // The edit has been applied, so a buffer that was closed since is not an error.
    let current = session.snapshot(path, id).ok();
    let version = current.map(|current| session.versions.keep(current));
    let mut file = json!({ "path": path, "version": version });
    mark(&mut file, path, disk);
    file
}

/// Warns about each buffer whose unsaved text was used although its file differs.
pub(super) async fn warn_about_all(
    session: &mut Session,
    result: &mut Value,
    mut differences: Differences,
) -> Result<(), Failure> {
    differences.retain(|id, _| is_modified(session, *id));
    if !differences.is_empty() {
        for (id, path) in session.buffers().await? {
            warn_about(result, &path, differences.remove(&id));
        }
    }
    Ok(())
}

pub(super) fn warn_about(result: &mut Value, path: &str, disk: Option<OnDisk>) {
    let problem = match disk {
        Some(OnDisk::Changed) => {
            "has changed on disk, and this result is for the editor's text, which lacks that \
             change; if `read` still says so, ask the user to reconcile the two"
        }
        Some(OnDisk::Deleted) => "was deleted on disk, and this result is for the editor's copy",
        _ => return,
    };
    warn(result, format!("{path} {problem}"));
}
