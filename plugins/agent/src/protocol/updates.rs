//! The parts of a conversation that `session/update` reports.

use runners::lenient::{Preserved, read};
use runners::lenient_types;
use serde_json::Value;

pub enum Update {
    UserMessage(Chunk),
    AgentMessage(Chunk),
    AgentThought(Chunk),
    Plan(Plan),
    ToolCall(Box<CallUpdate>),
    Other,
}

lenient_types! {
    pub struct SessionNotification {
        pub update: Preserved<UpdateHeader>,
    }

    pub struct UpdateHeader {
        session_update: UpdateKind,
        pub status: Status,
    }

    pub enum UpdateKind {
        UserMessageChunk,
        AgentMessageChunk,
        AgentThoughtChunk,
        Plan,
        ToolCall,
        ToolCallUpdate,
        #[default]
        Other,
    }

    pub struct Chunk {
        pub content: ContentBlock,
    }

    pub struct ContentBlock {
        /// A string, because an unknown type is shown by its name.
        #[serde(rename = "type")]
        kind: String,
        text: String,
        uri: String,
        resource: ResourceName,
    }

    struct ResourceName {
        uri: String,
    }

    pub struct Plan {
        pub entries: Vec<PlanEntry>,
    }

    pub struct PlanEntry {
        pub content: String,
        pub status: Status,
    }

    /// The status of a tool call, or of an entry in a plan.
    pub enum Status {
        #[default]
        Pending,
        InProgress,
        Completed,
        Failed,
        Cancelled,
    }

    /// A new tool call, or the fields of one that change.
    pub struct CallUpdate {
        pub session_update: UpdateKind,
        pub tool_call_id: String,
        pub title: Option<String>,
        pub status: Option<Status>,
        pub kind: Option<ToolKind>,
        pub content: Vec<CallContent>,
        pub locations: Vec<Location>,
        pub raw_input: Option<Value>,
        pub raw_output: RawOutput,
    }

    pub enum ToolKind {
        Edit,
        Execute,
        #[default]
        Other,
    }

    /// A content block, or a diff with the other fields.
    pub struct CallContent {
        #[serde(rename = "type")]
        kind: String,
        pub content: ContentBlock,
        pub path: String,
        line: Option<u64>,
        pub old_text: Option<String>,
        pub new_text: String,
    }

    pub struct Location {
        pub path: String,
        pub line: Option<u64>,
    }

    /// Some agents report a command's output only in their own format.
    pub struct RawOutput {
        #[serde(rename = "formatted_output")]
        formatted: Option<String>,
        #[serde(rename = "aggregated_output")]
        aggregated: Option<String>,
        output: Option<String>,
    }
}

impl Update {
    pub fn new(update: &Preserved<UpdateHeader>) -> Self {
        let json = &update.json;
        match update.known.session_update {
            UpdateKind::UserMessageChunk => Self::UserMessage(read(json)),
            UpdateKind::AgentMessageChunk => Self::AgentMessage(read(json)),
            UpdateKind::AgentThoughtChunk => Self::AgentThought(read(json)),
            UpdateKind::Plan => Self::Plan(read(json)),
            UpdateKind::ToolCall | UpdateKind::ToolCallUpdate => {
                Self::ToolCall(Box::new(read(json)))
            }
            UpdateKind::Other => Self::Other,
        }
    }
}

impl ContentBlock {
    /// Returns its text, its URI, or else the name of its type.
    pub fn to_text(&self) -> String {
        match self.kind.as_str() {
            "text" | "" => self.text.clone(),
            "resource_link" => self.uri.clone(),
            "resource" => self.resource.uri.clone(),
            other => format!("[{other}]"),
        }
    }
}

impl CallContent {
    pub fn is_diff(&self) -> bool {
        self.kind == "diff"
    }

    pub fn location(&self) -> Location {
        Location {
            path: self.path.clone(),
            line: self.line,
        }
    }
}

impl RawOutput {
    pub fn text(&self) -> Option<&String> {
        let forms = [&self.formatted, &self.aggregated, &self.output];
        forms.into_iter().flatten().next()
    }
}
