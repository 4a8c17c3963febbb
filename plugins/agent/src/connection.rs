//! The protocol's messages to and from an agent.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use apex_sdk::program::Program as Command;
use apex_sdk::tasks::Task;
use apex_sdk::{Error, ErrorKind, Event, Result};
use runners::lenient;
use serde_json::Value;

use crate::config::Program;
use crate::files::Files;
use crate::peer::{ERRORS_LEN_MAX, Peer};
use crate::permission::{self, Permission};
use crate::protocol::agent::{AgentInfo, Cancel, LOAD, PROMPT};
use crate::protocol::client::{
    READ_FILE, REQUEST_PERMISSION, RequestPermission, UPDATE, WRITE_FILE,
};
use crate::protocol::rpc::{Incoming, Outgoing, Request, RpcError};
use crate::protocol::updates::{SessionNotification, Status, Update};
use crate::text::clip;
use crate::transcript::{Transcript, Voice};
use crate::updates::Updates;

const METHOD_NOT_FOUND: i64 = -32601;
const INTERNAL_ERROR: i64 = -32603;
const LOGIN_REQUIRED: i64 = -32000;
const NOT_FOUND: i64 = -32002;
const FILE_REQUEST_COUNT_MAX: usize = 256;

pub struct Connection {
    pub program: Program,
    pub peer: Peer,
    /// Its response to `initialize`.
    pub about: AgentInfo,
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
    file_requests: VecDeque<Incoming>,
    file_task: Task<Outgoing>,
}

/// Sends a request and waits for its result. The error is `NotGranted` if a login is required.
pub async fn request<R: Request>(to: &RefCell<Connection>, request: &R) -> Result<R::Response> {
    to.borrow().exit().map_or(Ok(()), Err)?;

    let replies = Rc::clone(&to.borrow().peer.replies);
    let send = |id| to.borrow_mut().begin(id, request);
    let response = replies.request(send, drop).await?;

    match response.error {
        Some(error) => Err(reported(&to.borrow().program.name, &error.known)),
        None => Ok(lenient::read(&response.result)),
    }
}

impl Connection {
    pub fn start(program: &Program, root: &str, transcript: Rc<Transcript>) -> Result<Self> {
        let command = Command::new(&[], root).arguments(&program.command);
        Ok(Self {
            program: program.clone(),
            peer: Peer::start(&program.name, &command)?,
            about: AgentInfo::default(),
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

    pub fn cancel(&mut self, session_id: &str) {
        self.peer.send(Cancel { session_id }.notification());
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

    fn begin(&mut self, id: u64, request: &impl Request) {
        let method = request.method();
        if method == PROMPT || method == LOAD {
            self.work = Some((id, method));
            self.is_cancelled = false;
            self.transcript.end_message();
        }

        self.peer.send(Outgoing::request(id, request));
    }

    fn receive(&mut self, message: Incoming) {
        match (message.method.as_deref(), &message.id) {
            (None, Value::Number(id)) => {
                let id = id.as_u64().unwrap_or_default();
                if self.work.take_if(|it| it.0 == id).is_some() {
                    self.dismiss_permissions();
                }

                let change = lenient::read(&message.result);
                self.updates.note(&change, &self.transcript);
                self.peer.replies.answer(id, Ok(message));
            }
            (Some(UPDATE), _) => self.update(lenient::read_owned(message.params)),
            (None, _) | (_, Value::Null) => {}
            (Some(REQUEST_PERMISSION), id) if self.is_cancelled => {
                self.peer.send(permission::dismissal(id));
            }
            (Some(REQUEST_PERMISSION), id) => {
                let RequestPermission { tool_call, options } = lenient::read(&message.params);
                let call = self.transcript.update_call(&tool_call);

                match Permission::ask(&self.program.name, id, call, options) {
                    Ok(permission) => self.permissions.push(permission),
                    Err(Error { message, .. }) => {
                        let problem = format!("Refused a request for permission: {message}");
                        self.transcript.line(Voice::Problem, &problem);
                        self.peer.send(permission::dismissal(id));
                    }
                }
            }
            (Some(READ_FILE | WRITE_FILE), id) => {
                if self.file_requests.len() == FILE_REQUEST_COUNT_MAX {
                    let refusal = Outgoing::failure(id, INTERNAL_ERROR, "Too many requests");
                    return self.peer.send(refusal);
                }
                self.file_requests.push_back(message);
            }
            (Some(_), id) => {
                let refusal = Outgoing::failure(id, METHOD_NOT_FOUND, "Method not found");
                self.peer.send(refusal);
            }
        }
    }

    fn update(&mut self, notification: SessionNotification) {
        let update = notification.update;
        let change = lenient::read(&update.json);
        self.updates.note(&change, &self.transcript);

        let is_loading = self.work.is_some_and(|it| it.1 == LOAD);
        if !is_loading || self.wants_replay {
            let has_ended = matches!(update.known.status, Status::Completed | Status::Failed);
            self.has_worked_alone |= has_ended && self.work.is_none();
            self.updates
                .show(Update::new(&update), is_loading, &self.transcript);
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

async fn serve(files: Rc<Files>, request: Incoming) -> Outgoing {
    let result = if request.method.as_deref() == Some(READ_FILE) {
        files.read(lenient::read_owned(request.params)).await
    } else {
        files.write(lenient::read_owned(request.params)).await
    };

    let id = &request.id;
    match result {
        Ok(result) => Outgoing::success(id, result),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            Outgoing::failure(id, NOT_FOUND, &error.message)
        }
        Err(error) => Outgoing::failure(id, INTERNAL_ERROR, &error.message),
    }
}

fn reported(agent: &str, error: &RpcError) -> Error {
    let kind = match error.code {
        LOGIN_REQUIRED => ErrorKind::NotGranted,
        _ => ErrorKind::Failed,
    };

    let mut message = format!("{agent} reports: {}", error.message);
    if let Some(data) = &error.data {
        message += &format!(" {data}");
    }
    Error::new(kind, clip(&message, ERRORS_LEN_MAX))
}
