//! Dispatches the extension requests of attached clients.

use apex_core::message::extension::{self, Request};
use apex_core::node::authority::Asker;

use super::Session;
use crate::extensions::SessionRequest;

impl Session {
    pub(super) fn take_extension(&mut self, queued: SessionRequest) {
        let _ = queued.taken.send(());
        let Some(attachment) = self.authority.attachment_of(queued.connection) else {
            return;
        };
        self.heard_at = self.now();
        let asker = Asker {
            connection: Some(queued.connection),
            attachment,
            request: queued.id,
        };
        match queued.request {
            Request::NextFileError(buffer) => self.file_errors.subscribe(asker, buffer),
            Request::LoadError(buffer) => self.file_errors.subscribe_to_load(asker, buffer),
            _ => self.answer(asker, Err(extension::unsupported())),
        }
    }
}
