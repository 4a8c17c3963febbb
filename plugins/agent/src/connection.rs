//! The protocol's messages to and from an agent.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use apex_sdk::program::Program as Command;
use apex_sdk::tasks::Task;
use apex_sdk::{Error, ErrorKind, Event, Result};
use serde_json::{Value, json};

use crate::config::Program;
use crate::files::Files;
use crate::json::{clip, text};
use crate::peer::{ERRORS_LEN_MAX, Peer};
use crate::permission::{self, Permission};
use crate::transcript::{Transcript, Voice};
use crate::updates::Updates;

const METHOD_NOT_FOUND: i64 = -32601;
const INTERNAL_ERROR: i64 = -32603;
const LOGIN_REQUIRED: i64 = -32000;
const NOT_FOUND: i64 = -32002;
const PROMPT: &str = "session/prompt";
const LOAD: &str = "session/load";
const FILE_REQUEST_COUNT_MAX: usize = 256;

pub struct Connection {
    pub program: Program,
    pub peer: Peer,
    /// Its response to `initialize`.
    pub about: Value,
    pub updates: Updates,
    pub permissions: Vec<Permission>,
    /// Whether it has finished a tool call outside of a turn.
    pub has_worked_alone: bool,
    /// Whether the console lacks the conversation that is being loaded.
    pub wants_replay: bool,
    transcript: Rc<Transcript>,
    /// The id and the method of the unanswered prompt or load.
    work: Option<(u64, &'static str)>,
    is_cancelled: bool,
    files: Rc<Files>,
    /// They are served in order, and the task returns a response.
    file_requests: VecDeque<Value>,
    file_task: Task<Value>,
}

/// Sends a request and waits for its result. The error is `NotGranted` if a login is required.
pub async fn request(
    to: &RefCell<Connection>,
    method: &'static str,
    params: Value,
) -> Result<Value> {
    to.borrow().exit().map_or(Ok(()), Err)?;
    let replies = Rc::clone(&to.borrow().peer.replies);
    let send = |id| to.borrow_mut().begin(id, method, params);
    let mut response = replies.request(send, drop).await?;
    let error = &response["error"];
    let kind = match error {
        Value::Null => return Ok(response["result"].take()),
        _ if error["code"] == LOGIN_REQUIRED => ErrorKind::NotGranted,
        _ => ErrorKind::Failed,
    };
    let name = &to.borrow().program.name;
    let mut message = format!("{name} reports: {}", text(&error["message"]));
    if !error["data"].is_null() {
        message += &format!(" {}", error["data"]);
    }
    Err(Error::new(kind, clip(&message, ERRORS_LEN_MAX)))
}

impl Connection {
    pub fn start(program: &Program, root: &str, transcript: Rc<Transcript>) -> Result<Self> {
        let command = Command::new(&[], root).arguments(&program.command);
        Ok(Self {
            program: program.clone(),
            peer: Peer::start(&program.name, &command)?,
            about: Value::Null,
            updates: Updates::default(),
            permissions: Vec::new(),
            has_worked_alone: false,
            wants_replay: false,
            transcript,
            work: None,
            is_cancelled: false,
            files: Rc::new(Files::new(root)),
            file_requests: VecDeque::new(),
            file_task: Task::default(),
        })
    }

    pub fn exit(&self) -> Option<Error> {
        self.peer.exit().map(Error::failed)
    }

    pub fn is_serving_a_file(&self) -> bool {
        self.file_task.is_running()
    }

    pub fn cancel(&mut self, session: &str) {
        let params = json!({"sessionId": session});
        (self.peer).send(json!({"method": "session/cancel", "params": params}));
        self.is_cancelled = true;
        self.dismiss_permissions();
    }

    pub fn kill(&mut self, why: &str) {
        self.peer.kill(why);
        self.permissions.clear();
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        for message in self.peer.handle(event) {
            self.receive(message);
        }
        self.pass_on_answer(event);
        if !self.peer.is_running() {
            self.permissions.clear();
            self.file_requests.clear();
        }
        self.files.handle(event);
        let mut response = self.file_task.handle(event);
        loop {
            response.into_iter().for_each(|it| self.peer.send(it));
            let next = (!self.file_task.is_running()).then(|| self.file_requests.pop_front());
            let Some(request) = next.flatten() else {
                return;
            };
            response = self.file_task.start(serve(Rc::clone(&self.files), request));
        }
    }

    fn begin(&mut self, id: u64, method: &'static str, params: Value) {
        if method == PROMPT || method == LOAD {
            self.work = Some((id, method));
            self.is_cancelled = false;
            self.transcript.end_message();
        }
        (self.peer).send(json!({"id": id, "method": method, "params": params}));
    }

    fn receive(&mut self, message: Value) {
        let params = &message["params"];
        match (message["method"].as_str(), &message["id"]) {
            (None, Value::Number(id)) => {
                let id = id.as_u64().unwrap_or_default();
                if self.work.take_if(|it| it.0 == id).is_some() {
                    self.dismiss_permissions();
                }
                self.updates.note(&message["result"], &self.transcript);
                self.peer.replies.answer(id, Ok(message));
            }
            (Some("session/update"), _) => self.update(&params["update"]),
            (None, _) | (_, Value::Null) => {}
            (Some("session/request_permission"), id) if self.is_cancelled => {
                self.peer.send(permission::dismissal(id));
            }
            (Some("session/request_permission"), id) => {
                let call = self.transcript.update_call(&params["toolCall"]);
                match Permission::ask(&self.program.name, id, call, &params["options"]) {
                    Ok(permission) => self.permissions.push(permission),
                    Err(Error { message, .. }) => {
                        let problem = format!("Refused a request for permission: {message}");
                        self.transcript.line(Voice::Problem, &problem);
                        self.peer.send(permission::dismissal(id));
                    }
                }
            }
            (Some("fs/read_text_file" | "fs/write_text_file"), id) => {
                if self.file_requests.len() == FILE_REQUEST_COUNT_MAX {
                    return self
                        .peer
                        .send(failure(id, INTERNAL_ERROR, "Too many requests"));
                }
                self.file_requests.push_back(message);
            }
            (Some(_), id) => self
                .peer
                .send(failure(id, METHOD_NOT_FOUND, "Method not found")),
        }
    }

    fn update(&mut self, update: &Value) {
        self.updates.note(update, &self.transcript);
        let is_loading = self.work.is_some_and(|it| it.1 == LOAD);
        if !is_loading || self.wants_replay {
            let has_ended = matches!(text(&update["status"]), "completed" | "failed");
            self.has_worked_alone |= has_ended && self.work.is_none();
            self.updates.show(update, is_loading, &self.transcript);
        }
    }

    fn pass_on_answer(&mut self, event: &Event) {
        let mut all = self.permissions.iter().enumerate();
        let answer = all.find_map(|(index, it)| Some((index, it.question.choice_in(event)?)));
        if let Some((index, choice)) = answer {
            let (response, name) = self.permissions.remove(index).answer(choice);
            self.peer.send(response);
            self.transcript.line(Voice::User, &format!("> {name}"));
        }
    }

    fn dismiss_permissions(&mut self) {
        for permission in std::mem::take(&mut self.permissions) {
            self.peer.send(permission.dismissal());
        }
    }
}

async fn serve(files: Rc<Files>, request: Value) -> Value {
    let result = match request["method"] == "fs/read_text_file" {
        true => files.read(&request["params"]).await,
        false => files.write(&request["params"]).await,
    };
    let id = &request["id"];
    match result {
        Ok(result) => json!({"id": id, "result": result}),
        Err(error) if error.kind() == ErrorKind::NotFound => failure(id, NOT_FOUND, &error.message),
        Err(error) => failure(id, INTERNAL_ERROR, &error.message),
    }
}

fn failure(id: &Value, code: i64, message: &str) -> Value {
    json!({"id": id, "error": {"code": code, "message": message}})
}
