//! Commands that a script runs through the daemon, and their results.

use alloc::string::String;
use alloc::vec::Vec;

use super::answer::{Answer, ErrorMessage};
use super::typed::{AnswerCodec, Payload};
use crate::ids::{ProcessId, WindowId};
use serde::{Deserialize, Serialize};

/// How to run a script's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// Execute it.
    Execute,
    /// Execute it for a script that will wait for its processes. It is never typed into a terminal.
    Wait,
    /// Look it up.
    Look,
    /// Run a built-in command outside any window, even if a tool has its name. It is not
    /// logged. Needs the feature `versions`.
    BuiltIn,
}

/// A command from a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    /// The window to run it in.
    pub window: WindowId,
    /// The command line, or the text to look up.
    pub text: String,
    /// How to run it.
    pub mode: Mode,
}

/// The result of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// Text for standard output.
    pub output: String,
    /// Messages for standard error that do not mean failure.
    pub warnings: Vec<String>,
    /// Why the command failed, if it did.
    pub error: Option<ErrorMessage>,
    /// The user's shell commands that it started. Their exits appear in the metalog.
    pub processes: Vec<ProcessId>,
    /// A process that must exit successfully for the command itself to have succeeded.
    pub required: Option<ProcessId>,
}

/// A reply to one of the command requests, carried in an [`Answer::Piece`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Packet {
    /// To the leading UI: run a command and report its result under this id.
    Run(u64, Submission),
    /// To the leading UI: cancel a command, because its script has exited.
    Cancel(u64),
    /// To the script: the result.
    Finished(Report),
}

impl Payload for Packet {
    fn to_answer(&self, _: AnswerCodec<Self>) -> Result<Answer, ErrorMessage> {
        Ok(self.to_answer())
    }
}

impl Packet {
    /// Encodes the packet.
    ///
    /// # Panics
    /// Never: every packet can be encoded.
    #[must_use]
    pub fn to_answer(&self) -> Answer {
        let bytes = postcard::to_vec(self).expect("a packet always encodes");
        Answer::Piece {
            bytes: bytes.into(),
            is_last: matches!(self, Self::Finished(_)),
        }
    }

    /// Decodes the packet in an answer, if it holds one.
    #[must_use]
    pub fn from_answer(answer: &Answer) -> Option<Self> {
        super::payload::decode(answer).ok()
    }
}
