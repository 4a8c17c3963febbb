//! Popups, prompts, pickers and completions on the [channel](super::channel).

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::highlight::{CodeBlock, Source, StyledSpan};
use crate::ids::{BufferId, RequestId, Version, WindowId};
use crate::model::access::Access;
use crate::text::Span;
use crate::text::edit::Splice;

/// The most lines in a preview.
pub const PREVIEW_LINE_COUNT_MAX: u32 = 200;
/// The longest line in a preview: bytes of a file, or code points of a buffer.
pub const PREVIEW_LINE_LEN_MAX: usize = 512;

/// A change that a tool makes to its overlays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Update {
    Popup(u64, Popup),
    Prompt {
        id: u64,
        title: String,
        text: String,
    },
    Picker(u64, Picker),
    Items {
        id: u64,
        generation: u64,
        items: Vec<Item>,
        is_done: bool,
    },
    Status {
        id: u64,
        generation: u64,
        text: String,
    },
    Close(u64),
    /// The command with this name, which the UI ran, has finished.
    CommandFinished(String),
    Completions {
        request: u64,
        items: Vec<Completion>,
        is_incomplete: bool,
    },
    Resolved(Resolution),
    /// A command that the UI ran has failed, and the UI may be able to help. The UI shows the
    /// error if it cannot. `CommandFinished` follows.
    CommandBlocked {
        name: String,
        error: String,
        obstacle: Obstacle,
    },
    /// Marks the code in the popup with this id.
    PopupCode(u64, Vec<CodeBlock>),
    /// Marks the code in a completion's documentation.
    DocumentationCode {
        request: u64,
        index: u32,
        code: Vec<CodeBlock>,
    },
    /// Answers the [`Event::Highlight`] with this id. Each list is sorted and has no overlaps.
    Highlighted(u64, Vec<Vec<StyledSpan>>),
    Secret(SecretQuestion),
    /// The next steps of a command. It is answered like a picker that has the question's id.
    Offer(ToolQuestion),
    /// Answers an [`Event::Hover`], so only a UI that has sent one receives it.
    Hover(HoverAnswer),
}

/// The place where the pointer rests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoverRequest {
    pub id: u64,
    pub buffer: BufferId,
    pub version: Version,
    pub position: u64,
}

/// A tool's text about that place. `wit/hovers.wit` documents the fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoverAnswer {
    pub request: u64,
    pub at: Span,
    pub text: String,
    pub code: Vec<CodeBlock>,
}

/// A question with choices. `wit/questions.wit` documents the fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolQuestion {
    pub id: u64,
    pub title: String,
    pub detail: String,
    pub choices: Vec<String>,
}

/// A question whose answer is stored nowhere.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecretQuestion {
    /// All questions of one program have the same id, which is closed after the last.
    pub id: u64,
    /// The request in the origin of its command.
    pub command: Option<RequestId>,
    /// The program that asks, unless the tool itself does.
    pub program: Option<String>,
    pub text: String,
    /// Whether the answer is displayed, as a user name is.
    pub is_echoed: bool,
}

/// The reason why a tool could not run a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Obstacle {
    /// The user has not decided whether to trust the project at `root`.
    Undecided { root: String, reason: String },
    /// The user has refused to trust the project.
    Distrusted,
    /// The tool cannot do this for the file, but another one might.
    Unsupported,
    /// The user has not decided whether this tool may access the files of the project at `root`.
    FilesUndecided {
        root: String,
        tool: String,
        may_change: bool,
    },
    /// The user has not decided about a host or folder that this tool has asked for.
    AccessUndecided { tool: String, access: Access },
}

/// The user's input to a tool's overlays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    Query {
        id: u64,
        generation: u64,
        text: String,
    },
    Picked(u64, Choice),
    Submitted(u64, String),
    Cancelled(u64),
    Complete(CompletionRequest),
    Selected {
        request: u64,
        index: u32,
    },
    /// Asks a tool that provides highlighting for colours. It answers only if it has any.
    Highlight(u64, Source),
    /// The user has inserted a completion, which made this version of the buffer.
    Accepted {
        request: u64,
        index: u32,
        buffer: BufferId,
        version: Version,
    },
    /// It goes only to tools that provide hovers.
    Hover(HoverRequest),
}

impl Event {
    pub(super) const fn supersedes(&self, older: &Self) -> bool {
        matches!(
            (self, older),
            (Self::Query { .. }, Self::Query { .. })
                | (Self::Complete(_), Self::Complete(_))
                | (Self::Hover(_), Self::Hover(_))
                | (
                    Self::Highlight(_, Source::File { .. }),
                    Self::Highlight(_, Source::File { .. })
                )
        )
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Popup {
    pub window: WindowId,
    pub version: Version,
    pub at: Span,
    pub text: String,
    pub emphasis: Span,
    pub is_sticky: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Picker {
    pub title: String,
    pub query: String,
    pub directory: String,
    pub is_live: bool,
    pub alternate: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location {
    pub path: String,
    pub line: u32,
    pub column: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    pub label: String,
    pub detail: String,
    pub location: Option<Location>,
}

impl Item {
    /// Returns the item's location with an absolute path, given the directory of its picker.
    #[must_use]
    pub fn resolve(&self, directory: &str) -> Option<Location> {
        let location = self.location.as_ref()?;
        let path = if location.path.is_empty() {
            &self.label
        } else {
            &location.path
        };
        let path = if path.starts_with('/') {
            path.clone()
        } else {
            format!("{}/{path}", directory.trim_end_matches('/'))
        };
        Some(Location { path, ..*location })
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub generation: u64,
    pub index: Option<u32>,
    pub query: String,
    pub is_alternate: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompletionRequest {
    pub id: u64,
    pub window: WindowId,
    pub buffer: BufferId,
    pub version: Version,
    pub position: u64,
    pub trigger: Option<char>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Completion {
    pub label: String,
    pub kind: String,
    pub detail: String,
    pub documentation: String,
    pub filter: String,
    pub replace: Option<Span>,
    pub text: String,
    pub is_snippet: bool,
    pub extra: Vec<Splice>,
}

/// The parts of a completion that a tool computes once the user has selected it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resolution {
    pub request: u64,
    pub index: u32,
    pub documentation: String,
    pub base: Version,
    pub extra: Vec<Splice>,
}
