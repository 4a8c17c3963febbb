//! Sends a session's journal files as fast as the client reads them. They are verified first, and
//! rewritten from memory if they are damaged.

use apex_replica::bytes::Bytes;
use apex_replica::ids::{Place, SessionId};
use apex_replica::journal::{Checkpoint, Export, Marks, Writer, salvage, write_checkpoint};
use apex_replica::protocol::Answer;
use apex_replica::replica::replay::replay;
use tokio::sync::oneshot;

use crate::channels::reply::Reply;
use crate::storage::journal::DiskJournalError;
use crate::storage::journal::directory::OpenFiles;
use crate::storage::journal::writer::{FilesResult, Rewriter};
use crate::tasks;

const CLOSED: &str = "the session's journal is closed; try again";

pub(super) enum ExportSource {
    Journal {
        files: oneshot::Receiver<FilesResult>,
        /// The last item that they must contain.
        last: Place,
        rewriter: Rewriter,
    },
    /// Entries are chained by their hashes, so none can be left out. An export that must lack a
    /// buffer therefore has only a state.
    State(Box<Checkpoint>),
}

impl ExportSource {
    /// Returns files that hold the whole session.
    async fn verified(self) -> Result<OpenFiles, String> {
        match self {
            Self::Journal {
                files,
                last,
                rewriter,
            } => {
                match read_back(files, last).await {
                    Ok(files) => return Ok(files),
                    Err(error) => tracing::warn!("rewriting a journal before its export: {error}"),
                }
                read_back(rewriter.rewrite(), last).await
            }
            Self::State(checkpoint) => {
                let writing = tasks::run_blocking(move || journal_of(&checkpoint));
                let written = writing.await.map_err(|error| error.to_string())?;
                written.map_err(|error| format!("cannot copy the session in memory: {error}"))
            }
        }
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

/// Returns a journal in memory that has only a checkpoint.
fn journal_of(checkpoint: &Checkpoint) -> Result<OpenFiles, DiskJournalError> {
    let (files, start) = (OpenFiles::default(), (1, checkpoint.upto));
    let segment = Writer::begin(files, checkpoint.session, start, Marks::default())?;

    let mut files = segment.into_folder();
    write_checkpoint(&mut files, start.0, checkpoint)?;
    Ok(files)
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
