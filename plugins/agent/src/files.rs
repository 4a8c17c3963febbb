//! The protocol's file system. It is a client of `apex mcp`, so both have the same access rules.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use apex_sdk::program::Program;
use apex_sdk::{Error, ErrorKind, Event, Result, comparisons, programs, session};
use runners::disk;
use serde_json::{Value, json};

use crate::json::text;
use crate::merge::{self, Hunk};
use crate::peer::Peer;

const FILE_LEN_MAX: usize = 4 << 20;
/// The most edits that the server takes in one call.
const EDIT_COUNT_MAX: usize = 1000;
const KNOWN_LEN_MAX: usize = 32 << 20;

pub struct Files {
    root: String,
    server: RefCell<Option<Peer>>,
    /// The text of each file as the agent has last read or written it, newest first.
    known: RefCell<VecDeque<(String, String)>>,
}

/// A file as it is in the editor.
struct File {
    version: Value,
    exists: bool,
    raw: String,
    /// With line feeds only.
    text: String,
}

/// Returns the command that serves a project.
pub fn server(root: &str) -> Result<Program> {
    let apex = programs::apex_command()?;
    let program = Program::new(&[&apex.program, "mcp", "--root", root], root);
    Ok(program.variables(&apex.environment))
}

/// Returns the text of a file's buffer, or else of the file, with line feeds only.
pub fn current_text(path: &str) -> Result<String> {
    let open = session::buffers().into_iter().find(|it| it.name == path);
    let text = open.map_or_else(|| apex_sdk::files::read(path), |it| it.text())?;
    Ok(text.replace("\r\n", "\n"))
}

impl Files {
    pub fn new(root: &str) -> Self {
        Self {
            root: root.into(),
            server: RefCell::default(),
            known: RefCell::default(),
        }
    }

    /// Returns whether the tool may start the server.
    pub fn is_available(root: &str) -> bool {
        server(root).is_ok_and(|it| programs::is_installed(&it.words, root) == Ok(true))
    }

    pub fn handle(&self, event: &Event) {
        if let Some(server) = &mut *self.server.borrow_mut() {
            for message in server.handle(event) {
                let id = message["id"]
                    .as_u64()
                    .filter(|_| message["method"].is_null());
                id.map(|id| server.replies.answer(id, Ok(message)));
            }
        }
    }

    pub async fn read(&self, params: &Value) -> Result<Value> {
        let path = text(&params["path"]);
        let file = self.load(path).await?;
        if !file.exists {
            self.remember(path, "");
            let message = format!("Resource not found: {path}");
            return Err(Error::new(ErrorKind::NotFound, message));
        }
        let number = |key: &str| {
            params[key]
                .as_u64()
                .map(|it| it.min(u32::MAX.into()) as usize)
        };
        let first = number("line").unwrap_or(1).saturating_sub(1);
        let count = number("limit").unwrap_or(usize::MAX);
        let content = String::from_iter(file.text.split_inclusive('\n').skip(first).take(count));
        let known = match self.known(path).filter(|_| content != file.text) {
            Some(known) => {
                let read = first..first.saturating_add(count);
                merge::seen([&known, &file.text], &read, compare)
            }
            None => file.text,
        };
        self.remember(path, &known);
        Ok(json!({"content": content}))
    }

    /// Edits the buffer, and saves it for the agent's own programs.
    pub async fn write(&self, params: &Value) -> Result<Value> {
        let path = text(&params["path"]);
        let missing = || Error::failed("content is missing");
        let content = params["content"].as_str().ok_or_else(missing)?;
        let wanted = content.replace("\r\n", "\n");
        check_len(path, wanted.len())?;
        let file = self.load(path).await?;
        let known = self.known(path).filter(|_| file.exists);
        let known = known.as_ref().unwrap_or(&file.text);
        let outdated = |what: &str| {
            Error::failed(format!(
                "{what} has changed since you read it; read all of it again"
            ))
        };
        let edits = merge::edits([known, &wanted, &file.text], compare)
            .map_err(|line| outdated(&format!("line {} of {path}", line + 1)))?;
        // The agent means to restore its text, and must not hear that it has.
        if edits.is_empty() && wanted != file.text {
            return Err(outdated(path));
        }
        if edits.is_empty() && file.exists && content != wanted && content != file.raw {
            let why = "a file keeps its line endings; convert them with a shell command";
            return Err(Error::failed(why));
        }
        let mut edits = Vec::from_iter(
            merge::fit(&edits, &file.raw, EDIT_COUNT_MAX)
                .iter()
                .map(|it| json!({"line": it.line + 1, "old_text": it.old, "new_text": it.new})),
        );
        if !file.exists {
            edits = vec![json!({"old_text": "", "new_text": content})];
            if apex_sdk::files::kind(disk::parent(path)) == Ok(0) {
                self.call("create_directory", json!({"path": disk::parent(path)}))
                    .await?;
            }
        }
        if !edits.is_empty() {
            let files = json!([{"path": path, "version": file.version, "edits": edits}]);
            self.call("edit", json!({"files": files})).await?;
        }
        self.remember(path, &wanted);
        let name = disk::join(&self.root, path);
        if edits.is_empty() && session::buffers().iter().all(|it| it.name != name) {
            return Ok(json!({}));
        }
        let saved = self.call("save", json!({"path": path})).await;
        saved.map(|_| json!({})).map_err(|error| {
            Error::failed(format!(
                "the editor has the new text, but has not saved it: {}",
                error.message
            ))
        })
    }

    async fn load(&self, path: &str) -> Result<File> {
        let mut page = self.call("read", json!({"path": path})).await?;
        let (version, exists) = (page["version"].clone(), page["exists"] == true);
        let mut raw = String::from(text(&page["text"]));
        while !page["next"].is_null() {
            check_len(path, raw.len())?;
            page = self.call("read", page["next"].take()).await?;
            raw += text(&page["text"]);
        }
        let text = raw.replace("\r\n", "\n");
        Ok(File {
            version,
            exists,
            raw,
            text,
        })
    }

    fn known(&self, path: &str) -> Option<String> {
        let known = self.known.borrow();
        known.iter().find(|it| it.0 == path).map(|it| it.1.clone())
    }

    fn remember(&self, path: &str, text: &str) {
        let mut known = self.known.borrow_mut();
        known.retain(|it| it.0 != path);
        known.push_front((path.into(), text.into()));
        let mut len = 0;
        known.retain(|it| {
            len += it.0.len() + it.1.len();
            len <= KNOWN_LEN_MAX
        });
    }

    async fn call(&self, name: &str, arguments: Value) -> Result<Value> {
        if !self.server.borrow().as_ref().is_some_and(Peer::is_running) {
            self.server
                .replace(Some(Peer::start("apex mcp", &server(&self.root)?)?));
            let client = json!({"name": "agent", "version": env!("CARGO_PKG_VERSION")});
            let hello =
                json!({"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": client});
            self.request("initialize", hello).await?;
            self.send(json!({"method": "notifications/initialized"}));
        }
        let params = json!({"name": name, "arguments": arguments});
        let mut result = self.request("tools/call", params).await?;
        if result["isError"] != true {
            return Ok(result["structuredContent"].take());
        }
        let report = text(&result["content"][0]["text"]);
        let failure: Value = serde_json::from_str(report).unwrap_or_default();
        Err(Error::failed(failure["message"].as_str().unwrap_or(report)))
    }

    async fn request(&self, method: &str, params: Value) -> Result<Value> {
        let replies = self
            .server
            .borrow()
            .as_ref()
            .map(|it| Rc::clone(&it.replies));
        let replies = replies.unwrap_or_default();
        let send = |id: u64| self.send(json!({"id": id, "method": method, "params": params}));
        let mut response = replies.request(send, drop).await?;
        match response["error"]["message"].as_str() {
            Some(why) => Err(Error::failed(why)),
            None => Ok(response["result"].take()),
        }
    }

    fn send(&self, message: Value) {
        if let Some(server) = &mut *self.server.borrow_mut() {
            server.send(message);
        }
    }
}

fn check_len(path: &str, len: usize) -> Result {
    if len > FILE_LEN_MAX {
        return Err(Error::failed(format!(
            "{path} is over 4 MiB; use a shell command"
        )));
    }
    Ok(())
}

/// Returns nothing if the texts cannot be compared, which `merge` notices.
pub fn compare(before: &str, after: &str) -> Vec<Hunk> {
    let range = |it: comparisons::Lines| it.start as usize..it.end as usize;
    let all = comparisons::changes(before, after).into_iter().flatten();
    all.map(|it| (range(it.before), range(it.after))).collect()
}
