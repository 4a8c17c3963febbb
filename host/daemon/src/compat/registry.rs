//! The released `registry` module: the list of sessions, with its own list of followers.

use apex_replica::ids::{RequestId, SessionId};
use apex_replica::model::registry::{Registry, RegistryError, RegistryOp};
use apex_replica::protocol::v2::{Answer, ErrorCode, ErrorMessage};

use super::seam::Asker;

/// The registry with its followers.
#[derive(Debug, Default)]
pub struct Register {
    registry: Registry,
    followers: Vec<(Asker, RequestId)>,
}

impl Register {
    /// Returns the sessions.
    #[must_use]
    pub const fn registry(&self) -> &Registry {
        &self.registry
    }

    /// Returns the label of a session; an empty one when there is no such session.
    #[must_use]
    pub fn label(&self, session: SessionId) -> String {
        let label = self.registry.label(session);
        label.unwrap_or_default().to_owned()
    }

    /// Notes what happened, and tells the followers. One that does not read what it asked for is
    /// followed no longer, so that nothing piles up for it.
    ///
    /// # Errors
    /// It cannot happen.
    pub fn append(&mut self, op: RegistryOp) -> Result<(), RegistryError> {
        let entry = self.registry.append(op)?;
        self.followers.retain(|(asker, request)| {
            if asker.is_gone() {
                return false;
            }
            if !asker.has_room() {
                let words =
                    "the client fell behind on session list updates; request the list again";
                asker.close(ErrorMessage::new(ErrorCode::Limit, words));
                return false;
            }
            asker.reply(*request, Ok(Answer::Registered(entry.clone())));
            true
        });
        Ok(())
    }

    /// Gives a session another label.
    ///
    /// # Errors
    /// There is no such session, or another one has the label.
    pub fn rename(&mut self, session: SessionId, label: &str) -> Result<(), RegistryError> {
        let label = label.to_owned();
        self.append(RegistryOp::SessionRename { session, label })
    }

    /// Tells somebody the sessions, and from then on what happens to them.
    pub fn follow(&mut self, asker: Asker, request: RequestId) {
        self.followers.retain(|(asker, _)| !asker.is_gone());
        asker.reply(request, Ok(Answer::Registry(self.registry.clone())));
        self.followers.push((asker, request));
    }
}
