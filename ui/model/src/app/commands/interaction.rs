//! The user's latest command for a tool, for as long as it decides what their keys mean.
//!
//! It begins before the command is sent and ends before the next key is interpreted. Every way in
//! which a command can end therefore leads to one place, which settles the keys that it was given.

use apex_replica::ids::{RequestId, ViewId};
use apex_replica::protocol::call::{Destination, Reader};
use apex_replica::protocol::channel::ToTool;
use apex_replica::text::Span;
use apex_replica::text::edit::{self, Bias};

use crate::app::bindings::tool_keymaps::Offer;
use crate::app::tools::{ToolCommand, channel};
use crate::app::workspace::Workspace;
use crate::input::key::Key;

#[derive(Debug)]
pub(crate) struct Interaction {
    pub(crate) command: ToolCommand,
    /// The request that carries the command, once that is sent.
    pub(crate) request: Option<RequestId>,
    /// The focus when it began.
    pub(crate) focus: Option<ViewId>,
    /// The keys that the tool may pass on.
    pub(crate) offer: Option<Offer>,
    /// Whether it has yet to name a destination.
    pub(crate) is_motion: bool,
    /// Whether it has asked for a key, so that the user's next keys may be for it too.
    pub(crate) has_read: bool,
    pub(crate) outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Used,
    Passed,
    Failed,
    /// The tool has been silent for too long.
    Overdue,
    /// The tool or the link has stopped. The command may or may not take effect.
    Interrupted,
}

/// The commands that have asked this UI for a key. Each gets exactly one answer.
#[derive(Debug, Default)]
pub(crate) struct Readers(Vec<(RequestId, Reader)>);

impl Readers {
    pub(crate) fn add(&mut self, request: RequestId, reader: Reader) {
        self.0.push((request, reader));
    }

    /// Sends a key to some commands, or tells them that none will come.
    pub(crate) fn answer(
        &mut self,
        ws: &mut Workspace,
        key: Option<Key>,
        is_meant: impl Fn(RequestId) -> bool,
    ) {
        let name = key.map(|key| match key.text() {
            Some(c) if key.shift => c.to_ascii_uppercase().to_string(),
            Some(c) => c.to_string(),
            None => key.canonical().to_string(),
        });
        for (_, reader) in self.0.extract_if(.., |it| is_meant(it.0)) {
            channel::send(&mut ws.session, ToTool::Key(reader, name.clone()));
        }
    }
}

/// Returns the position of a destination in a view's current text, unless its text has changed.
pub(crate) fn locate(ws: &Workspace, view: ViewId, to: &Destination) -> Option<u64> {
    let (_, buffer, _) = ws.text(view).filter(|(id, ..)| *id == to.buffer)?;
    let mut at = to.target;
    for change in ws.node().changes_since(to.buffer, to.version)? {
        if change.iter().any(|it| it.at.q0 < at.q1 && at.q0 < it.at.q1) {
            return None;
        }
        let start = edit::map(change, at.q0, Bias::Right);
        at = Span::new(start, start + at.len());
    }
    (at.q1 <= buffer.text().len()).then(|| buffer.text().align(at.q0))
}
