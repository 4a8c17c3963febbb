//! What the daemon sends to its subscribers. Events travel as replies.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::answer::{Answer, ErrorMessage};
use super::channel::ToUi;
use super::exec::{Packet, Report, Submission};
use super::projects::UnsavedElsewhere;
use super::terminal::Activity;
use super::typed::{NoReply, Piece, Streamed, answer_types};
use crate::bytes::Bytes;
use crate::ids::{BufferId, TermId, Version, WindowId};
use crate::model::registry::{Registry, RegistryEntry};

/// A stream of events. A subscription lasts until its connection closes, unless noted here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The commands that are running in terminals, then all further activity.
    Terminals,
    /// The unsaved buffers of the other sessions, once there are any and after each change.
    OtherSessions,
    /// Saves that wait for a hosted tool to edit the buffer first.
    #[serde(skip)]
    Saves {
        /// Tools with a lower number go first.
        order: u32,
        /// How long a save waits for this tool.
        deadline_ms: u64,
    },
}

answer_types! {
    Topic => TypedTopic;
    sessions: Sessions -> Streamed;
    file_error: FileError { buffer: BufferId, includes_past: bool } -> NoReply;
    window_input: WindowInput(window: WindowId) -> Option<Piece>;
    commands: Commands -> Packet;
    tool_channel: ToolChannel -> ToUi;
    terminals: Terminals -> (TermId, Activity);
    other_sessions: OtherSessions -> Vec<UnsavedElsewhere>;
    saves: Saves { order: u32, deadline_ms: u64 } -> (u64, BufferId, Version);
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
    /// An encoded [`super::channel::ToUi`].
    FromTool(Bytes),
    /// The save with this id waits for the tool.
    SavePending(u64, BufferId, Version),
    /// Something happened in a terminal that its log does not record.
    Terminal(TermId, Activity),
}

impl Event {
    /// Returns the reply that carries it.
    ///
    /// # Errors
    /// The event is a failure, which travels as an error reply.
    pub fn into_answer(self) -> Result<Answer, ErrorMessage> {
        let is_last = false;
        match self {
            Self::Sessions(registry) => Ok(Answer::Registry(registry)),
            Self::SessionChanged(entry) => Ok(Answer::Registered(entry)),
            Self::FileFailed(error) => Err(error),
            Self::WindowInput(bytes) => {
                TypedTopic::window_input().encode(&Some(Piece { bytes, is_last }))
            }
            Self::FromTool(bytes) => Ok(Answer::Piece { bytes, is_last }),
            Self::RunCommand(id, submission) => {
                TypedTopic::commands().encode(&Packet::Run(id, submission))
            }
            Self::CancelCommand(id) => TypedTopic::commands().encode(&Packet::Cancel(id)),
            Self::CommandFinished(report) => {
                TypedTopic::commands().encode(&Packet::Finished(report))
            }
            Self::SavePending(id, buffer, version) => {
                TypedTopic::saves().encode(&(id, buffer, version))
            }
            Self::Terminal(term, activity) => TypedTopic::terminals().encode(&(term, activity)),
        }
    }
}
