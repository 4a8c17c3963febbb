//! The methods of an agent: their parameters, and then their responses.

use std::collections::BTreeMap;

use runners::lenient_types;
use serde::Serialize;
use serde_json::{Value, json};

use super::rpc::{Outgoing, Request};
use super::state::StateChange;

pub const PROMPT: &str = "session/prompt";
pub const LOAD: &str = "session/load";

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Initialize {
    pub protocol_version: u64,
    pub client_capabilities: ClientCapabilities,
    pub client_info: ClientInfo,
}

impl Request for Initialize {
    type Response = AgentInfo;

    fn method(&self) -> &'static str {
        "initialize"
    }
}

#[derive(Serialize)]
pub struct ClientCapabilities {
    pub fs: FileCapabilities,
    pub auth: AuthCapabilities,
    #[serde(rename = "_meta")]
    pub meta: MetaCapabilities,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct FileCapabilities {
    pub read_text_file: bool,
    pub write_text_file: bool,
}

#[derive(Serialize)]
pub struct AuthCapabilities {
    pub terminal: bool,
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct MetaCapabilities {
    pub terminal_auth: bool,
}

#[derive(Serialize)]
pub struct ClientInfo {
    pub name: &'static str,
    pub version: &'static str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Authenticate<'a> {
    pub method_id: &'a Value,
}

impl Request for Authenticate<'_> {
    type Response = Value;

    fn method(&self) -> &'static str {
        "authenticate"
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct NewSession<'a> {
    pub cwd: &'a str,
    pub mcp_servers: Vec<McpServer>,
}

impl Request for NewSession<'_> {
    type Response = SessionOpened;

    fn method(&self) -> &'static str {
        "session/new"
    }
}

#[derive(Serialize)]
pub struct McpServer {
    pub name: &'static str,
    pub command: String,
    pub args: Vec<String>,
    pub env: Vec<EnvVariable>,
}

#[derive(Serialize)]
pub struct EnvVariable {
    pub name: String,
    pub value: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LoadSession<'a> {
    pub session_id: &'a str,
    #[serde(flatten)]
    pub setup: &'a NewSession<'a>,
}

impl Request for LoadSession<'_> {
    type Response = Value;

    fn method(&self) -> &'static str {
        LOAD
    }
}

#[derive(Serialize)]
pub struct ListSessions<'a> {
    pub cwd: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cursor: Option<Value>,
}

impl Request for ListSessions<'_> {
    type Response = SessionPage;

    fn method(&self) -> &'static str {
        "session/list"
    }
}

#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
pub enum ChangeSetting<'a> {
    ConfigOption {
        session_id: &'a str,
        config_id: &'a str,
        value: &'a str,
    },
    Mode {
        session_id: &'a str,
        mode_id: &'a str,
    },
    Model {
        session_id: &'a str,
        model_id: &'a str,
    },
}

impl Request for ChangeSetting<'_> {
    type Response = StateChange;

    fn method(&self) -> &'static str {
        match self {
            Self::ConfigOption { .. } => "session/set_config_option",
            Self::Mode { .. } => "session/set_mode",
            Self::Model { .. } => "session/set_model",
        }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Prompt<'a> {
    pub session_id: &'a str,
    pub prompt: Vec<PromptBlock>,
}

impl Request for Prompt<'_> {
    type Response = TurnEnd;

    fn method(&self) -> &'static str {
        PROMPT
    }
}

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum PromptBlock {
    Text { text: String },
    Resource { resource: Resource },
}

#[derive(Serialize)]
pub struct Resource {
    pub uri: String,
    pub text: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Cancel<'a> {
    pub session_id: &'a str,
}

impl Cancel<'_> {
    pub fn notification(&self) -> Outgoing {
        Outgoing::notification("session/cancel", Some(json!(self)))
    }
}

lenient_types! {
    pub struct AgentInfo {
        /// An error message quotes it as it is.
        pub protocol_version: Value,
        pub agent_capabilities: AgentCapabilities,
        pub auth_methods: Vec<AuthMethod>,
    }

    pub struct AgentCapabilities {
        pub load_session: bool,
        pub prompt_capabilities: PromptCapabilities,
        pub session_capabilities: SessionCapabilities,
    }

    pub struct PromptCapabilities {
        pub embedded_context: bool,
    }

    pub struct SessionCapabilities {
        /// Only its presence matters.
        pub list: Option<Value>,
    }

    pub struct AuthMethod {
        /// It returns to the agent as it is.
        pub id: Value,
        pub name: String,
        pub description: Option<String>,
        #[serde(rename = "type")]
        pub kind: AuthKind,
        pub args: Vec<String>,
        pub env: BTreeMap<String, String>,
        #[serde(rename = "_meta")]
        pub meta: AuthMeta,
    }

    pub enum AuthKind {
        Terminal,
        #[default]
        Other,
    }

    pub struct AuthMeta {
        #[serde(rename = "terminal-auth")]
        pub terminal_auth: TerminalAuth,
    }

    /// The older form of a login in a terminal.
    pub struct TerminalAuth {
        pub command: Option<String>,
        pub args: Vec<String>,
        pub env: BTreeMap<String, String>,
    }

    pub struct SessionOpened {
        pub session_id: Option<String>,
    }

    pub struct SessionPage {
        pub sessions: Vec<SessionInfo>,
        /// It returns to the agent as it is.
        pub next_cursor: Option<Value>,
    }

    pub struct SessionInfo {
        pub session_id: String,
        pub title: Option<String>,
        pub updated_at: String,
    }

    pub struct TurnEnd {
        pub stop_reason: StopReason,
    }

    pub enum StopReason {
        #[default]
        EndTurn,
        Cancelled,
        Refusal,
        MaxTokens,
        MaxTurnRequests,
    }
}
