//! The trait that every tool implements.

use crate::{BufferId, Call, Error, Event, Result, ServiceCall, Span, StyledSpan};

/// Whether a command or save hook has finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It has finished.
    Done,
    /// The tool will call [`Call::finish`] or [`crate::editor::continue_put`] later.
    Pending,
}

/// A tool's state and behaviour. apex calls one method at a time.
pub trait Tool: Default + 'static {
    /// The shards whose events the tool receives, such as `buffer:*.rs`, `layout` or `meta`.
    const FOLLOW: &'static [&'static str] = &[];
    /// The name and one-line description of each command.
    const COMMANDS: &'static [(&'static str, &'static str)] = &[];

    /// Called first in every instance. An error stops the tool.
    ///
    /// After a crash, events continue without a [`Event::Reset`], so look for open buffers here.
    fn start(&mut self) -> Result {
        Ok(())
    }

    /// Runs one of [`Self::COMMANDS`]. The user sees an error.
    fn command(&mut self, call: Call) -> Result<Progress> {
        Err(Error::failed(format!("{} is not implemented", call.name())))
    }

    /// Handles an event. An error is logged.
    ///
    /// Session events arrive in batches, and reads already see the end of the batch.
    fn event(&mut self, _event: Event) -> Result {
        Ok(())
    }

    /// Called after `start`, and after each command, single event or batch. Do expensive work here,
    /// so that a burst of edits causes it once. An error is logged.
    fn flush(&mut self) -> Result {
        Ok(())
    }

    /// Returns whether the tool can use a buffer's edits and selections now. It is asked
    /// again after every call, and those in between are never delivered.
    fn wants_edits(&self, _buffer: BufferId) -> bool {
        true
    }

    /// Called before a save, if [`crate::editor::hook_put`] asked for that. An error is logged.
    fn before_put(&mut self, _put: u64, _buffer: BufferId) -> Result<Progress> {
        Ok(Progress::Done)
    }

    /// Handles text that matched a rule from [`crate::desk::add_rule`]. False passes it on.
    fn plumb(&mut self, _port: &str, _call: Call) -> Result<bool> {
        Ok(false)
    }

    /// Answers another tool's call of a service from [`crate::services::provide`].
    ///
    /// The tool has only the permissions that the caller has too, and `flush` does not follow.
    /// [`crate::services::defer`] allows a later answer.
    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        Err(Error::failed(format!("{} is not implemented", call.name)))
    }

    /// Colours part of a text, if [`crate::highlighting::provide_highlighting`] offered that.
    fn highlight(&mut self, _language: &str, _text: &str, _within: Span) -> Vec<StyledSpan> {
        Vec::new()
    }

    /// Returns at most 1 MiB of state for the tool's next instance or version.
    fn suspend(&mut self) -> Vec<u8> {
        Vec::new()
    }

    /// Receives the result of `suspend`, after `start`.
    fn resume(&mut self, _state: Vec<u8>) {}

    /// Called last, if time allows.
    fn stop(&mut self) {}
}
