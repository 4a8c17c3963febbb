//! A call that works on the user's command has no time limit, because the user can cancel it.
//!
//! After a while, the session lists the call like a shell command. Cancelling abandons it, and with
//! it the instance: a guest that computes handles no event, whatever its language.

use std::pin::Pin;
use std::time::Duration;

use apex_daemon::channels::session::LongCall;
use apex_daemon::channels::tool_port::ToolPort;
use apex_replica::timeouts::Deadline;
use tokio::sync::oneshot;
use tokio::time::timeout;

use super::commands::{RunningCommands, Work};
use super::config::End;
use super::connection::Connection;
use super::pending::PendingRequests;
use crate::limits;
use crate::runtime::effects::CommandResult;
use crate::runtime::instance::{Budget, Crash};

/// The exit code of a call that did not return.
const FAILURE_CODE: i32 = 1;

/// Stands in for the worker while that is in a call.
pub(super) struct Attendant<'w, 'a> {
    /// `None` if the user cannot cancel the call.
    pub(super) work: Option<Work>,
    pub(super) connection: &'w mut Connection<'a>,
    pub(super) pending: &'w mut PendingRequests,
    pub(super) running: &'w mut RunningCommands,
}

impl Attendant<'_, '_> {
    pub(super) const fn budget(&self) -> Budget {
        match self.work {
            Some(_) => Budget::Unlimited,
            None => Budget::Usual,
        }
    }

    /// Waits until the call returns, or the user cancels it.
    pub(super) async fn attend<T, F>(self, mut call: Pin<&mut F>) -> Result<T, End>
    where
        F: Future<Output = Result<T, Crash>>,
    {
        let Some(work) = self.work else {
            return Ok(call.await?);
        };
        let patience = Duration::from_millis(Deadline::ToolCall.scale(limits::LONG_CALL_MS));
        if let Ok(returned) = timeout(patience, call.as_mut()).await {
            return Ok(returned?);
        }

        // The requests of the calls just before this one would otherwise wait for its end.
        self.connection.send(self.pending).await?;

        let (cancel, cancelled) = oneshot::channel();
        let mut listing = Listing {
            port: self.pending.identity.port.clone(),
            code: FAILURE_CODE,
        };
        listing.port.begin_long_call(LongCall {
            name: work.name.clone(),
            asked_by: work.asked_by,
            is_for_script: work.is_for_script,
            cancel,
        });

        tokio::select! {
            biased;
            order = cancelled => order.map_err(|_| End::SessionClosed)?,
            returned = call => {
                listing.code = if returned.is_ok() { 0 } else { FAILURE_CODE };
                return Ok(returned?);
            }
        }

        let crash = Crash::Cancelled(work.name);
        let result = CommandResult::new(Some(crash.to_string()));
        self.running.finish(work.call, result, self.pending);
        Err(crash.into())
    }
}

/// Removes the call from the session's list when dropped, as also happens when the actor stops.
struct Listing {
    port: ToolPort,
    code: i32,
}

impl Drop for Listing {
    fn drop(&mut self) {
        self.port.end_long_call(self.code);
    }
}
