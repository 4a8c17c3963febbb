//! Stopping a session, on request or after a panic.

use apex_core::protocol::v2::{ErrorCode, ErrorMessage};

use super::{Ended, Session, Stop, private, rescue};
use crate::storage::journal;

impl Session {
    pub(super) fn stop_of(&self, panic: &(dyn std::any::Any + Send)) -> Stop {
        let words = panic
            .downcast_ref::<&str>()
            .map(|words| (*words).to_owned())
            .or_else(|| panic.downcast_ref::<String>().cloned())
            .unwrap_or_else(|| "a panic with no message".into());
        let message = format!("the session failed ({words})");
        Stop {
            reason: ErrorMessage::new(ErrorCode::System, message),
            is_deleted: false,
            reply: None,
            panic: Some(words),
        }
    }

    pub(super) async fn end(mut self, mut stop: Stop) -> Ended {
        let session = self.authority.session();
        private::log_unsaved(self.authority.node().state());
        if stop.panic.is_none() {
            self.flush_puts();
        }
        self.commands.kill_all();
        self.keep();
        // After a panic the state may be inconsistent, so it must not replace the journal.
        let last = (!stop.is_deleted && stop.panic.is_none()).then(|| self.authority.checkpoint());
        let is_kept = std::mem::take(&mut self.keeping).end(last).await;
        let mut written = Vec::new();
        if stop.is_deleted {
            let dir = self.config.journal_dir(session);
            let removing = tokio::task::spawn_blocking(move || journal::remove(&dir));
            // It is told in the diary when it fails.
            drop(removing.await);
        }
        let mut place = String::from("it will be restored from its journal");
        if !stop.is_deleted && !is_kept {
            let texts = rescue::texts(self.authority.node().state());
            let dirs = self.config.rescue_dirs.clone();
            let dirs = dirs.map(|dir| rescue::dir(&dir, &self.config.label));
            let writing = tokio::task::spawn_blocking(move || rescue::write(&dirs, &texts));
            written = writing.await.unwrap_or_default();
            place = match written.first().and_then(|file| file.parent()) {
                Some(dir) => format!("its modified buffers are in {}", dir.display()),
                None => "it has no modified buffers that could be saved".into(),
            };
        }
        if stop.panic.is_some() {
            stop.reason.message.push_str(&format!("; {place}"));
        }
        for (_, peer) in std::mem::take(&mut self.peers) {
            peer.asker.close(stop.reason.clone());
        }
        self.feed.close();
        if let Some(reply) = stop.reply {
            // The daemon may have stopped waiting.
            drop(reply.send(written.clone()));
        }
        Ended {
            session,
            panic: stop.panic.map(|words| (words, written)),
        }
    }
}
