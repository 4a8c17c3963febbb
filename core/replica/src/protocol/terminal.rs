//! Terminal input that can be sent again without being repeated, and terminals' activity.

use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::bytes::Bytes;
use crate::ids::{AttachmentId, TermId};
use crate::stored::terminal::Position;

/// Input for a terminal. The daemon skips bytes that it already has, and refuses input after a gap.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Input {
    /// The terminal.
    pub term: TermId,
    /// Where the bytes start. A client that never resends input may omit it.
    pub position: Option<Position>,
    /// The input. It is empty in a request that only asks for confirmation.
    pub bytes: Bytes,
    /// Whether success is confirmed. Errors are always reported.
    pub wants_reply: bool,
}

/// An event in a terminal that is not journaled. Its text is one line without control characters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Activity {
    /// The shell is now running this program in the foreground, or none.
    Running(Option<String>),
    /// A program sent a notification.
    Notification(String),
    /// This UI typed last, among those that are present. Bells and notifications are for it.
    Typist(Option<AttachmentId>),
}
