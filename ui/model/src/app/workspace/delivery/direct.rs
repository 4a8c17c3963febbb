//! Tracks the keys that bypass the buffer of a `win` window. They are never resent, so a window
//! that may have lost one takes no more input until the user has been told.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{RequestId, WindowId};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};

#[derive(Debug, Default)]
pub(crate) struct DirectInput {
    unconfirmed: BTreeMap<RequestId, WindowId>,
    stopped: BTreeSet<WindowId>,
}

impl DirectInput {
    pub(crate) fn on_sent(&mut self, request: RequestId, window: WindowId) {
        self.unconfirmed.insert(request, window);
    }

    pub(crate) fn has_unconfirmed(&self, window: WindowId) -> bool {
        self.unconfirmed.values().any(|other| *other == window)
    }

    pub(crate) fn is_stopped(&self, window: WindowId) -> bool {
        self.stopped.contains(&window)
    }

    pub(crate) fn stop(&mut self, window: WindowId) {
        self.stopped.insert(window);
    }

    pub(crate) fn resume(&mut self, window: WindowId) {
        self.stopped.remove(&window);
    }

    pub(super) fn on_reply(&mut self, request: RequestId, answer: &Result<Answer, ErrorMessage>) {
        // `NotFound` means that the program has exited.
        if let Some(window) = self.unconfirmed.remove(&request)
            && matches!(answer, Err(error) if error.code != ErrorCode::NotFound)
        {
            self.stop(window);
        }
    }

    pub(super) fn on_disconnect(&mut self) {
        self.stopped
            .extend(std::mem::take(&mut self.unconfirmed).into_values());
    }
}
