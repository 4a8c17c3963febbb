//! The fields around the arguments or the body of every message.

use std::collections::BTreeMap;

use runners::lenient::{Preserved, read};
use runners::lenient_types;
use serde::Serialize;
use serde_json::Value;

use super::requests::{Request, ReverseCommand};
use super::responses::ReverseResponse;

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum Outgoing<'a> {
    Request {
        seq: u64,
        #[serde(flatten)]
        request: Request,
    },
    Response {
        seq: u64,
        request_seq: &'a Value,
        command: &'a Value,
        success: bool,
        #[serde(skip_serializing_if = "Option::is_none")]
        body: Option<&'a ReverseResponse>,
        #[serde(skip_serializing_if = "Option::is_none")]
        message: Option<&'a String>,
    },
}

lenient_types! {
    /// A response, an event or a reverse request.
    pub struct Incoming {
        #[serde(rename = "type")]
        pub kind: MessageKind,
        /// A response repeats these two as they are.
        pub seq: Value,
        pub command: Preserved<ReverseCommand>,
        pub arguments: Value,
        pub event: Option<String>,
        #[serde(rename = "request_seq")]
        pub request_seq: u64,
        success: bool,
        message: Option<String>,
        pub body: Value,
    }

    pub enum MessageKind {
        Request,
        #[default]
        Other,
    }

    struct ErrorBody {
        error: ErrorMessage,
    }

    struct ErrorMessage {
        /// It refers to a variable as `{name}`.
        format: Option<String>,
        variables: BTreeMap<String, String>,
    }
}

impl Incoming {
    /// Returns the body of a response, or its error message.
    pub fn into_result(self) -> Result<Value, String> {
        if self.success {
            return Ok(self.body);
        }

        let ErrorBody { error } = read(&self.body);
        let command: String = read(&self.command.json);
        let refusal = || format!("the adapter refused `{command}`");

        let mut message = error.format.or(self.message).unwrap_or_else(refusal);
        for (name, value) in &error.variables {
            message = message.replace(&format!("{{{name}}}"), value);
        }
        Err(message)
    }
}
