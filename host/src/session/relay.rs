//! Routes keys from a UI to the client that runs a window's program. They are never logged.

use std::collections::BTreeMap;

use apex_core::ids::WindowId;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::replica::authority::{Asker, Authority};

/// The client that receives the direct input of each window.
#[derive(Debug, Default)]
pub(super) struct Relay(BTreeMap<WindowId, Asker>);

impl Relay {
    pub(super) fn listen(
        &mut self,
        authority: &Authority,
        window: WindowId,
        listener: Asker,
    ) -> Result<(), ErrorMessage> {
        let exists = |window| authority.node().state().window(window).is_some();
        self.0
            .retain(|window, old| exists(*window) && is_connected(authority, old));
        if !exists(window) || self.0.contains_key(&window) {
            let message = format!("window {window} is closed or already has a program");
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }
        self.0.insert(window, listener);
        Ok(())
    }

    /// Returns the client to which a sender's input for a window goes.
    pub(super) fn route(
        &self,
        authority: &Authority,
        window: WindowId,
        sender: Asker,
    ) -> Result<Asker, ErrorMessage> {
        if authority.leading_ui() != Some(sender.attachment) {
            let message = "input not sent: another UI leads the session; press F2 to take over";
            return Err(ErrorMessage::new(ErrorCode::NotLeader, message));
        }
        let listener = self.0.get(&window).copied();
        listener
            .filter(|listener| is_connected(authority, listener))
            .ok_or_else(|| {
                ErrorMessage::new(
                    ErrorCode::NotFound,
                    "input not sent: the program has exited",
                )
            })
    }
}

fn is_connected(authority: &Authority, client: &Asker) -> bool {
    client
        .connection
        .is_some_and(|id| authority.attachment_of(id).is_some())
}
