//! A process that speaks JSON-RPC, with one message on each line.

use std::rc::Rc;

use apex_sdk::program::Program;
use apex_sdk::requests::Replies;
use apex_sdk::{Child, ChildEvent, Event, ExitStatus, Level, Result, frame, log, programs};
use runners::lenient;
use serde_json::{Value, json};

use crate::protocol::rpc::{Incoming, Outgoing};

/// The longest message, and the most input that the process can leave unread.
const MESSAGE_LEN_MAX: usize = 16 << 20;
/// How much of the end of its other output explains an exit.
pub const ERRORS_LEN_MAX: usize = 1000;

pub struct Peer {
    pub name: String,
    pub replies: Rc<Replies<Incoming>>,
    child: Child,
    line: Vec<u8>,
    errors: Vec<u8>,
    life: Life,
}

enum Life {
    Running,
    /// Each has a sentence that says why.
    Killed(String),
    Exited(String),
}

impl Peer {
    pub fn start(name: &str, program: &Program) -> Result<Self> {
        let child = Child::from_id(program.start_conversation()?.release());
        programs::contain(child.id())?;
        Ok(Self {
            name: name.into(),
            replies: Rc::default(),
            child,
            line: Vec::new(),
            errors: Vec::new(),
            life: Life::Running,
        })
    }

    pub fn is_running(&self) -> bool {
        matches!(self.life, Life::Running)
    }

    /// Returns why the process has exited, once it and its descendants have.
    pub fn exit(&self) -> Option<&str> {
        match &self.life {
            Life::Exited(why) => Some(why),
            _ => None,
        }
    }

    /// Returns the end of its output that is not messages.
    pub fn errors(&self) -> String {
        runners::plain(&String::from_utf8_lossy(&self.errors))
    }

    pub fn kill(&mut self, why: &str) {
        if self.is_running() {
            self.child.kill();
            self.life = Life::Killed(format!("{} {why}.", self.name));
        }
    }

    pub fn send(&mut self, message: Outgoing) {
        if self.child.queued_len() > MESSAGE_LEN_MAX {
            return self.kill("was stopped, because it does not read its input");
        }

        let message = json!(message);
        self.child.write(format!("{message}\n").as_bytes());
    }

    /// Returns the messages that an event completes.
    pub fn handle(&mut self, event: &Event) -> Vec<Incoming> {
        match event {
            Event::Child(id, event) if *id == self.child.id() => match event {
                ChildEvent::Stdout(bytes) => return self.read(bytes),
                ChildEvent::Stderr(bytes) => self.log(bytes),
                ChildEvent::Writable => self.child.flush(),
                ChildEvent::Exited(status) => self.exited(*status),
            },
            _ => {}
        }
        Vec::new()
    }

    fn read(&mut self, bytes: &[u8]) -> Vec<Incoming> {
        let mut messages = Vec::new();
        for piece in bytes.split_inclusive(|byte| *byte == b'\n') {
            if self.line.len() > MESSAGE_LEN_MAX {
                self.kill("was stopped, because it sent a message of over 16 MiB");
            }
            if !self.is_running() {
                break;
            }
            self.line.extend(piece);
            if piece.ends_with(b"\n") {
                let line = std::mem::take(&mut self.line);
                match parse(&line) {
                    Some(message) => messages.push(lenient::read_owned(message)),
                    None => self.log(&line),
                }
            }
        }
        messages
    }

    fn log(&mut self, bytes: &[u8]) {
        log(Level::Info, String::from_utf8_lossy(bytes).trim_end());
        self.errors.extend(bytes);
        self.errors
            .drain(..self.errors.len().saturating_sub(ERRORS_LEN_MAX));
    }

    fn exited(&mut self, status: ExitStatus) {
        let name = &self.name;
        let why = match (&self.life, status) {
            (Life::Killed(why), _) => why.clone(),
            (_, ExitStatus::Code(code)) => {
                format!("{name} exited with code {code}.\n{}", self.errors())
            }
            (_, ExitStatus::Signal(signal)) => format!("Signal {signal} killed {name}."),
        };
        let why = format!("{}\nYour next message starts it again.", why.trim_end());
        self.replies.fail_all(&why);
        self.life = Life::Exited(why);
    }
}

impl Drop for Peer {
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
