//! Sends a session's journal files as fast as the client reads them. They are verified first, and
//! rewritten from memory if they are damaged.

use apex_replica::bytes::Bytes;
use apex_replica::ids::{Place, SessionId};
use apex_replica::journal::{Export, salvage};
use apex_replica::protocol::v2::Answer;
use apex_replica::replica::replay::replay;
use tokio::sync::oneshot;

use crate::channels::reply::Reply;
use crate::storage::journal::directory::OpenFiles;
use crate::storage::journal::writer::{FilesResult, Rewriter};
use crate::tasks;

const CLOSED: &str = "the session's journal is closed; try again";

/// The journal files to export.
pub(super) struct ExportSource {
    pub(super) files: oneshot::Receiver<FilesResult>,
    /// The last item that they must contain.
    pub(super) last: Place,
    pub(super) rewriter: Rewriter,
}

impl ExportSource {
    /// Returns files that hold the whole session.
    async fn verified(self) -> Result<OpenFiles, String> {
        match read_back(self.files, self.last).await {
            Ok(files) => return Ok(files),
            Err(error) => tracing::warn!("rewriting a journal before its export: {error}"),
        }
        read_back(self.rewriter.rewrite(), self.last).await
    }
}

/// Sends the whole export, or returns the error message.
pub(super) async fn send(
    reply: &Reply,
    held: Option<ExportSource>,
    session: SessionId,
    label: &str,
) -> Result<(), String> {
    let held = held.ok_or(CLOSED)?.verified().await?;
    let mut export = Export::new(held, session, label).map_err(|error| error.to_string())?;
    while reply.ready().await {
        let reading = tasks::run_blocking(move || (export.next_piece(), export));
        let (piece, rest) = reading.await.map_err(|error| error.to_string())?;
        export = rest;
        let piece = piece.map_err(|error| error.to_string())?;
        let is_last = piece.is_none();
        let bytes = Bytes::from(piece.unwrap_or_default());
        reply.send(Ok(Answer::Piece { bytes, is_last }));
        if is_last {
            break;
        }
    }
    Ok(())
}

async fn read_back(
    files: oneshot::Receiver<FilesResult>,
    last: Place,
) -> Result<OpenFiles, String> {
    let files = files.await.map_err(|_| CLOSED)?.map_err(|error| {
        format!("cannot write the session to disk: {error}; make room, then export it again")
    })?;
    let checking = tasks::run_blocking(move || check(&files, last).map(|()| files));
    let checked = checking.await.map_err(|error| error.to_string())?;
    checked.map_err(|error| format!("cannot read the journal back: {error}; check the disk"))
}

/// Reads the files as `apex replay` and `apex import` do.
fn check(files: &OpenFiles, last: Place) -> Result<(), String> {
    replay(files, None).map_err(|error| error.to_string())?;
    let salvage = salvage(files).map_err(|error| error.to_string())?;
    if let Some(damage) = salvage.damage.first() {
        return Err(damage.to_string());
    }
    let end = salvage.prefix.map(|prefix| match prefix.items.last() {
        Some((place, _)) => *place,
        None => prefix.checkpoint.upto,
    });
    if end < Some(last) {
        return Err("its last entries are missing".into());
    }
    Ok(())
}
