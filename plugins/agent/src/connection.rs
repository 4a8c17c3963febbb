//! An agent's process, and JSON-RPC with it: one message on each line.

use std::cell::RefCell;
use std::rc::Rc;

use apex_sdk::ask::Question;
use apex_sdk::requests::Replies;
use apex_sdk::{
    Child, ChildEvent, Error, ErrorKind, Event, ExitStatus, Level, Result, frame, log, programs,
};
use serde_json::{Value, json};

use crate::config::Program;
use crate::transcript::{Transcript, Voice, clip, one_line};
use crate::updates::{Updates, items, text};

/// The longest message, and the most input that the agent can leave unread.
const MESSAGE_LEN_MAX: usize = 16 << 20;
/// How much of the end of its other output explains an exit.
const ERRORS_LEN_MAX: usize = 1000;
const METHOD_NOT_FOUND: i64 = -32601;
const LOGIN_REQUIRED: i64 = -32000;

pub struct Connection {
    name: String,
    child: Child,
    transcript: Rc<Transcript>,
    line: Vec<u8>,
    errors: Vec<u8>,
    replies: Rc<Replies<Value>>,
    /// The method of the unanswered request. There is only one at a time.
    method: &'static str,
    updates: Updates,
    permissions: Vec<Permission>,
    is_cancelled: bool,
    /// Whether it has finished a tool call outside of a turn.
    pub has_worked_alone: bool,
    life: Life,
}

enum Life {
    Running,
    /// Each has a sentence that says why.
    Killed(String),
    Exited(String),
}

/// A request that waits for the user.
struct Permission {
    request: Value,
    options: Value,
    question: Question,
}

/// Sends a request and waits for its result. The error is `NotGranted` if a login is required.
pub async fn request(
    to: &RefCell<Connection>,
    method: &'static str,
    params: Value,
) -> Result<Value> {
    to.borrow().exit().map_or(Ok(()), Err)?;
    let replies = Rc::clone(&to.borrow().replies);
    let send = |id| to.borrow_mut().begin(id, method, params);
    let mut response = replies.request(send, drop).await?;
    let error = &response["error"];
    let kind = match error {
        Value::Null => return Ok(response["result"].take()),
        _ if error["code"] == LOGIN_REQUIRED => ErrorKind::NotGranted,
        _ => ErrorKind::Failed,
    };
    let mut message = format!("{} reports: {}", to.borrow().name, text(&error["message"]));
    if !error["data"].is_null() {
        message += &format!(" {}", error["data"]);
    }
    Err(Error::new(kind, clip(&message, ERRORS_LEN_MAX)))
}

impl Connection {
    pub fn start(program: &Program, root: &str, transcript: Rc<Transcript>) -> Result<Self> {
        let child = Child::spawn(&program.command, root)?;
        programs::contain(child.id())?;
        Ok(Self {
            name: program.name.clone(),
            child,
            transcript,
            line: Vec::new(),
            errors: Vec::new(),
            replies: Rc::default(),
            method: "",
            updates: Updates::default(),
            permissions: Vec::new(),
            is_cancelled: false,
            has_worked_alone: false,
            life: Life::Running,
        })
    }

    pub fn is_running(&self) -> bool {
        matches!(self.life, Life::Running)
    }

    pub fn is_asking(&self) -> bool {
        !self.permissions.is_empty()
    }

    /// Returns why the process has exited, once it and its descendants have.
    pub fn exit(&self) -> Option<Error> {
        match &self.life {
            Life::Exited(why) => Some(Error::failed(why)),
            _ => None,
        }
    }

    pub fn cancel(&mut self, session: &str) {
        self.send(json!({"method": "session/cancel", "params": {"sessionId": session}}));
        self.is_cancelled = true;
        self.dismiss_permissions();
    }

    pub fn kill(&mut self, why: &str) {
        if self.is_running() {
            self.child.kill();
            self.permissions.clear();
            self.life = Life::Killed(format!("{} {why}.", self.name));
        }
    }

    pub fn handle(&mut self, event: &Event) {
        match event {
            Event::Child(id, event) if *id == self.child.id() => match event {
                ChildEvent::Stdout(bytes) => self.read(bytes),
                ChildEvent::Stderr(bytes) => self.log(bytes),
                ChildEvent::Writable => self.child.flush(),
                ChildEvent::Exited(status) => self.exited(*status),
            },
            _ => self.pass_on_answer(event),
        }
    }

    fn begin(&mut self, id: u64, method: &'static str, params: Value) {
        self.method = method;
        self.is_cancelled = false;
        self.send(json!({"id": id, "method": method, "params": params}));
    }

    fn send(&mut self, mut message: Value) {
        if self.child.queued_len() > MESSAGE_LEN_MAX {
            return self.kill("was stopped, because it does not read its input");
        }
        message["jsonrpc"] = "2.0".into();
        self.child.write(format!("{message}\n").as_bytes());
    }

    fn read(&mut self, bytes: &[u8]) {
        for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
            if self.line.len() > MESSAGE_LEN_MAX {
                self.kill("was stopped, because it sent a message of over 16 MiB");
            }
            if !self.is_running() {
                return;
            }
            self.line.extend(piece);
            if piece.ends_with(b"\n") {
                let line = std::mem::take(&mut self.line);
                match parse(&line) {
                    Some(message) => self.receive(message),
                    None => self.log(&line),
                }
            }
        }
    }

    fn log(&mut self, bytes: &[u8]) {
        log(Level::Info, String::from_utf8_lossy(bytes).trim_end());
        self.errors.extend(bytes);
        self.errors
            .drain(..self.errors.len().saturating_sub(ERRORS_LEN_MAX));
    }

    fn receive(&mut self, message: Value) {
        let params = &message["params"];
        match (message["method"].as_str(), &message["id"]) {
            (None, Value::Number(id)) => {
                let id = id.as_u64().unwrap_or_default();
                if self.replies.answer(id, Ok(message)) {
                    self.method = "";
                    self.dismiss_permissions();
                }
            }
            // Loading repeats the conversation, which the console still has.
            (Some("session/update"), _) if self.method != "session/load" => {
                let has_ended = matches!(text(&params["update"]["status"]), "completed" | "failed");
                self.has_worked_alone |= has_ended && self.method.is_empty();
                if let Some((voice, text)) = self.updates.render(&params["update"]) {
                    self.transcript.stream(voice, &text);
                }
            }
            (None, _) | (_, Value::Null) => {}
            (Some("session/request_permission"), id) if self.is_cancelled => self.dismiss(id),
            (Some("session/request_permission"), id) => {
                if let Err(Error { message, .. }) = self.ask(id, params) {
                    let problem = format!("Refused a request for permission: {message}");
                    self.transcript.line(Voice::Problem, &problem);
                    self.dismiss(id);
                }
            }
            (Some(_), id) => {
                let error = json!({"code": METHOD_NOT_FOUND, "message": "Method not found"});
                self.send(json!({"id": id, "error": error}));
            }
        }
    }

    fn ask(&mut self, id: &Value, params: &Value) -> Result {
        let (_, call) = self.updates.merge(&params["toolCall"]);
        let options = &params["options"];
        let names = Vec::from_iter(items(options).iter().map(|it| text(&it["name"])));
        let title = format!("{}: {}", self.name, call.title);
        let whole_title = if one_line(&title) == title {
            ""
        } else {
            &call.title
        };
        let detail = [whole_title, &call.content, &call.input].join("\n");
        self.permissions.push(Permission {
            request: id.clone(),
            options: options.clone(),
            question: Question::ask(&one_line(&title), detail.trim(), &names)?,
        });
        self.transcript
            .line(Voice::Action, &format!("? {}", one_line(&call.title)));
        Ok(())
    }

    fn pass_on_answer(&mut self, event: &Event) {
        let mut all = self.permissions.iter().enumerate();
        let answer = all.find_map(|(index, it)| Some((index, it.question.choice_in(event)?)));
        if let Some((index, choice)) = answer {
            let permission = self.permissions.remove(index);
            let option = &permission.options[choice];
            let outcome = json!({"outcome": "selected", "optionId": option["optionId"]});
            self.send(json!({"id": permission.request, "result": {"outcome": outcome}}));
            self.transcript.line(
                Voice::User,
                &format!("> {}", one_line(text(&option["name"]))),
            );
        }
    }

    fn dismiss_permissions(&mut self) {
        for permission in std::mem::take(&mut self.permissions) {
            self.dismiss(&permission.request);
        }
    }

    fn dismiss(&mut self, request: &Value) {
        self.send(json!({"id": request, "result": {"outcome": {"outcome": "cancelled"}}}));
    }

    fn exited(&mut self, status: ExitStatus) {
        self.permissions.clear();
        let name = &self.name;
        let errors = String::from_utf8_lossy(&self.errors);
        let why = match (&self.life, status) {
            (Life::Killed(why), _) => why.clone(),
            (_, ExitStatus::Code(code)) => format!("{name} exited with code {code}.\n{errors}"),
            (_, ExitStatus::Signal(signal)) => format!("Signal {signal} killed {name}."),
        };
        let why = format!("{}\nYour next message starts it again.", why.trim_end());
        self.replies.fail_all(&why);
        self.life = Life::Exited(why);
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.child.kill();
    }
}

/// JavaScript agents cut strings inside surrogate pairs. Dropping such a request would hang them.
fn parse(line: &[u8]) -> Option<Value> {
    let line = String::from_utf8_lossy(line);
    let without_surrogates = |_| serde_json::from_slice(&frame::without_surrogates(&line));
    let message = serde_json::from_str(&line).or_else(without_surrogates);
    message.ok().filter(Value::is_object)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broken_characters_do_not_lose_a_message() {
        let expected = json!({"a": "\u{fffd} \\ud83d \u{fffd}"});
        assert_eq!(
            parse(b"{\"a\": \"\\ud83d \\\\ud83d \xff\"}\r\n"),
            Some(expected)
        );
        assert_eq!(parse(b"Loading\\"), None);
    }
}
