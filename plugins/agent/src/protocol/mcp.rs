//! The messages of `apex mcp`, through which this tool reads and writes files.

use runners::{lenient, lenient_types};
use serde::Serialize;
use serde_json::{Map, Value};

use super::agent::ClientInfo;
use super::rpc::{Outgoing, Request};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Initialize {
    pub protocol_version: &'static str,
    pub capabilities: Map<String, Value>,
    pub client_info: ClientInfo,
}

impl Request for Initialize {
    type Response = Value;

    fn method(&self) -> &'static str {
        "initialize"
    }
}

pub fn initialized() -> Outgoing {
    Outgoing::notification("notifications/initialized", None)
}

#[derive(Serialize)]
#[serde(tag = "name", content = "arguments", rename_all = "snake_case")]
pub enum CallTool<'a> {
    Read {
        path: &'a str,
    },
    /// It has the `next` of the previous page.
    #[serde(rename = "read")]
    ReadNext(Value),
    CreateDirectory {
        path: &'a str,
    },
    Edit {
        files: &'a [FileEdits<'a>],
    },
    Save {
        path: &'a str,
    },
}

impl Request for CallTool<'_> {
    type Response = ToolResult;

    fn method(&self) -> &'static str {
        "tools/call"
    }
}

#[derive(Serialize)]
pub struct FileEdits<'a> {
    pub path: &'a str,
    pub version: &'a Value,
    pub edits: &'a [TextEdit<'a>],
}

#[derive(Serialize)]
pub struct TextEdit<'a> {
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<usize>,
    pub old_text: &'a str,
    pub new_text: &'a str,
}

lenient_types! {
    pub struct ToolResult {
        is_error: bool,
        structured_content: Value,
        content: Vec<TextContent>,
    }

    struct TextContent {
        text: String,
    }

    struct ToolFailure {
        message: Option<String>,
    }

    /// The result of `read`.
    pub struct FilePage {
        pub exists: bool,
        pub text: String,
        /// These two return to the server as they are.
        pub version: Value,
        pub next: Option<Value>,
    }
}

impl ToolResult {
    /// Returns the structured content, or the error message.
    pub fn into_result(self) -> Result<Value, String> {
        if !self.is_error {
            return Ok(self.structured_content);
        }

        let report = self.content.into_iter().next().unwrap_or_default().text;
        let json = serde_json::from_str(&report).unwrap_or_default();
        let ToolFailure { message } = lenient::read(&json);
        Err(message.unwrap_or(report))
    }
}
