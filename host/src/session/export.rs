//! A session as a file: the files of its journal, sent as fast as the peer takes them. The session
//! goes on meanwhile. The files are read back first, and rewritten from memory if they are damaged.

use apex_core::bytes::Bytes;
use apex_core::ids::{Place, RequestId, SessionId};
use apex_core::journal::{Export, salvage};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::replay::replay;
use tokio::sync::oneshot;
use tokio::task::spawn_blocking;

use super::Session;
use crate::seam::Asker;
use crate::storage::journal::directory::Held;
use crate::storage::journal::{Holding, Rewriter};

const CLOSED: &str = "the session's journal is closed; try again";

/// The journal files to export.
pub(super) struct ExportSource {
    pub(super) files: oneshot::Receiver<Holding>,
    /// The last item that they must contain.
    pub(super) last: Place,
    pub(super) rewriter: Rewriter,
}

impl ExportSource {
    /// Returns files that hold the whole session.
    async fn verified(self) -> Result<Held, String> {
        match read_back(self.files, self.last).await {
            Ok(files) => return Ok(files),
            Err(error) => tracing::warn!("rewriting a journal before its export: {error}"),
        }
        read_back(self.rewriter.rewrite(), self.last).await
    }
}

impl Session {
    pub(super) fn export(&mut self, asker: Asker, request: RequestId) {
        let (session, label) = (self.authority.session(), self.config.label.clone());
        let held = self.hold_journal();
        tokio::spawn(async move {
            if let Err(words) = send(&asker, request, held, session, &label).await {
                let error = ErrorMessage::new(ErrorCode::System, words);
                asker.reply(request, Err(error));
            }
        });
    }
}

/// Sends all of it, or returns why not.
async fn send(
    asker: &Asker,
    request: RequestId,
    held: Option<ExportSource>,
    session: SessionId,
    label: &str,
) -> Result<(), String> {
    let held = held.ok_or(CLOSED)?.verified().await?;
    let mut export = Export::new(held, session, label).map_err(|error| error.to_string())?;
    loop {
        asker.room().await;
        if asker.is_gone() {
            return Ok(());
        }
        // A disk may take its time.
        let reading = spawn_blocking(move || (export.next_piece(), export));
        let (piece, rest) = reading.await.map_err(|error| error.to_string())?;
        export = rest;
        let piece = piece.map_err(|error| error.to_string())?;
        let is_last = piece.is_none();
        let bytes = Bytes::from(piece.unwrap_or_default());
        asker.reply(request, Ok(Answer::Piece { bytes, is_last }));
        if is_last {
            return Ok(());
        }
    }
}

async fn read_back(files: oneshot::Receiver<Holding>, last: Place) -> Result<Held, String> {
    let files = files.await.map_err(|_| CLOSED)?.map_err(|error| {
        format!("cannot write the session to disk: {error}; make room, then export it again")
    })?;
    let checking = spawn_blocking(move || check(&files, last).map(|()| files));
    let checked = checking.await.map_err(|error| error.to_string())?;
    checked.map_err(|error| format!("cannot read the journal back: {error}; check the disk"))
}

/// Reads the files as `apex replay` and `apex import` do.
fn check(files: &Held, last: Place) -> Result<(), String> {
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
