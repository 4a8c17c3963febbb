//! The protocol's file system. It is a client of `apex mcp`, so both have the same access rules.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use apex_sdk::program::Program;
use apex_sdk::{Error, ErrorKind, Event, Result, comparisons, programs, session};
use runners::{disk, lenient};
use serde_json::{Map, Value};

use crate::merge::{self, Hunk};
use crate::peer::Peer;
use crate::protocol::agent::ClientInfo;
use crate::protocol::client::{FileResponse, ReadFile, WriteFile};
use crate::protocol::mcp::{self, CallTool, FileEdits, FilePage, TextEdit};
use crate::protocol::rpc::{Outgoing, Request};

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
                if message.method.is_none()
                    && let Some(id) = message.id.as_u64()
                {
                    server.replies.answer(id, Ok(message));
                }
            }
        }
    }

    pub async fn read(&self, request: ReadFile) -> Result<FileResponse> {
        let path = request.path.as_str();
        let file = self.load(path).await?;
        if !file.exists {
            self.remember(path, "");
            let message = format!("Resource not found: {path}");
            return Err(Error::new(ErrorKind::NotFound, message));
        }

        let clamp = |number: u64| number.min(u32::MAX.into()) as usize;
        let first = request.line.map_or(1, clamp).saturating_sub(1);
        let count = request.limit.map_or(usize::MAX, clamp);
        let content = String::from_iter(file.text.split_inclusive('\n').skip(first).take(count));
        let known = match self.known(path).filter(|_| content != file.text) {
            Some(known) => {
                let read = first..first.saturating_add(count);
                merge::seen([&known, &file.text], &read, compare)
            }
            None => file.text,
        };
        self.remember(path, &known);
        Ok(FileResponse::Read { content })
    }

    /// Edits the buffer, and saves it for the agent's own programs.
    pub async fn write(&self, request: WriteFile) -> Result<FileResponse> {
        let path = request.path.as_str();
        let missing = || Error::failed("content is missing");
        let content = request.content.as_deref().ok_or_else(missing)?;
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

        let fitted = merge::fit(&edits, &file.raw, EDIT_COUNT_MAX);
        let mut edits = Vec::from_iter(fitted.iter().map(|edit| TextEdit {
            line: Some(edit.line + 1),
            old_text: &edit.old,
            new_text: &edit.new,
        }));
        if !file.exists {
            edits = vec![TextEdit {
                line: None,
                old_text: "",
                new_text: content,
            }];

            let path = disk::parent(path);
            if apex_sdk::files::kind(path) == Ok(0) {
                self.call(CallTool::CreateDirectory { path }).await?;
            }
        }

        if !edits.is_empty() {
            let files = &[FileEdits {
                path,
                version: &file.version,
                edits: &edits,
            }];
            self.call(CallTool::Edit { files }).await?;
        }
        self.remember(path, &wanted);

        let name = disk::join(&self.root, path);
        if edits.is_empty() && session::buffers().iter().all(|it| it.name != name) {
            return Ok(FileResponse::Written {});
        }
        let saved = self.call(CallTool::Save { path }).await;
        saved.map(|_| FileResponse::Written {}).map_err(|error| {
            Error::failed(format!(
                "the editor has the new text, but has not saved it: {}",
                error.message
            ))
        })
    }

    async fn load(&self, path: &str) -> Result<File> {
        let first: FilePage = lenient::read(&self.call(CallTool::Read { path }).await?);
        let mut raw = first.text;
        let mut next = first.next;

        while let Some(arguments) = next {
            check_len(path, raw.len())?;
            let page: FilePage = lenient::read(&self.call(CallTool::ReadNext(arguments)).await?);
            raw += &page.text;
            next = page.next;
        }

        Ok(File {
            version: first.version,
            exists: first.exists,
            text: raw.replace("\r\n", "\n"),
            raw,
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

    async fn call(&self, call: CallTool<'_>) -> Result<Value> {
        if !self.server.borrow().as_ref().is_some_and(Peer::is_running) {
            self.server
                .replace(Some(Peer::start("apex mcp", &server(&self.root)?)?));

            let hello = mcp::Initialize {
                protocol_version: "2025-06-18",
                capabilities: Map::new(),
                client_info: ClientInfo {
                    name: "agent",
                    version: env!("CARGO_PKG_VERSION"),
                },
            };
            self.request(&hello).await?;
            self.send(mcp::initialized());
        }

        let result = self.request(&call).await?;
        result.into_result().map_err(Error::failed)
    }

    async fn request<R: Request>(&self, request: &R) -> Result<R::Response> {
        let replies = self
            .server
            .borrow()
            .as_ref()
            .map(|it| Rc::clone(&it.replies));
        let replies = replies.unwrap_or_default();

        let send = |id| self.send(Outgoing::request(id, request));
        let response = replies.request(send, drop).await?;
        match response.error {
            Some(error) => Err(Error::failed(error.known.message)),
            None => Ok(lenient::read(&response.result)),
        }
    }

    fn send(&self, message: Outgoing) {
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
