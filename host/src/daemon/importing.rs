//! Sessions out of files that `apex export` wrote.
//!
//! A file is read and replayed on a thread for it. Nothing is made before the daemon takes what
//! came of that, and a session that cannot be kept goes again.

use std::path::Path;

use apex_core::ids::{Incarnation, Millis, RequestId, SessionId};
use apex_core::journal::{ExportError, Exported, salvage};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::Authority;
use tokio::sync::oneshot;
use tokio::task::spawn_blocking;

use super::Daemon;
use crate::desk::SessionDoor;
use crate::seam::{Asker, SessionInput};
use crate::session;
use crate::storage::journal::directory::Directory;

/// Who asked for an import, and as what.
type Asking = (Asker, RequestId);

/// How far an import is.
pub(super) enum Import {
    /// The file was read.
    Read {
        asking: Asking,
        /// The label that was asked for.
        label: Option<String>,
        read: Result<Box<Authority>, ErrorMessage>,
    },
    /// There is a session of it, which is kept or cannot be.
    Made {
        asking: Asking,
        session: SessionId,
        label: String,
        is_kept: bool,
    },
}

impl Daemon {
    /// Lets a file be read; [`Self::take_import`] goes on.
    pub(super) fn import(&mut self, asking: Asking, path: String, label: Option<String>) {
        let free = label
            .as_deref()
            .map_or(Ok(()), |label| self.check_free(label));
        if let Err(error) = free.and_then(|()| self.gate.check_session(self.sessions.len())) {
            return asking.0.reply(asking.1, Err(error));
        }
        let now = self.clock.now();
        self.imports.spawn(async move {
            let read = spawn_blocking(move || read(Path::new(&path), now)).await;
            let read = read.unwrap_or_else(|error| {
                let words = format!("the session in the file cannot be read: {error}");
                Err(ErrorMessage::new(ErrorCode::System, words))
            });
            Import::Read {
                asking,
                label,
                read,
            }
        });
    }

    /// Makes a session of what was read. Who asked hears of it once it is kept, or is no more.
    pub(super) fn take_import(&mut self, import: Import) {
        match import {
            Import::Read {
                asking,
                read: Err(error),
                ..
            } => asking.0.reply(asking.1, Err(error)),
            Import::Read {
                asking,
                label,
                read: Ok(authority),
            } => self.start_import(asking, label.as_deref(), *authority),
            Import::Made {
                asking: (asker, request),
                label,
                is_kept: true,
                ..
            } => asker.reply(request, Ok(Answer::Lines(vec![label]))),
            Import::Made {
                asking, session, ..
            } => {
                let words = "cannot write the session to disk, so it was not imported; make \
                             room, then import it again";
                let error = ErrorMessage::new(ErrorCode::System, words);
                self.delete(session, asking, Err(error));
            }
        }
    }

    fn start_import(&mut self, asking: Asking, label: Option<&str>, authority: Authority) {
        let old = &authority.node().state().meta().label;
        let label = self.free_label(label.unwrap_or(old));
        let config = self.session_config(label.clone());
        let door = self.keep(label.clone(), session::start_copy(authority, config));
        self.imports.spawn(async move {
            Import::Made {
                asking,
                session: door.session,
                label,
                is_kept: is_kept(&door).await,
            }
        });
    }
}

/// Waits until a session is kept, and returns whether it is.
async fn is_kept(door: &SessionDoor) -> bool {
    let (reply, kept) = oneshot::channel();
    let asked = door.inputs.send(SessionInput::Kept { reply }).await;
    asked.is_ok() && kept.await.is_ok()
}

/// Reads a session out of a file, as a copy of it.
fn read(path: &Path, now: Millis) -> Result<Box<Authority>, ErrorMessage> {
    let told = |code, words: &dyn std::fmt::Display| {
        ErrorMessage::new(code, format!("{}: {words}", path.display()))
    };
    let metadata = path.metadata();
    let metadata = metadata.map_err(|error| told(ErrorCode::System, &error))?;
    let name = path.file_name().and_then(|name| name.to_str());
    let (Some(dir), Some(name), true) = (path.parent(), name, metadata.is_file()) else {
        return Err(told(ErrorCode::BadOp, &"not a file"));
    };
    let exported = Exported::open(Directory::at(dir), name).map_err(|error| match error {
        ExportError::Disk(error) => ErrorMessage::new(ErrorCode::System, error.to_string()),
        error => told(ErrorCode::BadOp, &error),
    })?;
    let found = salvage(&exported).map_err(|error| told(ErrorCode::BadOp, &error))?;
    if let Some(damage) = found.damage.first().filter(|_| found.is_incomplete) {
        let message = format!("the exported journal is incomplete: {damage}; export it again");
        return Err(told(ErrorCode::BadOp, &message));
    }
    let kept = found
        .prefix
        .ok_or_else(|| told(ErrorCode::BadOp, &"it contains no session"))?;
    let ids = (
        SessionId(uuid::Uuid::new_v4()),
        Incarnation(uuid::Uuid::new_v4()),
    );
    let copy = Authority::recover_copy(kept, ids, now);
    let copy = copy.map_err(|error| told(ErrorCode::BadOp, &error))?;
    tracing::info!(id = %ids.0, "imported from {}", exported.session());
    Ok(Box::new(copy))
}
