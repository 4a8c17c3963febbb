//! The daemon's own proposals, and what it does when they are decided.

use apex_core::ids::{BufferId, ProposalId};
use apex_core::model::buffer::errors_name;
use apex_core::model::proposal::{Change, Outcome};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;
use apex_core::replica::client::ClientEvent;
use tokio::sync::oneshot;

use super::{Session, exec, services};

/// What is done when a proposal of the host is decided.
#[derive(Debug)]
pub(super) enum OnDecided {
    /// Nothing but a line in the diary when it was refused.
    Tell(&'static str),
    /// A command may go on writing.
    Release(oneshot::Sender<()>),
    /// The text of a file was proposed for this get.
    Get(BufferId),
    /// A client receives the outcome.
    Reply(Asker),
    /// Like `Reply`, for these changes, which follow a renamed file.
    Renamed(Asker, Vec<Change>),
    /// A buffer without a window was to be deleted.
    Unload(BufferId),
}

impl Session {
    fn reply_outcome(&mut self, asker: Asker, outcome: Outcome) {
        let result = outcome.map_err(|why| ErrorMessage::new(ErrorCode::BadOp, why.to_string()));
        self.answer(asker, result.map(|_| Answer::Done));
        services::advance(self);
    }

    /// Proposes as SERVER: to the leading UI, or to itself.
    pub(super) fn propose(&mut self, changes: Vec<Change>, then: OnDecided) {
        let now = self.now();
        let id = self
            .authority
            .propose_as_server(now, changes, &mut self.out);
        self.decisions.insert(id, then);
    }

    /// Appends a line to the error window of a directory.
    pub(super) fn tell_error(&mut self, directory: &str, line: &str) {
        let text = format!("{line}\n");
        let change = Change::Append {
            name: errors_name(directory),
            text,
        };
        self.propose(vec![change], OnDecided::Tell("an error message"));
    }

    pub(super) fn decided(&mut self, id: ProposalId, outcome: Outcome) {
        match (self.decisions.remove(&id), outcome) {
            (Some(OnDecided::Get(get)), outcome) => self.get_decided(get, outcome),
            // Sent so that the command goes on; dropped, it would stop.
            (Some(OnDecided::Release(permit)), Ok(_)) => drop(permit.send(())),
            (Some(OnDecided::Release(permit)), Err(refusal)) => {
                let session = &self.config.label;
                tracing::warn!(session, "a command's output was refused: {refusal}");
                let _ = permit.send(());
            }
            (Some(OnDecided::Tell(what)), Err(refusal)) => {
                let session = &self.config.label;
                tracing::warn!(session, "{what} was refused: {refusal}");
            }
            (Some(OnDecided::Tell(_)), Ok(_)) => {}
            (Some(OnDecided::Reply(asker)), outcome) => self.reply_outcome(asker, outcome),
            (Some(OnDecided::Renamed(asker, changes)), outcome) => {
                let landed = outcome.as_deref().unwrap_or_default();
                let changes = services::operations::corrections(changes, landed);
                if !changes.is_empty() {
                    self.propose(changes, OnDecided::Tell("recording a rename"));
                }
                self.reply_outcome(asker, outcome);
            }
            (Some(OnDecided::Unload(buffer)), _) => {
                self.services.loads.unloaded(buffer);
                services::advance(self);
            }
            (None, outcome) => exec::handle(self, &ClientEvent::Decided { id, outcome }),
        }
    }
}
