//! The channel between tools and UIs. It carries derived data, which is not journaled or hashed.

use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::answer::{Answer, ErrorMessage};
/// Both kinds of question have it.
pub use super::overlay::ToolQuestion;
use super::typed::{AnswerCodec, Payload};
use super::{call, overlay, payload};
use crate::bytes::Bytes;
use crate::ids::{AttachmentId, BufferId, ProposalId, RequestId, Version};
use crate::model::decoration::{Layer, LayerId, Viewport};

/// A message to a UI, carried in a reply to its subscription to the channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToUi {
    /// The UI fell behind, and its subscription has ended. It must subscribe again.
    Overflowed,
    /// A tool's instance has ended, so everything that it showed is obsolete.
    ToolStopped(AttachmentId),
    /// A tool changed one of its overlays.
    Overlay(AttachmentId, overlay::Update),
    /// Replaces or removes a layer of decorations.
    Decorations(LayerId, Option<Layer>),
    /// The next step of a command. Only a UI that has sent the command's origin gets it.
    Step {
        /// The request in the origin.
        request: RequestId,
        /// The tool's last proposal, if that is undecided. The step waits until the UI has been
        /// asked to decide on it, or has received [`Self::Decided`].
        after: Option<ProposalId>,
        /// The step.
        step: call::Step,
    },
    /// A tool's proposals up to this one are decided.
    Decided(AttachmentId, ProposalId),
    /// The dialog or popup that this tool opens next belongs to the command with this
    /// request in its origin.
    Opens(AttachmentId, RequestId),
    /// Replaces all of a tool's segments.
    Segments(AttachmentId, Vec<StatusSegment>),
    /// Replaces all of a tool's open questions.
    Questions(AttachmentId, Vec<ToolQuestion>),
}

/// A text in the top row. `wit/status.wit` documents the fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusSegment {
    /// Ends in a slash.
    pub directory: String,
    pub text: String,
    pub command: String,
}

/// A message from a UI to tools.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToTool {
    /// The UI's subscription has ended or was replaced. The daemon sends this on the UI's behalf.
    Disconnected,
    /// Input to an overlay of this tool.
    Overlay(AttachmentId, overlay::Event),
    /// The text that the UI shows. The daemon keeps it for the tools.
    Viewports(Vec<Viewport>),
    /// The origin of a command for this tool, whose entry follows.
    Origin(AttachmentId, call::Origin),
    /// Answers the [`overlay::SecretQuestion`] with this id. `Debug` does not show it.
    Secret(AttachmentId, u64, Bytes),
    /// Answers [`call::Step::ReadKey`] with a key's name, or with none if the mode ended.
    Key(call::Reader, Option<String>),
    /// The mode of this tool's keymaps that the UI is in now.
    Mode(AttachmentId, Option<String>),
    /// Answers the [`ToolQuestion`] with this id by the index of a choice.
    Choice(AttachmentId, u64, usize),
}

impl Payload for ToUi {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(Answer::Piece {
            bytes: self.encode().into(),
            is_last: false,
        })
    }
}

impl ToUi {
    /// Encodes the message for an [`Answer::Piece`].
    ///
    /// # Panics
    /// Never: every message can be encoded.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("a message always encodes")
    }

    /// Decodes the message in an answer, if it holds one.
    #[must_use]
    pub fn from_answer(answer: &Answer) -> Option<Self> {
        payload::decode(answer).ok()
    }
}

impl ToTool {
    /// Returns the tool that the message is for, or `None` if it is for all of them.
    #[must_use]
    pub const fn recipient(&self) -> Option<AttachmentId> {
        if let Self::Overlay(tool, _)
        | Self::Origin(tool, _)
        | Self::Secret(tool, ..)
        | Self::Choice(tool, ..)
        | Self::Key(call::Reader { tool, .. }, _)
        | Self::Mode(tool, _) = self
        {
            Some(*tool)
        } else {
            None
        }
    }

    /// Returns the buffer version that a tool must have seen before it receives the message.
    #[must_use]
    pub const fn required_version(&self) -> Option<(BufferId, Version)> {
        match self {
            Self::Overlay(_, overlay::Event::Complete(at)) => Some((at.buffer, at.version)),
            Self::Overlay(_, overlay::Event::Hover(at)) => Some((at.buffer, at.version)),
            Self::Overlay(
                _,
                overlay::Event::Accepted {
                    buffer, version, ..
                },
            ) => Some((*buffer, *version)),
            _ => None,
        }
    }

    /// Returns whether this message makes an undelivered one from the same UI pointless.
    #[must_use]
    pub const fn supersedes(&self, older: &Self) -> bool {
        match (self, older) {
            (Self::Overlay(_, new), Self::Overlay(_, old)) => new.supersedes(old),
            _ => false,
        }
    }

    /// Returns the size of the encoded message in bytes.
    #[must_use]
    pub fn encoded_len(&self) -> usize {
        postcard::to_vec(self).map_or(usize::MAX, |bytes| bytes.len())
    }
}
