//! Opens a session with an agent, or continues the project's previous one.

use std::cell::RefCell;
use std::pin::pin;
use std::time::Duration;

use apex_sdk::{Error, ErrorKind, Result, permissions, session, storage, tasks};

use crate::connection::{Connection, request};
use crate::files::{self, Files};
use crate::protocol::agent::{
    AgentCapabilities, AuthCapabilities, ClientCapabilities, ClientInfo, EnvVariable,
    FileCapabilities, Initialize, LoadSession, McpServer, MetaCapabilities, NewSession,
};
use crate::transcript::{Transcript, Voice};

const VERSION: u64 = 1;
/// After this, the user learns why an agent may be silent. A first start can include a download.
const PATIENCE: Duration = Duration::from_secs(10);
const DEADLINE: Duration = Duration::from_secs(110);

#[derive(Clone)]
pub struct Session {
    pub id: String,
    /// Whether a prompt can include resources, and not only link to them.
    pub takes_resources: bool,
}

/// A string that is kept for a project in this apex session.
#[derive(Clone, Copy)]
pub struct Remembered(&'static str);

/// The name of the agent that has the conversation.
pub const AGENT: Remembered = Remembered("agent");
/// Its id for the conversation.
pub const ID: Remembered = Remembered("id");
/// The id of the mode to which the conversation has last changed.
pub const LAST_MODE: Remembered = Remembered("mode");
/// The numbers of the turns that were taken back since its last message.
pub const TAKEN_BACK: Remembered = Remembered("taken-back");
/// The files in which a review has offered to take back single changes, as JSON.
pub const REVIEWED: Remembered = Remembered("reviewed");

impl Remembered {
    pub fn get(self, root: &str) -> Option<String> {
        String::from_utf8(storage::load(Some(root), &self.key()).ok()??).ok()
    }

    pub fn set(self, root: &str, value: Option<&str>) -> Result {
        storage::store(Some(root), &self.key(), value.map(str::as_bytes))
    }

    fn key(self) -> String {
        format!("{} {}", self.0, session::label())
    }
}

pub async fn initialize(agent: &RefCell<Connection>, root: &str, out: &Transcript) -> Result {
    let has_files = Files::is_available(root);
    let has_terminal = permissions::is_granted("terminal.open", "");
    let hello = Initialize {
        protocol_version: VERSION,
        client_capabilities: ClientCapabilities {
            fs: FileCapabilities {
                read_text_file: has_files,
                write_text_file: has_files,
            },
            auth: AuthCapabilities {
                terminal: has_terminal,
            },
            meta: MetaCapabilities {
                terminal_auth: has_terminal,
            },
        },
        client_info: ClientInfo {
            name: "apex",
            version: env!("CARGO_PKG_VERSION"),
        },
    };

    let command = agent.borrow().program.command[0].clone();
    let doubt = format!(
        "{command} does not seem to speak the Agent Client Protocol. It may need an option such as \
         --acp, or an adapter; see `Help agents`."
    );
    let mut answer = pin!(request(agent, &hello));
    let mut result = tasks::timeout(PATIENCE, &mut answer).await;
    if result.is_none() {
        let output = agent.borrow().peer.errors();
        out.line(Voice::Problem, &format!("No answer yet. {doubt}\n{output}"));
        result = tasks::timeout(DEADLINE, answer).await;
    }
    let result = result.ok_or_else(|| Error::failed("It has not answered, and was stopped."))?;
    let about = result.map_err(|it| Error::failed(format!("{}\n{doubt}", it.message)))?;
    let version = &about.protocol_version;
    if *version != VERSION {
        return Err(Error::failed(format!(
            "The agent uses protocol version {version}; install a release that has version 1."
        )));
    }
    agent.borrow_mut().about = about;
    Ok(())
}

/// The error is `NotGranted` if a login is required.
pub async fn open(agent: &RefCell<Connection>, root: &str, out: &Transcript) -> Result<Session> {
    let abilities = agent.borrow().about.agent_capabilities.clone();
    let id = begin(agent, &abilities, root, out).await?;
    ID.set(root, Some(&id))?;
    let takes_resources = abilities.prompt_capabilities.embedded_context;
    Ok(Session {
        id,
        takes_resources,
    })
}

/// Returns the session's id.
async fn begin(
    agent: &RefCell<Connection>,
    abilities: &AgentCapabilities,
    root: &str,
    out: &Transcript,
) -> Result<String> {
    let setup = NewSession {
        cwd: root,
        mcp_servers: vec![mcp_server(root)?],
    };

    if let Some(id) = ID.get(root) {
        if abilities.load_session {
            let load = LoadSession {
                session_id: &id,
                setup: &setup,
            };
            match request(agent, &load).await {
                Ok(_) => return Ok(id),
                Err(error) if error.kind() == ErrorKind::NotGranted => return Err(error),
                Err(error) => out.line(Voice::Problem, &error.message),
            }
        }
        ID.set(root, None)?;
        out.line(
            Voice::Note,
            "The agent does not remember the earlier messages.",
        );
    }

    match request(agent, &setup).await?.session_id {
        Some(id) => Ok(id),
        None => Err(Error::failed(
            "The agent opened no session; see `apex tool log agent`.",
        )),
    }
}

fn mcp_server(root: &str) -> Result<McpServer> {
    let server = files::server(root)?;
    let variable = |(name, value)| EnvVariable { name, value };

    Ok(McpServer {
        name: "apex",
        command: server.words[0].clone(),
        args: server.words[1..].into(),
        env: server.environment.into_iter().map(variable).collect(),
    })
}
