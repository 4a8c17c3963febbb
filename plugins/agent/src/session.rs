//! Opens a session with an agent, or continues the project's previous one.

use std::cell::RefCell;

use apex_sdk::ask::Question;
use apex_sdk::{Error, ErrorKind, Result, programs, session, storage};
use serde_json::{Value, json};

use crate::connection::{Connection, request};
use crate::transcript::{Transcript, Voice};
use crate::updates::{items, text};

const VERSION: u64 = 1;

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

pub async fn open(agent: &RefCell<Connection>, root: &str, out: &Transcript) -> Result<Session> {
    // The agent gets files from `apex mcp`, so none of the optional methods is offered.
    let hello = json!({
        "protocolVersion": VERSION,
        "clientCapabilities": {},
        "clientInfo": {"name": "apex", "version": env!("CARGO_PKG_VERSION")},
    });
    let about = request(agent, "initialize", hello).await?;
    let version = &about["protocolVersion"];
    if *version != VERSION {
        return Err(Error::failed(format!(
            "The agent uses protocol version {version}; install a release that has version 1."
        )));
    }
    let abilities = &about["agentCapabilities"];
    let id = match begin(agent, abilities, root, out).await {
        Err(error) if error.kind() == ErrorKind::NotGranted => {
            log_in(agent, items(&about["authMethods"]), &error).await?;
            begin(agent, abilities, root, out).await?
        }
        result => result?,
    };
    ID.set(root, Some(&id))?;
    let takes_resources = abilities["promptCapabilities"]["embeddedContext"] == true;
    Ok(Session {
        id,
        takes_resources,
    })
}

/// Returns the session's id.
async fn begin(
    agent: &RefCell<Connection>,
    abilities: &Value,
    root: &str,
    out: &Transcript,
) -> Result<String> {
    let params = json!({"cwd": root, "mcpServers": [mcp_server(root)?]});
    if let Some(id) = ID.get(root) {
        if abilities["loadSession"] == true {
            let mut params = params.clone();
            params["sessionId"] = id.as_str().into();
            match request(agent, "session/load", params).await {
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
    match request(agent, "session/new", params).await?["sessionId"].as_str() {
        Some(id) => Ok(id.into()),
        None => Err(Error::failed(
            "The agent opened no session; see `apex tool log agent`.",
        )),
    }
}

fn mcp_server(root: &str) -> Result<Value> {
    let apex = programs::apex_command()?;
    let variable = |(name, value)| json!({"name": name, "value": value});
    Ok(json!({
        "name": "apex",
        "command": apex.program,
        "args": ["mcp", "--root", root],
        "env": Vec::from_iter(apex.environment.into_iter().map(variable)),
    }))
}

async fn log_in(agent: &RefCell<Connection>, methods: &[Value], cause: &Error) -> Result {
    let advice = |error: &Error| {
        let why = &error.message;
        Error::failed(format!(
            "{why}\nLog in with the agent's own program in a terminal."
        ))
    };
    if methods.is_empty() {
        return Err(advice(cause));
    }
    let names = methods.iter().map(|it| text(&it["name"]));
    let names = Vec::from_iter(names.chain(["Cancel"]));
    let details = Vec::from_iter(methods.iter().map(|it| text(&it["description"])));
    let question = Question::ask("Log in to the agent?", details.join("\n").trim(), &names)?;
    let method = methods
        .get(question.answer().await)
        .ok_or_else(|| advice(cause))?;
    let result = request(agent, "authenticate", json!({"methodId": method["id"]})).await;
    result.map(drop).map_err(|error| advice(&error))
}
