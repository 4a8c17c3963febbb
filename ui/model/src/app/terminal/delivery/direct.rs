//! Tracks the keys that bypass the buffer of a `win` window. They are never resent, so a window
//! that may have lost one takes no more input until the user has been told.

use std::collections::{BTreeMap, BTreeSet};

use apex_core::ids::{Millis, RequestId, WindowId};
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::timeouts::Deadline;

/// How long later input waits for the confirmation of a control key.
const CONFIRM_MS: u64 = 2000;

#[derive(Debug, Default)]
pub(crate) struct DirectInput {
    unconfirmed: BTreeMap<RequestId, WindowId>,
    /// The last control key, and when later input stops waiting for it.
    awaited: Option<(RequestId, Millis)>,
    stopped: BTreeSet<WindowId>,
}

impl DirectInput {
    pub(crate) fn on_sent(&mut self, request: RequestId, window: WindowId) {
        self.unconfirmed.insert(request, window);
    }

    /// Holds later input until a request is confirmed.
    pub(crate) fn await_reply(&mut self, request: RequestId, now: Millis) {
        self.awaited = Some((request, now.after(Deadline::Keys.scale(CONFIRM_MS))));
    }

    pub(crate) fn busy_until(&self, now: Millis) -> Option<Millis> {
        let (request, end) = self.awaited?;
        (now < end && self.unconfirmed.contains_key(&request)).then_some(end)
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
