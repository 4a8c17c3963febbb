//! Reads a file that `apex export` wrote.

use std::path::Path;

use apex_replica::ids::{Incarnation, Millis, SessionId};
use apex_replica::journal::{ExportError, Exported, salvage};
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::authority::Authority;

use crate::storage::journal::directory::Directory;

/// Replays an export as a new session with an identity of its own. Blocks on the disk.
pub(super) fn read(path: &Path, now: Millis) -> Result<Box<Authority>, ErrorMessage> {
    let failed = |code, cause: &dyn std::fmt::Display| {
        ErrorMessage::new(code, format!("{}: {cause}", path.display()))
    };
    let metadata = path.metadata();
    let metadata = metadata.map_err(|error| failed(ErrorCode::System, &error))?;
    let name = path.file_name().and_then(|name| name.to_str());
    let (Some(dir), Some(name), true) = (path.parent(), name, metadata.is_file()) else {
        return Err(failed(ErrorCode::BadOp, &"not a file"));
    };
    let exported = Exported::open(Directory::at(dir), name).map_err(|error| match error {
        ExportError::Disk(error) => ErrorMessage::new(ErrorCode::System, error.to_string()),
        error => failed(ErrorCode::BadOp, &error),
    })?;
    let found = salvage(&exported).map_err(|error| failed(ErrorCode::BadOp, &error))?;
    if let Some(damage) = found.damage.first().filter(|_| found.is_incomplete) {
        let message = format!("the exported journal is incomplete: {damage}; export it again");
        return Err(failed(ErrorCode::BadOp, &message));
    }
    let journal = found
        .prefix
        .ok_or_else(|| failed(ErrorCode::BadOp, &"it contains no session"))?;
    let ids = (
        SessionId(uuid::Uuid::new_v4()),
        Incarnation(uuid::Uuid::new_v4()),
    );
    let copy = Authority::recover_copy(journal, ids, now);
    let copy = copy.map_err(|error| failed(ErrorCode::BadOp, &error))?;
    tracing::info!(id = %ids.0, "imported from {}", exported.session());
    Ok(Box::new(copy))
}
