//! What the daemon sends to its subscribers. [`super::v2::adapter`] encodes events as replies.

use super::v2::ErrorMessage;
use super::v2::extension::exec::{Report, Submission};
use super::v2::extension::terminal::Activity;
use super::v2::extension::typed::AnswerCodec;
use crate::bytes::Bytes;
use crate::ids::{BufferId, TermId, Version, WindowId};
use crate::model::registry::{Registry, RegistryEntry};

/// A stream of events. A subscription lasts until its connection closes, unless noted here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The list of sessions, then each change to it. It needs no `Hello`.
    Sessions,
    /// A buffer's next failed load or save, which ends the subscription.
    FileError {
        /// A connection waits for one buffer at a time.
        buffer: BufferId,
        /// Whether a load that has already failed counts.
        includes_past: bool,
    },
    /// The keys that the leading UI types into a window. A window has one subscriber.
    WindowInput(WindowId),
    /// The commands of scripts, for a UI to run while it leads.
    Commands,
    /// The overlays and decorations of tools, for a UI.
    ToolChannel,
    /// Saves that wait for a tool to edit the buffer first.
    Saves {
        /// Tools with a lower number go first.
        order: u32,
        /// How long a save waits for this tool.
        deadline_ms: u64,
    },
    /// The commands that are running in terminals, then all further activity.
    Terminals,
}

impl Topic {
    /// The answers to [`Self::Saves`], which have the fields of [`Event::SavePending`].
    pub const SAVES_CODEC: AnswerCodec<(u64, BufferId, Version)> = AnswerCodec::new();
}

/// An event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The first event of [`Topic::Sessions`].
    Sessions(Registry),
    /// A session was created, renamed or deleted.
    SessionChanged(RegistryEntry),
    /// A load or a save failed.
    FileFailed(ErrorMessage),
    /// Keys, which the daemon does not interpret.
    WindowInput(Bytes),
    /// The UI must run a command and report its result under this id.
    RunCommand(u64, Submission),
    /// The UI must cancel a command, because its script has exited.
    CancelCommand(u64),
    /// To the script that ran a command: its result.
    CommandFinished(Report),
    /// An encoded [`super::v2::extension::channel::ToUi`].
    FromTool(Bytes),
    /// The save with this id waits for the tool.
    SavePending(u64, BufferId, Version),
    /// Something happened in a terminal that its log does not record.
    Terminal(TermId, Activity),
}
