//! A connection to an adapter. Each request has a purpose, which comes back with its response.

use apex_sdk::frame::{self, Decoder, Frame};
use apex_sdk::requests::Requests;
use apex_sdk::{Child, Result};
use serde_json::{Value, json};

use crate::json::text;

/// Parsing a longer message could exhaust the tool's memory.
const MESSAGE_LEN_MAX: usize = 8 << 20;

pub type Answer = Result<Value, String>;

pub enum Message<P> {
    Response(P, Answer),
    Event(String, Value),
    Request(Value),
    /// A message that is too large, or is not JSON.
    Unreadable,
    /// Text in place of a header.
    Garbage(String),
}

pub struct Link<P> {
    pub child: Child,
    pub requests: Requests<P>,
    decoder: Decoder,
}

impl<P> Link<P> {
    pub fn new(id: u64) -> Self {
        Self {
            child: Child::from_id(id),
            requests: Requests::default(),
            decoder: Decoder::default(),
        }
    }

    pub fn request(&mut self, command: &str, arguments: Value, purpose: P) {
        let number = self.requests.add(purpose);
        let request = json!({"type": "request", "command": command, "arguments": arguments});
        self.send(number, request);
    }

    pub fn respond(&mut self, request: &Value, answer: Answer) {
        let mut response = json!({
            "type": "response",
            "request_seq": request["seq"],
            "command": request["command"],
            "success": answer.is_ok(),
        });
        match answer {
            Ok(body) => response["body"] = body,
            Err(message) => response["message"] = message.into(),
        }
        let number = self.requests.next_number();
        self.send(number, response);
    }

    /// Consumes input up to the end of the next message that matters.
    pub fn next(&mut self, input: &mut &[u8]) -> Option<Message<P>> {
        loop {
            let parsed = match self.decoder.next(input)? {
                Frame::BadHeader(text) => return Some(Message::Garbage(text)),
                Frame::Message(bytes) if bytes.len() <= MESSAGE_LEN_MAX => parse(&bytes),
                Frame::Message(_) | Frame::TooLarge(_) => None,
            };
            let Some(mut message) = parsed else {
                return Some(Message::Unreadable);
            };
            if message["type"] == "request" {
                return Some(Message::Request(message));
            }
            if let Value::String(name) = message["event"].take() {
                return Some(Message::Event(name, message["body"].take()));
            }
            let number = message["request_seq"].as_u64().unwrap_or_default();
            if let Some(purpose) = self.requests.pending.remove(&number) {
                return Some(Message::Response(purpose, answer(message)));
            }
        }
    }

    fn send(&mut self, number: u64, mut message: Value) {
        message["seq"] = number.into();
        self.child.write(&frame::encode(&message.to_string()));
    }
}

fn parse(bytes: &[u8]) -> Option<Value> {
    let text = String::from_utf8_lossy(bytes);
    let repaired = |_| serde_json::from_slice(&frame::without_surrogates(&text));
    let message = serde_json::from_str(&text).or_else(repaired);
    message.ok().filter(Value::is_object)
}

fn answer(mut response: Value) -> Answer {
    if response["success"] == true {
        return Ok(response["body"].take());
    }
    let error = &response["body"]["error"];
    let mut message = match error["format"].as_str().or(response["message"].as_str()) {
        Some(message) => message.to_owned(),
        None => format!("the adapter refused `{}`", text(&response["command"])),
    };
    for (name, value) in error["variables"].as_object().into_iter().flatten() {
        message = message.replace(&format!("{{{name}}}"), text(value));
    }
    Err(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forgotten_requests_and_broken_messages_do_not_hide_a_response() {
        let mut link = Link::new(1);
        link.requests.pending.insert(2, "wanted");
        let bodies = [
            "[",
            r#"{"request_seq": 1, "success": true}"#,
            r#"{"request_seq": 2, "message": "\udc80",
                "body": {"error": {"format": "no {a}", "variables": {"a": "x"}}}}"#,
        ];
        let mut input = &bodies.map(frame::encode).concat()[..];
        assert!(matches!(link.next(&mut input), Some(Message::Unreadable)));
        let next = link.next(&mut input);
        assert!(matches!(next, Some(Message::Response("wanted", Err(it))) if it == "no x"));
    }
}
