//! A tool's command as the UI that ran it sees it, on the [channel](super::channel).
//!
//! The UI sends an [`Origin`] just before the command's entry, and then receives [`Step`]s until
//! the command has finished.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{AttachmentId, BufferId, ExecId, RequestId, Version, ViewId};
use crate::model::entry::Exec;
use crate::selection::{Selection, Selections};
use crate::text::Span;
use crate::text::edit::{Bias, Mapping};

/// The most selections that a tool can read or set. They must fit into one message.
pub const SELECTION_COUNT_MAX: usize = 4096;

/// The context of a command that only its UI knows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The request that carries the command's entry. It identifies the command to the UI.
    pub request: RequestId,
    view: ViewId,
    at: Span,
    name: String,
    /// The selections in the body of the command's window, unless there are too many.
    pub selections: Option<SelectionList>,
}

impl Origin {
    /// Returns the origin of the command that a request carries.
    #[must_use]
    pub fn new(request: RequestId, exec: &Exec, selections: Option<SelectionList>) -> Self {
        Self {
            request,
            view: exec.view,
            at: exec.at,
            name: name_of(exec).into(),
            selections,
        }
    }

    /// Returns whether it describes a command. The UI cannot know the id that the daemon assigns.
    #[must_use]
    pub fn describes(&self, exec: &Exec) -> bool {
        (self.view, self.at, self.name.as_str()) == (exec.view, exec.at, name_of(exec))
    }
}

fn name_of(exec: &Exec) -> &str {
    exec.text.split_whitespace().next().unwrap_or_default()
}

/// A view's selections at one version of its buffer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SelectionList {
    /// The buffer.
    pub buffer: BufferId,
    /// The version that the positions refer to.
    pub version: Version,
    /// The anchor and the head of each.
    ranges: Vec<(u64, u64)>,
    primary: usize,
}

impl SelectionList {
    /// Returns `None` if there are more than [`SELECTION_COUNT_MAX`] selections.
    #[must_use]
    pub fn new(buffer: BufferId, version: Version, selections: &Selections) -> Option<Self> {
        (selections.len() <= SELECTION_COUNT_MAX).then(|| Self {
            buffer,
            version,
            ranges: selections.iter().map(|it| (it.anchor, it.head)).collect(),
            primary: selections.primary_index(),
        })
    }

    /// Returns the selections, unless the peer sent none.
    #[must_use]
    pub fn selections(&self) -> Option<Selections> {
        let ranges = self.ranges.iter();
        let list = ranges.map(|&(anchor, head)| Selection::new(anchor, head));
        Selections::new(list, self.primary)
    }

    /// Returns whether it has at most `count` selections, none of which is beyond `end`.
    pub(crate) fn fits(&self, count: usize, end: u64) -> bool {
        let is_inside = |&(anchor, head): &(u64, u64)| anchor.max(head) <= end;
        self.ranges.len() <= count && self.ranges.iter().all(is_inside)
    }

    /// Moves the selections through an edit. A cursor goes after text that is inserted at it.
    pub(crate) fn map(&mut self, mapping: &Mapping<'_>) {
        for range in &mut self.ranges {
            let moved = Selection::new(range.0, range.1).map(mapping, Bias::Right);
            *range = (moved.anchor, moved.head);
        }
    }
}

/// Something that a command does in its UI.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    /// The command has finished, so the keys that were typed after it can follow.
    Finish,
    /// Replaces the selections in the body of the command's window.
    Select(SelectionList),
    /// Runs the action with this name there.
    Action(String),
    /// Enters one of the tool's modes, or leaves it if the name is empty.
    Mode(String),
    /// The command has failed. `Finish` follows.
    Fail,
    /// The command continues in the background, so later keys need not wait for it.
    Background,
    /// The tool has no instance to take the command now. `Finish` follows.
    Missed,
    /// The command waits for a key, in a mode with this name.
    ReadKey(Reader, String),
    /// The command declines its key.
    PassKey,
    /// Completes a motion.
    Move(Destination),
}

/// A command that waits for a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reader {
    pub tool: AttachmentId,
    pub call: ExecId,
}

/// The end of a motion. `wit/input.wit` documents the fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Destination {
    pub buffer: BufferId,
    pub version: Version,
    pub target: Span,
    pub reach: Reach,
}

/// The text that an operator takes up to a [`Destination`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reach {
    Exclusive,
    Inclusive,
    Lines,
}
