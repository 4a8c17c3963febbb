//! A connection to an adapter. Each request has a purpose, which comes back with its response.

use apex_sdk::frame::{self, Decoder, Frame};
use apex_sdk::requests::Requests;
use apex_sdk::{Child, Result};
use runners::lenient::{self, Lenient};
use serde_json::{Value, json};

use crate::protocol::envelope::{Incoming, MessageKind, Outgoing};
use crate::protocol::events::AdapterEvent;
use crate::protocol::requests::Request;
use crate::protocol::responses::ReverseResponse;

/// Parsing a longer message could exhaust the tool's memory.
const MESSAGE_LEN_MAX: usize = 8 << 20;

/// The body of a response, or its error message.
pub type Answer<T> = Result<T, String>;

pub enum Message<P> {
    /// The purpose decides the type of the body; see [`typed`].
    Response(P, Answer<Value>),
    Event(AdapterEvent),
    Request(Incoming),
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

    pub fn request(&mut self, request: Request, purpose: P) {
        let seq = self.requests.add(purpose);
        self.send(&Outgoing::Request { seq, request });
    }

    pub fn respond(&mut self, request: &Incoming, answer: Answer<ReverseResponse>) {
        let response = Outgoing::Response {
            seq: self.requests.next_number(),
            request_seq: &request.seq,
            command: &request.command.json,
            success: answer.is_ok(),
            body: answer.as_ref().ok(),
            message: answer.as_ref().err(),
        };
        self.send(&response);
    }

    /// Consumes input up to the end of the next message that matters.
    pub fn next(&mut self, input: &mut &[u8]) -> Option<Message<P>> {
        loop {
            let parsed = match self.decoder.next(input)? {
                Frame::BadHeader(text) => return Some(Message::Garbage(text)),
                Frame::Message(bytes) if bytes.len() <= MESSAGE_LEN_MAX => parse(&bytes),
                Frame::Message(_) | Frame::TooLarge(_) => None,
            };
            let Some(message) = parsed else {
                return Some(Message::Unreadable);
            };

            if message.kind == MessageKind::Request {
                return Some(Message::Request(message));
            }
            if let Some(name) = &message.event {
                return Some(Message::Event(AdapterEvent::new(name, &message.body)));
            }
            if let Some(purpose) = self.requests.pending.remove(&message.request_seq) {
                return Some(Message::Response(purpose, message.into_result()));
            }
        }
    }

    fn send(&mut self, message: &Outgoing<'_>) {
        self.child
            .write(&frame::encode(&json!(message).to_string()));
    }
}

pub fn typed<T: Lenient>(answer: Answer<Value>) -> Answer<T> {
    answer.map(|body| lenient::read(&body))
}

fn parse(bytes: &[u8]) -> Option<Incoming> {
    let text = String::from_utf8_lossy(bytes);
    let repaired = |_| serde_json::from_slice(&frame::without_surrogates(&text));
    let message: Value = serde_json::from_str(&text).or_else(repaired).ok()?;
    Incoming::try_read(message)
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
